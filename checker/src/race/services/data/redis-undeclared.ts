/** Chooses the keys to read before the calls, in a Redis database whose scripts write undeclared keys. */

import { TABLE_ROWS_MAX } from './snapshot.ts';
import { ROWS_MAX } from './store.ts';

/**
 * Each key whose initial state was unknown costs a repeated run. As their number grows, a larger
 * database has its `names` listed, which shows the keys that are new, or has all its `values` read.
 */
function limitsAfter(misses: number): { readonly names: number; readonly values: number } {
  return { names: misses < 8 ? 200 : TABLE_ROWS_MAX, values: misses < 16 ? 200 : ROWS_MAX };
}

export class UndeclaredKeys {
  readonly #missed = new Set<string>();
  /** The keys of the first long list. Later ones come from the test, and are always read. */
  #oldKeys: ReadonlySet<string> | undefined;
  #isCovered: (key: string) => boolean = () => false;

  /** `list` returns all keys, or null if there are more than about `count`. */
  async choose(list: (count: number) => Promise<readonly string[] | null>): Promise<string[]> {
    const { names, values } = limitsAfter(this.#missed.size);
    const keys = await list(names);
    const old = keys && keys.length > values ? (this.#oldKeys ??= new Set(keys)) : null;
    const chosen = new Set([...this.#missed, ...(keys ?? []).filter((key) => !old?.has(key))]);
    this.#isCovered = (key) => chosen.has(key) || (keys !== null && !old?.has(key));
    return [...chosen];
  }

  /** Returns whether the key was read before the calls, or is known not to have existed. */
  noteWrite(key: string): boolean {
    if (this.#isCovered(key)) return true;
    this.#missed.add(key);
    return false;
  }
}
