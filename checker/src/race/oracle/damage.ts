/**
 * Names the damage of a failure: a table and column, an assertion, an error or a field of a result.
 * A name leaves out arguments, numbers and generated words, so that it is the same for every seed.
 */

import { deepCopy } from '../engine/copy.ts';
import type { Run } from '../engine/run.ts';
import { isContainer } from '../engine/values.ts';
import type { Vocabulary } from '../engine/vocabulary.ts';
import { WORD } from '../engine/vocabulary.ts';
import { errorOf } from '../libraries/service-results.ts';
import type { RaceFinding } from '../types.ts';
import type { Difference } from './difference.ts';
import { groupOf } from './stored-data.ts';
import { UUID } from './tree.ts';

export type Harm = RaceFinding['harm'];

export interface Damage {
  readonly harm: Harm;
  readonly damage: readonly string[];
}

/** The damage that a test accepts in one run. */
export interface Acceptance {
  readonly isEmpty: boolean;
  has(harm: Harm, name: string): boolean;
  /** Records that the run has this damage, and returns the names that are not accepted. */
  subtract(found: Damage): string[];
}

/** Starts the name of a wrong value that a call has returned. */
export const WRONG_VALUE = 'result of ';

const NAME_LENGTH_MAX = 200;
/** A stack in a message or an error page holds the paths of one machine. */
export const STACK: RegExp = /(?: {4}|&nbsp;)at [^]*/;
/** The groups of a UUID do not always have digits, and can start with an argument. */
export const UUIDS: RegExp = new RegExp(UUID.source, 'gi');
/** Matches adjacent parts with digits in a word, such as `17-x4` in `upload-17-x4-small`. */
const NUMBERED = /(?:^[-_]+|(?<![a-z\d]))[a-z]*\d[a-z\d]*(?:[-_]+[a-z]*\d[a-z\d]*)*(?:[-_]+$)?/gi;
/** An argument must fill its part of a word, but a number may follow a name, as in `ann2`. */
const ARGUMENT = { start: '(?<![a-zA-Z\\d])', end: '(?=(?:(?<=\\D)\\d+)?(?![a-zA-Z\\d]))' };

export type Generalize = (text: string) => string;

export function stringArguments({ history }: Run): string[] {
  const strings = new Set<string>();
  const args = history.map(({ input }) => (input?.resolved ?? input?.plannedCall.call)?.slice(1));
  deepCopy(args, (part) => {
    if (!isContainer(part)) return part;
    for (const value of Object.values(part))
      if (typeof value === 'string' && value.trim()) strings.add(value);
    return undefined;
  });
  return [...strings].sort((a, b) => b.length - a.length);
}

export function maskArguments(
  text: string,
  args: readonly string[],
  { start, end }: typeof ARGUMENT,
): string {
  let general = text;
  for (const value of args.filter((each) => text.includes(each))) {
    const literal = value.slice(0, NAME_LENGTH_MAX).replaceAll(/\W/g, '\\$&');
    general = general.replaceAll(new RegExp(start + literal + end, 'g'), '*');
  }
  return general;
}

/** Makes a generated part look like any other number. A part of an argument is masked with that argument. */
export const toNumber = (part: string, args: readonly string[]): string =>
  args.some((value) => value.includes(part)) ? part : '0';

/** Replaces a listed directory by its name, and arguments, numbers and generated parts by `*`. */
function mask(text: string, args: readonly string[], vocabulary: Vocabulary): string {
  const directory = vocabulary.directories.find(({ path }) => text.includes(path));
  if (directory !== undefined) {
    const parts = text.split(directory.path).map((part) => mask(part, args, vocabulary));
    return parts.join(`<${directory.name}>`);
  }
  const replace = (part: string): string => toNumber(part, args);
  const numbered = text.replaceAll(WORD, (word) => vocabulary.replaceGenerated(word, replace));
  const general = maskArguments(numbered.replaceAll(UUIDS, replace), args, ARGUMENT);
  return general.replaceAll(WORD, (word) => word.replaceAll(NUMBERED, '*'));
}

/** The result also masks the words that the vocabulary learns later. */
export function createMask(run: Run): Generalize {
  const args = stringArguments(run);
  return (text) => mask(text, args, run.vocabulary);
}

type BuildName = (generalize: Generalize) => string;

const nameBuilders = new WeakMap<Run, Map<string, BuildName>>();

/** Returns the name that a damage of this run has under another mask. */
export const renameDamage = (name: string, run: Run, generalize: Generalize): string =>
  nameBuilders.get(run)?.get(name)?.(generalize) ?? name;

function createName(run: Run, build: BuildName): string {
  const name = build(createMask(run));
  const builders = nameBuilders.get(run) ?? new Map<string, BuildName>();
  nameBuilders.set(run, builders.set(name, build));
  return name;
}

const generalizeError = (text: string, generalize: Generalize): string =>
  generalize(text.replace(STACK, '')).replaceAll(/\s+/g, ' ').trim().slice(-NAME_LENGTH_MAX);

export const nameError = (text: string, run: Run, prefix = ''): string =>
  createName(run, (generalize) => prefix + generalizeError(text, generalize));

/** Returns an empty string unless the output is a thrown error or an HTTP error. */
export function nameRejection(output: unknown, run: Run): string {
  const error = errorOf(output);
  return error === null ? '' : nameError(error.text, run, error.prefix);
}

/** Assertions print the compared values, and often share their words, so their code tells them apart. */
export function nameAssertion(run: Run): string {
  const [firstLine = ''] = String(run.invariantError).split('\n');
  const message = firstLine.replace(/(?<= )([[{] .*[\]}]|\[\])/, '*');
  const place = run.assertion === '' ? '' : ` at ${run.assertion}`;
  return createName(run, (generalize) => generalizeError(message, generalize) + place);
}

const withoutIndices = (field: string): string => field.replaceAll(/\[\d*\]/g, '');

export const nameResult = (method: string, field: string, run: Run): string =>
  createName(run, (generalize) => WRONG_VALUE + method + generalize(withoutIndices(field)));

/** Returns the entry of `ignore` that covers a difference, and the like differences of other arguments. */
export function nameForIgnore(difference: Difference, run: Run): string {
  const { kind, source, isTable, field } = difference;
  const isWhole = kind === 'rows' || (!isTable && ['value', '(name)'].includes(field));
  const name = nameData({ ...difference, kind: 'value', field: isWhole ? '' : field }, run);
  // A key that consists of an argument would give `*`, which ignores everything.
  return name === '*' ? source : name;
}

export function nameData(difference: Difference, run: Run): string {
  const { kind, source, isTable, field, expected, actual } = difference;
  return createName(run, (generalize) => {
    const owner = isTable ? source : groupOf(generalize(source));
    if (kind === 'rows')
      return `${owner} (${Number(actual) > Number(expected) ? 'extra' : 'missing'} rows)`;
    const parts = withoutIndices(field).split('.');
    const column = isTable ? parts.shift() : '';
    return [owner, column, generalize(parts.join('.'))].filter(Boolean).join('.');
  });
}
