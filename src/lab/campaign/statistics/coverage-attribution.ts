// Determines which generation strategy first reached each state, coverage point, outcome and
// failure.

import type { Counts } from './counts.ts';
import { incrementCount } from './counts.ts';
import type { StatesSeen } from './discovery.ts';

/** The strategy of each case that reached new coverage, by case index. */
export type StrategyByCase = Readonly<Record<string, string>>;

interface AttributedCoverage {
  readonly states: StatesSeen;
  readonly firstSeen: Readonly<Record<string, number>>;
  readonly tellers: StrategyByCase;
}

/** Returns, for every coverage item, the index of the first case that reached it. */
function firstCasesOf({ states, firstSeen }: Omit<AttributedCoverage, 'tellers'>): number[] {
  return [...Object.values(states).map(([first]) => first), ...Object.values(firstSeen)];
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
