// Numbers lists of 32-bit integers in the order in which they are first seen. Texts in a `Map` took half of an
// exploration: here the lists lie one after the other in one array, and a table with linear probing leads to them.

function doubled(array: Int32Array): Int32Array {
  const larger = new Int32Array(2 * array.length);
  larger.set(array);
  return larger;
}

function hashOf(list: readonly number[]): number {
  let hash = list.length;
  for (const one of list) {
    hash = Math.imul(hash ^ one, 0x9e37_79b1);
    hash ^= hash >>> 15;
  }
  return hash;
}

export class Numbering {
  size = 0;
  #items: Int32Array = new Int32Array(1 << 10);
  /** By number: where its items begin, and so those before it end. */
  #starts: Int32Array = new Int32Array(1 << 6);
  /** Pairs of a hash and the number after its list's; 0 there where the place is free. Half of them are. */
  #table = new Int32Array(1 << 8);

  /** A list that was not seen before gets the next one. */
  numberOf(list: readonly number[]): number {
    const hash = hashOf(list);
    const table = this.#table;
    let at = (2 * hash) & (table.length - 1);
    for (; table[at + 1] !== 0; at = (at + 2) & (table.length - 1)) {
      const number = (table[at + 1] ?? 0) - 1;
      if (table[at] === hash && this.#is(number, list)) return number;
    }
    this.#keep(list);
    table[at] = hash;
    table[at + 1] = this.size;
    if (4 * this.size > table.length) this.#grow();
    return this.size - 1;
  }

  #is(number: number, list: readonly number[]): boolean {
    const from = this.#starts[number] ?? 0;
    if (this.#starts[number + 1] !== from + list.length) return false;
    return list.every((one, nth) => this.#items[from + nth] === (one | 0));
  }

  #keep(list: readonly number[]): void {
    const from = this.#starts[this.size] ?? 0;
    while (from + list.length > this.#items.length) this.#items = doubled(this.#items);
    this.#items.set(list, from);
    if (++this.size === this.#starts.length) this.#starts = doubled(this.#starts);
    this.#starts[this.size] = from + list.length;
  }

  #grow(): void {
    const old = this.#table;
    const table = (this.#table = new Int32Array(2 * old.length));
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let at = (2 * (old[from] ?? 0)) & (table.length - 1);
      while (table[at + 1] !== 0) at = (at + 2) & (table.length - 1);
      table.set(old.subarray(from, from + 2), at);
    }
  }
}
