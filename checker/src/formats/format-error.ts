/**
 * The error type for malformed history files, and helpers that locate and describe the invalid
 * input.
 */

/** A position in a text. Lines and columns start at 1, and columns count UTF-16 code units. */
export interface TextPosition {
  readonly line: number;
  readonly column: number;
}

/** The text of a history file, with the name to use in error messages. */
export interface Source {
  readonly name: string;
  readonly text: string;
  /** The position of `text` in its file, if it is only a part. Default: line 1, column 1. */
  readonly start?: TextPosition;
}

/** A large file. Reading its `text` loads all of it. */
export interface StreamedSource extends Source {
  readonly head: string;
  chunks(): Iterable<string>;
  /** Returns the position of an offset that has been read. */
  locate(offset: number): TextPosition;
}

export const isStreamed = (source: Source): source is StreamedSource => 'locate' in source;

/**
 * Thrown when a history cannot be parsed, or cannot be represented in the requested output format.
 * This error says nothing about linearizability.
 */
export class FormatError extends Error {
  readonly code = 'format';
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** A description of the input that was expected at this position. */
  readonly expected: string;

  constructor(file: string, position: TextPosition, found: string, expected: string) {
    super(`${file}:${position.line}:${position.column}: ${found}; expected ${expected}`);
    this.name = 'FormatError';
    this.file = file;
    this.line = position.line;
    this.column = position.column;
    this.expected = expected;
  }
}

/** Converts an offset in `text` to a line and column. */
export function positionAt(text: string, offset: number): TextPosition {
  const end = Math.min(Math.max(offset, 0), text.length);
  let line = 1;
  let start = 0;
  for (let next = text.indexOf('\n'); next >= 0 && next < end; next = text.indexOf('\n', start)) {
    line++;
    start = next + 1;
  }
  return { line, column: end - start + 1 };
}

/** Converts an offset in the text of `source` to a position in its file. */
export function positionIn(source: Source, offset: number): TextPosition {
  if (isStreamed(source)) return source.locate(offset);
  const { text, start } = source;
  const { line, column } = positionAt(text, offset);
  if (start === undefined) return { line, column };
  return { line: start.line + line - 1, column: line === 1 ? start.column + column - 1 : column };
}

/** Creates a `FormatError` for the input at `offset`. */
export function errorAt(
  source: Source,
  offset: number,
  found: string,
  expected: string,
): FormatError {
  return new FormatError(source.name, positionIn(source, offset), found, expected);
}

/** Returns a short description of a value for an error message. */
export function previewValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (Array.isArray(value)) return `a list of length ${value.length}`;
  if (typeof value === 'object' && value !== null) return 'a map';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}
