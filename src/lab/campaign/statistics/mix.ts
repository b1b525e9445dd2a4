// Counts the distribution of a campaign's cases by strategy, size, fault kind and operation kind.

import type { RunOutcome } from '../../run/outcome.ts';
import type { Strategy } from '../../generate/strategies.ts';
import type { PlannedOperation, Scenario } from '../../scenario/scenario.ts';
import { clusterSize } from '../../scenario/size.ts';
import type { Counts } from './counts.ts';
import { NO_COUNTS, incrementCount, mergeCounts } from './counts.ts';

/**
 * The distribution of generated cases. `planned` and `begun` count faults, `operations` counts
 * operations, and the other fields count cases.
 */
export interface CaseMix {
  readonly strategies: Counts;
  /** The number of scheduled faults by kind. */
  readonly planned: Counts;
  /** The number of faults that actually started, by kind. */
  readonly begun: Counts;
  /** The number of planned operations by kind. */
  readonly operations: Counts;
  /** The number of cases by cluster size, including spare replicas. */
  readonly replicas: Counts;
  readonly clients: Counts;
  readonly operationsPerCase: Counts;
  readonly faultsPerCase: Counts;
  /** The number of cases with each feature, such as pipelining clients. */
  readonly features: Counts;
}

const MIX_FIELDS = [
  'strategies',
  'planned',
  'begun',
  'operations',
  'replicas',
  'clients',
  'operationsPerCase',
  'faultsPerCase',
  'features',
] as const satisfies readonly (keyof CaseMix)[];

export const NO_MIX: CaseMix = {
  strategies: NO_COUNTS,
  planned: NO_COUNTS,
  begun: NO_COUNTS,
  operations: NO_COUNTS,
  replicas: NO_COUNTS,
  clients: NO_COUNTS,
  operationsPerCase: NO_COUNTS,
  faultsPerCase: NO_COUNTS,
  features: NO_COUNTS,
};

export type MutableCaseMix = Readonly<Record<keyof CaseMix, Record<string, number>>>;

export function mergeMix(target: MutableCaseMix, source: CaseMix): void {
  for (const field of MIX_FIELDS) mergeCounts(target[field], source[field]);
}

export function newMix(): MutableCaseMix {
  const emptyCounts = (): Record<string, number> => ({});
  return {
    strategies: emptyCounts(),
    planned: emptyCounts(),
    begun: emptyCounts(),
    operations: emptyCounts(),
    replicas: emptyCounts(),
    clients: emptyCounts(),
    operationsPerCase: emptyCounts(),
    faultsPerCase: emptyCounts(),
    features: emptyCounts(),
  };
}

function featuresOf({ cluster = {}, clients, faults, noise }: Scenario): string[] {
  const { spares = 0, clocksPerMille } = cluster;
  const hasOperation = (predicate: (planned: PlannedOperation) => boolean): boolean =>
    clients.some(({ operations }) => operations.some(predicate));
  const features: Readonly<Record<string, boolean>> = {
    'noise on every link': (noise?.delayMsMax ?? 0) + (noise?.dropPerMille ?? 0) > 0,
    'faults that wait for an event': faults.some(({ after }) => after !== undefined),
    'operations that wait for an event': hasOperation(({ after }) => after !== undefined),
    'pipelining clients': clients.some(({ pipeline = 1 }) => pipeline > 1),
    'spare replicas': spares > 0,
    'clocks that differ': clocksPerMille?.some((perMille) => perMille !== 0) === true,
  };
  return Object.keys(features).filter((name) => features[name] === true);
}

/** Counts the features of one case, which may be system-specific. */
export function recordFeatures(mix: MutableCaseMix, features: readonly string[]): void {
  for (const feature of features) incrementCount(mix.features, feature);
}

/** Adds one case to the distribution. */
export function recordMix(
  mix: MutableCaseMix,
  scenario: Scenario,
  strategy: Strategy,
  { faultPeriods }: RunOutcome,
): void {
  const { clients, faults } = scenario;
  let operations = 0;
  for (const client of clients) {
    operations += client.operations.length;
    for (const { operation } of client.operations) incrementCount(mix.operations, operation.kind);
  }
  for (const { kind } of faults) incrementCount(mix.planned, kind);
  for (const { fault } of faultPeriods) incrementCount(mix.begun, faults[fault]?.kind ?? 'unknown');
  recordFeatures(mix, featuresOf(scenario));
  incrementCount(mix.strategies, strategy);
  incrementCount(mix.replicas, String(clusterSize(scenario)));
  incrementCount(mix.clients, String(clients.length));
  incrementCount(mix.operationsPerCase, String(operations));
  incrementCount(mix.faultsPerCase, String(faults.length));
}
