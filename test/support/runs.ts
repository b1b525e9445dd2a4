const share = Number(process.env['RUNS_SHARE'] ?? 0.1);

/**
 * Scales the size of a random sample by `RUNS_SHARE`, which defaults to 1 in the deep tier and to 0.1
 * in the other tiers. The result is never below `min`.
 */
export function runs(count: number, min = 0): number {
  return Math.max(min, Math.ceil(count * share));
}

/** Returns an evenly spread share of a list whose items all exercise the same behavior. */
export const sampleOf = <T>(items: readonly T[]): T[] =>
  items.filter((_, index) => runs(index + 1) > runs(index));

/** Returns the items only in the deep tier. Use it for the larger sizes of a test. */
export const deepOnly = <const T>(...items: T[]): T[] => (share >= 1 ? items : []);
