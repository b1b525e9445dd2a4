// A strict JSON parser (RFC 8259) that records source offsets, so that validation errors can name a
// line. `JSON.parse` discards offsets, accepts duplicate keys, and has error messages that vary
// between Node versions.

import { endOfString } from './json-token.ts';

/** The default limit on nesting. Deeper values would overflow the stack of recursive code. */
export const DEPTH_MAX = 1000;

/** The source offsets of each key and value in one object or array. */
type MemberOffsets = ReadonlyMap<string, { readonly key: number; readonly value: number }>;

/** A syntax error and its source offset. */
interface SyntaxProblem {
  readonly offset: number;
  readonly expected: string;
  readonly got: string;
}

interface ParsedJson {
  readonly value: unknown;
  /** Offset of the outermost value. */
  readonly start: number;
  /** Empty unless the text was parsed with `tracksOffsets`. */
  readonly offsets: ReadonlyMap<object, MemberOffsets>;
}

interface JsonOptions {
  /** Tracking offsets costs more than the rest of parsing. Default: `false`. */
  readonly tracksOffsets?: boolean;
  /** Keeps only members with these keys or indexes, at every depth. Default: all members. */
  readonly only?: ReadonlySet<string> | null;
  /** Only checks the syntax: keeps no members, and accepts duplicate keys. Default: `false`. */
  readonly isCheckOnly?: boolean;
  /** The maximum nesting depth. Default: `1000`. */
  readonly depthMax?: number;
  /** Converts a number literal. `name` is its key, if it has one. Default: `Number`. */
  readonly parseNumber?: (digits: string, name: string, offset: number) => unknown;
}

interface Reader extends Required<JsonOptions> {
  readonly chunks: Iterator<string>;
  /** The current part of the text, which starts at `base`. `offset` is relative to it. */
  text: string;
  base: number;
  offset: number;
  isCheckOnly: boolean;
  depth: number;
  readonly offsets: Map<object, MemberOffsets>;
}

const SPACE = /[ \t\r\n]*/y;
const SCALAR = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const WORD = /[\w.+-]+|./suy;

class JsonSyntaxError extends Error {
  readonly problem: SyntaxProblem;
  constructor(problem: SyntaxProblem) {
    super(problem.expected);
    this.problem = problem;
  }
}

/** No token can be misread if this many characters follow it. */
const LOOKAHEAD = 8;

const positionOf = ({ base, offset }: Reader): number => base + offset;

/** Doubles the unread text. Returns false at the end of the input. */
function extend(reader: Reader): boolean {
  const rest = reader.text.slice(reader.offset);
  let added = '';
  for (let next; added.length <= rest.length && !(next = reader.chunks.next()).done;)
    added += next.value;
  if (added === '') return false;
  reader.text = rest + added;
  reader.base = positionOf(reader);
  reader.offset = 0;
  return true;
}

function match(reader: Reader, pattern: RegExp): string | null {
  for (;;) {
    pattern.lastIndex = reader.offset;
    const token = pattern.exec(reader.text)?.[0] ?? null;
    if (reader.offset + (token?.length ?? 0) + LOOKAHEAD < reader.text.length || !extend(reader))
      return token;
  }
}

/** Afterward, the current part has the next character, if there is one. */
function skipSpace(reader: Reader): void {
  if (reader.text.charCodeAt(reader.offset) > 0x20) return;
  const length = match(reader, SPACE)?.length ?? 0;
  reader.offset += length;
}

function throwSyntaxError(reader: Reader, expected: string): never {
  const word = match(reader, WORD);
  const got = word === null ? 'the end of the file' : JSON.stringify(word.slice(0, 40));
  throw new JsonSyntaxError({ offset: positionOf(reader), expected, got });
}

/** Consumes `character` if it comes next, and returns whether it did. */
function consume(reader: Reader, character: string): boolean {
  if (reader.text[reader.offset] !== character) return false;
  reader.offset++;
  return true;
}

/**
 * Reads a string literal without a regular expression, which would overflow the stack on long
 * strings.
 */
function readString(reader: Reader, expected: string): string {
  if (reader.text[reader.offset] !== '"') return throwSyntaxError(reader, expected);
  let end: number;
  do end = endOfString(reader.text, reader.offset);
  while (end < 0 && extend(reader));
  const { text, offset } = reader;
  try {
    const value = JSON.parse(text.slice(offset, end < 0 ? undefined : end)) as string;
    reader.offset = end;
    return value;
  } catch {
    return throwSyntaxError(
      reader,
      'a string with valid escapes and a closing quote on the same line',
    );
  }
}

type MutableOffsets = Map<string, { key: number; value: number }>;

