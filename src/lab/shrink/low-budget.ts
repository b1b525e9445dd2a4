// The first phase of shrinking when runs are deterministic but slow. Before any search, it tries to
// keep only the operations that the checker found in conflict.

import type { Scenario } from '../scenario/scenario.ts';
import { simplifyCrashes, removePipelining } from './cluster.ts';
import { reduceSlowRun } from './slow-run.ts';
import { partsOf } from './parts.ts';
import {
  resetRunOptions,
  dropFaultKinds,
  reduceClients,
  reduceKeys,
  convertToOverrides,
  removeParts,
  removeNoise,
  resetFirstReplicas,
} from './passes.ts';
import { simplifyValues } from './simplify.ts';
import { removePreservingTimes } from './times.ts';
import type { FailedRun, ShrinkState } from './state.ts';
import { isBudgetExhausted, runOnce, tryCandidates } from './state.ts';

/**
 * Shrinking stops early if the scenario has no random noise and at most this many operations,
 * faults and overrides in total.
 */
const SMALL_ENOUGH_PARTS = 3;

const REMOVAL_PASSES = [
  removeNoise,
  dropFaultKinds,
  removePreservingTimes,
  removeParts,
  removeNoise,
  dropFaultKinds,
];
const CLEANUP_PASSES = [
  removePipelining,
  simplifyCrashes,
  reduceClients,
  resetFirstReplicas,
  reduceKeys,
  resetRunOptions,
  simplifyValues,
];

/**
 * Returns four variants: without noise and faults, without noise, without faults, and unchanged.
 */
function noiseAndFaultVariants(scenario: Scenario): Scenario[] {
  const noiseFree = { ...scenario, noise: null };
  return [{ ...noiseFree, faults: [] }, noiseFree, { ...scenario, faults: [] }, scenario];
}

/**
 * Runs the inexpensive passes and returns whether the result is small enough to stop. `failed` is a
 * failed run of the current scenario, if one is known.
 */
export async function shrinkOnLowBudget(state: ShrinkState, failed?: FailedRun): Promise<boolean> {
  if (failed === undefined) await runOnce(state, state.current);
  else await reduceSlowRun(state, failed);
  const { length } = partsOf(state.current);
  const conflicts = state.conflicts.filter((conflict) => partsOf(conflict).length <= length);
  await tryCandidates(state, conflicts.slice(-1).flatMap(noiseAndFaultVariants));
  for (const pass of REMOVAL_PASSES) if (!isBudgetExhausted(state)) await pass(state);
  if (isBudgetExhausted(state)) return true;
  if (partsOf(state.current).length <= SMALL_ENOUGH_PARTS) await convertToOverrides(state);
  if (state.current.noise !== null || partsOf(state.current).length > SMALL_ENOUGH_PARTS)
    return false;
  for (const pass of CLEANUP_PASSES) await pass(state);
  return true;
}
