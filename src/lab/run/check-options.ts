// Checks the options of the public functions. JavaScript users have no compiler to do that, and a
// misspelled option would silently weaken their test.

import { inspect } from 'node:util';
import { assertKnownOptions } from 'linlab/porcupine/internal';

/** A constraint on a value. `expected` completes the sentence "the option must be …". */
export type Rule = readonly [expected: string, isValid: (value: unknown) => boolean];

/** Names every option of `T`, with its constraint or `true` for none. */
export type OptionRules<T> = Readonly<Record<keyof T, Rule | true>>;

/** Throws a TypeError for the first option that has no entry in `rules`, or that violates its rule. */
export function checkOptions(
  owner: string,
  options: object,
  rules: Readonly<Record<string, Rule | true>>,
): void {
  assertKnownOptions(owner, options, Object.keys(rules));
  for (const [option, rule] of Object.entries(rules)) {
    const value: unknown = Reflect.get(options, option);
    if (rule === true || value === undefined) continue;
    const [expected, isValid] = rule;
    if (!isValid(value))
      throw new TypeError(`${owner}: \`${option}\` must be ${expected}, but is ${inspect(value)}`);
  }
}

export const BOOLEAN: Rule = ['true or false', (value) => typeof value === 'boolean'];

export const FUNCTION: Rule = ['a function', (value) => typeof value === 'function'];

export const POSITIVE_NUMBER: Rule = [
  'a positive number',
  (value) => typeof value === 'number' && value > 0,
];

export const POSITIVE_INTEGER: Rule = [
  'a positive integer',
  (value) => Number.isInteger(value) && Number(value) > 0,
];

export const NON_NEGATIVE_INTEGER: Rule = [
  'a non-negative integer',
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
];

export const oneOf = (choices: readonly unknown[]): Rule => [
  `one of ${choices.join(', ')}`,
  (value) => choices.includes(value),
];

export const listFrom = (choices: readonly unknown[]): Rule => [
  `a list from ${choices.join(', ')}`,
  (value) =>
    Array.isArray(value) && value.length > 0 && value.every((item) => choices.includes(item)),
];

export const orNull = ([expected, isValid]: Rule): Rule => [
  `${expected} or null`,
  (value) => value === null || isValid(value),
];
