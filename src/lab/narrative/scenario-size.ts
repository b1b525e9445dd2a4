// Describes the size of a scenario as a list of counts.

import { printable } from 'linlab/porcupine/internal';
import { REPLICAS } from '../faults/describe.ts';
import type { Override, Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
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
  format === SYSTEM_SCENARIO_FORMAT && replicas === 1;

/** Lists the members of a scenario, such as `3 nodes` and `2 clients`. */
export function memberCounts(scenario: Scenario, { noun } = REPLICAS): string[] {
  const { replicas, cluster: { spares = 0 } = {}, clients } = scenario;
  return [
    ...(isStandalone(scenario) ? [] : [pluralize(replicas, noun)]),
    ...(spares > 0 ? [pluralize(spares, 'spare')] : []),
    pluralize(clients.length, 'client'),
  ];
}
