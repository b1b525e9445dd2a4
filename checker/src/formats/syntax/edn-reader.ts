/**
 * A linear-time EDN parser. Nesting depth is limited so that no input can overflow the stack. Tags
 * are dropped, and the tagged forms are kept.
 *
 * Source: the EDN format, github.com/edn-format/edn. `##NaN` and octal characters follow Clojure's
 * reader.
 */

import type { Edn, EdnMap, Keyword } from './edn.ts';
import { formatEdn, isList } from './edn.ts';
import { parseEdnNumber } from './edn-number.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { FormatError, Source } from '../format-error.ts';
import type { TextWindow } from './text-window.ts';
import { detach } from './text-window.ts';

const DEPTH_MAX = 200;
const FORM = 'an EDN value';

interface Cursor {
  readonly source: Source;
  readonly text: string;
  readonly end: number;
  offset: number;
  depth: number;
}

/** Bit flags that classify characters. A character with neither flag is part of a token. */
const BLANK = 1;
const ENDS_TOKEN = 2;
const CHARACTER_FLAGS = buildCharacterFlags();

/**
 * The size of the hash table that interns keywords without allocating a string per lookup. A
 * keyword whose slots are all occupied is allocated on every read. This package's own keywords are
 * inserted first, so they are always interned.
 */
const KEYWORD_TABLE_SIZE = 4096;
const PROBES = 4;
const keywords = new Array<Keyword | undefined>(KEYWORD_TABLE_SIZE).fill(undefined);

/** Parses all forms. Throws `FormatError` for invalid EDN. */
export function readForms(source: Source): Edn[] {
  const { text } = source;
  const cursor: Cursor = { source, text, end: text.length, offset: 0, depth: 0 };
  const forms: Edn[] = [];
  for (skipBlank(cursor); cursor.offset < cursor.end; skipBlank(cursor))
    forms.push(readForm(cursor));
  return forms;
}

/**
 * Returns the first form between two offsets (null if there is none) and its end offset. Throws
 * `FormatError` for invalid EDN.
 */
export function readFirstForm(
  source: Source,
  from: number,
  to: number,
): { readonly form: Edn; readonly end: number } {
  const cursor: Cursor = { source, text: source.text, end: to, offset: from, depth: 0 };
  skipBlank(cursor);
  const form = cursor.offset < cursor.end ? readForm(cursor) : null;
  return { form, end: cursor.offset };
}

/** Runs `parse` at the cursor of the window, and again with more text if it reaches the end. */
function parseNext<T>(
  window: TextWindow,
  depth: number,
  parse: (cursor: Cursor) => T,
  isEvent = false,
): T {
  let result: T | undefined;
  let failure: unknown;
  window.cursor = window.reach((text, offset) => {
    const cursor: Cursor = { source: window.part, text, end: text.length, offset, depth };
    try {
      result = parse(cursor);
      failure = undefined;
    } catch (error) {
      failure = error;
    }
    return cursor.offset;
  }, isEvent);
  if (failure !== undefined) throw failure;
  return result as T;
}

function peek(cursor: Cursor): string {
  skipBlank(cursor);
  return cursor.text.charAt(cursor.offset);
}

/**
 * Yields the maps of top-level lists and vectors, and the top-level maps. Their offsets refer to the
 * current part of the window. Throws `FormatError` for invalid EDN, and with `expected` for another form.
 */
export function* streamMaps(window: TextWindow, expected: string): Generator<EdnMap> {
  let part = window.part;
  let at = 0;
  let hasEvents = false;
  let list: { part: Source; at: number; open: string; close: string } | undefined;
  for (let next; (next = parseNext(window, list ? 1 : 0, peek)) !== '';) {
    if (list ? next === list.close : '[('.includes(next)) {
      const close: string = next === '[' ? ']' : ')';
      list = list ? undefined : { part: window.part, at: window.cursor, open: next, close };
      window.cursor++;
      continue;
    }
    const form: Edn = parseNext(window, list ? 1 : 0, readForm, hasEvents);
    if (form === null || typeof form !== 'object' || isList(form) || form.kind !== 'map')
      throw errorAt(part, at, `${formatEdn(form).slice(0, 40)} after this position`, expected);
    part = window.part;
    at = form.at;
    hasEvents = true;
    yield form;
  }
  if (list) throw errorAt(list.part, list.at, `unclosed "${list.open}"`, `"${list.close}"`);
}

