// The shrinking hooks for kvpaxos, and the public shrink functions that use them by default.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { FlakyShrinkRequest, FlakyShrinkResult } from '../../../lab/shrink/flaky.ts';
import { shrinkFlaky as shrinkFlakyOf } from '../../../lab/shrink/flaky.ts';
import type { ShrinkHooks } from '../../../lab/shrink/hooks.ts';
import type { ShrinkRequest, ShrinkResult } from '../../../lab/shrink/shrink.ts';
import { shrink as shrinkOf } from '../../../lab/shrink/shrink.ts';
import { STORE_FAULTS } from '../fault-descriptors.ts';
import { FOLDER_FAULTS } from '../faults.ts';
import { resetClusterOptions, normalizeCluster } from './cluster.ts';
import { shortenNames, simplerKvOperations } from './operations.ts';
import { selectStandardScenarios, typicalCluster } from './select-standards.ts';

function rareFeaturesOf({ cluster, faults }: Scenario): string[] {
  return [
    ...(cluster?.settings?.batchUnits === undefined ? [] : ['large values']),
    ...(faults.some((fault) => 'unreadable' in fault) ? ['short reads'] : []),
    ...FOLDER_FAULTS.filter((kind) => faults.some((fault) => fault.kind === kind)),
  ];
}

export const KVPAXOS_SHRINK_HOOKS: ShrinkHooks = {
  rareIn: rareFeaturesOf,
  hasUnlistedLoad: ({ operatorProgress }) => (operatorProgress?.writers ?? 0) > 0,
  faults: STORE_FAULTS,
  simpler: simplerKvOperations,
  renamed: shortenNames,
  tidy: normalizeCluster,
  makeOrdinary: resetClusterOptions,
  usualCluster: typicalCluster,
  standards: selectStandardScenarios,
  /** Sends a read to the leader, and lets a call run until it completes. */
  usual: (planned) => {
    const { read, abortAfterMs, abortBy: _abortBy, ...plain } = planned;
    return read === undefined && abortAfterMs === undefined ? planned : plain;
  },
  endingAsUsual: (scenario) => {
    const { progressBy, operatorProgress, ...withDefaultEnd } = scenario;
    return (progressBy ?? operatorProgress) === undefined ? scenario : withDefaultEnd;
  },
  firstLeader: ['election-jitter'],
};

/**
 * Shrinks a failing scenario while preserving its failure signature. Shrinking is deterministic and
 * limited by `runsMax`. Use `shrinkFlaky` if the scenario fails only in some runs.
 *
 * @example
 * ```ts
 * const result = await shrink({
 *   scenario,
 *   signature,
 *   execute: async (candidate, options) => simulate(candidate, CORRECT_CODE, options),
 * });
 * console.log(formatScenario(result.scenario));
 * ```
 */
export function shrink(request: ShrinkRequest): Promise<ShrinkResult> {
  return shrinkOf({ shrinking: KVPAXOS_SHRINK_HOOKS, ...request });
}

/**
 * Shrinks a scenario that fails only in some runs, by running each candidate up to `times` times.
 * Returns the shrunk scenario with its failure rate, or null if the failure does not reproduce.
 */
export function shrinkFlaky(request: FlakyShrinkRequest): Promise<FlakyShrinkResult | null> {
  return shrinkFlakyOf({ shrinking: KVPAXOS_SHRINK_HOOKS, ...request });
}
