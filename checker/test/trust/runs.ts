const share = Number(process.env['RUNS_SHARE'] ?? 0.1);

/**
 * Scales the size of a random sample by `RUNS_SHARE`, which defaults to 1 in the deep tier and to 0.1
 * in the other tiers.
 */
export function runs(count: number): number {
  return Math.ceil(count * share);
}
