/**
 * Replaces the states of a model that keeps a record with many keys (see `Monitor.record`), so that
 * a step takes time for the keys that it accesses instead of for the whole record. Both replacements
 * still call the model's `step`, on a record that holds only those keys.
 */

import { hashData } from '../base/hash-data.ts';
import { item } from '../base/ints.ts';
import type { Operation } from '../history.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { monitorOf } from '../monitors/attach-monitor.ts';
import type { Monitor } from '../monitors/monitor.ts';
import type { SearchModel } from '../search/types.ts';

type Fields = Readonly<Record<string, unknown>>;

const fieldOf = (record: unknown, key: string): unknown =>
  Object.hasOwn(record as Fields, key) ? ((record as Fields)[key] ?? null) : null;

/** Returns a model that updates its state in place, which suits only the replay of one order. */
export function replayModel<S, I, O>(model: Model<S, I, O>): Model<unknown, I, O> {
  const access = monitorOf(model)?.record;
  if (access === undefined) return model;
  return {
    ...model,
    init: () => new Map(Object.entries(model.init() as Fields)),
    step(state: Map<string, unknown>, input, output) {
      const keys = access.keys(input);
      const before = Object.fromEntries(keys.map((key) => [key, state.get(key) ?? null]));
      const after = model.step(before as S, input, output);
      if (after === ILLEGAL) return ILLEGAL;
      for (const key of keys) state.set(key, fieldOf(after, key));
      return state;
    },
  };
}

/** A value of one key that at least one operation read. */
interface Entry {
  readonly keyIndex: number;
  readonly value: unknown;
  readonly hash: number;
  /** The position, in return order, of the last operation that read the value. */
  lastReader: number;
}

/**
 * A persistent binary trie of entries, indexed by the bits of `keyIndex`. Each entry is as close to
 * the root as possible, so equal contents have equal shapes.
 */
type Trie = Entry | { readonly low: Trie; readonly high: Trie; readonly hash: number } | undefined;

function find(trie: Trie, keyIndex: number): Entry | undefined {
  let node = trie;
  for (let bits = keyIndex; node !== undefined && 'low' in node; bits >>= 1)
    node = bits & 1 ? node.high : node.low;
  return node?.keyIndex === keyIndex ? node : undefined;
}

/** Stores the entry of a key, or removes the key if `entry` is undefined. */
function put(trie: Trie, keyIndex: number, entry: Entry | undefined, bit = 1): Trie {
  if (trie === undefined || ('keyIndex' in trie && trie.keyIndex === keyIndex)) return entry;
  let low: Trie;
  let high: Trie;
  if ('low' in trie) ({ low, high } = trie);
  else if (trie.keyIndex & bit) high = trie;
  else low = trie;
  if (keyIndex & bit) high = put(high, keyIndex, entry, bit << 1);
  else low = put(low, keyIndex, entry, bit << 1);
  const only = low ?? high;
  if (only === undefined || (!(low && high) && 'keyIndex' in only)) return only;
  return { low, high, hash: ((low?.hash ?? 0) + (high?.hash ?? 0)) | 0 };
}

function isSameTrie(a: Trie, b: Trie): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined || !('low' in a && 'low' in b)) return false;
  return isSameTrie(a.low, b.low) && isSameTrie(a.high, b.high);
}

const areDisjoint = (a: readonly number[], b: readonly number[]): boolean =>
  !a.some((id) => b.includes(id));

function memoize<K, V>(compute: (key: K) => V): (key: K) => V {
  const cache = new Map<K, V>();
  return (key) => {
    const cached = cache.get(key);
    if (cached !== undefined) return cached;
    const value = compute(key);
    cache.set(key, value);
    return value;
  };
}

/** The value of a key that has no entry. It differs from every value that an operation read. */
const UNREAD = Symbol('unread');

