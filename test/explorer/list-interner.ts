// Assigns consecutive IDs to distinct lists of 32-bit integers. The lists are stored contiguously
// in one array and indexed by a hash table with linear probing. A `Map` with string keys would take
// half of the exploration time.

function doubleCapacity(array: Int32Array): Int32Array {
  const larger = new Int32Array(2 * array.length);
  larger.set(array);
  return larger;
}

function hashOf(list: readonly number[]): number {
  let hash = list.length;
  for (const item of list) {
    hash = Math.imul(hash ^ item, 0x9e37_79b1);
    hash ^= hash >>> 15;
  }
  return hash;
}

export class ListInterner {
  size = 0;
  #items: Int32Array = new Int32Array(1 << 10);
  /** For each ID, the offset in `#items` at which its list starts and the previous list ends. */
  #starts: Int32Array = new Int32Array(1 << 6);
  /**
   * The hash table, as pairs of hash and ID + 1. A second element of 0 marks a free bucket. At
   * least half of the buckets are free.
   */
  #table = new Int32Array(1 << 8);

  /** Returns the ID of a list. A new list receives the next unused ID. */
  intern(list: readonly number[]): number {
    const hash = hashOf(list);
    const table = this.#table;
    let at = (2 * hash) & (table.length - 1);
    for (; table[at + 1] !== 0; at = (at + 2) & (table.length - 1)) {
      const id = (table[at + 1] ?? 0) - 1;
      if (table[at] === hash && this.#matches(id, list)) return id;
    }
    this.#append(list);
    table[at] = hash;
    table[at + 1] = this.size;
    if (4 * this.size > table.length) this.#grow();
    return this.size - 1;
  }

  #matches(id: number, list: readonly number[]): boolean {
    const from = this.#starts[id] ?? 0;
    if (this.#starts[id + 1] !== from + list.length) return false;
    return list.every((item, index) => this.#items[from + index] === (item | 0));
  }

  #append(list: readonly number[]): void {
    const from = this.#starts[this.size] ?? 0;
    while (from + list.length > this.#items.length) this.#items = doubleCapacity(this.#items);
    this.#items.set(list, from);
    if (++this.size === this.#starts.length) this.#starts = doubleCapacity(this.#starts);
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
