/** Rejects unknown options. A misspelled option would otherwise weaken a check without notice. */

import { findClosestName } from './nearest.ts';

/** Lists the keys of `names`. The compiler verifies that they are exactly the options of `T`. */
export function optionNames<T>(names: Readonly<Record<keyof T, true>>): readonly string[] {
  return Object.keys(names);
}

/**
 * Throws a TypeError if `options` has an own key that is not in `known`. The message suggests the
 * closest name, or else lists all of them. `owner` names the function that received the options.
 */
export function assertKnownOptions(owner: string, options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const closest = findClosestName(unknown, known);
  const remedy =
    closest === null ? `Valid options: ${known.join(', ')}` : `Did you mean \`${closest}\`?`;
  throw new TypeError(`${owner}: unknown option \`${unknown}\`. ${remedy}`);
}
