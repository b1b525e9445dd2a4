// The key-value state machine that every replica executes, with an incrementally maintained digest.

import { hashInt, mixString, mixStrings, newHash } from '../../base/hash.ts';
import { HASH_LANES } from '../../base/simd-hash.ts';
import type { CommitRule } from './commit.ts';
import type { ExpiryIndex } from './expiry.ts';
import { newExpiryIndex, nextExpiry, clearExpiry, setExpiry } from './expiry.ts';
import { applyCommit } from './commit.ts';
import type { KvOperation, KvResult } from './operation.ts';
import type { CasRule, KvAccessor } from './operation-descriptor.ts';
import { operationDescriptor, matchesExpected } from './operations.ts';
import type { OrderedIndex } from './ordered-index.ts';
import { newOrderedIndex, putEntry, removeEntry } from './ordered-index.ts';

/** The store's contents. */
export interface KvStore {
  readonly values: Map<string, string>;
  /** The same entries in key order, for listings and snapshots. */
  readonly index: OrderedIndex;
  /** The total length of all keys and values, in UTF-16 code units. */
  units: number;
  /**
   * An order-independent 32-bit sum of entry digests. It excludes the entries in `unhashedShort`
   * and `unhashedLong`.
   */
  sum: number;
  /**
   * Keys with short values that are not in `sum` yet. Hashing is deferred because hot keys are
   * often overwritten before the digest is read.
   */
  readonly unhashedShort: Set<string>;
  /**
   * Maps each key whose long value is not in `sum` yet to the value's length. Hashing is deferred
   * because it is expensive, and most values are overwritten before the digest is read.
   */
  readonly unhashedLong: Map<string, number>;
  unhashedUnits: number;
  /** The cached digests of the long entries that are included in `sum`. */
  readonly longDigests: Map<string, number>;
  readonly expiries: ExpiryIndex;
  /**
   * The keys written since the change feed last collected them, possibly with duplicates. Null if
   * changes are not tracked.
   */
  written: string[] | null;
}

/** Values of at least this many code units count as long. */
export const LONG_UNITS = 4096;

/**
 * The maximum total length of unhashed long values. It bounds the time that a digest takes.
 */
const UNHASHED_UNITS_MAX = 1 << 23;

/**
 * The maximum number of unhashed short entries. They are hashed in one batch of up to 4 Mi code
 * units.
 */
const UNHASHED_KEYS_MAX = 1024;

/** Creates an empty store. `leafEntriesMax` is the size of the leaves of its ordered index. */
export function newKvStore(leafEntriesMax = 256): KvStore {
  return {
    values: new Map(),
    index: newOrderedIndex(leafEntriesMax),
    units: 0,
    sum: 0,
    unhashedShort: new Set(),
    unhashedLong: new Map(),
    unhashedUnits: 0,
    longDigests: new Map(),
    expiries: newExpiryIndex(),
    written: null,
  };
}

/** Returns an order-independent 32-bit digest of all entries and their expiry times. */
export function digestOf(store: KvStore): number {
  hashShortValues(store);
  hashLongValues(store, 0);
  return (store.sum + store.expiries.sum) | 0;
}

function entryDigest(key: string, value: string): number {
  const hash = newHash();
  mixString(hash, key);
  mixString(hash, value);
  return hashInt(hash);
}

function hashShortValues(store: KvStore): void {
  if (store.unhashedShort.size === 0) return;
  for (const key of store.unhashedShort) {
    // `clear` would allocate a new table for every command.
    store.unhashedShort.delete(key);
    const value = valueOf(store, key);
    if (value === undefined || value.length >= LONG_UNITS) continue;
    store.sum = (store.sum + entryDigest(key, value)) | 0;
  }
}

function removeUnhashed(store: KvStore, key: string): boolean {
  store.unhashedUnits -= store.unhashedLong.get(key) ?? 0;
  return store.unhashedLong.delete(key);
}

function addLongDigest(store: KvStore, key: string, digest: number): void {
  removeUnhashed(store, key);
  store.sum = (store.sum + digest) | 0;
  store.longDigests.set(key, digest);
}

/**
 * Hashes pending long values in batches, oldest first, until at most `unitsMax` code units remain
 * unhashed.
 */
