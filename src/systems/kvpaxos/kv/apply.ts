// The state machine that every replica executes: a map from key to value, with a digest that is
// kept up to date as the map changes. A snapshot can be read off it, slice by slice, while it goes
// on changing: from `freeze` to `thaw` changes are kept beside. Called by replica/ alone.

import { assert } from '../../../base/assert.ts';
import { hashInt, mixString, mixStrings, newHash } from '../../../base/hash.ts';
import { LANES } from '../../../base/lanes.ts';
import type { CommitRule } from './commit.ts';
import type { Ends } from './ends.ts';
import { newEnds, nextEnd, stay } from './ends.ts';
import { commitIn, commitTo } from './commit.ts';
import type { KvOperation, KvResult } from './operation.ts';
import type { CasRule, Cells } from './operation-descriptor.ts';
import { describedOperation, isExpected } from './operations.ts';

/** The store's contents. */
export interface KvStore {
  readonly values: Map<string, string>;
  /** Changes since `freeze`, undefined for a key that was deleted; null while nothing is frozen. */
  changes: Map<string, string | undefined> | null;
  /** Length of all keys and values. */
  units: number;
  /** An order-free 32-bit sum over all entries but those of `fresh` and `owed`. */
  sum: number;
  /** Keys with short values that were written since somebody asked: busy ones are written again before the next does. */
  readonly fresh: Set<string>;
  /**
   * Entries with long values that nobody has asked about, and how long they are: finding out what they add
   * takes longer than anything else that is done to them, and most are replaced before.
   */
  readonly owed: Map<string, number>;
  owedUnits: number;
  /** What the other long values have added. */
  readonly longDigests: Map<string, number>;
  readonly ends: Ends;
  /** Keys that were written since somebody noted them, some more than once; null where nobody does. */
  written: string[] | null;
}

/** From so many code units on a value is long. */
export const LONG_UNITS = 4096;

/** More is not owed: a snapshot waits until it is worked out. */
const OWED_UNITS_MAX = 1 << 26;

/** More keys are not left out of the sum: they are added in one go, with up to 4 Mi code units of values. */
const FRESH_KEYS_MAX = 1024;

/** An empty store. */
export function newKvStore(): KvStore {
  return {
    values: new Map(),
    changes: null,
    units: 0,
    sum: 0,
    fresh: new Set(),
    owed: new Map(),
    owedUnits: 0,
    longDigests: new Map(),
    ends: newEnds(),
    written: null,
  };
}

/** An order-free 32-bit sum over all entries. */
export function digestOf(store: KvStore): number {
  addFresh(store);
  payOff(store, 0);
  return (store.sum + store.ends.sum) | 0;
}

function entryDigest(key: string, value: string): number {
  const hash = newHash();
  mixString(hash, key);
  mixString(hash, value);
  return hashInt(hash);
}

function addFresh(store: KvStore): void {
  for (const key of store.fresh) {
    const value = valueOf(store, key);
    if (value === undefined || value.length >= LONG_UNITS) continue;
    store.sum = (store.sum + entryDigest(key, value)) | 0;
  }
  store.fresh.clear();
}

function disown(store: KvStore, key: string): boolean {
  store.owedUnits -= store.owed.get(key) ?? 0;
  return store.owed.delete(key);
}

function pay(store: KvStore, key: string, added: number): void {
  disown(store, key);
  store.sum = (store.sum + added) | 0;
  store.longDigests.set(key, added);
}

/** Adds what is owed, the oldest first and several at a time, until no more than `unitsMax` is. */
export function payOff(store: KvStore, unitsMax: number): void {
  while (store.owedUnits > unitsMax) {
    const keys = firstOf(store.owed.keys(), LANES);
    const hashes = keys.map((key) => {
      const hash = newHash();
      mixString(hash, key);
      return hash;
    });
    mixStrings(
      hashes,
      keys.map((key) => valueOf(store, key) ?? ''),
    );
    for (const [nth, hash] of hashes.entries()) pay(store, keys[nth] ?? '', hashInt(hash));
  }
}

function firstOf(keys: Iterable<string>, count: number): string[] {
  const first: string[] = [];
  for (const key of keys) {
    if (first.length === count) break;
    first.push(key);
  }
  return first;
}

/** Takes an entry out of the sum. */
function subtract(store: KvStore, key: string, value: string): void {
  store.units -= key.length + value.length;
  if (value.length < LONG_UNITS ? store.fresh.has(key) : disown(store, key)) return;
  const known = value.length < LONG_UNITS ? undefined : store.longDigests.get(key);
  store.sum = (store.sum - (known ?? entryDigest(key, value))) | 0;
  if (known !== undefined) store.longDigests.delete(key);
}

function add(store: KvStore, key: string, value: string): void {
  store.units += key.length + value.length;
  if (value.length < LONG_UNITS) {
    store.fresh.add(key);
    return;
  }
  store.owed.set(key, value.length);
  store.owedUnits += value.length;
}

/** The value of a key, or undefined. */
export function valueOf(store: KvStore, key: string): string | undefined {
  const { changes } = store;
  return changes?.has(key) === true ? changes.get(key) : store.values.get(key);
}

function set(store: KvStore, key: string, value: string | undefined): void {
  stay(store.ends, key);
  store.written?.push(key);
  const before = valueOf(store, key);
  if (before !== undefined) subtract(store, key, before);
  if (value !== undefined) add(store, key, value);
  if (store.changes !== null) store.changes.set(key, value);
  else if (value === undefined) store.values.delete(key);
  else store.values.set(key, value);
  if (store.fresh.size > FRESH_KEYS_MAX) addFresh(store);
  payOff(store, OWED_UNITS_MAX);
}

/** Ends the keys that are over: `isOver` is told when. */
export function endKeys(store: KvStore, isOver: (atMs: number) => boolean): void {
  for (let next = nextEnd(store.ends); next !== null; next = nextEnd(store.ends)) {
    if (!isOver(next.atMs)) return;
    set(store, next.key, undefined);
  }
}

/** From now on `values` stands still, to be read at leisure. */
export function freeze(store: KvStore): void {
  assert(store.changes === null, 'a store is frozen once');
  store.changes = new Map();
}

/** Takes in what changed since `freeze`. */
export function thaw(store: KvStore): void {
  for (const [key, value] of store.changes ?? []) {
    if (value === undefined) store.values.delete(key);
    else store.values.set(key, value);
  }
  store.changes = null;
}

/** Puts an entry of a snapshot into a store that is being rebuilt. */
export function restoreEntry(store: KvStore, key: string, value: string): void {
  set(store, key, value);
}

function cellsOf(store: KvStore): Cells {
  return {
    get: (key) => valueOf(store, key) ?? null,
    set: (key, value) => set(store, key, value ?? undefined),
  };
}

/** The value of the key that an operation is on; null for an absent one, and for several keys. */
export function currentValue(store: KvStore, operation: KvOperation): string | null {
  return commitIn(operation) === null ? (valueOf(store, operation.key) ?? null) : null;
}

/** Executes one operation and returns its result. */
export function applyOperation(
  store: KvStore,
  operation: KvOperation,
  casHolds: CasRule = isExpected,
  grownUnitsMax = Infinity,
  commits?: CommitRule,
): KvResult {
  const commit = commitIn(operation);
  if (commit !== null) return commitTo(cellsOf(store), commit, commits);
  const terms = { casHolds, grownUnitsMax };
  return describedOperation(operation).apply(cellsOf(store), operation, terms);
}
