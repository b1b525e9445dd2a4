// Gives each simulated process its own view of the built-in objects and modules.
//
// All processes share one realm. Comparing its objects before and after a run reveals which properties
// a program changes. The run is then repeated, and those properties are exchanged whenever another
// process gets the thread.

import dns from 'node:dns';
import { EventEmitter } from 'node:events';
import net from 'node:net';
import stream from 'node:stream';
import { isProcessVariable } from './global-object.ts';
import type { Actor } from './world.ts';
import { runningActor } from './world.ts';

type Property = PropertyDescriptor | undefined;

/** A piece of shared state. `write` returns false if the state can no longer be changed. */
interface Slot {
  readonly name: string;
  read(): Property;
  write(property: Property): boolean;
}

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;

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
let snapshot: Map<object, { name: string; properties: Map<PropertyKey, Property> }> | null = null;

function remember(name: string): void {
  const object = finders.get(name)?.() as object;
  if (Object(object) !== object) return;
  objects.set(name, object);
  if (snapshot === null || snapshot.has(object)) return;
  const properties = new Map<PropertyKey, Property>();
  for (const key of ownKeys(object)) properties.set(key, getOwnPropertyDescriptor(object, key));
  snapshot.set(object, { name, properties });
}

const WATCHED_MEMBER =
  /^(?:[A-Z](?![A-Z_\d]{4,}$)|(?:promises|prototype|inspect|crypto|performance)$)/;

/** Watches an object, its classes and their prototypes, from now on. */
export function watchObject(name: string, find: () => unknown, depth = 2): void {
  if (finders.has(name)) return;
  const object = find() as Record<string, unknown>;
  if (Object(object) !== object) return;
  finders.set(name, find);
  // Hidden members of a module are deprecated, and reading them prints a warning.
  const keys =
    depth === 0
      ? []
      : name === 'globalThis'
        ? Object.getOwnPropertyNames(object)
        : [...Object.keys(object), 'prototype'];
  for (const key of keys.filter((member) => WATCHED_MEMBER.test(member)))
    watchObject(`${name}.${key}`, () => Object(find())[key], key === 'prototype' ? 0 : depth - 1);
  // This comes last, because Node.js defines many members when they are first read.
  remember(name);
}

const propertySlot = (owner: string, key: PropertyKey): Slot => ({
  name: `${owner}.${String(key)}`,
  read: () => getOwnPropertyDescriptor(objects.get(owner) ?? {}, key),
  write(property) {
    const object = objects.get(owner) ?? {};
    return property === undefined
      ? deleteProperty(object, key)
      : defineProperty(object, key, property);
  },
});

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
    watchObject('globalThis', () => globalThis);
    snapshot = new Map();
    for (const name of finders.keys()) remember(name);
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
    for (const [object, { name, properties }] of snapshot ?? []) {
      const keys = ownKeys(object);
      const isIntact = (key: PropertyKey): boolean =>
        isSame(properties.get(key), getOwnPropertyDescriptor(object, key));
      if (keys.length === properties.size && keys.every(isIntact)) continue;
      for (const key of new Set([...keys, ...properties.keys()]))
        if (!isIntact(key) && !(object === globalThis && isProcessVariable(key)))
          changes.push([propertySlot(name, key), properties.get(key)]);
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
