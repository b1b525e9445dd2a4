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

/** Returns the offset of a field's value in the object at `from`, or else `from`. */
export function offsetOfField(text: string, from: number, name: string): number {
  const object = readJson(text.slice(from, endOfValue(text, from)), { tracksOffsets: true });
  const fields = 'offsets' in object ? object.offsets.get(object.value as object) : undefined;
  return from + (fields?.get(name)?.value ?? 0);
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
