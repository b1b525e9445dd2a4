/**
 * Parses the client reports of etcd's robustness tests. Each `client-N/operations.json` file is a
 * sequence of JSON objects, and all clients together form one history.
 *
 * Each key is checked independently as a kv history with values of the form "value@revision". The
 * check covers single-key reads, range reads (as reads of the returned keys), keys-only reads (by
 * revision), puts, deletes, unconditional transactions (key by key), and single-key transactions
 * with one condition on that key's revision.
 *
 * The check does not cover reads at an old revision, leases, compactions, revision order across
 * keys, keys missing from a range, or watches. A key that a lease or any other kind of transaction
 * modifies is excluded entirely.
 *
 * Source: etcd, tests/robustness/model/types.go and history.go, report/client.go (August 2026).
 */

import { buildHistory, withLocation } from '../operations/build.ts';
import type { ParsedOperation } from '../operations/build.ts';
import type { PlainValue } from '../syntax/edn.ts';
import { newClock } from '../operations/clock.ts';
import type { Clock } from '../operations/clock.ts';
import { parseKeyAccesses } from './accesses.ts';
import type { KeyAccess, Revision } from './accesses.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { HistoryFile, ReadOptions, Tally } from '../history-file.ts';
import { endOfItem } from '../syntax/json-offsets.ts';
import { BLANK, isMap, readItem } from '../syntax/json-stream.ts';
import { windowOf } from '../syntax/streamed-source.ts';

/** Parses all files of one report. Throws `FormatError` for invalid input. */
export function readEtcdReport(sources: readonly Source[], options: ReadOptions): HistoryFile {
  const tally = newTally();
  const clock = newClock(tally);
  const accesses = sources.flatMap((source) => readAccesses(source, clock, tally));
  const operations = [...checkableOperations(accesses, tally)];
  const metadata = {
    source: sources[0] ?? { name: '', text: '' },
    format: 'etcd-report' as const,
    initial: options.initial,
    isKeyed: false,
    tally,
  };
  return { ...buildHistory('kv', operations, metadata), places: [] };
}

function readAccesses(source: Source, clock: Clock, tally: Tally): KeyAccess[] {
  const accesses: KeyAccess[] = [];
  const values = windowOf(source).read(function* (window) {
    while (window.skip(BLANK) !== '') yield readItem(window, tally, window.reach(endOfItem, true));
  });
  for (const [offset, value] of values) {
    if (!isMap(value))
      throw errorAt(source, offset, 'a value that is not an object', 'a client operation');
    const operationAccesses = parseAccessesAt(source, offset, value as PlainValue, clock, tally);
    if (operationAccesses === null) {
      const expected = 'an operation with ClientId, Input, Call, Output and Return';
      throw errorAt(source, offset, 'an object with missing or invalid fields', expected);
    }
    for (const access of operationAccesses) accesses.push(access);
  }
  return accesses;
}

function parseAccessesAt(
  source: Source,
  offset: number,
  value: PlainValue,
  clock: Clock,
  tally: Tally,
): KeyAccess[] | null {
  try {
    return parseKeyAccesses(value, clock, tally);
  } catch (error) {
    throw withLocation(error, source, offset);
  }
}

/** The known values and revisions of one key. */
interface KeyInfo {
  /** The revisions at which each value was read or written. */
  readonly revisions: Map<string, Set<Revision>>;
  /** The value at each revision. */
  readonly values: Map<Revision, string>;
  /** For each value, the number of writes whose revision is unknown. */
  readonly unresolvedWrites: Map<string, number>;
  /** The revisions that are known to belong to a specific write. */
  readonly writeRevisions: Set<Revision>;
  /** The revisions returned by keys-only reads, which omit the value. */
  readonly keysOnlyRevisions: Set<Revision>;
  isExcluded: boolean;
}

function* checkableOperations(
  accesses: readonly KeyAccess[],
  tally: Tally,
): Generator<ParsedOperation> {
  const keys = collectKeyInfo(accesses);
  for (const access of accesses) {
    const key = keys.get(access.key);
    if (key === undefined || key.isExcluded) {
      tally.count(
        'operations on excluded keys (leases, unsupported transactions or ambiguous revisions)',
      );
      continue;
    }
    const operation = convertAccess(access, key);
    if (operation !== null) yield operation;
    else if (access.kind === 'read')
      tally.count('keys-only reads that could not be matched to a single write, not checked');
    if (hasUnknownCondition(access, key))
      tally.count('conditions on a revision that no client observed, not checked');
  }
}

function collectKeyInfo(accesses: readonly KeyAccess[]): Map<string, KeyInfo> {
  const keys = new Map<string, KeyInfo>();
  for (const access of accesses) {
    let key = keys.get(access.key);
    if (key === undefined) {
      key = {
        revisions: new Map(),
        values: new Map(),
        unresolvedWrites: new Map(),
        writeRevisions: new Set(),
        keysOnlyRevisions: new Set(),
        isExcluded: false,
      };
      keys.set(access.key, key);
    }
    recordAccess(key, access);
  }
  for (const key of keys.values()) {
    inferWriteRevision(key);
    if (hasAmbiguousWrites(key)) key.isExcluded = true;
  }
  return keys;
}

