/** Lists the secrets whose values this process knows, and the forms in which a program may send them. */

import { isSecretSetting, mayNameSecret, tokensInPath, valuesInContext } from './recognize.ts';
import { isPlainData } from './strings.ts';

export interface Secret {
  /**
   * The environment variable that has this value, or a part of one, such as `DATABASE_URL.1`. Null if
   * the value comes from elsewhere, so that another process cannot look it up.
   */
  readonly name: string | null;
  readonly value: string;
}

const escapeJson = (text: string): string => JSON.stringify(text).slice(1, -1);

export const ENCODINGS: Readonly<Record<string, (value: string) => string>> = {
  '': String,
  // The conversion replaces lone surrogates, which cannot be encoded.
  url: (value) => encodeURIComponent(Buffer.from(value).toString()),
  form: (value) => new URLSearchParams({ '': value }).toString().slice(1),
  json: escapeJson,
  json2: (value) => escapeJson(escapeJson(value)),
  sql: (value) => value.replaceAll("'", "''"),
  backslash: (value) => value.replaceAll(/['"\\]/g, '\\$&'),
  hex: (value) => Buffer.from(value).toString('hex'),
};

/** Returns the Base64 digits that depend only on the value, for each of its three possible offsets. */
export function base64FormsOf(value: string): string[] {
  return [0, 1, 2].map((offset) => {
    const bytes = Buffer.concat([Buffer.alloc(offset), Buffer.from(value)]);
    const start = Math.ceil((4 * offset) / 3);
    const end = Math.floor((4 * bytes.length) / 3);
    return bytes.toString('base64').slice(start, end);
  });
}

function decodeUrlPart(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns the secrets inside a value, such as the password of a URL, both decoded and as written. */
const partsOf = (name: string, value: string): string[] =>
  [...valuesInContext(value), ...tokensInPath(name, value)].flatMap((part) => [
    decodeUrlPart(part),
    part,
  ]);

function secretsOf(name: string, value: string): Secret[] {
  const parts = partsOf(name, value).map((part, index) => ({
    name: `${name}.${index + 1}`,
    value: part,
  }));
  return value !== '' && isSecretSetting(name, value) ? [{ name, value }, ...parts] : parts;
}

/** Returns this machine's value of a named secret. A file cannot ask for any other variable. */
export function lookUp(name: string): string | undefined {
  const [variable = '', part] = name.split('.');
  const value = process.env[variable] ?? '';
  if (part !== undefined) return partsOf(variable, value)[Number(part) - 1];
  return mayNameSecret(variable) && value !== '' ? value : undefined;
}

/** A definition may generate a new password for every start. */
const REMEMBERED_MAX = 200;
const remembered = new Set<string>();
/** A request's template, as in `{ password: '{value}' }`, is no secret. */
const TEMPLATE = /^\{[\w.]+\}$/;

function valuesIn(settings: unknown, name: string, depth: number): string[] {
  if (typeof settings === 'string') return secretsOf(name, settings).map(({ value }) => value);
  if (!isPlainData(settings) || depth === 0) return [];
  // A flag and its value are separate arguments.
  if (Array.isArray(settings))
    return partsOf(name, settings.filter((each) => typeof each === 'string').join(' '));
  return Object.entries(settings).flatMap(([key, each]) => valuesIn(each, key, depth - 1));
}

/** Finds the secrets in a command, a URL or an object of settings, and masks them from now on. */
export const rememberSecrets = (settings: unknown): void =>
  rememberValues(valuesIn(settings, '', 6).filter((value) => !TEMPLATE.test(value)));

/** Lists the secrets that are not in the environment, for `rememberValues` in another process. */
export const rememberedValues = (): string[] => [...remembered];

export function rememberValues(values: readonly string[]): void {
  for (const value of values) {
    remembered.delete(value);
    remembered.add(value);
  }
  for (const oldest of remembered) if (remembered.size > REMEMBERED_MAX) remembered.delete(oldest);
}

let latest: { readonly key: string; readonly secrets: readonly Secret[] } | undefined;

/** Returns the same array for as long as the environment and the remembered secrets are unchanged. */
export function knownSecrets(): readonly Secret[] {
  const variables = Object.entries(process.env);
  const key = [variables, [...remembered]].join('\0');
  if (latest?.key === key) return latest.secrets;
  const secrets = [
    ...variables
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .flatMap(([name, value = '']) =>
        secretsOf(name, value).map((each) => (/^\w+$/.test(name) ? each : { ...each, name: null })),
      ),
    ...[...remembered].map((value) => ({ name: null, value })),
  ];
  latest = { key, secrets };
  return secrets;
}
