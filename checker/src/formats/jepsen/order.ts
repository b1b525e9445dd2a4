/**
 * Determines the real-time order of events when a file has `:index` or `:time` fields in addition
 * to its line order.
 *
 * `:index` takes precedence if every event has a unique index. `:time` is less reliable: it is
 * sampled before the line is written, so adjacent events can be out of order by about a
 * millisecond, and clocks on different machines are not comparable. Line order is therefore used as
 * long as such skew can explain the times. Otherwise the file is probably a concatenation of
 * per-client logs. Either order could then give a wrong verdict, so the user must choose.
 *
 * Source: Jepsen's generator/interpreter.clj, and its history library for `:index`.
 */

import { parseTime } from '../operations/clock.ts';
import type { Edn } from '../syntax/edn.ts';
import { formatEdn } from '../syntax/edn.ts';
import { errorAt, FormatError } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { OrderBy, Tally } from '../history-file.ts';

/** An event is located by its `line`, or else by its offset in the source text. */
interface Event {
  readonly process?: unknown;
  readonly type: string;
  readonly time?: number | undefined;
  readonly index?: number | undefined;
  readonly line?: number | undefined;
  readonly at: number;
}

const errorAtEvent = (
  source: Source,
  { line, at }: Event,
  found: string,
  expected: string,
): Error =>
  line === undefined
    ? errorAt(source, at, found, expected)
    : new FormatError(source.name, { line, column: 1 }, found, expected);

/**
 * Converts `:time` or `:index` to a number for ordering. Nanoseconds since 1970 are rounded to a
 * precision of a few hundred nanoseconds.
 */
export function parseTimestamp(
  value: Edn | undefined,
  field: 'time' | 'index',
  tally: Tally,
): number | undefined {
  if (typeof value === 'number' || value === undefined || value === null) return value ?? undefined;
  const text = typeof value === 'string' ? value : formatEdn(value).replace(/^#[NM] /, '');
  if (/^-?\d+(?:\.\d+)?$/.test(text)) return Number(text);
  const time = parseTime(text);
  if (time !== undefined) return Number(time.nanos);
  tally.count(`events whose :${field} is not a number and was ignored`);
  return undefined;
}

interface OrderOptions {
  readonly order?: OrderBy;
}

/**
 * Returns the events in real-time order. Throws `FormatError` if the order cannot be determined.
 */
export function orderEvents<E extends Event>(
  source: Source,
  events: readonly E[],
  { order }: OrderOptions,
  tally: Tally,
): readonly E[] {
  if (order === 'lines') return events;
  if (order !== undefined) return sortEvents(source, events, order, tally);
  const indexConflict = findOutOfOrder(events, 'index');
  if (indexConflict !== undefined) {
    if (!hasUniqueIndexes(events)) throw orderConflictError(source, indexConflict, 'index');
    return sortEvents(source, events, 'index', tally);
  }
  if (events[0]?.index !== undefined && hasUniqueIndexes(events)) return events;
  const timeConflict = findTimeConflict(events);
  if (timeConflict !== undefined) throw orderConflictError(source, timeConflict, 'time');
  return events;
}

/**
 * Sorts events by `:time` or `:index`. On a tie between processes, invocations come first, so
 * operations that may have overlapped are treated as concurrent.
 */
function sortEvents<E extends Event>(
  source: Source,
  events: readonly E[],
  field: 'time' | 'index',
  tally: Tally,
): readonly E[] {
  const incompleteEvent = events.find((event) => event[field] === undefined);
  if (incompleteEvent !== undefined)
    throw errorAtEvent(source, incompleteEvent, `an event without :${field}`, `:${field}`);
  tally.count(`history ordered by :${field} instead of line order`);
  const tieRank = ({ type }: Event): number => (type === 'invoke' ? 0 : 1);
  return events.toSorted(
    (a, b) =>
      (a[field] ?? 0) - (b[field] ?? 0) || (a.process === b.process ? 0 : tieRank(a) - tieRank(b)),
  );
}

function orderConflictError(source: Source, event: Event, field: 'time' | 'index'): Error {
  const found = `an event whose :${field} contradicts the line order`;
  const expected = `a consistent order (choose one with --order ${field} or --order lines)`;
  return errorAtEvent(source, event, found, expected);
}

function findOutOfOrder(events: readonly Event[], field: 'time' | 'index'): Event | undefined {
  let last = -Infinity;
  return events.find((event) => {
    const position = event[field] ?? last;
    const isOutOfOrder = position < last;
    last = position;
    return isOutOfOrder;
  });
}

/** Whether every event has a unique `:index`. */
function hasUniqueIndexes(events: readonly Event[]): boolean {
  const indexes = new Set(events.map(({ index }) => index));
  return indexes.size === events.length && !indexes.has(undefined);
}

/**
 * Returns the first event at which `:time` contradicts the line order: one operation lies entirely
 * after another by line, but entirely before it by time. If the file is grouped by client, an
 * invocation also conflicts if its time precedes a completion on an earlier line.
 */
function findTimeConflict(events: readonly Event[]): Event | undefined {
  const isGrouped = isGroupedByClient(events);
  const pendingCalls = new Map<unknown, { readonly time: number; readonly latest: number }>();
  let latestCall = -Infinity;
  let latestReturn = -Infinity;
  for (const event of events) {
    const { process, type, time } = event;
    if (time === undefined) continue;
    if (type === 'invoke') {
      if (isGrouped && time < latestReturn) return event;
      pendingCalls.set(process, { time, latest: latestCall });
      continue;
    }
    const call = pendingCalls.get(process);
    if (call === undefined || type === 'info') continue;
    if (time < call.latest) return event;
    latestCall = Math.max(latestCall, call.time);
    latestReturn = Math.max(latestReturn, time);
  }
  return undefined;
}

/** Whether there are several clients and each client's events are contiguous. */
function isGroupedByClient(events: readonly Event[]): boolean {
  const seen = new Set<unknown>();
  let last: unknown;
  for (const { process } of events) {
    if (process === last) continue;
    if (seen.has(process)) return false;
    seen.add(process);
    last = process;
  }
  return seen.size > 1;
}
