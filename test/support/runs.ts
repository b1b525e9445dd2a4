const scale = Number(process.env['TEST_SCALE'] ?? 0.1);

/**
 * Scales the size of a random sample by `TEST_SCALE`, which defaults to 1 in the search tier and to 0.1
 * in the gate. The result is never below `min`.
 */
export function runs(count: number, min = 0): number {
  return Math.max(min, Math.ceil(count * scale));
}

/** Returns an evenly spread sample of a list whose items all exercise the same behavior. */
export const sampleOf = <const T>(items: readonly T[]): T[] =>
  items.filter((_, index) => runs(index + 1) > runs(index));

/** Returns the items only in the search tier. Use it for the larger sizes of a test. */
export const deepOnly = <const T>(...items: T[]): T[] => (scale >= 1 ? items : []);
