// Gives each simulated process its own view of the built-in objects and modules.
//
// All processes share one realm. Comparing its objects before and after a run reveals which properties
// a program changes. The run is then repeated, and those properties are exchanged whenever another
// process gets the thread.

import buffer from 'node:buffer';
import dns from 'node:dns';
import { EventEmitter } from 'node:events';
import net from 'node:net';
import stream from 'node:stream';
import { isProcessVariable } from './global-object.ts';
import type { Actor } from './world.ts';
import { runningActor } from './world.ts';
import { tryOr } from './disk.ts';
import { ORIGINAL, forEachName, patch } from './patch.ts';
import { refuse } from './process.ts';

type Property = PropertyDescriptor | undefined;

/** A piece of shared state. `write` returns false if the state can no longer be changed. */
interface Slot {
  readonly name: string;
  read(): Property;
  write(property: Property): boolean;
}

const {
  defineProperty,
  deleteProperty,
  getOwnPropertyDescriptor,
  ownKeys,
  getPrototypeOf,
  setPrototypeOf,
} = Reflect;

const isSame = (left: Property, right: Property): boolean =>
  left === undefined || right === undefined
    ? left === right
    : Object.is(left.value, right.value) && left.get === right.get && left.set === right.set;

const setting = <T>(name: string, get: () => T, set: (value: T) => unknown): Slot => ({
  name,
  read: () => ({ value: get() }),
  write(property) {
    set(property?.value as T);
    return true;
  },
});

/** The state that Node.js keeps behind functions and accessors. */
const SETTINGS: readonly Slot[] = [
  setting(
    'defaultMaxListeners',
    () => EventEmitter.defaultMaxListeners,
    (count) => (EventEmitter.defaultMaxListeners = count),
  ),
  setting(
    'captureRejections',
    () => EventEmitter.captureRejections,
    (is) => (EventEmitter.captureRejections = is),
  ),
  setting('result order', dns.getDefaultResultOrder, dns.setDefaultResultOrder),
  setting('autoSelectFamily', net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily),
  setting(
    'attempt timeout',
    net.getDefaultAutoSelectFamilyAttemptTimeout,
    net.setDefaultAutoSelectFamilyAttemptTimeout,
  ),
  setting(
    'INSPECT_MAX_BYTES',
    () => buffer.INSPECT_MAX_BYTES,
    (count) => Reflect.set(buffer, 'INSPECT_MAX_BYTES', count),
  ),
  ...[false, true].map((objectMode) =>
    setting(
      `highWaterMark ${String(objectMode)}`,
      () => stream.getDefaultHighWaterMark(objectMode),
      (mark) => stream.setDefaultHighWaterMark(objectMode, mark),
    ),
  ),
];

/** Virtual time installs new objects for each run, so a watched object is found by a function. */
const finders = new Map<string, () => unknown>();
/** The watched objects of the current run. */
const objects = new Map<string, object>();
/** The slots that any run has changed. */
const changedSlots = new Map<string, Slot>();

interface Snapshot {
  readonly name: string;
  readonly keys: readonly PropertyKey[];
  readonly properties: readonly Property[];
}

let snapshot: Map<object, Snapshot> | null = null;

/** Stands for an object's prototype among its keys. */
const PROTOTYPE = Symbol('[[Prototype]]');

const keysOf = (object: object): PropertyKey[] => {
  const keys = ownKeys(object);
  keys.push(PROTOTYPE);
  return keys;
};

const propertyOf = (object: object, key: PropertyKey): Property =>
  key === PROTOTYPE ? { value: getPrototypeOf(object) } : getOwnPropertyDescriptor(object, key);

function remember(name: string): void {
  const object = finders.get(name)?.() as object;
  if (Object(object) !== object) return;
  objects.set(name, object);
  if (snapshot === null || snapshot.has(object)) return;
  const keys = keysOf(object);
  snapshot.set(object, { name, keys, properties: keys.map((key) => propertyOf(object, key)) });
}

/** The getters that are safe to call. */
const WATCHED_GETTER =
  /^(?:[A-Z](?![A-Z_\d]{4,}$)|(?:promises|constants|defaultOptions|crypto|subtle|performance)$)/;

/** Node.js itself keeps changing the pool of HTTP parsers, and each process has its own HTTP agent. */
const UNWATCHED =
  /^(?:_http_common\.parsers|_http_agent\.globalAgent|globalThis\.(?:console|process|_.*))$/;

/** Returns a function that reads a member, or null if the member must not be watched. */
function readerOf(
  name: string,
  object: object,
  key: PropertyKey,
): ((owner: object) => unknown) | null {
  const { value, get, enumerable } = propertyOf(object, key) ?? {};
  const isGlobal = object === globalThis;
  if (typeof key === 'symbol' ? key !== PROTOTYPE : UNWATCHED.test(`${name}.${key}`)) return null;
  if (get === undefined)
    // The enumerable global objects are those of linlab's caller.
    return isGlobal &&
      enumerable &&
      typeof value !== 'function' &&
      !/^(?:crypto|performance)$/.test(String(key))
      ? null
      : (owner) => propertyOf(owner, key)?.value;
  // Hidden members of a module are deprecated, and reading them prints a warning.
  const isPublic = isGlobal ? !isProcessVariable(key) : enumerable || key === 'defaultOptions';
  return isPublic && WATCHED_GETTER.test(String(key))
    ? (owner) => tryOr(null, () => Reflect.get(owner, key))
    : null;
}

