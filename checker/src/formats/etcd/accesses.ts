/**
 * Splits an operation from an etcd robustness report into reads and writes of individual keys.
 * Field names are matched case-insensitively because etcd does not guarantee a stable report
 * format.
 */

import { digitsOf } from '../../text/json-token.ts';
import type { Clock } from '../operations/clock.ts';
import { PhraseError } from '../operations/payload.ts';
import type { PlainValue } from '../syntax/edn.ts';
import { previewValue } from '../format-error.ts';
import type { Tally } from '../history-file.ts';

interface Span {
  readonly process: number;
  readonly key: string;
  readonly call: number;
  readonly end: number;
}

/** An etcd revision (int64). Values above 2^53 use the string encoding of `exactNumber`. */
export type Revision = number | string;

export type KeyAccess =
  /** `result` is null if the key was absent. `result.value` is null for a keys-only request. */
  | (Span & {
      readonly kind: 'read';
      readonly result: { readonly value: string | null; readonly revision: Revision } | null;
    })
  | (Span & {
      readonly kind: 'write';
      /** The new value, or null for a delete. */
      readonly value: string | null;
      /**
       * The revision that the key must have (0 means absent), or null for an unconditional write.
       */
      readonly expected: Revision | null;
      /** The revision that this write created, or null if unknown. */
      readonly revision: Revision | null;
      readonly outcome: 'ok' | 'pending' | 'refused';
    })
  /** The key may have been modified by an operation that this parser does not model. */
  | (Span & { readonly kind: 'opaque' });

interface Fields {
  readonly [name: string]: PlainValue | undefined;
}

/**
 * Returns the key accesses of an operation, or null if `value` is not a valid operation. Skipped
 * operations are counted in `tally`.
 */
export function parseKeyAccesses(
  value: PlainValue,
  clock: Clock,
  tally: Tally,
): KeyAccess[] | null {
  const operation = lowercaseFields(value);
  const input = lowercaseFields(operation['input']);
  const output = lowercaseFields(operation['output']);
  const process = operation['clientid'];
  const call = clock.toNumber(operation['call']);
  const end = clock.toNumber(operation['return']);
  const type = input['type'];
  if (typeof process !== 'number' || call === undefined || end === undefined) return null;
  if (typeof type !== 'string') return null;
  const span = { process, call, end };
  const isIndeterminate = asString(output['error']) !== '' || output['persisted'] === true;
  if (!isIndeterminate && end < call) return null;
  if (asString(output['clienterror']) !== '')
    return skipWithNote(tally, 'requests rejected by the client');
  switch (type.toLowerCase()) {
    case 'range':
      return parseRange(span, lowercaseFields(input['range']), output, isIndeterminate, tally);
    case 'txn':
      return parseTxn(span, lowercaseFields(input['txn']), output, isIndeterminate, tally);
    case 'leasegrant':
    case 'leaserevoke':
    case 'defragment':
    case 'compact':
      return skipWithNote(tally, `requests of type ${type}, not checked`);
    default:
      throw new PhraseError(
        `a request of type ${previewValue(type)}, which may change keys`,
        'range, txn, leaseGrant, leaseRevoke, defragment or compact',
      );
  }
}

type Times = Omit<Span, 'key'>;

function skipWithNote(tally: Tally, note: string): [] {
  tally.count(note);
  return [];
}

/**
 * Returns a copy of a record with lowercase field names, or an empty record for any other value.
 */
function lowercaseFields(value: PlainValue | undefined): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return {};
  const entries = Object.entries(value).map(([name, content]) => [name.toLowerCase(), content]);
  return Object.fromEntries(entries) as Fields;
}

function asArray(value: PlainValue | undefined): readonly PlainValue[] {
  return Array.isArray(value) ? (value as readonly PlainValue[]) : [];
}

function asString(value: PlainValue | undefined): string {
  return typeof value === 'string' ? value : '';
}

function asInt64(value: PlainValue | undefined): Revision {
  return typeof value === 'number' || (typeof value === 'string' && digitsOf(value)) ? value : 0;
}

/**
 * Values of at least this many bytes are compared by hash. Some reports contain such values
 * unhashed, so this parser hashes them too.
 */
const HASH_THRESHOLD_BYTES = 20;