function recordAccess(key: KeyInfo, access: KeyAccess): void {
  switch (access.kind) {
    case 'opaque':
      key.isExcluded = true;
      return;
    case 'read':
      if (access.result === null) return;
      if (access.result.value === null) key.keysOnlyRevisions.add(access.result.revision);
      else recordRevision(key, access.result.value, access.result.revision);
      return;
    case 'write':
      if (access.value === null || access.outcome === 'refused') return;
      if (access.revision === null)
        key.unresolvedWrites.set(access.value, (key.unresolvedWrites.get(access.value) ?? 0) + 1);
      else {
        recordRevision(key, access.value, access.revision);
        key.writeRevisions.add(access.revision);
      }
  }
}

function recordRevision(key: KeyInfo, value: string, revision: Revision): void {
  let revisions = key.revisions.get(value);
  if (revisions === undefined) key.revisions.set(value, (revisions = new Set()));
  revisions.add(revision);
  if (!key.values.has(revision)) key.values.set(revision, value);
}

/**
 * Infers a write's revision if it is the key's only write with an unknown revision. A revision that
 * a read returned without a value, and that matches no other write, must belong to that write.
 */
function inferWriteRevision(key: KeyInfo): void {
  const [only, another] = key.unresolvedWrites;
  if (only === undefined || another !== undefined || only[1] > 1) return;
  if (unmatchedRevisions(key, only[0]).length > 0) return;
  const revision = [...key.keysOnlyRevisions].find((candidate) => !key.values.has(candidate));
  if (revision !== undefined) recordRevision(key, only[0], revision);
}

/**
 * Returns the revisions at which `value` was observed but that are not known to belong to a
 * specific write.
 */
function unmatchedRevisions(key: KeyInfo, value: string): Revision[] {
  return [...(key.revisions.get(value) ?? [])].filter(
    (revision) => !key.writeRevisions.has(revision),
  );
}

/**
 * Whether the writes with unknown revisions cannot be matched uniquely to the observed revisions.
 */
function hasAmbiguousWrites(key: KeyInfo): boolean {
  return [...key.unresolvedWrites].some(([value, writes]) => {
    const revisions = unmatchedRevisions(key, value).length;
    return revisions > 1 || (writes > 1 && revisions > 0);
  });
}

function convertAccess(access: KeyAccess, key: KeyInfo): ParsedOperation | null {
  switch (access.kind) {
    case 'opaque':
      return null;
    case 'read': {
      const { result } = access;
      if (result === null) return createOperation(access, 'get', null, null, 'ok');
      const value = result.value ?? key.values.get(result.revision);
      // Skip the read if a write with an unknown revision could explain it. Otherwise, keep the
      // read so that the checker reports a revision that was never written.
      if (value === undefined && key.unresolvedWrites.size > 0) return null;
      return createOperation(
        access,
        'get',
        null,
        versionedValue(value ?? '?', result.revision),
        'ok',
      );
    }
    case 'write':
      return convertWrite(access, key);
  }
}

function versionedValue(value: string, revision: Revision): string {
  return `${value}@${revision}`;
}

function hasUnknownCondition(access: KeyAccess, key: KeyInfo): boolean {
  return access.kind === 'write' && access.expected !== null && !isKnown(access.expected, key);
}

/** Whether the key's state at `revision` is known. Revision 0 means that the key is absent. */
function isKnown(revision: Revision, key: KeyInfo): boolean {
  return revision === 0 || key.values.has(revision);
}

/**
 * Converts a write to a kv operation. A condition on a revision that no client observed is dropped,
 * which cannot cause a false violation.
 */
function convertWrite(access: KeyAccess & { kind: 'write' }, key: KeyInfo): ParsedOperation | null {
  const { value, expected, outcome } = access;
  const from = expected === null || !isKnown(expected, key) ? undefined : stateAt(expected, key);
  if (outcome === 'refused') {
    return from === undefined ? null : createOperation(access, 'cas', [from, '@'], false, 'ok');
  }
  if (value === null) return createOperation(access, 'delete', null, null, outcome);
  const to = versionedValue(
    value,
    access.revision ?? unmatchedRevisions(key, value)[0] ?? `?${access.call}`,
  );
  return from === undefined
    ? createOperation(access, 'put', to, null, outcome)
    : createOperation(access, 'cas', [from, to], outcome === 'ok', outcome);
}

function stateAt(revision: Revision, key: KeyInfo): string | null {
  return revision === 0 ? null : versionedValue(key.values.get(revision) ?? '', revision);
}

function createOperation(
  { process, key, call, end }: KeyAccess,
  f: string,
  argument: PlainValue,
  result: PlainValue,
  outcome: 'ok' | 'pending',
): ParsedOperation {
  return {
    process,
    payload: { f, key, argument, result, hasResult: outcome === 'ok' },
    outcome,
    call,
    return: outcome === 'ok' ? end : Infinity,
    callOffset: 0,
    returnOffset: 0,
    objectKey: null,
  };
}
