// Determines which generation strategy first reached each state, coverage point, outcome and
// failure.

import type { Counts } from './counts.ts';
import { incrementCount } from './counts.ts';
import type { StatesSeen } from './discovery.ts';

/** The strategy of each case that reached new coverage, by case index. */
export type StrategyByCase = Readonly<Record<string, string>>;

interface SeenCoverage {
  readonly states: StatesSeen;
  readonly firstSeen: Readonly<Record<string, number>>;
}

interface AttributedCoverage extends SeenCoverage {
  readonly tellers: StrategyByCase;
}

/** Returns, for every coverage item, the index of the first case that reached it. */
function firstCasesOf({ states, firstSeen }: SeenCoverage): number[] {
  return [...Object.values(states).map(([first]) => first), ...Object.values(firstSeen)];
}

/** Returns the cases of a batch that were the first to reach some coverage. `before` has all earlier batches. */
export function casesWithNewCoverage(before: SeenCoverage, batch: SeenCoverage): Set<number> {
  const cases = new Set<number>();
  for (const [state, [first]] of Object.entries(batch.states))
    if (before.states[state] === undefined) cases.add(first);
  for (const [name, first] of Object.entries(batch.firstSeen))
    if (before.firstSeen[name] === undefined) cases.add(first);
  return cases;
}

/**
 * Returns the strategy of each case that was the first to reach some coverage. Drops the other
 * cases: after a merge, a case that was first in its shard may no longer be first overall.
 */
export function pruneAttributions({ tellers, ...seen }: AttributedCoverage): StrategyByCase {
  const firstCases = new Set(firstCasesOf(seen).map(String));
  return Object.fromEntries(Object.entries(tellers).filter(([index]) => firstCases.has(index)));
}

/** Counts the states, coverage points, outcomes and failures that each strategy reached first. */
export function newCoverageByStrategy({ tellers, ...seen }: AttributedCoverage): Counts {
  const counts: Record<string, number> = {};
  for (const first of firstCasesOf(seen)) {
    const strategy = tellers[first];
    if (strategy !== undefined) incrementCount(counts, strategy);
  }
  return counts;
}
