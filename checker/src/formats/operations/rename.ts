/** Implements the `rename` option, which maps the operation names of a file to those of a model. */

import type { ReadOptions } from '../history-file.ts';

/** Returns the new name of an operation. A name that is not renamed becomes lowercase. */
export function renameOperation(name: string, rename?: ReadOptions['rename']): string {
  if (rename && Object.hasOwn(rename, name)) return rename[name] ?? name;
  const lowercase = name.toLowerCase();
  return rename && Object.hasOwn(rename, lowercase) ? (rename[lowercase] ?? name) : lowercase;
}

/**
 * Parses the value of a `--rename` flag for `ReadOptions.rename`. Names may have the leading colon
 * of a keyword. Throws `RangeError` for invalid text.
 *
 * @example
 * ```ts
 * parseRename('fetch=get,store=put'); // { fetch: 'get', store: 'put' }
 * ```
 */
export function parseRename(text: string): Readonly<Record<string, string>> {
  const names = new Map<string, string>();
  for (const pair of text.split(',')) {
    const [from, to, extra] = pair.split('=').map((name) => name.trim().replace(/^:/, ''));
    if (!from || !to || extra !== undefined || names.has(from))
      throw new RangeError(
        `must map each name once, as in fetch=get,store=put, but received "${text}"`,
      );
    names.set(from, to);
  }
  return Object.fromEntries(names);
}
