// Atomic multi-key commits. A commit compares a set of keys and then applies either all of its
// writes or none. Commits are handled separately from the single-key operations.

import type { KvAccessor } from './operation-descriptor.ts';
import type { KvOperation, KvResult, Commit, Values } from './operation.ts';

/** The keys that a slot wrote, with their new values. Null means that the key is absent. */
export type ChangedEntries = readonly (readonly [key: string, value: string | null])[];

/**
 * Returns the current values reported by a commit whose comparison failed, or null for any other
 * result.
 */
export function conflictValuesOf(result: KvResult): Values | null {
  return typeof result === 'object' ? result : null;
}

/**
 * Decides whether a commit succeeds and which values it writes, given the current values of the
 * keys in its `if`.
 */
export type CommitRule = (
  commit: Commit,
  current: Values,
) => { readonly isDone: boolean; readonly writes: Values };

/**
 * The maximum number of keys that a commit can compare. It bounds the response, which may contain
 * all their values.
 */
export const COMPARED_KEYS_MAX = 64;

/** The maximum TTL: over a thousand years, yet still a safe integer when added to any timestamp. */
const TTL_MS_MAX = 2 ** 45;

/** Like `Object.fromEntries`, for which V8 would create a hidden class with each of many new keys. */
export function valuesFrom(entries: ChangedEntries): Values {
  if (entries.length <= 8) return Object.fromEntries(entries);
  const values = Object.create(null) as Record<string, string | null>;
  for (const [key, value] of entries) values[key] = value;
  return Object.setPrototypeOf(values, Object.prototype) as Values;
}

export const allOrNothing: CommitRule = ({ if: expected, set }, current) => {
  const isDone = Object.entries(expected).every(([key, value]) => current[key] === value);
  return { isDone, writes: isDone ? set : {} };
};

/**
 * Executes a commit. Returns true on success, or otherwise the current values of the compared keys.
 */
export function applyCommit(store: KvAccessor, commit: Commit, rule = allOrNothing): KvResult {
  const current = Object.fromEntries(Object.keys(commit.if).map((key) => [key, store.get(key)]));
  const { isDone, writes } = rule(commit, current);
  for (const key of Object.keys(writes)) store.set(key, writes[key] ?? null);
  return isDone || current;
}

/** Returns the total length of a commit's keys and values, in UTF-16 code units. */
export function commitUnits({ if: expected, set }: Commit): number {
  let units = 0;
  for (const values of [expected, set])
    for (const key of Object.keys(values)) units += key.length + (values[key]?.length ?? 0);
  return units;
}

/**
 * Returns the reason why a commit is invalid under the given size limits, or null if it is valid.
 */
export function validateCommit(
  commit: Commit,
  keyUnitsMax: number,
  valueUnitsMax: number,
): string | null {
  const { ttlMs = 1 } = commit;
  if (!(Number.isSafeInteger(ttlMs) && ttlMs > 0 && ttlMs <= TTL_MS_MAX)) {
    return `a time to live is from 1 to ${String(TTL_MS_MAX)} whole milliseconds`;
  }
  if (Object.keys(commit.if).length > COMPARED_KEYS_MAX) {
    return `a commit compares more than ${String(COMPARED_KEYS_MAX)} keys`;
  }
  const units = commitUnits(commit);
  if (units <= Math.min(keyUnitsMax, valueUnitsMax)) return null;
  const all = [...Object.entries(commit.if), ...Object.entries(commit.set)];
  if (all.some(([key]) => key.length > keyUnitsMax)) {
    return `a key is longer than ${String(keyUnitsMax)} code units`;
  }
  if (all.some(([, value]) => (value?.length ?? 0) > valueUnitsMax)) {
    return `a value is longer than ${String(valueUnitsMax)} code units`;
  }
  const unitsMax = keyUnitsMax + valueUnitsMax;
  if (units <= unitsMax) return null;
  return `the keys and values of a commit are longer than ${String(unitsMax)} code units together`;
}

/** Returns the keys that an operation may modify. */
export function keysWritten(operation: KvOperation): readonly string[] {
  return operation.kind === 'commit' ? Object.keys(operation.set) : [operation.key];
}

/**
 * Returns the result that a session caches for retries. The values of a failed commit can be long,
 * so they are replaced with false. The commit had no effect, so a client that needs the values can
 * submit it again.
 */
export function resultToCache(result: KvResult): KvResult {
  return conflictValuesOf(result) === null ? result : false;
}

export function sameCommit(left: Commit, right: Commit): boolean {
  return (
    left.ttlMs === right.ttlMs && sameValues(left.if, right.if) && sameValues(left.set, right.set)
  );
}

function sameValues(left: Values, right: Values): boolean {
  const leftEntries = Object.entries(left);
  const rightEntries = Object.entries(right);
  return (
    leftEntries.length === rightEntries.length &&
    leftEntries.every(([key, value], index) => {
      const other = rightEntries[index];
      return other?.[0] === key && other[1] === value;
    })
  );
}
