/** Prepares call results for deep comparison, including results with private fields. */

import { types } from 'node:util';
import { deepCopy, snapshot } from './copy.ts';
import { className, classTraits, isContainer, isHandle, isReference } from './values.ts';

function tryRead(read: () => unknown): unknown {
  try {
    const value = read();
    if (types.isPromise(value)) return void value.catch(() => undefined);
    return isHandle(value) ? undefined : snapshot(value);
  } catch {
    // A getter may be valid only in some states, such as the value of a failed result.
    return undefined;
  }
}

/** Returns the data that an instance exposes through fields, getters, `toJSON` and `toString`. */
export function visibleState(instance: object): Record<string, unknown> {
  const state: Record<string, unknown> = {};
  let current: object | null = instance;
  for (; current && Reflect.getPrototypeOf(current); current = Reflect.getPrototypeOf(current)) {
    for (const key of Object.getOwnPropertyNames(current)) {
      const value = tryRead(() => {
        const member: unknown = Reflect.get(instance, key);
        const isConversion = typeof member === 'function' && /^to(JSON|String)$/.test(key);
        return isConversion ? member.call(instance) : member;
      });
      if (value !== undefined) state[key] = value;
    }
  }
  return state;
}

const wholeResults = new WeakMap<object, unknown>();

/** Undoes the replacements of `toComparable`. */
export const wholeResultOf = (output: unknown): unknown =>
  (isReference(output) ? wholeResults.get(output) : undefined) ?? output;

/** Takes a snapshot in which each value object with private fields is replaced by its visible state. */
export function toComparable(result: unknown, object: object): unknown {
  // A chainable method returns the object under test, which other clients keep changing.
  if (result === object) return undefined;
  let hasReplaced = false;
  const comparable = snapshot(result, (instance) => {
    if (!classTraits(instance).isPrivateValue || types.isNativeError(instance)) return instance;
    const state = visibleState(instance);
    if (Object.keys(state).length === 0) return instance;
    hasReplaced = true;
    return { [className(instance)]: { ...instance, ...state } };
  });
  if (hasReplaced && isReference(comparable)) wholeResults.set(comparable, snapshot(result));
  return comparable;
}

/** Whether a result is an iterator, stream or observable, whose items a comparison does not read. */
export const isLazy = (result: unknown): boolean =>
  isReference(result) &&
  (Symbol.asyncIterator in result ||
    (Symbol.iterator in result && typeof Reflect.get(result, 'next') === 'function') ||
    ('subscribe' in result && 'pipe' in result));

/** Whether a result is undefined, or an instance with only private state. */
export const isBlank = (result: unknown): boolean =>
  result === undefined ||
  (isReference(result) &&
    classTraits(result).hasPrivateState &&
    Reflect.ownKeys(result).length === 0);

/** Whether a result contains a function or symbol, which is equal only to itself. */
export function hasIdentity(result: unknown): boolean {
  let isFound = false;
  deepCopy([result], (object) => {
    isFound ||= Object.values(object).some((field) =>
      ['function', 'symbol'].includes(typeof field),
    );
    return isContainer(object) ? undefined : object;
  });
  return isFound;
}

export const RETURN_DATA_HINT =
  'In `object`, wrap the method in a function that consumes the result and returns plain data.';
