// Tries the scenarios that the system predefines ("standard") in place of the current one. They let
// different cases that hit one bug shrink to the same result.

import type { Scenario } from '../scenario/scenario.ts';
import type { StandardTier } from './hooks.ts';
import { countParts } from './parts.ts';
import { removeParts } from './passes.ts';
import type { ShrinkState } from './state.ts';
import { findFirstFailing, withinRuns } from './state.ts';

/** A scenario with at most this many parts cannot get much smaller. */
export const MINIMAL_PARTS = 2;

/** An alternative that needs more parts than this would be no easier to read. */
const PARTS_MAX = 12;

/** The runs for the current scenario before the standard scenarios with two faults are tried. */
const OWN_RUNS_MAX = 300;

/**
 * Replaces the current scenario with an alternative that fails and is no larger after `simplify`.
 * Returns whether the result is a minimal alternative.
 */
export async function tryAlternatives(
  state: ShrinkState,
  simplify: (state: ShrinkState) => Promise<void>,
): Promise<boolean> {
  const faults = state.alternativeFaults;
  if (faults === null || countParts(state.current) === 0) return false;
  const shrinkFirstOf = async (candidates: Iterable<Scenario>): Promise<Scenario | null> => {
    // The copy shares the budget. Other failures that it meets are not reported.
    const fork: ShrinkState = { ...state, otherFailures: new Map() };
    const alternative = await findFirstFailing(fork, candidates);
    if (alternative !== null) {
      fork.current = alternative;
      await removeParts(fork);
      if (countParts(fork.current) <= PARTS_MAX) await simplify(fork);
    }
    state.runs = fork.runs;
    state.smallest = fork.smallest;
    return alternative === null || countParts(fork.current) > PARTS_MAX ? null : fork.current;
  };
  const tryStandard = (tier: StandardTier): Promise<Scenario | null> =>
    shrinkFirstOf(
      state.shrinking.standards(
        { scenario: state.current, signature: state.signature, faults },
        tier,
      ),
    );
  const isNoLarger = (alternative: Scenario | null, most = Infinity): alternative is Scenario =>
    alternative !== null && countParts(alternative) <= Math.min(most, countParts(state.current));
  const simple = await tryStandard('simple');
  if (isNoLarger(simple, MINIMAL_PARTS)) {
    state.current = simple;
    return true;
  }
  await withinRuns(state, OWN_RUNS_MAX, simplify);
  const needsPair = countParts(state.current) > MINIMAL_PARTS && !isNoLarger(simple);
  for (const alternative of [needsPair ? await tryStandard('paired') : null, simple])
    if (isNoLarger(alternative)) state.current = alternative;
  return false;
}
