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
import type { HistoryFile, ReadOptions, Tally } from './history-file.ts';
import { parseJepsenEvent } from './jepsen.ts';
import { buildJepsenHistory } from './jepsen-operations.ts';
import {
  countFields,
  endOfItem,
  endOfValue,
  offsetOf,
  offsetsOfItems,
  parseJson,
  syntaxErrorAt,
} from './json-offsets.ts';
import { orderEvents } from './order.ts';
import { pairRawEvents } from './pairing.ts';
import type { RawEvent } from './pairing.ts';
import { windowOf } from './streamed-source.ts';
import type { TextWindow } from './text-window.ts';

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
  for (const [offset, value] of windowOf(source).read((window) => streamEvents(window, tally))) {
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
    else nemesisEvents.push(toNemesisEvent(fields, events.length));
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

const hasInvocation = (list: unknown): boolean =>
  Array.isArray(list) &&
  list.some((item) => isMap(item) && ['invoke', ':invoke'].includes(item['type'] as string));

export const DUPLICATE_FIELD =
  'records with a duplicate field, of which only the last value was used';

function countRepeatedField({ text }: Source, offset: number, value: unknown, tally: Tally): void {
  if (isMap(value) && countFields(text, offset) > Object.keys(value).length)
    tally.count(DUPLICATE_FIELD);
}

const BLANK = ' \t\r\n';

type Located = readonly [at: number, value: unknown];

function parseUntil(window: TextWindow, tally: Tally, end: number): Located {
  const { part, cursor, offset } = window;
  const value = parseJson(part, cursor, end);
  countRepeatedField(part, cursor, value, tally);
  window.cursor = end;
  return [offset + cursor, value];
}

function* streamArray(window: TextWindow, tally: Tally): Generator<Located> {
  window.cursor++;
  for (let isFirst = true, next; (next = window.skip(BLANK)) !== ']'; isFirst = false) {
    if (!isFirst) {
      const { part, cursor } = window;
      if (next !== ',') throw syntaxErrorAt(part, cursor, part.text.length, '"," or "]"');
      window.cursor++;
      window.skip(BLANK);
    }
    const item = parseUntil(window, tally, window.reach(endOfItem, !isFirst));
    // A field outside an object is no event. The next iteration reports its colon.
    if (window.part.text[window.cursor] !== ':') yield item;
  }
  window.cursor++;
}

/** Yields each event with its offset in the whole text. */
export function* streamEvents(window: TextWindow, tally: Tally): Generator<Located> {
  // Commas are allowed because users often copy a fragment out of an array.
  for (let hasEvents = false, next; (next = window.skip(`${BLANK},`)) !== '';) {
    if (next === '[') {
      yield* streamArray(window, tally);
      continue;
    }
    const [at, value] = parseUntil(window, tally, window.reach(endOfValue, hasEvents));
    const [name = '', list] = findEventList(value);
    hasEvents = list === undefined;
    if (list === undefined) yield [at, value];
    else {
      for (const field of Object.values(value as Fields))
        if (isEvent(field))
          tally.count(`events outside the list ${previewValue(name)}, not checked`);
      const { part, offset } = window;
      const start = offsetOf(part.text, [name], at - offset);
      for (const [index, from] of offsetsOfItems(part.text, start, list.length).entries()) {
        countRepeatedField(part, from, list[index], tally);
        yield [offset + from, list[index]];
      }
    }
  }
}

/** For a wrapper object, returns its only array of objects and that property's name. */
function findEventList(value: unknown): readonly [name?: string, list?: readonly unknown[]] {
  if (
    !isMap(value) ||
    'process' in value ||
    (isEvent(value) && ('value' in value || !Object.values(value).some(hasInvocation)))
  )
    return [];
  const lists = Object.entries(value).filter(
    ([, fieldValue]) => Array.isArray(fieldValue) && fieldValue.some(isMap),
  );
  const [only] = lists;
  return only === undefined || lists.length > 1 ? [] : [only[0], only[1] as readonly unknown[]];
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