function normalizeValue(value: PlainValue | undefined): string {
  const { value: fullText, hash } = lowercaseFields(value);
  if (asString(fullText) === '' && asInt64(hash) !== 0) return `#${asInt64(hash)}`;
  const bytes = encodeUtf8(asString(fullText));
  return bytes.length < HASH_THRESHOLD_BYTES ? asString(fullText) : `#${fnv1a(bytes)}`;
}

function fnv1a(bytes: readonly number[]): number {
  let hash = 0x811c9dc5;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash >>> 0;
}

function encodeUtf8(fullText: string): number[] {
  return [...fullText].flatMap((character) => {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x80) return [code];
    const tail = [0x80 | (code & 63)];
    if (code < 0x800) return [0xc0 | (code >> 6), ...tail];
    tail.unshift(0x80 | ((code >> 6) & 63));
    if (code < 0x10000) return [0xe0 | (code >> 12), ...tail];
    return [0xf0 | (code >> 18), 0x80 | ((code >> 12) & 63), ...tail];
  });
}

function parseRange(
  times: Times,
  range: Fields,
  output: Fields,
  isIndeterminate: boolean,
  tally: Tally,
): KeyAccess[] {
  if (isIndeterminate) return skipWithNote(tally, 'reads without a response');
  if (asInt64(range['revision']) !== 0)
    return skipWithNote(tally, 'reads at an old revision, not checked');
  const response = lowercaseFields(output['range']);
  if (response['kvs'] === undefined) return skipWithNote(tally, 'reads without a response');
  return toReads(times, range, asArray(response['kvs']), tally);
}

/**
 * The range options that this parser supports. `revision` appears only in range requests outside a
 * transaction.
 */
const RANGE_OPTIONS = ['start', 'end', 'limit', 'keysonly', 'revision'];

/**
 * Returns a read for each key in a range response. An empty response to a single-key request means
 * that the key was absent. Keys missing from a multi-key response prove nothing, because `limit`
 * may have excluded them.
 */
function toReads(
  times: Times,
  range: Fields,
  entries: readonly PlainValue[],
  tally: Tally,
): KeyAccess[] {
  const unsupportedOption = Object.keys(range).find(
    (name) => isSet(range[name]) && !RANGE_OPTIONS.includes(name),
  );
  if (unsupportedOption !== undefined)
    return skipWithNote(tally, `reads with ${unsupportedOption.slice(0, 40)}, not checked`);
  const isSingleKey = asString(range['end']) === '';
  if (!isSingleKey) tally.count('reads of a range, checked as one read per returned key');
  if (isSingleKey && entries.length === 0) {
    return [{ ...times, kind: 'read', key: asString(range['start']), result: null }];
  }
  return entries.map((kv) => {
    const { key, value, modrevision } = lowercaseFields(kv);
    const content = range['keysonly'] === true ? null : normalizeValue(value);
    const result = { value: content, revision: asInt64(modrevision) };
    return { ...times, kind: 'read', key: asString(key), result };
  });
}

/** Go serializes unset options as "", 0, false or null. */
function isSet(value: PlainValue | undefined): boolean {
  return value !== undefined && value !== null && value !== '' && value !== 0 && value !== false;
}

function parseTxn(
  times: Times,
  txn: Fields,
  output: Fields,
  isIndeterminate: boolean,
  tally: Tally,
): KeyAccess[] {
  const conditions = asArray(txn['conditions']).map(lowercaseFields);
  const then = asArray(txn['operationsonsuccess']).map(lowercaseFields);
  const otherwise = asArray(txn['operationsonfailure']).map(lowercaseFields);
  const results = asArray(lowercaseFields(output['txn'])['results']).map(lowercaseFields);
  if (conditions.length === 0) {
    // Treat each key's access as a separate operation. This only allows more orders, so it cannot
    // cause a false violation.
    return then.flatMap((operation, index) => {
      const plan = { key: keyOf(operation), then: operation, expected: null, otherwise: undefined };
      return hasLease(operation)
        ? toOpaqueAccesses(times, [operation], tally)
        : parseSimpleTxn(times, plan, results[index] ?? {}, output, isIndeterminate, tally);
    });
  }
  const [firstOperation = {}] = then;
  const key = keyOf(firstOperation);
  const isSimple =
    then.length === 1 &&
    conditions.length === 1 &&
    conditions.every(
      (condition) =>
        asString(condition['key']) === key && asInt64(condition['expectedversion']) === 0,
    ) &&
    otherwise.length <= 1 &&
    otherwise.every((operation) => isRead(operation) && keyOf(operation) === key);
  if (!isSimple || hasLease(firstOperation))
    return toOpaqueAccesses(times, [...then, ...otherwise], tally);
  const expected = asInt64(conditions[0]?.['expectedrevision']);
  const plan = { key, then: firstOperation, expected, otherwise: otherwise[0] };
  return parseSimpleTxn(times, plan, results[0] ?? {}, output, isIndeterminate, tally);
}

