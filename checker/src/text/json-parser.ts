// A strict JSON parser (RFC 8259) that records source offsets, so that validation errors can name a
// line. `JSON.parse` discards offsets, accepts duplicate keys, and has error messages that vary
// between Node versions.

import { endOfString } from './json-token.ts';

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
  /** Only checks the syntax: keeps no members, and accepts duplicate keys. Default: `false`. */
  readonly isCheckOnly?: boolean;
  /** The maximum nesting depth. Default: `1000`. */
  readonly depthMax?: number;
  /** Converts a number literal. `name` is its key, if it has one. Default: `Number`. */
  readonly parseNumber?: (digits: string, name: string, offset: number) => unknown;
}

interface Reader extends Required<JsonOptions> {
  readonly text: string;
  offset: number;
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

function match(reader: Reader, pattern: RegExp): string | null {
  pattern.lastIndex = reader.offset;
  return pattern.exec(reader.text)?.[0] ?? null;
}

function skipSpace(reader: Reader): void {
  if (reader.text.charCodeAt(reader.offset) > 0x20) return;
  reader.offset += match(reader, SPACE)?.length ?? 0;
}

function throwSyntaxError(reader: Reader, expected: string): never {
  const word = match(reader, WORD);
  const got = word === null ? 'the end of the file' : JSON.stringify(word.slice(0, 40));
  throw new JsonSyntaxError({ offset: reader.offset, expected, got });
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
  const { text, offset } = reader;
  if (text[offset] !== '"') return throwSyntaxError(reader, expected);
  const end = endOfString(text, offset);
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

function readMember(reader: Reader, object: object, offsets: MutableOffsets | null): void {
  const key = reader.offset;
  const name = readString(reader, 'a key in double quotes');
  if (Object.hasOwn(object, name)) {
    const got = `${JSON.stringify(name)} a second time`;
    throw new JsonSyntaxError({ offset: key, expected: 'unique keys', got });
  }
  skipSpace(reader);
  if (!consume(reader, ':')) throwSyntaxError(reader, '":" after a key');
  skipSpace(reader);
  offsets?.set(name, { key, value: reader.offset });
  const value = readValue(reader, name);
  if (!reader.isCheckOnly) setProperty(object, name, value);
}

function trackOffsets(reader: Reader, container: object): MutableOffsets | null {
  if (!reader.tracksOffsets) return null;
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
  readMembers(reader, ']', () => {
    offsets?.set(String(list.length), { key: reader.offset, value: reader.offset });
    const value = readValue(reader);
    if (!reader.isCheckOnly) list.push(value);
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
  const start = reader.offset;
  reader.offset += scalar.length;
  if (scalar.charCodeAt(0) > 0x39) return JSON.parse(scalar);
  return reader.parseNumber(scalar, name, start);
}

/** Parses the whole text as one JSON value, or returns the first syntax error. */
export function readJson(text: string, options: JsonOptions = {}): ParsedJson | SyntaxProblem {
  const defaults = {
    tracksOffsets: false,
    isCheckOnly: false,
    depthMax: 1000,
    parseNumber: Number,
  };
  const reader: Reader = { ...defaults, ...options, text, offset: 0, depth: 0, offsets: new Map() };
  try {
    skipSpace(reader);
    const start = reader.offset;
    const value = readValue(reader);
    skipSpace(reader);
    if (reader.offset < text.length)
      throwSyntaxError(reader, 'no further text after the JSON value');
    return { value, start, offsets: reader.offsets };
  } catch (error) {
    if (error instanceof JsonSyntaxError) return error.problem;
    throw error;
  }
}
