// Describes the size of a scenario as a list of counts.

import { printable } from 'linlab/porcupine';
import { REPLICAS } from '../faults/describe.ts';
import type { Override, Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { countPlannedOperations } from '../scenario/size.ts';
import { pluralize } from '../../base/numbers.ts';

const OVERRIDE_LABELS: Readonly<Record<string, string>> = {
  drop: 'lost',
  delay: 'delayed',
  duplicate: 'duplicated',
};

function overrideLabel(override: Override): string {
  if (!('message' in override)) return override.kind.replace('-', ' ');
  // A trailing `=` marks the response of a dependency.
  const message = printable(override.message).replace(/=$/, ' response');
  return `${OVERRIDE_LABELS[override.kind] ?? override.kind} ${message}`;
}

/** Counts overrides by their effect, such as `1 lost reply` or `2 × delayed db.get response`. */
export function summarizeOverrides(overrides: readonly Override[]): string[] {
  const counts = new Map<string, number>();
  for (const label of overrides.map(overrideLabel)) counts.set(label, (counts.get(label) ?? 0) + 1);
  return [...counts].map(([label, count]) =>
    count === 1 ? `1 ${label}` : `${String(count)} × ${label}`,
  );
}

/** Returns whether a scenario belongs to a user-defined system that has no cluster. */
export const isStandalone = ({ format, replicas }: Scenario): boolean =>
  (format as string) === SYSTEM_SCENARIO_FORMAT && replicas === 1;

/** Lists the counts that apply to a scenario, such as `2 clients` and `1 fault`. */
export function scenarioCounts(scenario: Scenario, { noun } = REPLICAS): string[] {
  const { replicas, cluster, clients, faults, overrides } = scenario;
  const unlessZero = (count: number, noun: string): string[] =>
    count > 0 ? [pluralize(count, noun)] : [];
  const workload = [
    pluralize(clients.length, 'client'),
    pluralize(countPlannedOperations(scenario), 'operation'),
    ...unlessZero(faults.length, 'fault'),
  ];
  if (isStandalone(scenario)) return [...workload, ...summarizeOverrides(overrides)];
  return [
    pluralize(replicas, noun),
    ...unlessZero(cluster?.spares ?? 0, 'spare'),
    ...workload,
    ...unlessZero(overrides.length, 'override'),
  ];
}
