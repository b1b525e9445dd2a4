/**
 * Parses Jepsen histories in JSON. The input can be an array of events, JSON Lines, or an object
 * that contains exactly one array of events.
 */

import { digitsOf } from '../text/json-token.ts';
import { keyword } from './edn-reader.ts';
import type { Edn } from './edn.ts';
import { toNemesisEvent, withFaults } from './faults.ts';
import type { NemesisEvent } from './faults.ts';
import { errorAt, previewValue } from './format-error.ts';
import type { Source } from './format-error.ts';
import { newTally } from './history-file.ts';
import type { HistoryFile, ReadOptions } from './history-file.ts';
import { parseJepsenEvent } from './jepsen.ts';
import { buildJepsenHistory } from './jepsen-operations.ts';
import { countFields, endOfValue, offsetOf, offsetsOfItems, parseJson } from './json-offsets.ts';
import { orderEvents } from './order.ts';
import { pairRawEvents } from './pairing.ts';
import type { RawEvent } from './pairing.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Whether the start of a file looks like a Jepsen history in JSON. */
export function looksLikeJepsenJson(head: string): boolean {
  return /^\s*[[{]/.test(head) && /"process"\s*:/.test(head) && /"type"\s*:/.test(head);
}

/** Parses a Jepsen history in JSON. Throws `FormatError` for invalid input. */
export function readJepsenJson(source: Source, options: ReadOptions): HistoryFile {
  const tally = newTally();
  const events: RawEvent[] = [];
  const nemesisEvents: NemesisEvent[] = [];
  for (const [offset, value] of streamEvents(source)) {
    if (!isMap(value))
      throw errorAt(source, offset, previewValue(value), 'an operation with type and process');
    const { process, type, f, key, error, time, index } = value;
    const fields = {
      process: toKeyword(process),
      type: toKeyword(type),
      f: toKeyword(f),
      key: key === undefined ? undefined : jsonToEdn(key),
      value: jsonToEdn(value['value']),
      error: jsonToEdn(error),
      time: jsonToEdn(time),
      index: jsonToEdn(index),
      'final?': jsonToEdn(value['final?']),
    };
    const event = parseJepsenEvent(source, offset, fields, tally);
    if (event !== null) events.push(event);
    else nemesisEvents.push(toNemesisEvent(fields.f, events.length));
  }
  const ordered = orderEvents(source, events, options, tally);
  const operations = pairRawEvents(source, ordered, options.rename);
  const history = buildJepsenHistory(source, 'jepsen-json', operations, options, tally);
  return withFaults(history, nemesisEvents, events, ordered);
}

function isMap(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

const isEvent = (value: unknown): boolean =>
  isMap(value) &&
  typeof value['type'] === 'string' &&
  /^:?(?:invoke|ok|fail|info)$/.test(value['type']);

/** `JSON.parse` would silently keep only the last value of the field. */
function rejectRepeatedField(source: Source, offset: number, value: unknown): void {
  if (isMap(value) && countFields(source.text, offset) > Object.keys(value).length)
    throw errorAt(source, offset, 'a duplicate field', 'each field at most once');
}

/** Yields each event with its offset in the source text. */
export function* streamEvents(source: Source): Generator<readonly [at: number, value: unknown]> {
  const { text } = source;
  for (
    let offset = skipSeparators(text, 0);
    offset < text.length;
    offset = skipSeparators(text, endOfValue(text, offset))
  ) {
    const end = endOfValue(text, offset);
    const value = parseJson(source, offset, end < 0 ? text.length : end);
    rejectRepeatedField(source, offset, value);
    const [name, list] = findEventList(value);
    if (list === undefined) yield [offset, value];
    else {
      const from = name === undefined ? offset : offsetOf(text, [name], offset);
      const offsets = offsetsOfItems(text, from, list.length);
      for (const [index, item] of list.entries()) {
        rejectRepeatedField(source, offsets[index] ?? offset, item);
        yield [offsets[index] ?? offset, item];
      }
    }
    if (end < 0) return;
  }
}

/**
 * Returns `value` if it is an array. For a wrapper object, returns its only array of objects and
 * that property's name.
 */
function findEventList(
  value: unknown,
): readonly [name?: string | undefined, list?: readonly unknown[]] {
  if (Array.isArray(value)) return [undefined, value];
  if (!isMap(value) || 'process' in value || [value, ...Object.values(value)].some(isEvent))
    return [];
  const lists = Object.entries(value).filter(
    ([, fieldValue]) => Array.isArray(fieldValue) && fieldValue.some(isMap),
  );
  const [only] = lists;
  return only === undefined || lists.length > 1 ? [] : [only[0], only[1] as readonly unknown[]];
}

/**
 * Skips whitespace and commas. Commas are allowed because users often copy a fragment out of an
 * array.
 */
function skipSeparators(text: string, from: number): number {
  let offset = from;
  while (offset < text.length && ' \t\r\n,'.includes(text.charAt(offset))) offset++;
  return offset;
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
