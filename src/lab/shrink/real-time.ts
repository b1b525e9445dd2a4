// Shrinking for runs that take seconds of real time. It uses few runs and does not round times,
// because rounding makes the failure less frequent.

import { sessionMapping } from '../run/guarantees.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { reduceToConflict } from './conflict.ts';
import type { Timing } from './focus.ts';
import { focusOnLongRun } from './focus.ts';
import { removeUnneeded } from './odds.ts';
import { withRecordedOrder, withoutProbes } from './order.ts';
import { countParts, sizeOf } from './parts.ts';
import { runSequence } from './sequence.ts';
import type { Execute, FailedRun, ReproductionTest, ShrinkState } from './state.ts';
import { isBudgetExhausted, runOnce, withSettings } from './state.ts';
import { activeClientsOf } from './timeline.ts';
import { RUNS_TO_ACCEPT_MIN } from './sequential-test.ts';
import { checkInterruptibly } from '../run/interruptible-check.ts';

/**
 * Removes clients without operations. No run is needed to confirm this, because only the node that
 * a client contacts matters to the system.
 */
export function dropIdleClients(state: ShrinkState): void {
  const clients = activeClientsOf(state.current);
  if (clients.length < state.current.clients.length) state.current = { ...state.current, clients };
}

/**
 * If the scenario's own clients observed the failure, ignores the reads that linlab adds at the end
 * of each later run. Those final reads race with node recovery and miss the failure in about one
 * run in five. The shrinker must not remove a reliable client read and depend on them instead.
 */
export function preferOwnClients(
  state: ShrinkState,
  failedRun: FailedRun,
): { readonly run: FailedRun; readonly execute: Execute } {
  const { execute, guarantees, current } = state;
  const outcome = withoutProbes(failedRun.outcome);
  const judgement = checkInterruptibly(
    outcome,
    guarantees,
    sessionMapping(current),
    state.statesMax,
  );
  if (!state.matchesTarget(judgement.signature)) return { run: failedRun, execute };
  return {
    run: { outcome, judgement },
    execute: async (scenario, options) => withoutProbes(await execute(scenario, options)),
  };
}

/**
 * Returns scenarios that may reproduce a failed run, smallest first. Each either enforces the
 * recorded event order or relies on delays alone.
 */
function reproductionCandidates(scenario: Scenario, { outcome, judgement }: FailedRun): Scenario[] {
  const fullScenarios = [withRecordedOrder(scenario, outcome), scenario].filter(
    (candidate) => candidate !== null,
  );
  const conflicts = fullScenarios.map((fullScenario) =>
    reduceToConflict(fullScenario, outcome, judgement),
  );
  return [...conflicts.filter((candidate) => candidate !== null), ...fullScenarios];
}

/** Makes the most reliable reproduction the current scenario, and returns its failure rate. */
export async function selectBestReproduction(
  state: ShrinkState,
  failedRun: FailedRun,
): Promise<number> {
  let bestCount = 0;
  for (const candidate of reproductionCandidates(state.current, failedRun)) {
    // A small candidate that fails in most runs is good enough, so skip the larger candidates.
    const isLarger = sizeOf(candidate).operations > sizeOf(state.current).operations;
    if (isLarger && 2 * bestCount > RUNS_TO_ACCEPT_MIN) break;
    let reproduced = 0;
    // Stop as soon as this candidate cannot beat the best so far.
    for (
      let remaining = RUNS_TO_ACCEPT_MIN;
      remaining > 0 && reproduced + remaining > bestCount && !isBudgetExhausted(state);
      remaining--
    ) {
      if (await runOnce(state, candidate)) reproduced++;
    }
    if (reproduced <= bestCount) continue;
    bestCount = reproduced;
    state.current = candidate;
    state.resultCache.set(JSON.stringify(candidate), true);
  }
  return bestCount / RUNS_TO_ACCEPT_MIN;
}

/** With at most this many parts, a reliable failure is worth more than a smaller one. */
const READABLE_PARTS = 13;

const isReadable = (scenario: Scenario): boolean => countParts(scenario) <= READABLE_PARTS;

const MANY_FAULTS = 10;

/** Returns whether a scenario must get shorter before any run is spent on a failure rate. */
export const isLong = (scenario: Scenario): boolean =>
  !isReadable(scenario) || scenario.faults.length >= MANY_FAULTS;

/** Shrinks an excerpt of a long run. One failing run accepts a candidate, and two once it is readable. */
export async function shrinkExcerpt(outer: ShrinkState, first: Timing): Promise<void> {
  const decide: ReproductionTest = async (attempt, current) =>
    (await attempt()) === true && (!isReadable(current) || (await attempt()) === true);
  await withSettings(outer, { decide, repetition: 'excerpt' }, async (state) => {
    let timing = first;
    let before: Scenario;
    do {
      before = state.current;
      const run = state.failedRuns.get(before);
      if (run && isLong(before)) timing = (await focusOnLongRun(state, run)) ?? timing;
      await removeUnneeded(state, timing);
    } while (state.current !== before && !isReadable(state.current));
    await runSequence(state);
  });
}
