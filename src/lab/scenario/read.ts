// Parses a file and validates it against a zod schema. Invalid input throws an `InputError` with
// the line, field and expected value of each problem.
//
// Custom schema errors must be noun phrases, because this module inserts them into "expected …; got
// …".

import * as z from 'zod';
import { assert } from '../../base/assert.ts';
import type { InputProblem } from '../../base/input-error.ts';
import { InputError } from '../../base/input-error.ts';
import { findClosestName } from 'linlab/porcupine/internal/text';
import type { ParsedDocument, Path, Text } from './parse-document.ts';
import { isParseFailure, lineAndColumn, parseWithOffsets, stripBom } from './parse-document.ts';
import type { Problem } from './problems.ts';
import { oneForEachMistake } from './problems.ts';

type Issue = z.core.$ZodIssue;

/** Use as a custom issue's `params` to print its message as is, without "expected …; got …". */
export const VERBATIM_MESSAGE = { sentence: true };

function formatChoices(names: readonly unknown[]): string {
  const texts = names.map((name) => String(name));
  return texts.length === 1 ? JSON.stringify(texts[0]) : `one of ${texts.join(', ')}`;
}

const TYPE_NAMES: Partial<Record<string, string>> = {
  object: 'an object',
  array: 'a list',
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  null: 'null',
};

function fieldsOf(schema: unknown): string[] {
  return schema instanceof z.ZodObject ? Object.keys(schema.shape) : [];
}

/** Describes the expected value for an issue that has no custom error message. */
function describeExpected(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case 'invalid_type':
      return TYPE_NAMES[issue.expected] ?? issue.expected;
    case 'invalid_value':
      return formatChoices(issue.values);
    case 'unrecognized_keys':
      return formatChoices(fieldsOf(issue.inst));
    case 'invalid_union':
      return Array.isArray(issue.options)
        ? formatChoices(issue.options)
        : 'a value of a supported type';
    case 'too_small':
    case 'too_big':
    case 'invalid_format':
    case 'not_multiple_of':
    case 'invalid_key':
    case 'invalid_element':
    case 'custom':
      return undefined;
  }
}

/**
 * Extracts the allowed names from an expectation such as `one of a, b`, for spelling suggestions.
 */
function parseChoices(expected: string): string[] {
  if (expected.startsWith('one of ')) return expected.slice('one of '.length).split(', ');
  const only = /^"([^"]*)"$/.exec(expected);
  if (only !== null) return [only[1] ?? ''];
  const [, ...others] = expected.split(/, (?:or )?/);
  return others.filter((name) => /^[\w-]+$/.test(name));
}

function suggestName(value: unknown, expected: string): string | null {
  return typeof value === 'string' ? findClosestName(value, parseChoices(expected)) : null;
}

function formatSuggestion(name: string | null): string {
  return name === null ? '' : `; did you mean ${JSON.stringify(name)}?`;
}

function valueAt(root: unknown, path: Path): unknown {
  return path.reduce<unknown>((node, name) => {
    if (typeof node !== 'object' || node === null || !Object.hasOwn(node, name)) return undefined;
    return Reflect.get(node, name) as unknown;
  }, root);
}

/** The fields of a scenario that hold the index of a replica, or a list of such indices. */
const REPLICA_FIELD =
  /^(?:target|replica|firstReplica|node|from|to|bridge|groups|voters|add|remove|of)$/;

/** Replaces a name such as `r1` with its index where the schema has rejected it. Returns whether it found one. */
function replaceReplicaNames(root: unknown, issues: readonly Issue[]): boolean {
  const replaced = issues.filter(({ path }) => {
    // Operations and other kinds of file use the same field names for their data.
    if (!['faults', 'clients'].includes(String(path[0])) || path.includes('operation'))
      return false;
    const value = valueAt(root, path);
    const field = path.findLast((name) => typeof name === 'string');
    if (typeof value !== 'string' || !/^r\d+$/.test(value) || !REPLICA_FIELD.test(field ?? ''))
      return false;
    return Reflect.set(
      valueAt(root, path.slice(0, -1)) as object,
      path.at(-1) ?? '',
      Number(value.slice(1)),
    );
  });
  return replaced.length > 0;
}

const SHOWN_LENGTH_MAX = 60;

function describeValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}…` : text;
}

function prefixWithField(field: string, sentence: string): string {
  return field === '' ? sentence : `${field}: ${sentence}`;
}

function describeUnknownFields(
  issue: Issue & { code: 'unrecognized_keys' },
  source: ParsedDocument,
): Problem[] {
  const expected = issue.message;
  return issue.keys.map((key) => {
    const path = [...issue.path, key];
    const field = path.map(String).join('.');
    const name = suggestName(key, expected);
    const text = `${field}: unknown field${formatSuggestion(name) || `; expected ${expected}`}`;
    const problem = {
      offset: source.keyAt(path),
      field,
      expected,
      text,
      cause: 'unknown',
    } as const;
    if (name === null) return problem;
    return { ...problem, intendedField: [...issue.path, name].map(String).join('.') };
  });
}

function toProblems(issue: Issue, source: ParsedDocument): Problem[] {
  if (issue.code === 'unrecognized_keys') return describeUnknownFields(issue, source);
  const { path, message: expected } = issue;
  const field = path.map(String).join('.');
  const problem = { offset: source.valueAt(path), field, expected };
  if (issue.code === 'custom' && issue.params?.['sentence'] === true) {
    return [{ ...problem, text: prefixWithField(field, expected) }];
  }
  const value = valueAt(source.value, path);
  const quote = typeof value === 'number' && expected.startsWith('a string') ? ' (quote it)' : '';
  const got = `${describeValue(value)}${quote}${formatSuggestion(suggestName(value, expected))}`;
  const text = prefixWithField(field, `expected ${expected}; got ${got}`);
  return [{ ...problem, text, ...(value === undefined && { cause: 'missing' }) }];
}

/** The maximum number of problems to list. The rest are only counted. */
const PROBLEMS_MAX = 10;

function inputError(
  file: string,
  text: Text,
  problems: readonly Problem[],
  omittedCount = 0,
): InputError {
  const inOrder = [...problems].sort((left, right) => left.offset - right.offset);
  const [first, ...others] = inOrder.slice(0, PROBLEMS_MAX).map((problem): InputProblem => {
    const { offset, field, expected, text: message } = problem;
    return { ...lineAndColumn(text, offset), field, expected, text: message };
  });
  assert(first !== undefined, 'an input error must have at least one problem');
  return new InputError(
    file,
    [first, ...others],
    omittedCount + inOrder.length - 1 - others.length,
  );
}

/**
 * The maximum number of zod issues to format and locate, which is slow for a file with 500,000
 * issues. The rest are only counted.
 */
const ISSUES_MAX = 1000;

/** Returns a copy in which no list has more than `length` items. */
function withShortLists(value: unknown, length: number): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value))
    return value.slice(0, length).map((item) => withShortLists(item, length));
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, withShortLists(item, length)]),
  );
}

/**
 * zod overflows the stack on about 100,000 issues. This function then bisects the length of the lists until
 * zod can report the first issues, and `isPartial` is true.
 */
function validate<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
): z.ZodSafeParseResult<z.output<Schema>> & { readonly isPartial: boolean } {
  let valid = 0;
  let overflowing = Infinity;
  for (
    let length = Infinity;
    ;
    length = Math.min(2 * valid + ISSUES_MAX, Math.ceil((valid + overflowing) / 2))
  ) {
    const isPartial = length < Infinity;
    try {
      const result = schema.safeParse(isPartial ? withShortLists(value, length) : value, {
        error: describeExpected,
      });
      if (!isPartial || !result.success) return { ...result, isPartial };
      valid = length;
    } catch (error) {
      if (!(error instanceof RangeError) || (isPartial && length === overflowing)) throw error;
      overflowing = length;
    }
  }
}

/**
 * Parses `text` and validates it against `schema`. `fileName` appears in errors and selects JSON or
 * YAML. Numbers that would lose precision are rejected, unless `isExact` is set, which converts
 * them to strings (see `exactNumber`).
 */
export function parseWithSchema<Schema extends z.ZodType>(
  schema: Schema,
  text: Text,
  fileName: string,
  isExact = false,
): z.output<Schema> {
  const content = typeof text === 'string' ? stripBom(text) : text;
  const located = parseWithOffsets(content, fileName, isExact);
  if (isParseFailure(located)) {
    const problems = located.map((problem) => ({ ...problem, field: '' }));
    throw inputError(fileName, content, problems);
  }
  let parsed = validate(schema, located.value);
  while (!parsed.success && replaceReplicaNames(located.value, parsed.error.issues))
    parsed = validate(schema, located.value);
  if (parsed.success) return parsed.data;
  const { issues } = parsed.error;
  const listed = issues.slice(0, ISSUES_MAX);
  located.expectLookups?.(
    listed.flatMap((issue) => [...issue.path, ...('keys' in issue ? issue.keys : [])]),
  );
  const problems = listed.flatMap((issue) => toProblems(issue, located));
  // If the file declares a different format, report only that mismatch, because it causes the other
  // problems.
  const format = problems.find(({ field }) => field === 'format');
  const declaresFormat = typeof valueAt(located.value, ['format']) === 'string';
  if (declaresFormat && format !== undefined) throw inputError(fileName, content, [format]);
  throw inputError(
    fileName,
    content,
    oneForEachMistake(problems),
    parsed.isPartial ? Infinity : Math.max(0, issues.length - ISSUES_MAX),
  );
}