/** Returns the entries of each key, and the entries that each completed operation read. */
function indexReads<I, O>(
  access: NonNullable<Monitor<I, O>['record']>,
  operations: readonly Operation<I, O>[],
  completed: Int32Array,
) {
  const byKey = new Map<string, { index: number; entries: Map<unknown, Entry> }>();
  let count = 0;
  const entriesRead = Array.from(completed, (id, position) => {
    const operation = item(operations, id);
    if (operation.return === null) return [];
    return Object.entries(access.observed(operation.input, operation.output)).map(
      ([key, value]) => {
        const { index, entries } = byKey.get(key) ?? {
          index: byKey.size,
          entries: new Map<unknown, Entry>(),
        };
        if (entries.size === 0) byKey.set(key, { index, entries });
        const entry = entries.get(value) ?? {
          keyIndex: index,
          value,
          hash: hashData(`${++count}`),
          lastReader: 0,
        };
        entries.set(value, entry);
        entry.lastReader = position;
        return entry;
      },
    );
  });
  return { byKey, entriesRead };
}

/**
 * Returns a model that accepts the same orders as `model`, or undefined if its state is not a
 * record. `completed` lists the completed operations in return order. A state holds only the values
 * that one of them still has to read, so orders that differ in other values reach the same state.
 */
export function searchModel<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  completed: Int32Array,
): SearchModel<unknown, I, O> | undefined {
  const access = monitorOf(model)?.record;
  if (access === undefined) return undefined;
  const { byKey, entriesRead } = indexReads(access, operations, completed);
  const store = (state: Trie, keys: Iterable<string>, record: S): Trie => {
    let next = state;
    for (const key of keys) {
      const { index = -1, entries } = byKey.get(key) ?? {};
      const entry = entries?.get(fieldOf(record, key));
      if (entry !== find(next, index)) next = put(next, index, entry);
    }
    return next;
  };
  const toRecord = (state: Trie, keys: readonly string[]): S => {
    // Without a prototype, V8 stores the record as a hash table instead of creating a new shape.
    const record = Object.create(null) as Record<string, unknown>;
    for (const key of keys) {
      const entry = find(state, byKey.get(key)?.index ?? -1);
      record[key] = entry === undefined ? UNREAD : entry.value;
    }
    return record as S;
  };
  const keysOf = memoize(access.keys);
  let keyCount = 0;
  const keyId = memoize<string, number>(() => keyCount++);
  const keyIdsOf = memoize((input: I) => keysOf(input).map(keyId));
  const initial = store(undefined, byKey.keys(), model.init());
  // A pending operation that writes only unread values is never needed, so the search omits it.
  const isNeedless = memoize((input: I) => {
    const keys = keysOf(input);
    const after = model.step(toRecord(undefined, keys), input, UNKNOWN);
    return after === ILLEGAL || store(undefined, keys, after) === undefined;
  });
  // `observes` takes the model's own states, so the search cannot use it.
  const { observes: _, ...hints } = model;
  return {
    ...hints,
    init: () => initial,
    step(state: Trie, input, output) {
      if (output === UNKNOWN && isNeedless(input)) return ILLEGAL;
      const keys = keysOf(input);
      const record = toRecord(state, keys);
      const after = model.step(record, input, output);
      if (after === ILLEGAL) return ILLEGAL;
      return after === record ? state : store(state, keys, after);
    },
    commutes: (input, output, other, otherOutput) =>
      (output === UNKNOWN && isNeedless(input)) ||
      (otherOutput === UNKNOWN && isNeedless(other)) ||
      areDisjoint(keyIdsOf(input), keyIdsOf(other)) ||
      model.commutes?.(input, output, other, otherOutput) === true,
    afterReturn(state: Trie, position) {
      let next = state;
      for (const entry of item(entriesRead, position)) {
        if (entry.lastReader === position && find(next, entry.keyIndex) === entry)
          next = put(next, entry.keyIndex, undefined);
      }
      return next;
    },
    hash: (state: Trie) => state?.hash ?? 0,
    equal: isSameTrie,
  };
}
