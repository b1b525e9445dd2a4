// Parses strict JSON or YAML 1.2 (core schema) into a plain value and provides the source offset of
// each key and value.

import type { Document, Node } from 'yaml';
import { isAlias, isMap, isPair, isScalar, isSeq, Lexer, parseDocument, Parser, visit } from 'yaml';
import { readJson } from 'linlab/porcupine/internal/text';
import type { NumberContext, RoundedLiteral } from './number-literals.ts';
import { parseNumberLiteral } from './number-literals.ts';

/** The maximum nesting depth. No valid linlab file is nested this deeply. */
const DEPTH_MAX = 200;

type SyntaxProblem = Extract<ReturnType<typeof readJson>, { expected: string }>;
type ParsedJson = Exclude<ReturnType<typeof readJson>, SyntaxProblem>;

/** A text, or a function that returns a large text in chunks, without a byte order mark. */
export type Text = string | (() => Iterable<string>);

const chunksOf = (text: Text): Iterable<string> => (typeof text === 'string' ? [text] : text());

export const wholeText = (text: Text): string => [...chunksOf(text)].join('');

export type Path = readonly PropertyKey[];

/** A parsed value with lookups for source offsets. */
export interface ParsedDocument {
  readonly value: unknown;
  /**
   * Returns the offset of the value at `path`, or of its nearest ancestor if the value is missing.
   */
  readonly valueAt: (path: Path) => number;
  /** Returns the offset of the last key in `path`. */
  readonly keyAt: (path: Path) => number;
  /** Announces every key and index of the coming lookups, which saves memory in a large file. */
  readonly expectLookups?: (names: Path) => void;
}

/** A problem that prevents a file from being parsed. */
interface ParseProblem {
  readonly offset: number;
  readonly expected: string;
  readonly text: string;
}

export function isParseFailure(
  parsed: ParsedDocument | readonly ParseProblem[],
): parsed is readonly ParseProblem[] {
  return Array.isArray(parsed);
}

/** Converts an offset to a one-based line and column. */
export function lineAndColumn(text: Text, offset: number): { line: number; column: number } {
  let line = 1;
  let start = 0;
  let base = 0;
  let previous = '';
  for (const chunk of chunksOf(text)) {
    if (base >= offset) break;
    for (const { index, 0: end } of chunk.matchAll(/\r\n|\n|\r/g)) {
      if (base + index + end.length > offset) break;
      if (index > 0 || previous + end !== '\r\n') line++;
      start = base + index + end.length;
    }
    base += chunk.length;
    previous = chunk.at(-1) ?? previous;
  }
  return { line, column: offset - start + 1 };
}

function rejectRoundedNumbers(rounded: readonly RoundedLiteral[]): ParseProblem[] {
  const expected = 'a number that JavaScript can represent exactly';
  return rounded.flatMap(({ offset, digits }) =>
    toParseProblems({ offset, expected, got: `${digits.slice(0, 40)} (quote it)` }),
  );
}

function toParseProblems({ offset, expected, got }: SyntaxProblem): ParseProblem[] {
  return [{ offset, expected, text: `expected ${expected}; got ${got}` }];
}

// These control characters indicate a binary file or an encoding other than UTF-8.
const NOT_TEXT = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/;

function rejectBinary(text: string): ParseProblem[] {
  const offset = text.search(NOT_TEXT);
  if (offset < 0) return [];
  const code = text.charCodeAt(offset).toString(16).padStart(2, '0');
  return toParseProblems({ offset, expected: 'text in UTF-8', got: `the byte 0x${code}` });
}

function findJsonOffset(parsed: ParsedJson, path: Path, part: 'key' | 'value'): number {
  let current: unknown = parsed.value;
  let offset = parsed.start;
  path.forEach((name, index) => {
    const members =
      typeof current === 'object' && current !== null ? parsed.offsets.get(current) : undefined;
    const offsets = members?.get(String(name));
    if (offsets !== undefined) offset = index === path.length - 1 ? offsets[part] : offsets.value;
    current = offsets === undefined ? undefined : Reflect.get(current as object, name);
  });
  return offset;
}

function parseJsonWithOffsets(text: Text, isExact: boolean): ParsedDocument | ParseProblem[] {
  const numbers: NumberContext = { rounded: [], isExact };
  const parsed = readJson(chunksOf(text), {
    depthMax: DEPTH_MAX,
    parseNumber: (digits, name, offset) => parseNumberLiteral(numbers, digits, name, offset),
  });
  if ('expected' in parsed) return toParseProblems(parsed);
  if (numbers.rounded.length > 0) return rejectRoundedNumbers(numbers.rounded);
  let only: ReadonlySet<string> | null = null;
  let withOffsets: ParsedJson | null = null;
  const find = (path: Path, part: 'key' | 'value'): number => {
    if (withOffsets === null) {
      const reparsed = readJson(chunksOf(text), { tracksOffsets: true, only });
      withOffsets = 'expected' in reparsed ? parsed : reparsed;
    }
    return findJsonOffset(withOffsets, path, part);
  };
  return {
    value: parsed.value,
    expectLookups: (names) => void (only = new Set(names.map(String))),
    valueAt: (path) => find(path, 'value'),
    keyAt: (path) => find(path, 'key'),
  };
}