/** Sets a property. Unlike plain assignment, this treats `__proto__` as an ordinary key. */
function setProperty(object: object, name: string, value: unknown): void {
  if (name !== '__proto__') (object as Record<string, unknown>)[name] = value;
  else {
    const descriptor = { value, enumerable: true, configurable: true, writable: true };
    Object.defineProperty(object, name, descriptor);
  }
}

/** Skips the value of a member that `only` excludes, and returns whether it did. */
function skipExcluded(reader: Reader, name: string | number): boolean {
  if (reader.isCheckOnly || (reader.only?.has(String(name)) ?? true)) return false;
  reader.isCheckOnly = true;
  readValue(reader);
  reader.isCheckOnly = false;
  return true;
}

function readMember(reader: Reader, object: object, offsets: MutableOffsets | null): void {
  const key = positionOf(reader);
  const name = readString(reader, 'a key in double quotes');
  if (Object.hasOwn(object, name)) {
    const got = `${JSON.stringify(name)} a second time`;
    throw new JsonSyntaxError({ offset: key, expected: 'unique keys', got });
  }
  skipSpace(reader);
  if (!consume(reader, ':')) throwSyntaxError(reader, '":" after a key');
  skipSpace(reader);
  if (skipExcluded(reader, name)) return;
  offsets?.set(name, { key, value: positionOf(reader) });
  const value = readValue(reader, name);
  if (!reader.isCheckOnly) setProperty(object, name, value);
}

function trackOffsets(reader: Reader, container: object): MutableOffsets | null {
  if (!reader.tracksOffsets || reader.isCheckOnly) return null;
  const offsets: MutableOffsets = new Map();
  reader.offsets.set(container, offsets);
  return offsets;
}

/** Reads comma-separated members up to and including the closing bracket. */
function readMembers(reader: Reader, close: string, readOne: () => void): void {
  reader.depth++;
  if (reader.depth > reader.depthMax)
    throwSyntaxError(reader, `nesting of at most ${String(reader.depthMax)} levels`);
  skipSpace(reader);
  if (!consume(reader, close)) {
    do {
      skipSpace(reader);
      readOne();
      skipSpace(reader);
    } while (consume(reader, ','));
    if (!consume(reader, close)) throwSyntaxError(reader, `"," or ${JSON.stringify(close)}`);
  }
  reader.depth--;
}

function readObject(reader: Reader): object {
  const object = {};
  const offsets = trackOffsets(reader, object);
  readMembers(reader, '}', () => readMember(reader, object, offsets));
  return object;
}

function readList(reader: Reader): unknown[] {
  const list: unknown[] = [];
  const offsets = trackOffsets(reader, list);
  let index = -1;
  readMembers(reader, ']', () => {
    if (skipExcluded(reader, ++index)) return;
    offsets?.set(String(index), { key: positionOf(reader), value: positionOf(reader) });
    const value = readValue(reader);
    if (!reader.isCheckOnly) list[index] = value;
  });
  return list;
}

/** Reads any JSON value. `name` is the value's key, if it is an object member. */
function readValue(reader: Reader, name = ''): unknown {
  if (consume(reader, '{')) return readObject(reader);
  if (consume(reader, '[')) return readList(reader);
  if (reader.text[reader.offset] === '"') return readString(reader, 'a string');
  const scalar = match(reader, SCALAR);
  if (scalar === null) return throwSyntaxError(reader, 'a value');
  const start = positionOf(reader);
  reader.offset += scalar.length;
  if (scalar.charCodeAt(0) > 0x39) return JSON.parse(scalar);
  return reader.parseNumber(scalar, name, start);
}

/** Parses a text, or its consecutive chunks, as one JSON value, or returns the first syntax error. */
export function readJson(
  text: string | Iterable<string>,
  options: JsonOptions = {},
): ParsedJson | SyntaxProblem {
  const defaults = {
    tracksOffsets: false,
    only: null,
    isCheckOnly: false,
    depthMax: DEPTH_MAX,
    parseNumber: Number,
  };
  const chunks = (typeof text === 'string' ? [text] : text)[Symbol.iterator]();
  const reader: Reader = {
    ...defaults,
    ...options,
    chunks,
    text: '',
    base: 0,
    offset: 0,
    depth: 0,
    offsets: new Map(),
  };
  try {
    skipSpace(reader);
    const start = positionOf(reader);
    const value = readValue(reader);
    skipSpace(reader);
    if (reader.offset < reader.text.length)
      throwSyntaxError(reader, 'no further text after the JSON value');
    return { value, start, offsets: reader.offsets };
  } catch (error) {
    if (error instanceof JsonSyntaxError) return error.problem;
    throw error;
  } finally {
    chunks.return?.();
  }
}
