// The Mann-Whitney U test (1947), a nonparametric test of whether one sample tends to have smaller
// values than another.

/**
 * Returns 1-based ranks, averaged over ties, and the tie correction: the sum of t³ - t over each
 * group of t equal values.
 */
function ranksOf(values: readonly number[]): { readonly ranks: number[]; readonly ties: number } {
  const order = values.map((_, index) => index);
  order.sort((left, right) => (values[left] ?? 0) - (values[right] ?? 0));
  const ranks = new Array<number>(values.length).fill(0);
  let ties = 0;
  for (let from = 0; from < order.length;) {
    let to = from;
    while (to < order.length && values[order[to] ?? 0] === values[order[from] ?? 0]) to++;
    for (const index of order.slice(from, to)) ranks[index] = (from + 1 + to) / 2;
    ties += (to - from) ** 3 - (to - from);
    from = to;
  }
  return { ranks, ties };
}

/** Returns P(Z > z) for a standard normal Z (Abramowitz and Stegun 26.2.17, error below 1e-7). */
function normalUpperTail(z: number): number {
  if (z < 0) return 1 - normalUpperTail(-z);
  const t = 1 / (1 + 0.2316419 * z);
  const poly =
    t *
    (0.31938153 + t * (-0.356563782 + t * (1.781477937 + t * (-1.821255978 + t * 1.330274429))));
  return (Math.exp((-z * z) / 2) / Math.sqrt(2 * Math.PI)) * poly;
}

/**
 * Returns the one-sided p-value for the hypothesis that `smaller` tends to be less than `larger`.
 * Uses the normal approximation with tie and continuity corrections. Both samples must be
 * non-empty. Returns 0.5 if all values are equal.
 */
export function rankTest(smaller: readonly number[], larger: readonly number[]): number {
  const [n, m] = [smaller.length, larger.length];
  const { ranks, ties } = ranksOf([...smaller, ...larger]);
  const rankSum = ranks.slice(0, n).reduce((sum, rank) => sum + rank, 0);
  const u = rankSum - (n * (n + 1)) / 2;
  const total = n + m;
  const variance = ((n * m) / 12) * (total + 1 - ties / (total * (total - 1)));
  if (variance <= 0) return 0.5;
  return normalUpperTail(((n * m) / 2 - u - 0.5) / Math.sqrt(variance));
}