/** Returns the interned keyword that the parser produces for `name`. */
export function keyword(name: string): Keyword {
  const text = `:${name}`;
  const form = readForms({ name, text })[0] ?? null;
  if (form === null || typeof form !== 'object' || isList(form) || form.kind !== 'keyword') {
    throw new TypeError(`${text} is not a valid EDN keyword`);
  }
  return form;
}

function buildCharacterFlags(): Uint8Array {
  const flags = new Uint8Array(128);
  for (const blank of ' \t\n\r\f\v,') flags[blank.charCodeAt(0)] = BLANK | ENDS_TOKEN;
  for (const delimiter of '()[]{}";\\') flags[delimiter.charCodeAt(0)] = ENDS_TOKEN;
  return flags;
}

function flagsOf(code: number): number {
  if (code < 128) return CHARACTER_FLAGS[code] ?? 0;
  return code === 0xfeff || code === 0xa0 ? BLANK | ENDS_TOKEN : 0;
}

function syntaxError(cursor: Cursor, offset: number, found: string, expected: string): FormatError {
  return errorAt(cursor.source, offset, found, expected);
}

/** Skips whitespace, comments and forms discarded with `#_`. */
function skipBlank(cursor: Cursor): void {
  const { text, end } = cursor;
  while (cursor.offset < end) {
    const code = text.charCodeAt(cursor.offset);
    if ((flagsOf(code) & BLANK) !== 0) cursor.offset++;
    else if (code === 59) skipLine(cursor);
    else if (code === 35 && text.charCodeAt(cursor.offset + 1) === 95) skipDiscarded(cursor);
    else return;
  }
}

function skipLine(cursor: Cursor): void {
  const { text, end } = cursor;
  // Some editors end lines with a carriage return alone.
  while (
    cursor.offset < end &&
    text.charCodeAt(cursor.offset) !== 10 &&
    text.charCodeAt(cursor.offset) !== 13
  ) {
    cursor.offset++;
  }
}

function skipDiscarded(cursor: Cursor): void {
  const from = cursor.offset;
  cursor.offset += 2;
  increaseDepth(cursor, from);
  skipBlank(cursor);
  readForm(cursor);
  cursor.depth--;
}

function increaseDepth(cursor: Cursor, offset: number): void {
  if (++cursor.depth <= DEPTH_MAX) return;
  throw syntaxError(cursor, offset, `forms nested deeper than ${DEPTH_MAX}`, 'a history');
}

/** Parses the form at the cursor. */
function readForm(cursor: Cursor): Edn {
  const { text, offset } = cursor;
  if (offset >= cursor.end) throw syntaxError(cursor, offset, 'unexpected end of input', FORM);
  switch (text.charCodeAt(offset)) {
    case 34:
      return readString(cursor);
    case 58:
      return readKeyword(cursor);
    case 91:
      return readItems(cursor, 93);
    case 40:
      return readItems(cursor, 41);
    case 123:
      return readMap(cursor);
    case 35:
      return readDispatch(cursor);
    case 92:
      return readCharacter(cursor);
    case 41:
    case 93:
    case 125:
      throw syntaxError(cursor, offset, `unmatched ${previewValue(text.charAt(offset))}`, FORM);
    default:
      return readToken(cursor);
  }
}

/** Parses the items of a collection and consumes its closing delimiter. */
function readItems(cursor: Cursor, close: number): Edn[] {
  const from = openCollection(cursor);
  const items: Edn[] = [];
  while (!tryCloseCollection(cursor, from, close)) items.push(readForm(cursor));
  return items;
}

