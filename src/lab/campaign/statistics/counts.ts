// Named counters for batch statistics. They can be merged in any order.

export type Counts = Readonly<Record<string, number>>;

export const NO_COUNTS: Counts = {};

/**
 * Adds `source` to `target` in place, which avoids copying a campaign's large totals for each small
 * update.
 */
export function mergeCounts(target: Record<string, number>, source: Counts): void {
  for (const name in source) target[name] = (target[name] ?? 0) + (source[name] ?? 0);
}

export function incrementCount(target: Record<string, number>, name: string): void {
  target[name] = (target[name] ?? 0) + 1;
}

export function totalOf(counts: Counts): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0);
}
