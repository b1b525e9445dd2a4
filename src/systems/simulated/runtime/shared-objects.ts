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
import { realTimeZone, setRealTimeZone } from './environment-variables.ts';
import type { Learned } from '../learned.ts';
import type { Actor } from '../world.ts';
import { runningActor } from '../world.ts';
import { ORIGINAL, forEachName, patch } from './patch.ts';
import { refuse } from '../process.ts';
import type { Property, Slot } from './watched-objects.ts';
import { changedProperties, isSame, takeSnapshot, watched } from './watched-objects.ts';

const { defineProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;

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
  setting('time zone', realTimeZone, setRealTimeZone),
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

interface KnownChanges {
  /** The slots that any run has changed. */
  readonly slots: Map<string, Slot>;
  /** Changes that were undone before it was known whether a program or linlab's caller had made them. */
  unattributed: Map<Slot, Property>;
}

const knownChanges = (): KnownChanges => ({ slots: new Map(), unattributed: new Map() });

/** Nothing can undo these calls, so they would affect every node and linlab itself. */
export function refuseFreezing(): void {
  for (const owner of [Object, Reflect])
    patch(
      owner,
      forEachName('freeze seal preventExtensions', (call) => (_, object: object) => {
        const name = watched.get(object)?.name;
        return name === undefined || Object.isFrozen(object)
          ? ORIGINAL
          : refuse(`Object.${call} on ${name}`);
      }),
    );
}

/** Keeps the properties that programs add removable. Returns a function that undoes this. */
function keepRemovable(): () => void {
  const { defineProperty: define, defineProperties: defineAll } = Object;
  const isShared = (object: object): boolean => {
    const entry = watched.get(object);
    if (entry !== undefined) entry.isRedefined = true;
    return entry !== undefined && runningActor() !== null;
  };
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

/** Each comparison takes a few milliseconds. */
const INTERIM_CHECKS = 100;

/** The built-in objects during one run. */
export class SharedObjects {
  /** The names of the changes that could not be undone. */
  readonly permanent: string[] = [];
  readonly #known: KnownChanges;
  readonly #slots: readonly Slot[];
  readonly #settings = SETTINGS.map((slot) => slot.read());
  readonly #initial: readonly Property[];
  readonly #views = new Map<Actor | null, readonly Property[]>();
  readonly #undo = keepRemovable();
  #owner: Actor | null = null;
  /** The changes that were seen during the run. A program may undo them before its end. */
  readonly #interim = new Map<string, Slot>();
  #checksLeft: number;

  /** With `findsTemporaryChanges`, the objects are also compared after each of the nodes' first turns. */
  constructor(learned: Learned, findsTemporaryChanges: boolean) {
    this.#known = learned.get(knownChanges);
    this.#slots = [...this.#known.slots.values()];
    this.#checksLeft = findsTemporaryChanges ? INTERIM_CHECKS : 0;
    takeSnapshot();
    this.#initial = this.#slots.map((slot) => slot.read());
  }

  /** Null stands for the code around the simulation, which includes the adapter. */
  switchTo(owner: Actor | null): void {
    const previous = this.#owner;
    if (owner === previous) return;
    this.#owner = owner;
    if (previous !== null && this.#checksLeft-- > 0)
      for (const [slot] of this.#changes())
        if (!this.#known.slots.has(slot.name)) this.#interim.set(slot.name, slot);
    if (this.#slots.length === 0) return;
    const current = this.#slots.map((slot) => slot.read());
    this.#views.set(previous, current);
    for (const [index, property] of (this.#views.get(owner) ?? this.#initial).entries())
      if (!isSame(property, current[index])) this.#slots[index]?.write(property);
  }

  /** Lists each slot that differs from the start of the run, with its content at that time. */
  #changes(): [Slot, Property][] {
    const changes = SETTINGS.map((slot, index): [Slot, Property] => [
      slot,
      this.#settings[index],
    ]).filter(([slot, before]) => !isSame(before, slot.read()));
    return [...changes, ...changedProperties()];
  }

  /** Undoes the programs' changes. Returns false if one was not isolated, so that the run is invalid. */
  finish(): boolean {
    this.switchTo(null);
    this.#views.delete(null);
    const found = new Map<Slot, Property>();
    for (const [slot, before] of this.#changes()) {
      const after = slot.read();
      // A known name can still be a new property, if its key is a symbol that one process created.
      const isKnown = this.#known.slots.has(slot.name);
      if (isKnown && isSame(this.#known.slots.get(slot.name)?.read(), after)) continue;
      if (!slot.write(before)) this.permanent.push(slot.name);
      else if (!isKnown) found.set(slot, after);
    }
    const callers = [...this.#known.unattributed].filter(([slot]) => {
      const index = this.#slots.indexOf(slot);
      return (
        !slot.name.includes('Symbol(') &&
        [...this.#views.values()].every((view) => isSame(view[index], this.#initial[index]))
      );
    });
    for (const [slot, property] of callers) slot.write(property);
    for (const slot of [...this.#interim.values(), ...found.keys()])
      this.#known.slots.set(slot.name, slot);
    this.#known.unattributed = found;
    this.#undo();
    return found.size + this.#interim.size + callers.length === 0;
  }
}