/** Consumes an opening delimiter and returns its offset. */
function openCollection(cursor: Cursor): number {
  const from = cursor.offset++;
  increaseDepth(cursor, from);
  return from;
}

/** Consumes the closing delimiter if it comes next, and returns whether it did. */
function tryCloseCollection(cursor: Cursor, from: number, close: number): boolean {
  skipBlank(cursor);
  if (cursor.offset >= cursor.end) throw unclosedError(cursor, from, close);
  if (cursor.text.charCodeAt(cursor.offset) !== close) return false;
  cursor.offset++;
  cursor.depth--;
  return true;
}

function unclosedError(cursor: Cursor, from: number, close: number): FormatError {
  cursor.offset = cursor.end;
  const open = previewValue(cursor.text.charAt(from));
  return syntaxError(cursor, from, `unclosed ${open}`, JSON.stringify(String.fromCharCode(close)));
}

function readMap(cursor: Cursor): EdnMap {
  const offset = cursor.offset;
  const entries = readItems(cursor, 125);
  if (entries.length % 2 === 1) {
    throw syntaxError(
      cursor,
      offset,
      'a map with a key that has no value',
      'pairs of keys and values',
    );
  }
  return { kind: 'map', at: offset, entries };
}

/** Parses a form that starts with `#`: a set, a symbolic number or a tagged form. */
function readDispatch(cursor: Cursor): Edn {
  const from = cursor.offset;
  const next = cursor.text.charCodeAt(from + 1);
  if (next === 123) {
    cursor.offset++;
    return { kind: 'set', items: readItems(cursor, 125) };
  }
  cursor.offset++;
  if (next === 35) {
    cursor.offset++;
    const name = takeToken(cursor);
    if (['NaN', 'Inf', '-Inf'].includes(name)) return { kind: 'literal', text: `##${name}` };
    throw syntaxError(cursor, from, `##${name}`, '##NaN, ##Inf or ##-Inf');
  }
  const tag = takeToken(cursor);
  if (!/^[A-Za-z]/.test(tag))
    throw syntaxError(cursor, from, previewValue(`#${tag}`), 'a set or a tag');
  increaseDepth(cursor, from);
  skipBlank(cursor);
  const form = readForm(cursor);
  cursor.depth--;
  return form;
}

/** Consumes and returns the characters up to the next delimiter. */
function takeToken(cursor: Cursor): string {
  const { text, end } = cursor;
  const from = cursor.offset;
  let offset = from;
  while (offset < end && (flagsOf(text.charCodeAt(offset)) & ENDS_TOKEN) === 0) offset++;
  cursor.offset = offset;
  return detach(text.slice(from, offset));
}

function readKeyword(cursor: Cursor): Keyword {
  const { text, end } = cursor;
  const from = cursor.offset + 1;
  let offset = from;
  let hash = 0;
  for (; offset < end; offset++) {
    const code = text.charCodeAt(offset);
    if ((flagsOf(code) & ENDS_TOKEN) !== 0) break;
    hash = (Math.imul(hash, 31) + code) | 0;
  }
  if (offset === from)
    throw syntaxError(cursor, cursor.offset, 'a colon without a name', 'a keyword');
  cursor.offset = offset;
  return internKeyword(text, from, offset, hash);
}

function internKeyword(text: string, from: number, to: number, hash: number): Keyword {
  for (let probe = 0; probe < PROBES; probe++) {
    const slot = (hash + probe) & (KEYWORD_TABLE_SIZE - 1);
    const cachedKeyword = keywords[slot];
    if (cachedKeyword === undefined) {
      return (keywords[slot] = { kind: 'keyword', name: detach(text.slice(from, to)) });
    }
    if (cachedKeyword.name.length === to - from && text.startsWith(cachedKeyword.name, from))
      return cachedKeyword;
  }
  return { kind: 'keyword', name: detach(text.slice(from, to)) };
}

