// Replaces keys that have received enough writes, so that the history of each key stays short.

/** Maps the slots that generated operations use (0, 1, …) to the keys that currently fill them. */
export class KeyPool {
  readonly #slots: { key: number; writes: number }[];
  readonly #writesMax: number;
  #nextKey: number;

  constructor(size: number, writesMax: number) {
    this.#slots = Array.from({ length: size }, (_, key) => ({ key, writes: 0 }));
    this.#writesMax = writesMax;
    this.#nextKey = size;
  }

  /** Returns the slot's key. A write that would exceed the limit gets a new key. */
  use(slot: unknown, isWrite: boolean): number {
    const entry = this.#slots[Number(slot)] ?? { key: Number(slot), writes: 0 };
    if (isWrite && ++entry.writes > this.#writesMax) {
      entry.key = this.#nextKey++;
      entry.writes = 1;
    }
    return entry.key;
  }
}

/** Returns the distinct keys in groups of at most `size`. */
export function keyGroups<Key>(keys: readonly Key[], size: number): Key[][] {
  const distinct = [...new Set(keys)];
  const length = Math.ceil(distinct.length / size);
  return Array.from({ length }, (_, nth) => distinct.slice(nth * size, (nth + 1) * size));
}
