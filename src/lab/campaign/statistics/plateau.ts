// Detects when a campaign's coverage has plateaued: either many consecutive cases added no
// coverage, or the next case is unlikely to add any. Detection uses only case indices, so it does
// not depend on the workers.

import type { Coverage } from './coverage.ts';
import type { StatesSeen } from './discovery.ts';
import { estimateDiscovery, coveragePointsSeen } from './discovery.ts';
import { isEpochBoundary } from '../execution/epoch.ts';

/**
 * Maps each coverage point, outcome and failure signature to the index of the first case that
 * reached it.
 */
export type FirstSeen = Readonly<Record<string, number>>;

export function mergeFirstSeen(left: FirstSeen, right: FirstSeen): FirstSeen {
  const updates = Object.entries(right).filter(([name, index]) => index < (left[name] ?? Infinity));
  return updates.length === 0 ? left : { ...left, ...Object.fromEntries(updates) };
}

/** Returns the index of the last case that reached new coverage, or null if none did. */
export function lastNewCoverageCase(firstSeen: FirstSeen, states: StatesSeen = {}): number | null {
  let last = -1;
  for (const index of Object.values(firstSeen)) last = Math.max(last, index);
  for (const [index] of Object.values(states)) last = Math.max(last, index);
  return last < 0 ? null : last;
}

/**
 * Estimates the probability (0 to 1) that the next case reaches a new coverage point or abstract
 * state. Returns null if no cases ran. A campaign never exhausts the states, but the estimate falls
 * as new ones become rarer.
 */
export function newCoverageProbability({
  states,
  firstSeen,
  coverage,
  cases,
}: SeenCoverage): number | null {
  const marks = coveragePointsSeen(firstSeen, coverage.marks).values();
  return estimateDiscovery([...Object.values(states), ...marks], cases).chance;
}

/** The coverage of the cases run so far. */
interface SeenCoverage {
  readonly cases: number;
  readonly states: StatesSeen;
  readonly firstSeen: FirstSeen;
  readonly coverage: Pick<Coverage, 'marks'>;
}

/** Concluding that a probability is below p requires at least `SAMPLE_FACTOR / p` cases. */
const SAMPLE_FACTOR = 10;

/**
 * Returns whether the probability of new coverage in the next case is below `threshold`. This is
 * evaluated only every `EPOCH_CASES` cases, and is false in between. It is also false while too few
 * cases have run (under 1,000 for a threshold of 1%).
 */
export function hasPlateaued(sum: SeenCoverage, threshold: number): boolean {
  if (!isEpochBoundary(sum.cases) || sum.cases * threshold < SAMPLE_FACTOR) return false;
  return (newCoverageProbability(sum) ?? 1) < threshold;
}

/**
 * Finds the first streak of `length` cases without new coverage, and returns the index of its last
 * case. Returns null if there is no such streak. `firstSeen` must cover the campaign's first
 * `cases` cases.
 */
export function findPlateauEnd(firstSeen: FirstSeen, length: number, cases: number): number | null {
  const discoveryCases = [...new Set(Object.values(firstSeen))].sort((left, right) => left - right);
  let last = -1;
  for (const index of [...discoveryCases, cases]) {
    if (index > last + length) return last + length;
    last = index;
  }
  return null;
}
