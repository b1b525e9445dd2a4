/** Deep copies that keep prototypes and cycles, and the transfer of changes back to an original. */

import { types } from 'node:util';
import { className, isContainer, isPlain, isRecord, isReference, unwrap } from './values.ts';

/** Returns the replacement for an object, or undefined to have it copied. */
type Replacer = (value: object, path: string) => unknown;

/**
 * Copies a value recursively. If `copies` is given, it is filled with a mapping from each original
 * object to its copy.
 */
export function deepCopy(
  value: unknown,
  replace: Replacer,
  path = '',
  copies?: Map<object, object>,
): unknown {
  if (!isReference(value)) return value;
  const replacement = copies?.get(value) ?? replace(value, path);
  if (replacement !== undefined) return replacement;
  if (types.isDate(value)) return new Date(value.getTime());
  if (types.isTypedArray(value)) return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
  const copy = emptyLike(value);
  const seen = (copies ?? new Map<object, object>()).set(value, copy);
  if (types.isMap(value) && copy instanceof Map) {
    for (const [key, item] of value) copy.set(key, deepCopy(item, replace, path, seen));
  }
  const isArray = Array.isArray(value);
  for (const key of Reflect.ownKeys(value)) {
    const descriptor = Reflect.getOwnPropertyDescriptor(value, key) ?? {};
    if (descriptor.enumerable === true) {
      const fieldPath = isArray ? path : `${path}.${String(key)}`;
      const field = deepCopy(Reflect.get(value, key), replace, fieldPath, seen);
      Reflect.defineProperty(copy, key, { ...FIELD, value: field });
    } else if (!isArray || key !== 'length') Reflect.defineProperty(copy, key, descriptor);
  }
  return copy;
}

const FIELD = { enumerable: true, writable: true, configurable: true } as const;

function emptyLike(value: object): object {
  if (types.isMap(value)) return new Map();
  if (types.isSet(value)) return new Set(value);
  const prototype = Reflect.getPrototypeOf(value);
  // Under jest, literals and arrays come from several realms. Their copies must compare as equal.
  if (isPlain(value) && className(value) === 'Object') return {};
  if (!Array.isArray(value)) return Object.create(prototype) as object;
  const items = new Array<unknown>(value.length);
  if (!Array.isArray(prototype)) Reflect.setPrototypeOf(items, prototype);
  return items;
}

/** Copies plain data. Class instances keep their identity. */
export const copyPlainData = (value: unknown): unknown =>
  deepCopy(value, (object) => (isContainer(object) ? undefined : object));

/**
 * Captures the current state of a result, including class instances, and removes proxies.
 * Instances that cannot be copied go through `convert`.
 */
export function snapshot(
  value: unknown,
  convert = (instance: object): object => instance,
): unknown {
  const copies = new Map<object, object>();
  const replace: Replacer = (object) => {
    const target = unwrap(object);
    if (target !== object) return deepCopy(target, replace, '', copies);
    return isContainer(object) || isRecord(object) ? undefined : convert(object);
  };
  return deepCopy(value, replace, '', copies);
}

/** Returns the fields of an object, or the entries of a map or set. */
function entriesOf(value: object): Map<unknown, unknown> {
  if (types.isMap(value) || types.isSet(value)) return new Map(value.entries());
  const entries = new Map<unknown, unknown>(Object.entries(value));
  return Array.isArray(value) ? entries.set('length', value.length) : entries;
}

function setEntry(target: object, key: unknown, value: unknown): void {
  if (types.isMap(target)) target.set(key, value);
  else if (types.isSet(target)) target.add(key);
  else Reflect.set(target, String(key), value);
}

function deleteEntry(target: object, key: unknown): void {
  if (types.isMap(target) || types.isSet(target)) target.delete(key);
  else Reflect.deleteProperty(target, String(key));
}

/**
 * Lets a function modify an argument of which it only has a copy, as `save(row)` does when it sets
 * `row.id`. `copies` maps originals to copies. The returned function applies the changes made to the
 * copies since this call to the originals. New values go through `convert`.
 */
export function trackChanges(
  copies: ReadonlyMap<object, object>,
  convert: (value: unknown) => unknown,
): () => void {
  const states = [...copies].map(([original, copy]) => ({
    original,
    copy,
    before: entriesOf(copy),
  }));
  return () => {
    for (const { original, copy, before } of states) {
      const after = entriesOf(copy);
      for (const key of before.keys()) if (!after.has(key)) deleteEntry(original, key);
      for (const [key, value] of after) {
        if (before.has(key) && Object.is(before.get(key), value)) continue;
        const moved = states.find((state) => state.copy === value);
        setEntry(original, key, moved?.original ?? convert(value));
      }
    }
  };
}