/** Returns the key node and value node of one member of a YAML collection. */
function memberOf(document: Document, container: unknown, name: PropertyKey): [unknown, unknown] {
  const node = isAlias(container) ? container.resolve(document) : container;
  if (isSeq(node)) return [node.items[Number(name)], node.items[Number(name)]];
  if (!isMap(node)) return [undefined, undefined];
  const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(name));
  return [pair?.key, pair?.value];
}

/**
 * Checks the nesting depth before parsing, because the yaml library recurses and a stack overflow
 * would crash the process.
 */
function checkYamlDepth(text: string): ParseProblem | null {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    for (const _ of parser.next(lexeme)) continue;
    // The parser's stack holds the document, the open collections and possibly one scalar.
    const top = parser.stack.at(-1);
    if (parser.stack.length <= DEPTH_MAX + 1 || top === undefined || !('items' in top)) continue;
    const expected = `nesting of at most ${String(DEPTH_MAX)} levels`;
    const offset = parser.offset - lexeme.length;
    return { offset, expected, text: `expected ${expected}` };
  }
  return null;
}

/** Reparses each decimal number with `parseNumberLiteral` to detect loss of precision. */
function readNumbers(document: Document, numbers: NumberContext): void {
  visit(document, {
    Scalar(key, node, path) {
      if (key === 'key' || typeof node.value !== 'number' || node.source === undefined) return;
      const parent = path.at(-1);
      const name = isPair(parent) && isScalar(parent.key) ? String(parent.key.value) : '';
      const digits = node.source.replace(/^\+/, '');
      if (/^-?\d[\d.eE+-]*$/.test(digits)) {
        node.value = parseNumberLiteral(numbers, digits, name, node.range?.[0] ?? 0);
      }
    },
  });
}

function parseYamlWithOffsets(text: string, isExact: boolean): ParsedDocument | ParseProblem[] {
  const depthProblem = checkYamlDepth(text);
  if (depthProblem !== null) return [depthProblem];
  const document = parseDocument(text, { prettyErrors: false });
  const errors = [...document.errors, ...document.warnings];
  if (errors.length > 0) {
    return errors.map(({ message, pos }) => {
      const [offset] = pos;
      return { offset, expected: 'valid YAML', text: `not valid YAML: ${message}` };
    });
  }
  const numbers: NumberContext = { rounded: [], isExact };
  readNumbers(document, numbers);
  if (numbers.rounded.length > 0) return rejectRoundedNumbers(numbers.rounded);
  const find = (path: Path, part: 'key' | 'value'): number => {
    let current: unknown = document.contents;
    let offset = (current as Node | null)?.range?.[0] ?? 0;
    path.forEach((name, index) => {
      const [key, value] = memberOf(document, current, name);
      const node = part === 'key' && index === path.length - 1 ? key : value;
      offset = (node as Node | null | undefined)?.range?.[0] ?? offset;
      current = value;
    });
    return offset;
  };
  try {
    return {
      value: document.toJS(),
      valueAt: (path) => find(path, 'value'),
      keyAt: (path) => find(path, 'key'),
    };
  } catch (error) {
    // `toJS` throws if an alias has no anchor or if aliases would expand excessively.
    const reason = error instanceof Error ? error.message : String(error);
    return [{ offset: 0, expected: 'valid YAML', text: `not valid YAML: ${reason}` }];
  }
}

function isJson(text: string, fileName: string): boolean {
  if (/\.ya?ml$/i.test(fileName)) return false;
  return /\.json$/i.test(fileName) || /^\s*[{[]/.test(text);
}

/** Removes a leading byte order mark, which some editors add to UTF-8 files. */
export function stripBom(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

/**
 * Parses JSON or YAML, as selected by `fileName`. The text must not start with a byte order mark.
 * Numbers that would lose precision are rejected, unless `isExact` is set, which converts them to
 * strings (see `exactNumber`).
 */
export function parseWithOffsets(
  text: Text,
  fileName: string,
  isExact: boolean,
): ParsedDocument | readonly ParseProblem[] {
  if (typeof text !== 'string') {
    const [head = ''] = text();
    const isStreamable = /^\s*[{[]/.test(head) && isJson(head, fileName) && !NOT_TEXT.test(head);
    return isStreamable
      ? parseJsonWithOffsets(text, isExact)
      : parseWithOffsets(wholeText(text), fileName, isExact);
  }
  const binary = rejectBinary(text);
  if (binary.length > 0) return binary;
  if (text.trim() === '') {
    return toParseProblems({ offset: 0, expected: 'some content', got: 'an empty file' });
  }
  return isJson(text, fileName)
    ? parseJsonWithOffsets(text, isExact)
    : parseYamlWithOffsets(text, isExact);
}
