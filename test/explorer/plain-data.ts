// Canonical serialization and deep copying of plain data. The explorer compares states by their
// text: two values have the same text if and only if they are equal.

/** A trie of property names in insertion order, which caches each list of names in sorted form. */
interface KeyTrie {
  readonly next: Map<string, KeyTrie>;
  sorted: readonly string[] | null;
}

const KEY_TRIE: KeyTrie = { next: new Map(), sorted: null };

/**
 * Returns an object's sorted keys. There are few object shapes, so the result is cached per shape.
 */
function sortedKeys(value: object): readonly string[] {
  let node = KEY_TRIE;
  for (const name in value) {
    let next = node.next.get(name);
    if (next === undefined) node.next.set(name, (next = { next: new Map(), sorted: null }));
    node = next;
  }
  return (node.sorted ??= Object.keys(value).sort());
}

/**
 * Serializes a value. Object keys and set members are sorted, while map entries keep their
 * insertion order.
 */
export function canonicalText(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  let text = '';
  if (Array.isArray(value)) {
    for (const item of value) text += `${canonicalText(item)},`;
    return `[${text}]`;
  }
  if (value instanceof Set) text = [...value].map(canonicalText).sort().join();
  else if (value instanceof Map) {
    for (const [key, item] of value) text += `${canonicalText(key)}:${canonicalText(item)},`;
  } else {
    const fields = value as Readonly<Record<string, unknown>>;
    for (const name of sortedKeys(fields)) text += `${name}:${canonicalText(fields[name])},`;
  }
  return `{${text}}`;
}

/** Returns the map sorted by numeric key. Use it for maps whose insertion order is irrelevant. */
export function sortedByKey<Key extends number, Value>(
  map: ReadonlyMap<Key, Value>,
): ReadonlyMap<Key, Value> {
  if (map.size < 2) return map;
  return new Map([...map].sort(([left], [right]) => left - right));
}

function copyValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyValue);
  if (value instanceof Set) return new Set(value);
  if (value instanceof Map) {
    const copy = new Map<unknown, unknown>();
    for (const [key, item] of value) copy.set(key, copyValue(item));
    return copy;
  }
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) {
    if (typeof copy[key] === 'object') copy[key] = copyValue(copy[key]);
  }
  return copy;
}

/** Returns a deep copy of objects, arrays and maps. Sets are copied shallowly. */
export function deepCopy<Value>(value: Value): Value {
  return copyValue(value) as Value;
}
