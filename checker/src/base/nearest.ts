// Finds the known name closest to a mistyped one, for "did you mean" suggestions.

/**
 * Returns the edit distance between two strings. Swapping two adjacent characters counts as one
 * edit (Damerau, 1964).
 */
function editDistance(left: string, right: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: right.length + 1 }, (_, column) => column);
  for (let row = 1; row <= left.length; row++) {
    const current = [row];
    for (let column = 1; column <= right.length; column++) {
      const isMatch = left[row - 1] === right[column - 1];
      let cost = Math.min(
        (last[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + (isMatch ? 0 : 1),
      );
      const isSwap = left[row - 1] === right[column - 2] && left[row - 2] === right[column - 1];
      if (row > 1 && column > 1 && isSwap) cost = Math.min(cost, (beforeLast[column - 2] ?? 0) + 1);
      current.push(cost);
    }
    beforeLast = last;
    last = current;
  }
  return last[right.length] ?? left.length;
}

/** Input longer than this is unlikely to be a mistyped name, and gets no suggestion. */
const NAME_LENGTH_MAX = 64;

/** Returns the name most similar to `text`, ignoring case, or null if no name is close enough. */
export function findClosestName(text: string, names: readonly string[]): string | null {
  if (text.length > NAME_LENGTH_MAX) return null;
  const lower = text.toLowerCase();
  let best: string | null = null;
  let bestDistance = Math.max(1, Math.floor(text.length / 3)) + 1;
  for (const name of names) {
    const distance = editDistance(lower, name.toLowerCase());
    if (distance < bestDistance) {
      best = name;
      bestDistance = distance;
    }
  }
  return best;
}
