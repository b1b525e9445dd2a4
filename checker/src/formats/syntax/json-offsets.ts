/**
 * Parses JSON and finds the offsets of values and syntax errors. The slower scan for a syntax error
 * runs only after parsing fails.
 *
 * Source: RFC 8259.
 */

import { DEPTH_MAX, readJson } from '../../text/json-parser.ts';
import { endOfString, parseExactly } from '../../text/json-token.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { FormatError, Source } from '../format-error.ts';

/**
 * Parses the JSON between two offsets. See `parseExactly` for the handling of large numbers. Throws
 * `FormatError` for invalid JSON, or JSON that is nested too deeply.
 */
export function parseJson(
  source: Source,
  from: number,
  to: number,
  parse: (text: string) => unknown = parseExactly,
): unknown {
  const { text } = source;
  // `JSON.parse` has no such limit. Each level takes two characters.
  if (to - from > 2 * DEPTH_MAX && isTooDeep(text, from, to))
    throw findSyntaxError(source, from, to);
  try {
    return parse(from === 0 && to === text.length ? text : text.slice(from, to));
  } catch {
    throw findSyntaxError(source, from, to);
  }
}

function isTooDeep(text: string, from: number, to: number): boolean {
  let depth = 0;
  for (let offset = from; offset >= from && offset < to && depth <= DEPTH_MAX; offset++) {
    const code = text.charCodeAt(offset);
    if (code === 34) offset = endOfString(text, offset) - 1;
    else if (code === 123 || code === 91) depth++;
    else if (code === 125 || code === 93) depth--;
  }
  return depth > DEPTH_MAX;
}

/**
 * Returns the offset of the value at `path`, or of its nearest ancestor if the value does not
 * exist.
 */
export function offsetOf(text: string, path: readonly (string | number)[], from = 0): number {
  const cursor: Cursor = { text, offset: from, end: text.length };
  skipBlank(cursor);
  for (const step of path) {
    const parentOffset = cursor.offset;
    if (!moveToChild(cursor, step)) return parentOffset;
  }
  return cursor.offset;
}

/**
 * Returns the offset just after the object or array that starts at `from`, or -1 if it is
 * unterminated.
 */
export function endOfValue(text: string, from: number): number {
  let depth = 0;
  for (let offset = from; offset < text.length; offset++) {
    const code = text.charCodeAt(offset);
    if (code === 34) {
      offset = endOfString(text, offset) - 1;
      if (offset < 0) return -1;
    } else if (code === 123 || code === 91) depth++;
    else if ((code === 125 || code === 93) && --depth <= 0) return offset + 1;
  }
  return -1;
}

const SCALAR = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|[^]/y;

/** Like `endOfValue`, but for a value of any type. */
export function endOfItem(text: string, from: number): number {
  if (text[from] === '{' || text[from] === '[') return endOfValue(text, from);
  if (text[from] === '"') return endOfString(text, from);
  SCALAR.lastIndex = from;
  return SCALAR.test(text) ? SCALAR.lastIndex : -1;
}

/** Counts the fields of the valid object that starts at `from`, including those with a repeated name. */
export function countFields(text: string, from: number): number {
  let count = 0;
  for (
    let offset = from + 1, code;
    offset < text.length && (code = text.charCodeAt(offset)) !== 125;
  ) {
    if (code === 58) count++;
    if (code === 34) offset = endOfString(text, offset);
    else offset = code === 123 || code === 91 ? endOfValue(text, offset) : offset + 1;
  }
  return count;
}

interface Cursor {
  readonly text: string;
  offset: number;
  readonly end: number;
}

function skipBlank(cursor: Cursor): void {
  const { text, end } = cursor;
  while (cursor.offset < end && ' \t\n\r'.includes(text.charAt(cursor.offset))) cursor.offset++;
}

/**
 * Moves the cursor from an array or object to the child named by `step`, and returns whether the
 * child exists. The text must be valid JSON.
 */
function moveToChild(cursor: Cursor, step: string | number): boolean {
  const open = cursor.text.charAt(cursor.offset);
  if (open !== '[' && open !== '{') return false;
  cursor.offset++;
  for (let index = 0; ; index++) {
    skipBlank(cursor);
    if (cursor.offset >= cursor.end || ']}'.includes(cursor.text.charAt(cursor.offset)))
      return false;
    let name: unknown = index;
    if (open === '{') {
      name = JSON.parse(consumeString(cursor));
      skipBlank(cursor);
      cursor.offset++;
      skipBlank(cursor);
    }
    if (name === step) return true;
    skipValue(cursor);
    skipBlank(cursor);
    if (cursor.text.charAt(cursor.offset) === ',') cursor.offset++;
  }
}

function consumeString(cursor: Cursor): string {
  const from = cursor.offset;
  cursor.offset = endOfString(cursor.text, from);
  return cursor.text.slice(from, cursor.offset);
}

function skipValue(cursor: Cursor): void {
  const code = cursor.text.charCodeAt(cursor.offset);
  if (code === 34) consumeString(cursor);
  else if (code === 123 || code === 91) cursor.offset = endOfValue(cursor.text, cursor.offset);
  else
    while (cursor.offset < cursor.end && !/[,\]}\s]/.test(cursor.text.charAt(cursor.offset)))
      cursor.offset++;
}

/**
 * Returns the first syntax error between two offsets. Call this function only if there is one.
 */
function findSyntaxError(source: Source, from: number, to: number): FormatError {
  const result = readJson(source.text.slice(from, to), { isCheckOnly: true });
  const { offset, expected } = 'expected' in result ? result : { offset: 0, expected: 'JSON' };
  return syntaxErrorAt(source, from + offset, to, expected);
}

export function syntaxErrorAt(
  source: Source,
  at: number,
  to: number,
  expected: string,
): FormatError {
  const found = at >= to ? 'unexpected end of input' : previewValue(source.text.slice(at, at + 12));
  return errorAt(source, at, found, expected);
}
