// A map of integers that mostly follow each other, as slots and requests do. V8's `Map` is slow at that in two ways:
// with some ten thousand entries each new key misses the processor's caches several times, and where keys come and go
// every table that it has outgrown points to the next (`OrderedHashTable::SetNextTable`), so that nothing that was ever in
// it is freed before a full collection. Here neighbours lie beside each other, and what is deleted is gone.

const PAGE_KEYS = 64;

interface Page<Value> {
  readonly first: number;
  readonly values: (Value | undefined)[];
  size: number;
}

const firstOf = (key: number): number => Math.floor(key / PAGE_KEYS) * PAGE_KEYS;

/** Unlike a `Map` it is gone through in the order of its keys, and as it was when that began. */
export class DenseMap<Key extends number, Value extends object | number> implements Map<
  Key,
  Value
> {
  readonly [Symbol.toStringTag] = 'DenseMap';
  /** By their first keys; none is empty. */
  readonly #pages = new Map<number, Page<Value>>();
  /** The one that was looked for last, if it is there. */
  #last: Page<Value> | undefined;
  #size = 0;

  constructor(entries: Iterable<readonly [Key, Value]> = []) {
    for (const [key, value] of entries) this.set(key, value);
  }

  get size(): number {
    return this.#size;
  }

  #pageOf(key: number): Page<Value> | undefined {
    const first = firstOf(key);
    if (this.#last?.first !== first) this.#last = this.#pages.get(first);
    return this.#last;
  }

  get(key: Key): Value | undefined {
    const page = this.#pageOf(key);
    return page?.values[key - page.first];
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined;
  }

  set(key: Key, value: Value): this {
    const page = this.#pageOf(key) ?? this.#newPage(firstOf(key));
    if (page.values[key - page.first] === undefined) {
      page.size++;
      this.#size++;
    }
    page.values[key - page.first] = value;
    return this;
  }

  #newPage(first: number): Page<Value> {
    const page = {
      first,
      values: new Array<Value | undefined>(PAGE_KEYS).fill(undefined),
      size: 0,
    };
    this.#pages.set(first, page);
    return page;
  }

  delete(key: Key): boolean {
    const page = this.#pageOf(key);
    if (page?.values[key - page.first] === undefined) return false;
    page.values[key - page.first] = undefined;
    this.#size--;
    if (--page.size === 0) {
      this.#pages.delete(page.first);
      this.#last = undefined;
    }
    return true;
  }

  /** Page by page: most of what goes is never looked at. */
  deleteBelow(key: Key): void {
    const edge = firstOf(key);
    for (const { first, size } of this.#pages.values()) {
      if (first >= edge) continue;
      this.#pages.delete(first);
      this.#size -= size;
    }
    this.#last = undefined;
    for (let below = edge; below < key; below++) this.delete(below as Key);
  }

  clear(): void {
    this.#pages.clear();
    this.#last = undefined;
    this.#size = 0;
  }

  #each<Item>(itemOf: (key: Key, value: Value) => Item): MapIterator<Item> {
    const items: Item[] = [];
    const pages = [...this.#pages.values()].sort((left, right) => left.first - right.first);
    for (const { first, values } of pages) {
      for (let place = 0; place < PAGE_KEYS; place++) {
        const value = values[place];
        if (value !== undefined) items.push(itemOf((first + place) as Key, value));
      }
    }
    return items.values();
  }

  keys(): MapIterator<Key> {
    return this.#each((key) => key);
  }

  values(): MapIterator<Value> {
    return this.#each((_, value) => value);
  }

  entries(): MapIterator<[Key, Value]> {
    return this.#each((key, value) => [key, value]);
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.entries();
  }

  forEach(take: (value: Value, key: Key, map: Map<Key, Value>) => void): void {
    for (const [key, value] of this) take(value, key, this);
  }
}

/** Deletes all keys below one from a map of either kind. */
export function deleteBelow<Key extends number>(map: Map<Key, object>, key: Key): void {
  if (map instanceof DenseMap) map.deleteBelow(key);
  else for (const known of map.keys()) if (known < key) map.delete(known);
}