function hashLongValues(store: KvStore, unitsMax: number): void {
  while (store.unhashedUnits > unitsMax) {
    const keys = takeFirst(store.unhashedLong.keys(), HASH_LANES);
    const hashes = keys.map((key) => {
      const hash = newHash();
      mixString(hash, key);
      return hash;
    });
    mixStrings(
      hashes,
      keys.map((key) => valueOf(store, key) ?? ''),
    );
    for (const [index, hash] of hashes.entries())
      addLongDigest(store, keys[index] ?? '', hashInt(hash));
  }
}

function takeFirst(keys: Iterable<string>, count: number): string[] {
  const first: string[] = [];
  for (const key of keys) {
    if (first.length === count) break;
    first.push(key);
  }
  return first;
}

/** Removes an entry's contribution to the store's size and digest. */
function subtract(store: KvStore, key: string, value: string): void {
  store.units -= key.length + value.length;
  if (value.length < LONG_UNITS ? store.unhashedShort.has(key) : removeUnhashed(store, key)) return;
  const cachedDigest = value.length < LONG_UNITS ? undefined : store.longDigests.get(key);
  store.sum = (store.sum - (cachedDigest ?? entryDigest(key, value))) | 0;
  if (cachedDigest !== undefined) store.longDigests.delete(key);
}

function add(store: KvStore, key: string, value: string): void {
  store.units += key.length + value.length;
  if (value.length < LONG_UNITS) {
    store.unhashedShort.add(key);
    return;
  }
  store.unhashedLong.set(key, value.length);
  store.unhashedUnits += value.length;
}

/** Returns the value of a key, or undefined if the key is absent. */
export function valueOf(store: KvStore, key: string): string | undefined {
  return store.values.get(key);
}

function set(store: KvStore, key: string, value: string | undefined): void {
  clearExpiry(store.expiries, key);
  store.written?.push(key);
  const before = valueOf(store, key);
  if (before !== undefined) subtract(store, key, before);
  if (value !== undefined) {
    add(store, key, value);
    store.values.set(key, value);
    putEntry(store.index, key, value, null);
  } else if (store.values.delete(key)) removeEntry(store.index, key);
  if (store.unhashedShort.size > UNHASHED_KEYS_MAX) hashShortValues(store);
  hashLongValues(store, UNHASHED_UNITS_MAX);
}

/** Deletes expired keys. `isExpired` receives each key's expiry time. */
export function deleteExpiredKeys(store: KvStore, isExpired: (atMs: number) => boolean): void {
  for (let next = nextExpiry(store.expiries); next !== null; next = nextExpiry(store.expiries)) {
    if (!isExpired(next.atMs)) return;
    set(store, next.key, undefined);
  }
}

/** Makes a key expire at log time `atMs`. Does nothing if the key is absent. */
export function expireAt(store: KvStore, key: string, atMs: number): void {
  const value = valueOf(store, key);
  if (value === undefined) return;
  setExpiry(store.expiries, key, atMs);
  putEntry(store.index, key, value, atMs);
}

/** Adds a snapshot entry to a store that is being restored. */
export function restoreEntry(store: KvStore, key: string, value: string): void {
  set(store, key, value);
}

function accessorOf(store: KvStore): KvAccessor {
  return {
    get: (key) => valueOf(store, key) ?? null,
    set: (key, value) => set(store, key, value ?? undefined),
  };
}

/**
 * Returns the value of the operation's key. Returns null if the key is absent or the operation is a
 * multi-key commit.
 */
export function currentValue(store: KvStore, operation: KvOperation): string | null {
  return operation.kind !== 'commit' ? (valueOf(store, operation.key) ?? null) : null;
}

/** Executes one operation and returns its result. */
export function applyOperation(
  store: KvStore,
  operation: KvOperation,
  casHolds: CasRule = matchesExpected,
  grownUnitsMax = Infinity,
  commitRule?: CommitRule,
): KvResult {
  if (operation.kind === 'commit') return applyCommit(accessorOf(store), operation, commitRule);
  const options = { casHolds, grownUnitsMax };
  return operationDescriptor(operation).apply(accessorOf(store), operation, options);
}
