// Listings and watches as operations of a scenario and a history. They never enter the log.

import type { ChangedEntries } from './commit.ts';
import type { KvFormatter } from './operation-descriptor.ts';
import type { KvOperation, KvResult } from './operation.ts';

/** Reads all of `entries({ prefix, from, to })`. Its result is the list of entries. */
export type ListOperation = {
  readonly kind: 'list-entries';
  readonly prefix?: string;
  readonly from?: string;
  readonly to?: string;
  /** The time that the reader takes for each entry before it continues. Default: `0`. */
  readonly pauseMs?: number;
};

/** Collects the events of `watch(prefix)` for `forMs`. Its result is a `WatchRecord`. */
export type WatchOperation = {
  readonly kind: 'watch-keys';
  readonly prefix: string;
  readonly forMs: number;
  /** Resumes after the client's latest event for this prefix, if there is one. */
  readonly resume?: true;
};

export type StreamOperation = ListOperation | WatchOperation;

export interface RecordedEvent {
  readonly kind: 'state' | 'change';
  readonly revision: number;
  readonly entries: ChangedEntries;
}

export interface WatchRecord {
  /** The revision that the watch resumed after, or null if it started with the full state. */
  readonly after: number | null;
  readonly events: readonly RecordedEvent[];
}

/** Everything that a client of a scenario can invoke. */
export type StoreOperation = KvOperation | StreamOperation;

/** The result of a `StoreOperation`. */
export type StoreResult = KvResult | ChangedEntries | WatchRecord;

export function isStream(operation: { readonly kind: string }): operation is StreamOperation {
  return operation.kind === 'list-entries' || operation.kind === 'watch-keys';
}

export const listedEntries = (result: unknown): ChangedEntries => result as ChangedEntries;
export const watchRecord = (result: unknown): WatchRecord => result as WatchRecord;

/** Describes the request, for example `list keys with prefix a`. */
export function describeStream(operation: StreamOperation, { key }: KvFormatter): string {
  const { prefix = '' } = operation;
  const bounds = prefix === '' ? [] : [`with prefix ${key(prefix)}`];
  if (operation.kind === 'list-entries') {
    if (operation.from !== undefined) bounds.push(`from ${key(operation.from)}`);
    if (operation.to !== undefined) bounds.push(`below ${key(operation.to)}`);
  }
  const keys = bounds.length === 0 ? 'all keys' : `keys ${bounds.join(' ')}`;
  if (operation.kind === 'list-entries') return `list ${keys}`;
  return `${operation.resume === true ? 'resume watching' : 'watch'} ${keys}`;
}

function describeEntries(entries: ChangedEntries, { key, value }: KvFormatter): string {
  return `{${entries.map(([name, text]) => `${key(name)}: ${value(text)}`).join(', ')}}`;
}

export function describeStreamResult(
  operation: StreamOperation,
  result: unknown,
  formatter: KvFormatter,
): string {
  if (operation.kind === 'list-entries') return describeEntries(listedEntries(result), formatter);
  const events = watchRecord(result).events.map(
    ({ kind, entries }) => `${kind} ${describeEntries(entries, formatter)}`,
  );
  return events.length === 0 ? 'no events' : events.join(', ');
}
