// Compares values of a node's state by their content, without keeping a copy of each large one.

import { createHash } from 'node:crypto';
import { inspect, types } from 'node:util';

const TEXT_MAX = 100;

function inCanonicalForm(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint')
    return Number.isSafeInteger(Number(value)) ? Number(value) : `${String(value)}n`;
  if (types.isMap(value) || types.isSet(value)) return [...value];
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function textOf(value: unknown): string {
  try {
    return JSON.stringify(value ?? null, inCanonicalForm) ?? 'null';
  } catch {
    // The value has a cycle.
    return inspect(value, { depth: null, sorted: true, maxArrayLength: null });
  }
}

/** Returns a short text that is equal for equal JSON values. The order of keys does not count, and `undefined` is null. */
export function fingerprintOf(value: unknown): string {
  const text = textOf(value);
  return text.length > TEXT_MAX ? createHash('sha1').update(text).digest('hex') : text;
}
