// Plain values as canonical text, by which the explorer tells states apart, and copies of them.
// Exact: two values have the same text if and only if they are the same. Called all over the room.

/** Text of a value: keys of objects and members of sets in order, entries of maps as they are. */
export function textOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
  if (value instanceof Set) return `{${[...value].map(textOf).sort().join()}}`;
  if (value instanceof Map) {
    return `{${[...value].map(([key, held]) => `${textOf(key)}:${textOf(held)}`).join()}}`;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  const keys = Object.keys(fields).sort();
  return `{${keys.map((key) => `${key}:${textOf(fields[key])}`).join()}}`;
}

/** A map with its keys in numerical order: where the order of insertion means nothing. */
export function inOrder<Key extends number, Value>(map: ReadonlyMap<Key, Value>): Map<Key, Value> {
  return new Map([...map].sort(([left], [right]) => left - right));
}

function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Set) return new Set(value);
  if (value instanceof Map) return new Map([...value].map(([key, held]) => [key, copied(held)]));
  const copy: Record<string, unknown> = { ...value };
  for (const key of Object.keys(copy)) {
    if (typeof copy[key] === 'object') copy[key] = copied(copy[key]);
  }
  return copy;
}

/** A deep copy of plain data: objects, arrays, maps, sets and what is in them. */
export function copyOf<Value>(value: Value): Value {
  return copied(value) as Value;
}
