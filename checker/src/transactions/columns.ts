/** Growable integer columns, and a hash index over two of them. */

import { at, ensureCapacity } from '../base/ints.ts';

export class Column {
  length = 0;
  #data: Int32Array = new Int32Array(64);

  push(value: number): void {
    if (this.length === this.#data.length) this.#data = ensureCapacity(this.#data, this.length + 1);
    this.#data[this.length++] = value;
  }

  get(index: number): number {
    return at(this.#data, index);
  }
}

/** Finds a row by its values in two columns. */
export class PairIndex {
  readonly #first: Column;
  readonly #second: Column;
  /** Each slot holds a row plus one, or 0 if it is free. */
  #slots = new Int32Array(64);
  #size = 0;

  constructor(first: Column, second: Column) {
    this.#first = first;
    this.#second = second;
  }

  /** Returns the row, or -1. */
  find(first: number, second: number): number {
    return at(this.#slots, this.#slotOf(first, second)) - 1;
  }

  /** Adds a row whose pair is not in the index yet. */
  add(row: number): void {
    if (++this.#size * 2 > this.#slots.length) {
      const old = this.#slots;
      this.#slots = new Int32Array(old.length * 2);
      for (const entry of old) if (entry > 0) this.#insert(entry - 1);
    }
    this.#insert(row);
  }

  #insert(row: number): void {
    this.#slots[this.#slotOf(this.#first.get(row), this.#second.get(row))] = row + 1;
  }

  #slotOf(first: number, second: number): number {
    const mask = this.#slots.length - 1;
    const hash = Math.imul(Math.imul(first, 0x9e_37_79_b1) + second, 0x85_eb_ca_6b);
    for (let slot = (hash ^ (hash >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const row = at(this.#slots, slot) - 1;
      if (row < 0 || (this.#first.get(row) === first && this.#second.get(row) === second))
        return slot;
    }
  }
}

/** Appends `value` to the list of `key`, unless it is already the last item. */
export function addTo<K>(lists: Map<K, number[]>, key: K, value: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else if (list.at(-1) !== value) list.push(value);
}
