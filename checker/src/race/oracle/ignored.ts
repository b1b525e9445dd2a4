/** Implements the `ignore` option, whose patterns name fields of results and parts of the data. */

import { deepCopy } from '../engine/copy.ts';
import { isContainer, isRecord } from '../engine/values.ts';

export class Ignored {
  readonly #patterns: readonly RegExp[];

  constructor(patterns: readonly string[] = []) {
    this.#patterns = patterns.map((pattern) => {
      const escaped = pattern.replaceAll('[]', '').replaceAll(/[^\w*]/g, '\\$&');
      return new RegExp(`^${escaped.replaceAll('*', '.*')}(\\.|$)`);
    });
  }

  /** Returns whether a pattern matches `path`, such as `list.rows.title`, or one of its parents. */
  has(path: string): boolean {
    return this.#patterns.some((pattern) => pattern.test(path));
  }

  /** Returns the result of `method` without its ignored fields. */
  omitFrom(method: string, output: unknown): unknown {
    if (this.#patterns.length === 0) return output;
    if (this.has(method)) return undefined;
    const paths = new Map<object, string>();
    const copies = new Map<object, object>();
    const visit = (value: object, path: string): unknown =>
      isContainer(value) || isRecord(value) ? void paths.set(value, path) : value;
    const result = deepCopy(output, visit, method, copies);
    for (const [original, copy] of copies)
      for (const key of Array.isArray(copy) ? [] : Object.keys(copy))
        if (this.has(`${paths.get(original)}.${key}`)) Reflect.deleteProperty(copy, key);
    return result;
  }
}