function toOpaqueAccesses(times: Times, operations: readonly Fields[], tally: Tally): KeyAccess[] {
  if (operations.some(isRead)) tally.count('unsupported transactions whose reads were not checked');
  return operations
    .filter((operation) => !isRead(operation))
    .map((operation) => ({ ...times, kind: 'opaque', key: keyOf(operation) }));
}

function isRead(operation: Fields): boolean {
  return asString(operation['type']).startsWith('range');
}

function hasLease(operation: Fields): boolean {
  return asInt64(lowercaseFields(operation['put'])['leaseid']) !== 0;
}

function keyOf(operation: Fields): string {
  switch (asString(operation['type'])) {
    case 'put-operation':
      return asString(lowercaseFields(operation['put'])['key']);
    case 'delete-operation':
      return asString(lowercaseFields(operation['delete'])['key']);
    case 'range-operation':
      return asString(lowercaseFields(operation['range'])['start']);
    default:
      return '';
  }
}

interface SimpleTxn {
  readonly key: string;
  readonly then: Fields;
  readonly expected: Revision | null;
  /** The failure branch of the transaction, which reads the key. */
  readonly otherwise: Fields | undefined;
}

/**
 * Converts a single-key transaction. A failed condition and the read in the failure branch become
 * two separate observations.
 */
function parseSimpleTxn(
  times: Times,
  { key, then, expected, otherwise }: SimpleTxn,
  result: Fields,
  output: Fields,
  isIndeterminate: boolean,
  tally: Tally,
): KeyAccess[] {
  const span = { ...times, key };
  const hasRead = result['kvs'] !== undefined;
  const isPut = asString(then['type']) === 'put-operation';
  const value = isPut ? normalizeValue(lowercaseFields(then['put'])['value']) : null;
  if (isIndeterminate) {
    if (isRead(then)) return skipWithNote(tally, 'reads without a response');
    const revision = asInt64(output['persistedrevision']) || null;
    return [{ ...span, kind: 'write', value, expected, revision, outcome: 'pending' }];
  }
  if (lowercaseFields(output['txn'])['failure'] === true) {
    const rejectedWrite = { value, expected, revision: null, outcome: 'refused' as const };
    const reads =
      otherwise !== undefined && hasRead
        ? toReads(times, lowercaseFields(otherwise['range']), asArray(result['kvs']), tally)
        : [];
    return [{ ...span, kind: 'write', ...rejectedWrite }, ...reads];
  }
  if (isRead(then)) {
    if (!hasRead) return skipWithNote(tally, 'reads without a response');
    return toReads(times, lowercaseFields(then['range']), asArray(result['kvs']), tally);
  }
  if (!isPut) return parseDelete(span, expected, result['deleted'] === 0, tally);
  const revision = asInt64(output['revision']) || null;
  return [{ ...span, kind: 'write', value, expected, revision, outcome: 'ok' }];
}

/**
 * Converts a delete, ignoring any condition. Deleting an absent key becomes a read that observes
 * the absence.
 */
function parseDelete(
  span: Span,
  expected: Revision | null,
  wasAbsent: boolean,
  tally: Tally,
): KeyAccess[] {
  if (wasAbsent) return [{ ...span, kind: 'read', result: null }];
  if (expected !== null) tally.count('deletes whose condition was not checked');
  const deletion = { value: null, expected: null, revision: null, outcome: 'ok' as const };
  return [{ ...span, kind: 'write', ...deletion }];
}
