// Finds the properties of built-in objects that have changed since the start of a run.

import { tryOr } from '../fs/disk.ts';
import { isProcessVariable } from './global-object.ts';

export type Property = PropertyDescriptor | undefined;

/** A piece of shared state. `write` returns false if the state can no longer be changed. */
export interface Slot {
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

export const isSame = (left: Property, right: Property): boolean =>
  left === undefined || right === undefined
    ? left === right
    : Object.is(left.value, right.value) && left.get === right.get && left.set === right.set;

/** Stands for an object's prototype among its keys. */
const PROTOTYPE = Symbol('[[Prototype]]');

const propertyOf = (object: object, key: PropertyKey): Property =>
  key === PROTOTYPE ? { value: getPrototypeOf(object) } : getOwnPropertyDescriptor(object, key);

/** Each object comes after the one that contains it. */
const all: WatchedObject[] = [];
const roots = new Set<string>();
export const watched = new WeakMap<object, WatchedObject>();

/** There are thousands, and each run checks them twice, so an unchanged one must cost little. */
class WatchedObject {
  readonly name: string;
  object: object = {};
  /** Whether `defineProperty` was called on it. Nothing else changes the name or length of a function. */
  isRedefined = false;
  /** Virtual time installs new objects for each run, so the object is found by a function. */
  readonly #find: () => unknown;
  readonly #parent: WatchedObject | null;
  #keys: readonly PropertyKey[] = [];
  #properties: readonly Property[] = [];
  #isNew = true;

  constructor(name: string, find: () => unknown, parent: WatchedObject | null) {
    this.name = name;
    this.#find = find;
    this.#parent = parent;
    this.#record(Object(find()));
  }

  #record(object: object): void {
    watched.set((this.object = object), this);
    this.#keys = [PROTOTYPE, ...ownKeys(object)];
    this.#properties = this.#keys.map((key) => propertyOf(object, key));
  }

  #isIntact(): boolean {
    const { object } = this;
    if (ownKeys(object).length + 1 !== this.#keys.length) return false;
    const skipsReadOnly = typeof object === 'function' && !this.isRedefined;
    for (let at = 0; at < this.#keys.length; at++) {
      const before = this.#properties[at];
      if (before?.writable === false && (skipsReadOnly || !before.configurable)) continue;
      if (!isSame(before, propertyOf(object, this.#keys[at] as PropertyKey))) return false;
    }
    return true;
  }

  refresh(): void {
    const object =
      this.#parent === null || this.#parent.#isNew ? Object(this.#find()) : this.object;
    this.#isNew = object !== this.object || !this.#isIntact();
    if (this.#isNew) this.#record(object);
  }

  #slotOf(key: PropertyKey): Slot {
    return {
      name: `${this.name}.${String(key)}`,
      read: () => propertyOf(this.object, key),
      write: (property) => {
        if (key === PROTOTYPE) return setPrototypeOf(this.object, property?.value);
        return property === undefined
          ? deleteProperty(this.object, key)
          : defineProperty(this.object, key, property);
      },
    };
  }

  addChanges(changes: [Slot, Property][]): void {
    if (this.#isIntact()) return;
    for (const [at, key] of [...new Set([...this.#keys, ...ownKeys(this.object)])].entries()) {
      const isOwn = this.object === globalThis && isProcessVariable(key);
      if (!isOwn && !isSame(this.#properties[at], propertyOf(this.object, key)))
        changes.push([this.#slotOf(key), this.#properties[at]]);
    }
  }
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
  if (roots.has(root)) return;
  roots.add(root);
  const queue: ConstructorParameters<typeof WatchedObject>[] = [[root, findRoot, null]];
  for (const [name, find, parent] of queue) {
    const object = find() as object;
    if (Object(object) !== object || watched.has(object)) continue;
    // This comes first, because Node.js defines many members when they are first read.
    const members = [...ownKeys(object), PROTOTYPE].flatMap((key) => {
      const read = readerOf(name, object, key);
      return read?.(object) ? { key, read } : [];
    });
    const entry = new WatchedObject(name, find, parent);
    all.push(entry);
    for (const { key, read } of members)
      queue.push([`${name}.${String(key)}`, () => read(entry.object), entry]);
  }
}

/** Records the state with which a run starts. */
export function takeSnapshot(): void {
  for (const entry of all) entry.refresh();
  watchObject('globalThis', () => globalThis);
}

/** Lists each property that differs from the snapshot, with its content at that time. */
export function changedProperties(): [Slot, Property][] {
  const changes: [Slot, Property][] = [];
  for (const entry of all) entry.addChanges(changes);
  return changes;
}
