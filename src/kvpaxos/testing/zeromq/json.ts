// JSON helpers: an object type guard and a serialization that ignores key order.

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function sortKeys(_key: string, value: unknown): unknown {
  if (!isRecord(value)) return value;
  const entries = Object.entries(value);
  return Object.fromEntries(entries.sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Serializes a value with the keys of every object sorted. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(value, sortKeys);
}
