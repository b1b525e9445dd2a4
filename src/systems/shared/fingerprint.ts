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

/** Deeper values may contain themselves. */
const COPY_DEPTH_MAX = 8;

/**
 * Whether two values are equal plain data. It is false if they share an object, because that object may
 * have changed since the older value was seen.
 */
export function isCopyOf(value: unknown, other: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(value, other);
  if (typeof other !== 'object' || other === null || other === value) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== Array.prototype) return false;
  if (prototype !== Object.getPrototypeOf(other) || depth === COPY_DEPTH_MAX) return false;
  const keys = Object.keys(value);
  const otherKeys = Object.keys(other);
  return (
    keys.length === otherKeys.length &&
    keys.every(
      (key, at) =>
        key === otherKeys[at] && isCopyOf(value[key as never], other[key as never], depth + 1),
    )
  );
}
