// Minimizes a list by delta debugging. This variant of ddmin (Zeller & Hildebrandt, 2002) only
// removes chunks, and halves the chunk size after each pass.

/**
 * Removes elements from `items` as long as `test` still returns true. `test` must be true for the
 * full list. The result is 1-minimal (no single element can be removed), unless `shouldStop`
 * returns true, which ends the search. Default for `shouldStop`: it never does.
 *
 * @example
 * ```ts
 * await minimize([1, 2, 3, 4], async (kept) => kept.includes(3)); // [3]
 * ```
 */
export async function minimize<T>(
  items: readonly T[],
  test: (kept: readonly T[]) => Promise<boolean>,
  shouldStop: () => boolean = () => false,
): Promise<readonly T[]> {
  if (items.length > 0 && (await test([]))) return [];
  let kept = items;
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = nextSize(size)) {
    let shouldRepeat = true;
    while (shouldRepeat) {
      const smaller = await removeChunks(kept, size, test, shouldStop);
      shouldRepeat = smaller.length < kept.length && size === 1;
      kept = smaller;
    }
    if (size === 1) break;
  }
  return kept;
}

function nextSize(size: number): number {
  return Math.ceil(size / 2);
}

/**
 * Tries to remove each chunk once. Starts at the end, because later elements tend to depend on
 * earlier ones.
 */
async function removeChunks<T>(
  items: readonly T[],
  size: number,
  test: (kept: readonly T[]) => Promise<boolean>,
  shouldStop: () => boolean,
): Promise<readonly T[]> {
  let kept = items;
  for (let end = kept.length; end > 0 && !shouldStop(); end -= size) {
    const start = Math.max(0, end - size);
    if (start >= kept.length) continue;
    const candidate = [...kept.slice(0, start), ...kept.slice(end)];
    if (await test(candidate)) kept = candidate;
  }
  return kept;
}