/** Watches an object and everything that it contains, from now on. */
export function watchObject(root: string, findRoot: () => unknown): void {
  if (finders.has(root)) return;
  const queue = [[root, findRoot] as const];
  for (const [name, find] of queue) {
    const object = find() as object;
    if (Object(object) !== object || (name !== root && snapshot?.has(object) !== false)) continue;
    finders.set(name, find);
    for (const key of keysOf(object)) {
      const read = readerOf(name, object, key);
      if (read?.(object))
        queue.push([`${name}.${String(key)}`, () => read(objects.get(name) ?? {})]);
    }
    // This comes last, because Node.js defines many members when they are first read.
    remember(name);
  }
}

const propertySlot = (owner: string, key: PropertyKey): Slot => ({
  name: `${owner}.${String(key)}`,
  read: () => propertyOf(objects.get(owner) ?? {}, key),
  write(property) {
    const object = objects.get(owner) ?? {};
    if (key === PROTOTYPE) return setPrototypeOf(object, property?.value);
    return property === undefined
      ? deleteProperty(object, key)
      : defineProperty(object, key, property);
  },
});

/** Nothing can undo these calls, so they would affect every node and linlab itself. */
export function refuseFreezing(): void {
  for (const owner of [Object, Reflect])
    patch(
      owner,
      forEachName('freeze seal preventExtensions', (call) => (_, object: object) => {
        const name = snapshot?.get(object)?.name;
        return name === undefined || Object.isFrozen(object)
          ? ORIGINAL
          : refuse(`Object.${call} on ${name}`);
      }),
    );
}

/** Keeps the properties that programs add removable. Returns a function that undoes this. */
function keepRemovable(): () => void {
  const { defineProperty: define, defineProperties: defineAll } = Object;
  const isShared = (object: object): boolean =>
    snapshot?.has(object) === true && runningActor() !== null;
  const loosen = (
    object: object,
    key: PropertyKey,
    property: PropertyDescriptor,
  ): PropertyDescriptor =>
    isShared(object) && getOwnPropertyDescriptor(object, key)?.configurable !== false
      ? { ...property, configurable: true }
      : property;
  Object.defineProperty = (object, key, property) =>
    define(object, key, loosen(object as object, key, property));
  Reflect.defineProperty = (object, key, property) =>
    defineProperty(object, key, loosen(object, key, property));
  Object.defineProperties = (object, properties) => {
    if (!isShared(object as object)) return defineAll(object, properties);
    for (const key of ownKeys(properties))
      Object.defineProperty(object, key, properties[key] as PropertyDescriptor);
    return object;
  };
  return () => {
    Object.assign(Object, { defineProperty: define, defineProperties: defineAll });
    Reflect.defineProperty = defineProperty;
  };
}

/** Changes that were undone before it was known whether a program or linlab's caller had made them. */
let unattributed = new Map<Slot, Property>();

/** The built-in objects during one run. */
export class SharedObjects {
  /** The names of the changes that could not be undone. */
  readonly permanent: string[] = [];
  readonly #slots = [...changedSlots.values()];
  readonly #settings = SETTINGS.map((slot) => slot.read());
  readonly #initial: readonly Property[];
  readonly #views = new Map<Actor | null, readonly Property[]>();
  readonly #undo = keepRemovable();
  #owner: Actor | null = null;

  constructor() {
    snapshot = new Map();
    for (const name of finders.keys()) remember(name);
    watchObject('globalThis', () => globalThis);
    this.#initial = this.#slots.map((slot) => slot.read());
  }

  /** Null stands for the code around the simulation, which includes the adapter. */
  switchTo(owner: Actor | null): void {
    if (owner === this.#owner || this.#slots.length === 0) return;
    const current = this.#slots.map((slot) => slot.read());
    this.#views.set(this.#owner, current);
    this.#owner = owner;
    for (const [index, property] of (this.#views.get(owner) ?? this.#initial).entries())
      if (!isSame(property, current[index])) this.#slots[index]?.write(property);
  }

  /** Lists each slot that differs from the start of the run, with its content at that time. */
  #changes(): [Slot, Property][] {
    const changes = SETTINGS.map((slot, index): [Slot, Property] => [
      slot,
      this.#settings[index],
    ]).filter(([slot, before]) => !isSame(before, slot.read()));
    for (const [object, { name, keys, properties }] of snapshot ?? []) {
      const current = keysOf(object);
      const isIntact = (key: PropertyKey, at: number): boolean =>
        isSame(properties[at], propertyOf(object, key));
      if (current.length === keys.length && keys.every(isIntact)) continue;
      for (const [at, key] of [...new Set([...keys, ...current])].entries())
        if (!isIntact(key, at) && !(object === globalThis && isProcessVariable(key)))
          changes.push([propertySlot(name, key), properties[at]]);
    }
    return changes;
  }

  /** Undoes the programs' changes. Returns false if one was not isolated, so that the run is invalid. */
  finish(): boolean {
    this.switchTo(null);
    this.#views.delete(null);
    const found = new Map<Slot, Property>();
    for (const [slot, before] of this.#changes()) {
      const after = slot.read();
      // A known name can still be a new property, if its key is a symbol that one process created.
      const isKnown = changedSlots.has(slot.name);
      if (isKnown && isSame(changedSlots.get(slot.name)?.read(), after)) continue;
      if (!slot.write(before)) this.permanent.push(slot.name);
      else if (!isKnown) found.set(slot, after);
    }
    const callers = [...unattributed].filter(([slot]) => {
      const index = this.#slots.indexOf(slot);
      return (
        !slot.name.includes('Symbol(') &&
        [...this.#views.values()].every((view) => isSame(view[index], this.#initial[index]))
      );
    });
    for (const [slot, property] of callers) slot.write(property);
    for (const slot of found.keys()) changedSlots.set(slot.name, slot);
    [unattributed, snapshot] = [found, null];
    this.#undo();
    return found.size + callers.length === 0;
  }
}
