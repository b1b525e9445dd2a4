// The order of the passes when runs are deterministic but expensive. Removing parts comes first,
// and all other simplifications share a small allowance, unless runs are slow.

import { isSlowRun } from '../run/system.ts';
import { removeTimingProps } from './anchors.ts';
import { simplifyCrashes, removePipelining } from './cluster.ts';
import { focusOnViolation } from './focus.ts';
import { removeByOdds } from './odds.ts';
import { countParts } from './parts.ts';
import {
  resetRunOptions,
  reduceClients,
  reduceKeys,
  convertToOverrides,
  removeNoise,
  resetFirstReplicas,
} from './passes.ts';
import { simplifyServerFaults, simplifyValues } from './simplify.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, isBudgetExhausted, tryCandidate, withinRuns } from './state.ts';
import { startAtOnce } from './timeline.ts';

/** A scenario without noise and with at most this many parts needs no thorough search. */
const SMALL_ENOUGH_PARTS = 3;

/** The simulated steps for polishing. Unlike time, they are the same on every machine. */
const POLISH_STEPS = 20_000;

const CLEANUP_PASSES = [
  removePipelining,
  simplifyCrashes,
  reduceClients,
  resetFirstReplicas,
  reduceKeys,
  resetRunOptions,
  simplifyValues,
];

/** `searchThoroughly` continues with the passes for cheap runs, if the scenario is still large. */
export async function shrinkOnLowBudget(
  state: ShrinkState,
  recordsSteps: boolean,
  searchThoroughly: () => Promise<void>,
): Promise<void> {
  const failed = await currentRun(state);
  if (failed !== null) await focusOnViolation(state, failed);
  await removeNoise(state);
  await removeByOdds(state);
  await removeNoise(state);
  const reduced = state.current;
  await simplifyServerFaults(state);
  // An earlier or shorter fault may need fewer operations.
  if (state.current !== reduced) await removeByOdds(state);
  while (recordsSteps && (await removeTimingProps(state)));
  if (state.current.clients.some(({ operations }) => operations.length === 0))
    await tryCandidate(state, startAtOnce(state.current));
  const run = await currentRun(state);
  if (run === null || isSlowRun(run.outcome)) return;
  const isSmall = (): boolean => countParts(state.current) <= SMALL_ENOUGH_PARTS;
  await withinRuns(state, Math.ceil(POLISH_STEPS / Math.max(1, run.outcome.steps)), async () => {
    if (isSmall() && !isBudgetExhausted(state)) await convertToOverrides(state);
    for (const pass of CLEANUP_PASSES) await pass(state);
    if (state.current.noise !== null || !isSmall()) await searchThoroughly();
  });
}
