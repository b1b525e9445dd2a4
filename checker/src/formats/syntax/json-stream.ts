/** Parses JSON arrays and objects one member at a time. Each function starts at the window's cursor. */

import type { FormatError } from '../format-error.ts';
import type { Tally } from '../history-file.ts';
import { countFields, endOfItem, parseJson, syntaxErrorAt } from './json-offsets.ts';
import type { TextWindow } from './text-window.ts';

export const BLANK = /[ \t\r\n]+/y;

export const DUPLICATE_FIELD =
  'records with a duplicate field, of which only the last value was used';

/** A value and its offset in the whole text. */
export type Located = readonly [at: number, value: unknown];

export function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export const unexpectedText = ({ part, cursor }: TextWindow, expected: string): FormatError =>
  syntaxErrorAt(part, cursor, part.text.length, expected);

/** Parses one value as a whole. It stays in the window's current part until the next read. */
export function readItem(window: TextWindow, tally: Tally, end = window.reach(endOfItem)): Located {
  const { part, cursor, offset } = window;
  const value = parseJson(part, cursor, end);
  if (isMap(value) && countFields(part.text, cursor) > Object.keys(value).length)
    tally.count(DUPLICATE_FIELD);
  window.cursor = end;
  return [offset + cursor, value];
}

/** Moves to the next member. Returns false after passing the closing bracket instead. */
function nextMember(window: TextWindow, close: string, isFirst: boolean): boolean {
  if (isFirst) window.cursor++;
  const next = window.skip(BLANK);
  if (next === close) {
    window.cursor++;
    return false;
  }
  if (isFirst) return true;
  if (next !== ',') throw unexpectedText(window, `"," or "${close}"`);
  window.cursor++;
  window.skip(BLANK);
  return true;
}

export function* streamArray(window: TextWindow, tally: Tally): Generator<Located> {
  for (let isFirst = true; nextMember(window, ']', isFirst); isFirst = false) {
    const item = readItem(window, tally, window.reach(endOfItem, !isFirst));
    // A field outside an object is no event. The next iteration reports its colon.
    if (window.part.text[window.cursor] !== ':') yield item;
  }
}

/** Yields each key of an object with the cursor at its value, which the caller must read. */
export function* streamKeys(
  window: TextWindow,
  tally: Tally,
): Generator<readonly [name: string, isArray: boolean]> {
  for (let isFirst = true; nextMember(window, '}', isFirst); isFirst = false) {
    if (window.skip(BLANK) !== '"') throw unexpectedText(window, 'a key in double quotes');
    const [, name] = readItem(window, tally);
    if (window.skip(BLANK) !== ':') throw unexpectedText(window, '":" after a key');
    window.cursor++;
    yield [name as string, window.skip(BLANK) === '['];
  }
}
