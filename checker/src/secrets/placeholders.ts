/**
 * Replaces the secrets in data that a program reads again. Each secret gets a placeholder of its own,
 * such as `***STORE_TOKEN***` or `***STORE_TOKEN:url***`, so different strings stay different.
 */

import type { Secret } from './known.ts';
import { base64FormsOf, ENCODINGS, knownSecrets, lookUp } from './known.ts';
import { isDistinctive, MASK, mayNameSecret, valuesInContext } from './recognize.ts';
import { escapePattern, keepTag, mapStrings } from './strings.ts';

const PLACEHOLDER = /\*{3}([A-Za-z_]\w*(?:\.\d+)?)(?::([a-z\d]+))?\*{3}/g;
const NUMBERED_PLACEHOLDER = /\*{3}(\d+)(?::[a-z\d]+)?\*{3}/g;
const BASE64 = /[A-Za-z\d+/]{8,}={0,2}/g;

type Replace = (text: string) => string;

/** Applies `replace` to the text inside each Base64 word, as in the header of Basic authentication. */
const replaceInBase64 = (text: string, replace: Replace): string =>
  text.replaceAll(BASE64, (word) => {
    const decoded = Buffer.from(word, 'base64').toString();
    const isText = Buffer.from(decoded).toString('base64') === word;
    return isText ? Buffer.from(replace(decoded)).toString('base64') : word;
  });

function createReplacer(secrets: readonly Secret[]): Replace {
  const placeholders = new Map<string, string>();
  for (const [encoding, encode] of Object.entries(ENCODINGS))
    for (const { name, value } of secrets)
      if (!placeholders.has(encode(value)))
        placeholders.set(encode(value), `${MASK}${name}${encoding && `:${encoding}`}${MASK}`);
  const patterns = [...placeholders.keys()]
    .sort((left, right) => right.length - left.length)
    .map(escapePattern);
  // Even a short secret is replaced inside a word, so a value that was appended to keeps its start.
  const pattern = new RegExp(patterns.join('|'), 'g');
  const replace: Replace = (text) =>
    text.replaceAll(pattern, (form) => placeholders.get(form) ?? '');
  const base64 = secrets.flatMap(({ value }) => base64FormsOf(value));
  return (text) =>
    replace(base64.some((form) => text.includes(form)) ? replaceInBase64(text, replace) : text);
}

const replaceAll = <T>(data: T, secrets: readonly Secret[]): T =>
  secrets.length === 0 ? data : mapStrings(data, createReplacer(secrets), keepTag);

const distinctiveSecrets = (): Secret[] =>
  knownSecrets().filter(({ value }) => isDistinctive(value));

/** Replaces the secrets of the environment in the input of a replay. `restoreSecrets` undoes this. */
export function withPlaceholders<T>(input: T): T {
  const named = distinctiveSecrets().filter(({ name }) => name !== null);
  return replaceAll(input, named);
}

/** Lists the distinct strings, because many reads may return the same large value. */
function stringsIn(data: unknown): string[] {
  const strings = new Set<string>();
  const collect = (text: string): string => {
    strings.add(text);
    return text;
  };
  // A field is a context too, as in `{ apiKey: '…' }`.
  mapStrings(data, collect, (key, value) => {
    if (typeof value === 'string') strings.add(`${key}:"${value}"`);
  });
  return [...strings];
}

/**
 * Replaces all secrets in the results of a run. Those that are not in the environment get numbers.
 * Values that come from the run's `input` are test data, which stays as it is there.
 */
export function withNumberedPlaceholders<T>(results: T, input: unknown): T {
  const strings = stringsIn(results);
  const given = stringsIn(input).join('\n');
  const givenValues = valuesInContext(given);
  // A value that clients have appended to must not look unrelated to its start.
  const isTestData = (value: string): boolean =>
    given.includes(value) || givenValues.some((each) => value.startsWith(each));
  const known = distinctiveSecrets();
  const others = new Set([
    ...known.flatMap(({ name, value }) => (name === null ? [value] : [])),
    ...strings.flatMap(valuesInContext).filter(isDistinctive),
  ]);
  let number = 0;
  for (const text of strings.filter((text) => text.includes(MASK)))
    for (const [, used] of text.matchAll(NUMBERED_PLACEHOLDER))
      number = Math.max(number, Number(used));
  return replaceAll(results, [
    ...known.filter(({ name }) => name !== null),
    ...[...others]
      .filter((value) => !isTestData(value))
      .map((value) => ({ name: String(++number), value })),
  ]);
}

const replacePlaceholders = <T>(input: T, replace: Replace): T =>
  mapStrings(input, (text) => replace(replaceInBase64(text, replace)));

/** Puts this machine's secrets in place of their placeholders. One without a value stays as it is. */
export const restoreSecrets = <T>(input: T): T =>
  replacePlaceholders(input, (text) =>
    text.replaceAll(PLACEHOLDER, (placeholder, name: string, encoding: string = '') => {
      const value = lookUp(name);
      const encode = Object.hasOwn(ENCODINGS, encoding) ? ENCODINGS[encoding] : undefined;
      return value === undefined || encode === undefined ? placeholder : encode(value);
    }),
  );

/** Says why a pass of this input proves nothing, or returns null if it lacks no secret. */
export function describeMissingSecrets(input: unknown): string | null {
  const variables = new Set<string>();
  replacePlaceholders(input, (text) => {
    for (const [, name = ''] of text.matchAll(PLACEHOLDER))
      if (isSecretName(name)) variables.add(name.replace(/\.\d+$/, ''));
    return text;
  });
  if (variables.size === 0) return null;
  return `the saved calls need a secret from the environment. Set ${[...variables].join(' and ')}`;
}

/** Test data can look like a placeholder, as `***bold***` does. */
const isSecretName = (name: string): boolean => name.includes('.') || mayNameSecret(name);
