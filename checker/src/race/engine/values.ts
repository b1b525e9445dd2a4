/**
 * Classifies the values that pass between the object under test and a dependency. Data is copied,
 * handles such as connections are wrapped in a proxy, and opaque values are passed unchanged.
 */

import { types } from 'node:util';

export type Method = (...args: unknown[]) => unknown;

/** Maps each proxy made by `slow` to its target. */
export const proxyTargets = new WeakMap<object, object>();

export const isReference = (value: unknown): value is object =>
  (typeof value === 'object' && value !== null) || typeof value === 'function';

export const unwrap = (value: unknown): unknown =>
  isReference(value) ? (proxyTargets.get(value) ?? value) : value;

const prototypeOf = (value: object): object | null => Reflect.getPrototypeOf(value);

/** Also true for an object literal from another realm, as under jest. */
export function isPlain(value: object): boolean {
  const prototype = prototypeOf(value);
  return prototype === null || prototypeOf(prototype) === null;
}

export function className(value: object): string {
  const name: unknown = prototypeOf(value)?.constructor?.name;
  return typeof name === 'string' ? name : '';
}

export const sourceOf = (code: unknown): string =>
  typeof code === 'function' ? Function.prototype.toString.call(code) : '';

interface ClassTraits {
  readonly isNative: boolean;
  readonly hasMethods: boolean;
  readonly hasPrivateState: boolean;
  /** The class has private state and no asynchronous methods. */
  readonly isPrivateValue: boolean;
  /** The class has neither private state nor asynchronous methods. */
  readonly isCopyable: boolean;
  /** Instances must pass a brand check, which a proxy or a copy fails. */
  readonly rejectsProxies: boolean;
}

// JavaScript has no reflection for private fields, so these patterns inspect the source text.
const NATIVE = /\{\s*\[native code\]\s*\}/;
const PRIVATE_STATE = /\.#|private_?(Field|Get)|\.get\(this\)/i;
const PRIVATE_STATE_OF_ARGUMENT = /(?<!\bthis)\.#/;
const ASYNCHRONOUS = /\b(async|Promise|__awaiter|__async)\b|\bthen\(/;
const PLATFORM_VALUE = /^(URL|URLSearchParams|_?Headers|AbortSignal|DOMException|\w*KeyObject)$/;
const NOT_BEHAVIOR = new Set<PropertyKey>(['constructor', 'toJSON', 'toString', 'valueOf']);

const traitsByPrototype = new WeakMap<object, ClassTraits>();

export function classTraits(instance: object): ClassTraits {
  const prototype = prototypeOf(instance) ?? Object.prototype;
  const cachedTraits = traitsByPrototype.get(prototype);
  if (cachedTraits !== undefined) return cachedTraits;
  let source = '';
  let hasMethods = false;
  for (
    let current: object | null = prototype;
    current && prototypeOf(current);
    current = prototypeOf(current)
  ) {
    for (const key of Reflect.ownKeys(current)) {
      const member = Reflect.getOwnPropertyDescriptor(current, key);
      source += `${sourceOf(member?.value ?? member?.get)}\n`;
      hasMethods ||= typeof member?.value === 'function' && !NOT_BEHAVIOR.has(key);
    }
  }
  const isAsynchronous = ASYNCHRONOUS.test(source);
  const hasPrivateState = PRIVATE_STATE.test(source);
  const traits = {
    isNative:
      Object.hasOwn(prototype, 'constructor') && NATIVE.test(sourceOf(prototype.constructor)),
    hasMethods,
    hasPrivateState,
    isPrivateValue: hasPrivateState && !isAsynchronous,
    isCopyable: !isAsynchronous && !NATIVE.test(source) && !hasPrivateState,
    rejectsProxies:
      PLATFORM_VALUE.test(className(instance)) ||
      (Array.isArray(instance) && hasPrivateState) ||
      (!isAsynchronous && PRIVATE_STATE_OF_ARGUMENT.test(source)),
  };
  traitsByPrototype.set(prototype, traits);
  return traits;
}

/** Whether the value is an object literal or a built-in collection, date or byte array. */
export function isContainer(value: object): boolean {
  if (typeof value === 'function' || proxyTargets.has(value)) return false;
  if (Array.isArray(value)) return !classTraits(value).rejectsProxies;
  if (isPlain(value) || types.isTypedArray(value)) return true;
  const isBuiltIn = types.isDate(value) || types.isMap(value) || types.isSet(value);
  return isBuiltIn && classTraits(value).isNative;
}

export const hasOwnMethods = (value: object): boolean =>
  Reflect.ownKeys(value).some(
    (key) => typeof Reflect.getOwnPropertyDescriptor(value, key)?.value === 'function',
  );

/** Whether the value is a class instance whose fields are all public and hold only data. */
export function isRecord(value: object, seen = new Set<object>()): boolean {
  if (typeof value === 'function' || types.isProxy(value) || isContainer(value)) return false;
  if (!classTraits(value).isCopyable || isConstant(value)) return false;
  const fields: unknown[] = Object.values(value);
  if (fields.length === 0 || fields.length < Reflect.ownKeys(value).length) return false;
  seen.add(value);
  return fields.every((field) => {
    if (!isReference(field) || seen.has(field) || !isHandle(field, 0)) return true;
    // Value types such as decimals have `toJSON`.
    return 'toJSON' in field || Object.isFrozen(field) || isRecord(field, seen);
  });
}

/** Enumeration members such as `Status.OPEN` are compared by identity. */
function isConstant(value: object): boolean {
  const { isCopyable, hasMethods } = classTraits(value);
  if (!isCopyable) return false;
  if (!hasMethods && Object.isFrozen(value)) return true;
  const statics = Object.getOwnPropertyDescriptors(prototypeOf(value)?.constructor ?? {});
  return Object.values(statics).some((member) => member.value === value);
}

/** Whether calls on the value, or on its fields down to `depth`, may reach the dependency. */
export function isHandle(value: unknown, depth = 2): boolean {
  if (!isReference(value)) return false;
  if (typeof value === 'function' || proxyTargets.has(value)) return true;
  if (isPlain(value)) {
    if (hasOwnMethods(value)) return true;
    return depth > 0 && Object.values(value).some((field) => isHandle(field, depth - 1));
  }
  if (isContainer(value) || types.isNativeError(value) || types.isPromise(value)) return false;
  const { isNative, rejectsProxies } = classTraits(value);
  return !isNative && !rejectsProxies && !isConstant(value);
}

export const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  isReference(value) && typeof Reflect.get(value, 'then') === 'function';

/**
 * A `promise` only delivers a result. A `decorated` promise has further members, such as `cancel`.
 * A `lazy` thenable, such as a query builder, starts its work when it is awaited.
 */
export function thenableKind(value: object): 'promise' | 'decorated' | 'lazy' {
  if (!types.isPromise(value)) {
    // Promise libraries such as Bluebird have a static `resolve`.
    return 'resolve' in (prototypeOf(value)?.constructor ?? {}) ? 'promise' : 'lazy';
  }
  if (!NATIVE.test(sourceOf(value.then))) return 'lazy';
  const hasMembers = Object.keys(value).length > 0 || !classTraits(value).isNative;
  return hasMembers ? 'decorated' : 'promise';
}
