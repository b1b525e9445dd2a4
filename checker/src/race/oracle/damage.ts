/**
 * Names the damage of a failure: a table and column, an assertion, an error or a field of a result.
 * A name leaves out arguments and numbers, so that it is the same for every seed.
 */

import { deepCopy } from '../engine/copy.ts';
import type { Run } from '../engine/run.ts';
import { isContainer } from '../engine/values.ts';
import { errorOf } from '../libraries/service-results.ts';
import type { RaceFinding } from '../types.ts';
import type { Difference } from './difference.ts';
import { groupOf } from './stored-data.ts';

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
const STACK = /(?: {4}|&nbsp;)at [^]*/;

/** Replaces the run's string arguments, and every word with a digit, by `*`. */
function generalize(text: string, { history }: Run): string {
  const strings = new Set<string>();
  const args = history.map(({ input }) => (input?.resolved ?? input?.plannedCall.call)?.slice(1));
  deepCopy(args, (part) => {
    if (!isContainer(part)) return part;
    for (const value of Object.values(part))
      if (typeof value === 'string' && value.trim() && text.includes(value)) strings.add(value);
    return undefined;
  });
  let general = text;
  for (const value of [...strings].sort((a, b) => b.length - a.length)) {
    const literal = value.slice(0, NAME_LENGTH_MAX).replaceAll(/\W/g, '\\$&');
    general = general.replaceAll(new RegExp(`(?<![a-zA-Z])${literal}(?![a-zA-Z])`, 'g'), '*');
  }
  return general.replaceAll(/[\w-]+/g, (word) => (/\d/.test(word) ? '*' : word));
}

export const nameError = (text: string, run: Run): string =>
  generalize(text.replace(STACK, ''), run).replaceAll(/\s+/g, ' ').trim().slice(-NAME_LENGTH_MAX);

/** Returns an empty string unless the output is a thrown error or an HTTP error. */
export function nameRejection(output: unknown, run: Run): string {
  const error = errorOf(output);
  return error === null ? '' : error.prefix + nameError(error.text, run);
}

/** Assertions print the compared values, and often share their words, so their code tells them apart. */
export function nameAssertion(run: Run): string {
  const [firstLine = ''] = String(run.invariantError).split('\n');
  const message = nameError(firstLine.replace(/(?<= )([[{] .*[\]}]|\[\])/, '*'), run);
  return run.assertion === '' ? message : `${message} at ${run.assertion}`;
}

const withoutIndices = (field: string): string => field.replaceAll(/\[\d*\]/g, '');

export const nameResult = (method: string, field: string, run: Run): string =>
  WRONG_VALUE + method + (field && generalize(withoutIndices(field), run));

export function nameData(difference: Difference, run: Run): string {
  const { kind, source, isTable, field, expected, actual } = difference;
  const owner = isTable ? source : groupOf(generalize(source, run));
  if (kind === 'rows')
    return `${owner} (${Number(actual) > Number(expected) ? 'extra' : 'missing'} rows)`;
  const parts = withoutIndices(field).split('.');
  const column = isTable ? parts.shift() : '';
  return [owner, column, generalize(parts.join('.'), run)].filter(Boolean).join('.');
}
