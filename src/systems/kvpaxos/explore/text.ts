// Plain values as canonical text, by which the explorer tells states apart, and copies of them.
// Exact: two values have the same text if and only if they are the same. Called all over the room.

/** Names of fields in the order in which objects have them, one after the other. */
interface Names {
  readonly next: Map<string, Names>;
  sorted: readonly string[] | null;
}

const NAMES: Names = { next: new Map(), sorted: null };

/** There are few kinds of objects: the names of each are sorted once. */
function namesOf(value: object): readonly string[] {
  let names = NAMES;
  for (const name in value) {
    let next = names.next.get(name);
    if (next === undefined) names.next.set(name, (next = { next: new Map(), sorted: null }));
    names = next;
  }
  return (names.sorted ??= Object.keys(value).sort());
}

/** Text of a value: keys of objects and members of sets in order, entries of maps as they are. */
export function textOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  let text = '';
  if (Array.isArray(value)) {
    for (const one of value) text += `${textOf(one)},`;
    return `[${text}]`;
  }
  if (value instanceof Set) text = [...value].map(textOf).sort().join();
  else if (value instanceof Map) {
    for (const [key, held] of value) text += `${textOf(key)}:${textOf(held)},`;
  } else {
    const fields = value as Readonly<Record<string, unknown>>;
    for (const name of namesOf(fields)) text += `${name}:${textOf(fields[name])},`;
  }
  return `{${text}}`;
}

/** A map with its keys in numerical order: where the order of insertion means nothing. */
export function inOrder<Key extends number, Value>(
  map: ReadonlyMap<Key, Value>,
): ReadonlyMap<Key, Value> {
  if (map.size < 2) return map;
  return new Map([...map].sort(([left], [right]) => left - right));
}

function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Set) return new Set(value);
  if (value instanceof Map) {
    const copy = new Map<unknown, unknown>();
    for (const [key, held] of value) copy.set(key, copied(held));
    return copy;
  }
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) {
    if (typeof copy[key] === 'object') copy[key] = copied(copy[key]);
  }
  return copy;
}

/** A deep copy of plain data: objects, arrays, maps, sets and what is in them. */
export function copyOf<Value>(value: Value): Value {
  return copied(value) as Value;
}
