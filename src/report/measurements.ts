// Describes the measurements of a Maelstrom node's full test, for the terminal and the report.

import { formatDuration } from '../base/numbers.ts';

/** Returns a label and a text for each group of measurements. */
export function describeMeasurements(
  measurements: Readonly<Record<string, number>> | undefined,
): (readonly [label: string, text: string])[] {
  if (measurements === undefined) return [];
  const figure = (name: string, scale = 1): string =>
    ((measurements[name] ?? 0) * scale).toLocaleString('en', { maximumFractionDigits: 2 });
  const latencies = ['median', 'p95', 'p99', 'max']
    .filter((name) => `stableLatencyMs.${name}` in measurements)
    .map((name) => `${name} ${figure(`stableLatencyMs.${name}`)} ms`);
  const cap =
    'cappedAtMs' in measurements
      ? `; limited to ${formatDuration(measurements['cappedAtMs'] ?? 0)}, which is less than --time-limit`
      : '';
  return [
    [
      'Full test',
      `${figure('operations')} operations, ${figure('okFraction', 100)} % succeeded${cap}`,
    ],
    [
      'Messages per operation',
      `${figure('messagesPerOperation.servers')} between servers, ${figure('messagesPerOperation.all')} in all`,
    ],
    ...(latencies.length === 0 ? [] : [['Stable latency', latencies.join(', ')] as const]),
  ];
}
