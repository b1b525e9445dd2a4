/** Rejects unknown options. A misspelled option would otherwise weaken a check without notice. */

import { findClosestName } from './nearest.ts';

/** Lists the keys of `names`. The compiler verifies that they are exactly the options of `T`. */
export function optionNames<T>(names: Readonly<Record<keyof T, true>>): readonly string[] {
  return Object.keys(names);
}

/**
 * Describes the first option that has a value and is not in `known`, or returns null. The message
 * suggests the closest name, or else lists all of them.
 */
export function describeUnknownOption(options: object, known: readonly string[]): string | null {
  for (const name in options) {
    if (known.includes(name) || Reflect.get(options, name) === undefined) continue;
    // A shortened name, such as `ttl` or `timeout`, is not close by edit distance.
    const meant = findClosestName(name, known) ?? known.find((each) => each.startsWith(name));
    const remedy =
      meant === undefined
        ? `Valid options: ${known.join(', ') || 'none'}`
        : `Did you mean \`${meant}\`?`;
    return `unknown option \`${name}\`. ${remedy}`;
  }
  return null;
}

/** Throws a TypeError unless `options` has only `known` options. `owner` starts the message. */
export function assertKnownOptions(owner: string, options: object, known: readonly string[]): void {
  const problem =
    typeof options === 'object' && options !== null && !Array.isArray(options)
      ? describeUnknownOption(options, known)
      : `expected an object of options, but received ${JSON.stringify(options)}`;
  if (problem !== null) throw new TypeError(`${owner}: ${problem}`);
}
