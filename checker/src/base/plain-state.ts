/**
 * The default `equal` and `hash` of a model. The arrays, plain objects, maps and sets that `step` has
 * created are compared by content. Other objects, such as constants and arguments, are compared by
 * identity, because the model may do so too. The order of keys counts, unlike in `sameData`, because a
 * model may depend on it, as an LRU cache does.
 */

import { hashData, mix } from './hash-data.ts';

/** A state with more nested objects, such as a cyclic one, is compared by identity. */
const OBJECTS_MAX = 1000;

const identities = new WeakMap<object, number>();
let identityCount = 0;

const created = new WeakSet<object>();

export const isObject = (value: unknown): value is object =>
  (typeof value === 'object' && value !== null) || typeof value === 'function';

/** Returns the keys and values of plain data, or undefined for an object that may hide some. */
function partsOf(value: object): readonly unknown[] | undefined {
  switch (Object.getPrototypeOf(value)) {
    case Array.prototype: {
      const elements = Object.values(value);
      return elements.length === (value as unknown[]).length ? elements : undefined;
    }
    case Set.prototype:
      return [...(value as Set<unknown>)];
    case Map.prototype: {
      const map = value as Map<unknown, unknown>;
      return [...map.keys(), ...map.values()];
    }
    case Object.prototype:
    case null: {
      const parts: unknown[] = [];
      for (const key of Reflect.ownKeys(value)) parts.push(key, Reflect.get(value, key));
      return parts;
    }
    default:
      return undefined;
  }
}

const contentOf = (value: object): readonly unknown[] | undefined =>
  created.has(value) ? partsOf(value) : undefined;

/**
 * Records the objects that a call has created. `twin` is the result of the same call, which shares
 * only the objects that existed before. A state that holds a created object twice keeps its identity.
 */
export function markCreated(state: unknown, twin: unknown): void {
  const seen = new Set<object>();
  const isTree = (value: unknown, other: unknown): boolean => {
    if (!isObject(value)) return true;
    const others = value !== other && isObject(other) ? partsOf(other) : undefined;
    if (others !== undefined) created.add(value);
    const parts = contentOf(value);
    if (parts === undefined) return true;
    if (seen.has(value) || seen.size >= OBJECTS_MAX) return false;
    seen.add(value);
    return parts.every((part, index) => isTree(part, others?.[index]));
  };
  if (!isTree(state, twin)) created.delete(state as object);
}

function identityOf(value: object): number {
  if (!identities.has(value)) identities.set(value, identityCount++);
  return identities.get(value) ?? 0;
}

export function sameState(a: unknown, b: unknown): boolean {
  return sameParts(a, b, { objects: OBJECTS_MAX });
}

function sameParts(a: unknown, b: unknown, budget: { objects: number }): boolean {
  if (Object.is(a, b)) return true;
  if (!isObject(a) || !isObject(b) || --budget.objects < 0) return false;
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  const left = contentOf(a);
  const right = contentOf(b);
  if (left === undefined || left.length !== right?.length) return false;
  return left.every((part, index) => sameParts(part, right[index], budget));
}

export function hashState(state: unknown): number {
  const budget = { objects: OBJECTS_MAX };
  const hash = hashParts(state, budget);
  return budget.objects < 0 ? identityOf(state as object) : hash;
}

function hashParts(value: unknown, budget: { objects: number }): number {
  if (typeof value === 'number') return hashData(value);
  let hash = 1;
  if (isObject(value)) {
    if (--budget.objects < 0) return 0;
    const parts = contentOf(value);
    if (parts === undefined) return identityOf(value);
    for (const part of parts) hash = mix(hash + 1, hashParts(part, budget));
  } else {
    // `hashData` samples long strings, but states often differ in a single character.
    const text = String(value);
    for (let index = 0; index < text.length; index++) hash = mix(hash, text.charCodeAt(index));
  }
  return hash;
}

/** Counts the keys and values in a state, as an estimate of the work to copy or compare it. */
export function stateSize(state: unknown, budget = { objects: OBJECTS_MAX }): number {
  if (typeof state === 'string') return 1 + (state.length >> 4);
  if (!isObject(state) || --budget.objects < 0) return 1;
  let size = 1;
  for (const part of partsOf(state) ?? Object.values(state)) size += stateSize(part, budget);
  return size;
}