/** Parses a number, nil, a boolean or a symbol. */
function readToken(cursor: Cursor): Edn {
  const from = cursor.offset;
  const smallInteger = readSmallInteger(cursor);
  if (smallInteger !== undefined) return smallInteger;
  const token = takeToken(cursor);
  if (token === 'nil') return null;
  if (token === 'true' || token === 'false') return token === 'true';
  if (/^[-+]?\d/.test(token)) {
    const value = parseEdnNumber(token);
    if (value === undefined) throw syntaxError(cursor, from, previewValue(token), 'a number');
    return value;
  }
  if (!/^[\p{L}*!_?$%&=<>|.+/-]/u.test(token))
    throw syntaxError(cursor, from, previewValue(token), FORM);
  return { kind: 'literal', text: `'${token}` };
}

/** Every integer with at most this many digits is exactly representable as a number. */
const DIGITS_SAFE = 15;

/**
 * Fast path for small integers, the most common token. Returns undefined without moving the cursor
 * for any other token.
 */
function readSmallInteger(cursor: Cursor): number | undefined {
  const { text } = cursor;
  let offset = cursor.offset;
  const isNegative = text.charCodeAt(offset) === 45;
  if (isNegative) offset++;
  const last = Math.min(offset + DIGITS_SAFE, cursor.end);
  let value = 0;
  const from = offset;
  for (; offset < last; offset++) {
    const digit = text.charCodeAt(offset) - 48;
    if (!(digit >= 0 && digit <= 9)) break;
    value = value * 10 + digit;
  }
  if (offset === from || !endsToken(cursor, offset)) return undefined;
  cursor.offset = offset;
  return isNegative && value !== 0 ? -value : value;
}

function endsToken(cursor: Cursor, offset: number): boolean {
  return offset >= cursor.end || (flagsOf(cursor.text.charCodeAt(offset)) & ENDS_TOKEN) !== 0;
}

const CHARACTER =
  /^(?:u[0-9a-fA-F]{4}|o[0-7]{1,3}|newline|return|space|tab|formfeed|backspace|.)$/su;

function readCharacter(cursor: Cursor): Edn {
  const from = cursor.offset++;
  const first = cursor.text.codePointAt(cursor.offset);
  if (first === undefined || cursor.offset >= cursor.end) {
    throw syntaxError(cursor, from, 'a backslash at the end of the input', 'a character');
  }
  const name = String.fromCodePoint(first);
  cursor.offset += name.length;
  const text = name + takeToken(cursor);
  if (!CHARACTER.test(text))
    throw syntaxError(cursor, from, previewValue(`\\${text}`), 'a character');
  return { kind: 'literal', text: `\\${text}` };
}

function readString(cursor: Cursor): string {
  const { text, end } = cursor;
  const from = cursor.offset;
  const close = text.indexOf('"', from + 1);
  if (close < 0 || close >= end) throw unclosedError(cursor, from, 34);
  cursor.offset = close + 1;
  const rawText = text.slice(from + 1, close);
  return detach(rawText.includes('\\') ? readEscaped(cursor, from) : rawText);
}

const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
  '/': '/',
};

function readEscaped(cursor: Cursor, from: number): string {
  const { text, end } = cursor;
  let value = '';
  let offset = from + 1;
  for (; offset < end && text.charCodeAt(offset) !== 34; offset++) {
    if (text.charCodeAt(offset) !== 92) {
      value += text.charAt(offset);
      continue;
    }
    const hex = /^u([0-9a-fA-F]{4})/.exec(text.slice(offset + 1, offset + 6))?.[1];
    const character = hex === undefined ? ESCAPES[text.charAt(offset + 1)] : undefined;
    if (hex === undefined && character === undefined) {
      cursor.offset = offset;
      throw syntaxError(
        cursor,
        offset,
        previewValue(text.slice(offset, offset + 2)),
        'a valid escape sequence',
      );
    }
    value += character ?? String.fromCharCode(Number.parseInt(hex ?? '', 16));
    offset += hex === undefined ? 1 : 5;
  }
  if (offset >= end) throw unclosedError(cursor, from, 34);
  cursor.offset = offset + 1;
  return value;
}
