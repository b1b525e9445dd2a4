// Produces Maelstrom's output for a test: the statistics, `history.edn` and the nodes' logs.

import type { RunArtifacts } from '../../lab/run/outcome.ts';
import { HISTORY_FILE, LOGS_FOLDER } from '../../lab/run/outcome.ts';
import type { Operation } from '../../lab/run/operations.ts';
import type { Cluster } from './cluster.ts';
import type { MaelstromDefinition } from './definition.ts';
import { formatJson, isObject } from './json.ts';
import { readLog } from './node-log.ts';
import type { RunHistory, Workload } from './workload.ts';

/** The most output that is kept from one node's log. */
const LOG_BYTES_MAX = 16 * 2 ** 20;

const QUANTILES = { min: 0, median: 0.5, p95: 0.95, p99: 0.99, max: 1 } as const;

/** A string that starts with a colon becomes a keyword. */
function formatEdn(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (Array.isArray(value)) return `[${value.map(formatEdn).join(' ')}]`;
  if (isObject(value)) {
    const fields = Object.entries(value).filter(([, field]) => field !== undefined);
    return `{${fields.map((field) => field.map(formatEdn).join(' ')).join(', ')}}`;
  }
  return typeof value === 'string' && /^:[a-z][a-z-]*\??$/.test(value) ? value : formatJson(value);
}

function formatHistory({ history, isFinalReader }: RunHistory, workload: Workload): string {
  const inputs = new Map<number, Operation>();
  const lines = history.map(({ process, type, time, input, output, note }, index) => {
    if (input !== undefined) inputs.set(process, input);
    const [f, value] = workload.toJepsen(inputs.get(process) as Operation, output);
    const isRejected = f === 'cas' && output === false;
    return formatEdn({
      ':index': index,
      ':time': Math.round(time * 1e6),
      ':type': `:${isRejected ? 'fail' : type}`,
      ':process': process,
      ':f': `:${f}`,
      ':value': value ?? null,
      ':error': isRejected ? ':precondition-failed' : note,
      ':final?': isFinalReader(process) || undefined,
    });
  });
  return lines.map((line) => `${line}\n`).join('');
}

export function artifactsOf(
  run: RunHistory,
  { workload, settings }: MaelstromDefinition,
  cluster: Cluster,
): RunArtifacts {
  const count = (wanted: string): number =>
    run.history.filter(({ type }) => type === wanted).length;
  const operations = count('invoke');
  const perOperation = (total: number): number =>
    Math.round((1e4 * total) / Math.max(1, operations)) / 1e4;
  const { clients, servers } = cluster.messageCounts;
  const latencies = workload.stableLatencies?.(run).sort((a, b) => a - b) ?? [];
  const quantiles = Object.entries(latencies.length === 0 ? {} : QUANTILES).map(([name, share]) => [
    `stableLatencyMs.${name}`,
    latencies[Math.min(latencies.length - 1, Math.floor(share * latencies.length))],
  ]);
  const logs = cluster.nodes.map(({ name, program }) => [
    `${LOGS_FOLDER}/${encodeURIComponent(name)}.log`,
    readLog(program.logPath, LOG_BYTES_MAX).text,
  ]);
  return {
    measurements: {
      operations,
      ...(settings.isFullTestCapped === true ? { cappedAtMs: settings.fullTestMs } : {}),
      okFraction: perOperation(count('ok')),
      'messagesPerOperation.servers': perOperation(servers),
      'messagesPerOperation.all': perOperation(servers + clients),
      ...(Object.fromEntries(quantiles) as Record<string, number>),
    },
    files: {
      [HISTORY_FILE]: formatHistory(run, workload),
      ...(Object.fromEntries(logs) as Record<string, string>),
    },
  };
}
