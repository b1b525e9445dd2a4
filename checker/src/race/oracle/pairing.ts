/** Pairs the items of two unordered collections. */

/** Pairing takes quadratic time, so items beyond this many without an equal are paired by position. */
export const ITEMS_MAX = 40;

/**
 * Returns a map from right to left items. It has as many pairs at distance 0 as possible, and then
 * pairs the closest of the others. Items at an infinite distance stay unpaired.
 */
export function pairUp<T>(
  left: readonly T[],
  right: readonly T[],
  distance: (left: T, right: T) => number,
): Map<T, T> {
  const pairs = new Map<T, T>();
  // This is Kuhn's algorithm for bipartite matching.
  const augment = (item: T, visited: Set<T>): boolean => {
    const partner =
      right.find((other) => !pairs.has(other) && distance(item, other) === 0) ??
      [...pairs].find(
        ([other, owner]) =>
          !visited.has(other) && distance(item, other) === 0 && augment(owner, visited.add(other)),
      )?.[0];
    if (partner !== undefined) pairs.set(partner, item);
    return partner !== undefined;
  };
  const unpaired = new Set<T>();
  for (const item of left)
    if (unpaired.size > ITEMS_MAX || !augment(item, new Set())) unpaired.add(item);
  const free = right.filter((other) => !pairs.has(other));
  const candidates = [...unpaired].flatMap((item, index) =>
    (unpaired.size > ITEMS_MAX ? free.slice(index, index + 1) : free)
      .map((other) => ({ item, other, cost: distance(item, other) }))
      .filter(({ cost }) => cost < Infinity),
  );
  for (const { item, other } of candidates.sort((a, b) => a.cost - b.cost))
    if (!pairs.has(other) && unpaired.delete(item)) pairs.set(other, item);
  return pairs;
}
