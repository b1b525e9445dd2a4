// The sorted contents of a LevelDB database, its snapshots, and iteration over a range of keys.

import type { Bytes, Change } from './log.ts';

export type Entry = readonly [key: Bytes, value: Bytes];
export type Snapshot = readonly Entry[];

/** Returns the index of the first entry whose key is not less than `key`. */
function lowerBound(entries: Snapshot, key: Bytes): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((entries[middle] as Entry)[0] < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the smallest key that is greater than `key`. */
export const successorOf = (key: Bytes): Bytes => `${key}\0`;

export function valueIn(entries: Snapshot, key: Bytes): Bytes | undefined {
  const [found, value] = entries[lowerBound(entries, key)] ?? [];
  return found === key ? value : undefined;
}

export class Entries {
  #sorted: Entry[] = [];
  /** Whether a snapshot refers to the array, so that the next change must copy it. */
  #isShared = false;

  /** The result is valid only until the next change. */
  get current(): Snapshot {
    return this.#sorted;
  }

  snapshot(): Snapshot {
    this.#isShared = true;
    return this.#sorted;
  }

  apply(changes: readonly Change[]): void {
    if (this.#isShared) {
      this.#sorted = [...this.#sorted];
      this.#isShared = false;
    }
    for (const [key, value] of changes) {
      const at = lowerBound(this.#sorted, key);
      const added = value === undefined ? [] : [[key, value] as const];
      this.#sorted.splice(at, this.#sorted[at]?.[0] === key ? 1 : 0, ...added);
    }
  }
}

export interface Range {
  /** Each of these is an inclusive lower bound. An ascending cursor starts at the first. */
  readonly from: readonly Bytes[];
  /** Each of these is an exclusive upper bound. A descending cursor starts below the first. */
  readonly below: readonly Bytes[];
  readonly isReverse: boolean;
  /** The greatest number of entries to return, or a negative number for no limit. */
  readonly limit: number;
}

export class Cursor {
  readonly #entries: Snapshot;
  readonly #range: Range;
  #at: number;
  #count = 0;

  constructor(entries: Snapshot, range: Range) {
    this.#entries = entries;
    this.#range = range;
    const [from = ''] = range.from;
    const [below] = range.below;
    const end = below === undefined ? entries.length : lowerBound(entries, below);
    this.#at = range.isReverse ? end - 1 : lowerBound(entries, from);
  }

  #contains(key: Bytes): boolean {
    const { from, below } = this.#range;
    return from.every((bound) => key >= bound) && below.every((bound) => key < bound);
  }

  /** A key outside the range ends the iteration. */
  seek(key: Bytes): void {
    if (!this.#contains(key)) this.#at = -1;
    else if (this.#range.isReverse) this.#at = lowerBound(this.#entries, successorOf(key)) - 1;
    else this.#at = lowerBound(this.#entries, key);
  }

  /** Reads until it has `count` entries, or until their total size exceeds `bytesMax`. */
  read(
    count: number,
    bytesMax: number,
    sizeOf: (entry: Entry) => number,
  ): { readonly entries: Entry[]; readonly hasEnded: boolean } {
    const { isReverse, limit } = this.#range;
    const entries: Entry[] = [];
    for (let bytes = 0; entries.length < count && bytes <= bytesMax; this.#count++) {
      const entry = this.#entries[this.#at];
      if (entry === undefined || !this.#contains(entry[0]) || this.#count === limit)
        return { entries, hasEnded: true };
      entries.push(entry);
      bytes += sizeOf(entry);
      this.#at += isReverse ? -1 : 1;
    }
    return { entries, hasEnded: false };
  }
}
