// Estimates how likely a campaign is to reach new coverage points or abstract cluster states. It
// uses the statistics with which ecologists estimate unseen species, treating each case as a sample
// and each point or state as a species (Böhme, STADS: Software Testing as Species Discovery, TOSEM
// 27(2), 2018).

/**
 * The index of the first case that reached a state, and the number of cases that reached it, capped
 * at `STATE_COUNT_MAX`.
 */
export type StateSeen = readonly [first: number, cases: number];

export type StatesSeen = Readonly<Record<string, StateSeen>>;

/**
 * The number of cases that reached a state is counted only up to this limit. The estimators need
 * only the states reached once or twice. Higher counts are used to rank states by rarity.
 */
export const STATE_COUNT_MAX = 100;

/** Records the abstract states that case `index` reached. */
export function recordStates(
  target: Record<string, StateSeen>,
  states: ReadonlySet<string> | null,
  index: number,
): void {
  for (const state of states ?? []) {
    const existing = target[state];
    target[state] = existing === undefined ? [index, 1] : mergeStateCounts(existing, [index, 1]);
  }
}

/**
 * Merges `seen` into `target` in place, which avoids copying thousands of states for each batch.
 */
export function mergeStates(target: Record<string, StateSeen>, seen: StatesSeen): void {
  for (const state in seen) {
    const incoming = seen[state];
    const existing = target[state];
    if (incoming !== undefined)
      target[state] = existing === undefined ? incoming : mergeStateCounts(existing, incoming);
  }
}

function mergeStateCounts(left: StateSeen, right: StateSeen): StateSeen {
  if (left[1] >= STATE_COUNT_MAX && left[0] <= right[0]) return left;
  return [Math.min(left[0], right[0]), Math.min(STATE_COUNT_MAX, left[1] + right[1])];
}

/** Discovery statistics for one kind of coverage item: coverage points or abstract states. */
export interface Discovery {
  /** The number of distinct items reached. */
  readonly seen: number;
  /** The number of items reached by exactly one case. */
  readonly once: number;
  /** The number of items reached by exactly two cases. */
  readonly twice: number;
  /** The index of the last case that reached a new item, or null if none did. */
  readonly lastNew: number | null;
  /**
   * The estimated probability (0 to 1) that the next case reaches a new item, or null if no cases
   * ran.
   *
   * The estimate is the fraction of cases that reached an item no other case did: each would have
   * found something new had it run last. This is the Good-Turing estimator, adapted to cases that
   * reach many items at once (Good, Biometrika 40, 1953).
   */
  readonly chance: number | null;
  /**
   * An estimated lower bound on the total number of reachable items (Chao, Biometrics 43, 1987).
   */
  readonly likely: number;
}

/** Computes discovery statistics from the items `seen` in a total of `cases` cases. */
export function estimateDiscovery(seen: readonly StateSeen[], cases: number): Discovery {
  const singletons = seen.filter(([, times]) => times === 1);
  const once = singletons.length;
  const twice = seen.filter(([, times]) => times === 2).length;
  const singletonCases = new Set(singletons.map(([first]) => first)).size;
  const firstCases = seen.map(([first]) => first);
  const unseen = cases === 0 ? 0 : ((cases - 1) * once * (once - 1)) / (cases * 2 * (twice + 1));
  return {
    seen: seen.length,
    once,
    twice,
    lastNew:
      firstCases.length === 0 ? null : firstCases.reduce((left, right) => Math.max(left, right)),
    chance: cases === 0 ? null : singletonCases / cases,
    likely: Math.round(seen.length + unseen),
  };
}

/** Returns the cumulative number of distinct items after each case that reached a new item. */
export function discoveryCurveOf(
  firstCases: readonly number[],
): (readonly [index: number, seen: number])[] {
  const curve: [number, number][] = [];
  const sorted = [...firstCases].sort((left, right) => left - right);
  for (const [position, first] of sorted.entries()) {
    if (curve.at(-1)?.[0] === first) curve.pop();
    curve.push([first, position + 1]);
  }
  return curve;
}

/**
 * Returns the first case and the case count of each coverage point, in the format that
 * `estimateDiscovery` takes.
 */
export function coveragePointsSeen(
  firstSeen: Readonly<Record<string, number>>,
  marks: Readonly<Record<string, number>>,
): Map<string, StateSeen> {
  return new Map(
    Object.entries(marks).flatMap(([mark, cases]) => {
      const first = firstSeen[`mark:${mark}`];
      return first === undefined ? [] : [[mark, [first, cases]] as const];
    }),
  );
}
