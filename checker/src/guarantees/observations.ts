/**
 * Determines which writes produced each value read in a key-value history.
 *
 * A value identifies its writes if each string was written only once. It decodes into an optional
 * put followed by appends, provided that no string written to the key is a prefix of another. A
 * value with several possible sources is ambiguous: the check ignores it and records the reason.
 */

import type { Operation } from '../history.ts';
import type { KvInput, KvOutput } from '../models/kv-operations.ts';

export type KvHistoryOperation = Operation<KvInput, KvOutput>;

/** The state that an operation observed, expressed in terms of the writes that produced it. */
export type Observation =
  /**
   * The value came from exactly the writes in `chain` (IDs, in order). If `startsFromAbsent` is
   * true, no write preceded them.
   */
  | {
      readonly kind: 'writes';
      readonly chain: readonly number[];
      readonly startsFromAbsent: boolean;
    }
  /**
   * The key was absent, either because of one of `deletes` or because it had never been written.
   */
  | { readonly kind: 'absent'; readonly deletes: readonly number[] }
  /** A compare-and-set failed, so the key was not in the `expected` state. */
  | { readonly kind: 'other-than'; readonly expected: Observation }
  /** No combination of writes in the history produces the value. */
  | { readonly kind: 'impossible' }
  | { readonly kind: 'ambiguous'; readonly reason: string };

export function isWrite(operation: KvHistoryOperation): boolean {
  const { input } = operation;
  if (input.kind !== 'cas') return input.kind !== 'get';
  return operation.return === null || operation.output !== false;
}

/** The writes to one key, indexed by the text that they write. */
interface KeyWrites {
  readonly key: string;
  /** IDs of puts and of compare-and-sets that may have succeeded, keyed by the text written. */
  readonly puts: Map<string, number[]>;
  readonly appends: Map<string, number[]>;
  readonly deletes: number[];
  /** The lengths of the texts in `puts` and `appends`. */
  readonly lengths: Set<number>;
  /**
   * The reason why this key's values cannot be split uniquely into appends, or null if they can.
   */
  ambiguity: string | null;
}

export type WritesByKey = ReadonlyMap<string, KeyWrites>;

function getOrCreateList(map: Map<string, number[]>, text: string): number[] {
  const list = map.get(text) ?? [];
  map.set(text, list);
  return list;
}

function newKeyWrites(key: string): KeyWrites {
  return {
    key,
    puts: new Map(),
    appends: new Map(),
    deletes: [],
    lengths: new Set(),
    ambiguity: null,
  };
}

export function indexWritesByKey(operations: readonly KvHistoryOperation[]): WritesByKey {
  const writesByKey = new Map<string, KeyWrites>();
  operations.forEach((operation, id) => {
    const { input } = operation;
    if (!isWrite(operation)) return;
    const { key } = input;
    const keyWrites = writesByKey.get(key) ?? newKeyWrites(key);
    writesByKey.set(key, keyWrites);
    if (input.kind === 'put') getOrCreateList(keyWrites.puts, input.value).push(id);
    if (input.kind === 'append') getOrCreateList(keyWrites.appends, input.value).push(id);
    if (input.kind === 'cas') getOrCreateList(keyWrites.puts, input.to).push(id);
    if (input.kind === 'delete') keyWrites.deletes.push(id);
  });
  for (const keyWrites of writesByKey.values()) {
    keyWrites.ambiguity = findAmbiguity(keyWrites);
    for (const text of [...keyWrites.puts.keys(), ...keyWrites.appends.keys()])
      keyWrites.lengths.add(text.length);
  }
  return writesByKey;
}

/**
 * Returns the state that a completed operation observed, or that a pending compare-and-set observed
 * if it succeeded. Returns null for operations that observe nothing.
 */
export function observationOf(
  writesByKey: WritesByKey,
  operation: KvHistoryOperation,
): Observation | null {
  const { input } = operation;
  if (input.kind === 'cas') {
    const expected = decodeValue(writesByKey, input.key, input.from);
    const hasFailed = operation.return !== null && operation.output === false;
    return hasFailed ? { kind: 'other-than', expected } : expected;
  }
  if (input.kind !== 'get' || operation.return === null) return null;
  const { output } = operation;
  return typeof output === 'boolean'
    ? { kind: 'impossible' }
    : decodeValue(writesByKey, input.key, output);
}

function decodeValue(writesByKey: WritesByKey, key: string, value: string | null): Observation {
  const keyWrites = writesByKey.get(key);
  if (value === null) return { kind: 'absent', deletes: keyWrites?.deletes ?? [] };
  if (keyWrites === undefined) return { kind: 'impossible' };
  if (keyWrites.appends.size > 0) return decodeAppendChain(keyWrites, value);
  const writers = keyWrites.puts.get(value) ?? [];
  const [first] = writers;
  if (first === undefined) return { kind: 'impossible' };
  if (writers.length > 1)
    return { kind: 'ambiguous', reason: describeDuplicateWrite(keyWrites, value) };
  return { kind: 'writes', chain: [first], startsFromAbsent: false };
}

function describeDuplicateWrite({ key }: KeyWrites, text: string): string {
  return `${JSON.stringify(text)} is written to ${JSON.stringify(key)} more than once`;
}

/** Decodes a value into an optional put followed by appends. */
function decodeAppendChain(keyWrites: KeyWrites, value: string): Observation {
  if (keyWrites.ambiguity !== null) return { kind: 'ambiguous', reason: keyWrites.ambiguity };
  const ids = new Set<number>();
  let startsFromAbsent = false;
  for (let rest = value; rest !== '';) {
    const next = matchNextWrite(keyWrites, rest, ids.size === 0);
    if (next === null || ids.has(next.id)) return { kind: 'impossible' };
    if (ids.size === 0) startsFromAbsent = keyWrites.appends.has(next.text);
    ids.add(next.id);
    rest = rest.slice(next.text.length);
  }
  if (ids.size === 0) return { kind: 'impossible' };
  const chain = [...ids];
  if (!startsFromAbsent || keyWrites.deletes.length === 0)
    return { kind: 'writes', chain, startsFromAbsent };
  const reason = `the appends to ${JSON.stringify(keyWrites.key)} may follow either the initial state or a delete`;
  return { kind: 'ambiguous', reason };
}

function matchNextWrite(
  { puts, appends, lengths }: KeyWrites,
  rest: string,
  isFirst: boolean,
): { readonly id: number; readonly text: string } | null {
  for (const length of lengths) {
    const text = rest.slice(0, length);
    const [id] = appends.get(text) ?? (isFirst ? puts.get(text) : undefined) ?? [];
    if (id !== undefined) return { id, text };
  }
  return null;
}

function findAmbiguity(keyWrites: KeyWrites): string | null {
  if (keyWrites.appends.size === 0) return null;
  const writes = [...keyWrites.puts, ...keyWrites.appends].sort(([a], [b]) => (a < b ? -1 : 1));
  for (const [index, [text, ids]] of writes.entries()) {
    const nextText = writes[index + 1]?.[0];
    if (ids.length > 1 || nextText === text) return describeDuplicateWrite(keyWrites, text);
    if (text !== '' && nextText?.startsWith(text) !== true) continue;
    return `one value written to ${JSON.stringify(keyWrites.key)} is a prefix of another`;
  }
  return null;
}
