/**
 * Parses Jepsen histories in JSON. The input can be an array of events, JSON Lines, or an object
 * that contains exactly one array of events.
 */

import { digitsOf } from '../../text/json-token.ts';
import { keyword } from '../syntax/edn-reader.ts';
import type { Edn } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { Tally } from '../history-file.ts';
import { READ_OPERATIONS } from './infer.ts';
import { FIELDS, kindOf } from './fields.ts';
import type { LocatedFields } from './fields.ts';
import { endOfValue } from '../syntax/json-offsets.ts';
import type { Located } from '../syntax/json-stream.ts';
import {
  DUPLICATE_FIELD,
  isMap,
  readItem,
  streamArray,
  streamKeys,
} from '../syntax/json-stream.ts';
import { newRoleCache, toReports } from '../outcomes/reports.ts';
import type { Report } from '../outcomes/spellings.ts';
import type { TextWindow } from '../syntax/text-window.ts';

const KNOWN_FIELDS: ReadonlySet<string> = new Set(FIELDS);

/** Whether the start of a file looks like a Jepsen history in JSON. */
export function looksLikeJepsenJson(head: string): boolean {
  return /^\s*[[{]/.test(head) && /"process"\s*:/.test(head) && /"type"\s*:/.test(head);
}

export function* readJsonEvents(
  window: TextWindow,
  tally: Tally,
  reopen: () => TextWindow,
): Generator<LocatedFields> {
  const roleOf = newRoleCache();
  const resultOf = newResultReader(reopen);
  for (const [offset, value] of streamEvents(window, tally)) {
    if (!isMap(value))
      throw errorAt(
        window.part,
        offset - window.offset,
        previewValue(value),
        'an operation with type and process',
      );
    const { process, type, f, key, error, time, index } = value;
    const kind = kindOfItem(value);
    let reports: Report[] | undefined;
    let ignored: Map<string, Edn> | undefined;
    for (const name of Object.keys(value)) {
      if (KNOWN_FIELDS.has(name)) continue;
      const role = roleOf(name);
      if (role === null) (ignored ??= new Map()).set(name, jsonToEdn(value[name]));
      else if (kind !== 'invoke') (reports ??= []).push(...toReports(role, jsonToEdn(value[name])));
    }
    const isAnswer = kind === 'ok' && READ_OPERATIONS.includes(String(f).toLowerCase());
    const fields = {
      reports,
      ignored,
      process: toKeyword(process),
      type: toKeyword(type),
      f: toKeyword(f),
      key: key === undefined ? undefined : jsonToEdn(key),
      value: jsonToEdn(value['value'] ?? (isAnswer ? resultOf(value) : null)),
      error: jsonToEdn(error),
      time: jsonToEdn(time),
      index: jsonToEdn(index),
      'final?': jsonToEdn(value['final?']),
    };
    yield [offset, fields];
  }
}

/** Returns the results that accompany another value and are never a value themselves. */
function findStatuses(window: TextWindow): ReadonlySet<unknown> {
  const results = new Set<unknown>();
  const values = new Set<unknown>();
  for (const [, event] of window.read(() => streamEvents(window, newTally()))) {
    if (!isMap(event) || (event['value'] ?? null) === null) continue;
    results.add(event['result'] ?? event['output']);
    for (const value of [event['value']].flat()) values.add(value);
  }
  return new Set([...results].filter((result) => !values.has(result)));
}

/** Returns a function that takes a read's result from a field other than `value`, unless it is a status. */
function newResultReader(
  reopen: () => TextWindow,
): (event: Readonly<Record<string, unknown>>) => unknown {
  let statuses: ReadonlySet<unknown> | undefined;
  return ({ result, output }) => {
    const found = result ?? output;
    if (isMap(found)) return null;
    if (!/^(?:ok|success|true)$/i.test(String(found))) return found;
    statuses ??= findStatuses(reopen());
    return statuses.has(found) ? null : found;
  };
}

const kindOfItem = (item: unknown): string | undefined =>
  isMap(item) && typeof item['type'] === 'string' ? kindOf(item['type']) : undefined;

const isEvent = (value: unknown): boolean => kindOfItem(value) !== undefined;

const hasInvocation = (list: unknown): boolean =>
  Array.isArray(list) && list.some((item) => kindOfItem(item) === 'invoke');

/** An object that is longer than this and may wrap the events is never parsed as a whole. */
const OBJECT_LENGTH_MAX = 1 << 20;

/** Yields each event with its offset in the whole text. */
export function* streamEvents(window: TextWindow, tally: Tally): Generator<Located> {
  // Commas are allowed because users often copy a fragment out of an array.
  for (let hasEvents = false, next; (next = window.skip(/[ \t\r\n,]+/y)) !== '';) {
    if (next === '[') yield* streamArray(window, tally);
    else if (next === '{' && !hasEvents && isLongObject(window)) yield* streamObject(window, tally);
    else {
      const [at, value] = readItem(window, tally, window.reach(endOfValue, hasEvents));
      const name = findEventList(value);
      hasEvents = name === undefined;
      if (hasEvents) yield [at, value];
      else {
        window.cursor = at - window.offset;
        yield* streamObject(window, tally, name);
      }
    }
  }
}

function isLongObject(window: TextWindow): boolean {
  const end = window.reach((text, from) => {
    const length = endOfValue(text.slice(from, from + OBJECT_LENGTH_MAX), 0);
    return from + (length < 0 ? OBJECT_LENGTH_MAX : length);
  });
  return end - window.cursor === OBJECT_LENGTH_MAX && end <= window.part.text.length;
}

/**
 * Yields the events that an object wraps, or else the object itself. Without `knownList`, the first
 * record of a list and the fields before it decide whether the list has the events.
 */
function* streamObject(window: TextWindow, tally: Tally, knownList?: string): Generator<Located> {
  const at = window.offset + window.cursor;
  const fields = Object.create(null) as Record<string, unknown>;
  let list: string | undefined;
  for (const [name, isArray] of streamKeys(window, tally)) {
    if (name in fields && knownList === undefined) tally.count(DUPLICATE_FIELD);
    if (list !== undefined && name === 'process')
      throw errorAt(
        window.part,
        window.cursor,
        `"process" after the list ${previewValue(list)}`,
        'it only in events, before any long list',
      );
    if (!isArray) {
      fields[name] = readItem(window, tally)[1];
      continue;
    }
    const items: unknown[] = (fields[name] = []);
    let hasEvents: boolean | undefined;
    for (const [from, item] of streamArray(window, tally)) {
      if (hasEvents === undefined && isMap(item)) {
        if (list !== undefined)
          throw errorAt(
            window.part,
            from - window.offset,
            'a second list of records',
            `all events in the list ${previewValue(list)}`,
          );
        hasEvents = name === (knownList ?? findEventList({ ...fields, [name]: [item] }));
        if (hasEvents) list = name;
        if (hasEvents && items.length > 0) yield [from, items[0]];
      }
      if (hasEvents) yield [from, item];
      else items.push(item);
    }
  }
  if (list === undefined) return yield [at, fields];
  for (const [name, field] of Object.entries(fields))
    if (isEvent(field))
      tally.ask({
        subject: `whether the event ${previewValue(name)} belongs to the history`,
        remedy: `Move it into the list ${previewValue(list)}, or remove it.`,
        affects: 'both',
      });
}

/** For a wrapper object, returns the name of its only array of objects. */
function findEventList(value: unknown): string | undefined {
  if (
    !isMap(value) ||
    'process' in value ||
    (isEvent(value) && ('value' in value || !Object.values(value).some(hasInvocation)))
  )
    return undefined;
  const lists = Object.entries(value).filter(
    ([, fieldValue]) => Array.isArray(fieldValue) && fieldValue.some(isMap),
  );
  return lists.length === 1 ? lists[0]?.[0] : undefined;
}

/**
 * Converts a JSON string, with or without a leading colon, back to a Clojure keyword. A string of
 * digits becomes a number.
 */
function toKeyword(value: unknown): Edn | undefined {
  if (typeof value !== 'string') return value === undefined ? undefined : jsonToEdn(value);
  if (/^\d{1,15}$/.test(value)) return Number(value);
  return /^:?[\w-]+$/.test(value) ? keyword(value.replace(':', '')) : value;
}

export function jsonToEdn(value: unknown): Edn {
  if (value === undefined || value === null) return null;
  if (typeof value === 'string') {
    return digitsOf(value) === undefined ? value : { kind: 'literal', text: value };
  }
  if (typeof value === 'number' || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return value.map(jsonToEdn);
  const entries = Object.entries(value).flatMap(([name, fieldValue]) => [
    name,
    jsonToEdn(fieldValue),
  ]);
  return { kind: 'map', at: 0, entries };
}
