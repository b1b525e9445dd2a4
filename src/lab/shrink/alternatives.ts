// Tries scenarios from earlier failures ("known") and those that the system predefines ("standard") in
// place of the current one. They let different cases that hit one bug shrink to the same result.

import type { FaultKind } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { ShrinkHooks, StandardTier } from './hooks.ts';
import { countParts, partsOf } from './parts.ts';
import { removeParts } from './passes.ts';
import type { ShrinkState } from './state.ts';
import { findFirstFailing, withinRuns } from './state.ts';

/** A scenario with at most this many parts cannot get much smaller. */
export const MINIMAL_PARTS = 2;

/** An alternative that needs more parts than this would be no easier to read. */
const PARTS_MAX = 12;

/** The runs for the current scenario before the standard scenarios with two faults are tried. */
const OWN_RUNS_MAX = 300;

/** Removes the fields that describe the scenario's original failure. */
function stripMetadata(scenario: Scenario): Scenario {
  const { name: _name, about: _about, expected: _expected, ...rest } = scenario;
  const { provenance: _provenance, ...bare } = rest;
  return bare;
}

/** Returns the known scenarios that use only the given fault kinds, smallest first. */
export function selectSupportedScenarios(
  known: readonly Scenario[],
  faults: readonly FaultKind[],
): Scenario[] {
  return known
    .filter((scenario) => scenario.faults.every(({ kind }) => faults.includes(kind)))
    .map(stripMetadata)
    .sort((left, right) => partsOf(left).length - partsOf(right).length);
}

/**
 * Excludes saved scenarios that have an unusual feature, such as large values, which the failing
 * scenario lacks. Users would mistake that feature for the cause of the failure.
 */
function selectSimilarScenarios(
  failing: Scenario,
  known: readonly Scenario[],
  { rareIn }: ShrinkHooks,
): readonly Scenario[] {
  if (rareIn === undefined) return known;
  const features = rareIn(failing);
  return known.filter((scenario) =>
    rareIn(scenario).every((feature) => features.includes(feature)),
  );
}

/**
 * Replaces the current scenario with an alternative that fails and is no larger after `simplify`. At
 * equal size, a known scenario is preferred. Returns whether the result is a minimal alternative.
 */
export async function tryAlternatives(
  state: ShrinkState,
  simplify: (state: ShrinkState) => Promise<void>,
): Promise<boolean> {
  if (state.alternatives === null || countParts(state.current) === 0) return false;
  const { known, faults } = state.alternatives;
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
  const similar = selectSimilarScenarios(state.current, known, state.shrinking);
  const saved = await shrinkFirstOf(selectSupportedScenarios(similar, faults));
  const simple = isNoLarger(saved, MINIMAL_PARTS) ? null : await tryStandard('simple');
  for (const alternative of [saved, simple]) {
    if (!isNoLarger(alternative, MINIMAL_PARTS)) continue;
    state.current = alternative;
    return true;
  }
  await withinRuns(state, OWN_RUNS_MAX, simplify);
  const needsPair = countParts(state.current) > MINIMAL_PARTS && !isNoLarger(simple);
  for (const alternative of [needsPair ? await tryStandard('paired') : null, simple, saved])
    if (isNoLarger(alternative)) state.current = alternative;
  return false;
}
