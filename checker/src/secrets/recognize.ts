/** Guesses which values are secrets, from the name of a setting or from the text around a value. */

export const MASK = '***';

/** The start and the exclusive end of a part of a text. */
export type Span = readonly [start: number, end: number];

const SECRET_NAME =
  /(?:pass(?:word|wd|phrase)|secret|token|credentials?|(?:api|access|secret|private)_?key|(?:^|_)(?:pass|auth|authorization|pat)|_pwd)$/;
/** These words also name ordinary settings, such as `SORT_KEY` and `TOKEN_COUNT`. */
const AMBIGUOUS_NAME = /password|secret|token|credential|(?:^|_)(?:keys?|auth|salt|cookie)(?:_|$)/;
const LOCATION_NAME = /_(?:file|path|dir|url|uri|name|id|prefix)$/;
const LOCATION = /^(?:[.~]+\/|\/[A-Za-z][a-z_.-]*\/|[A-Z]:\\|[a-z][\w+.-]*:\/\/)/;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

const toSnakeCase = (name: string): string =>
  name
    .replaceAll(/(?<=[a-z])(?=[A-Z])|[.-]/g, '_')
    .toLowerCase()
    .replace(/_\d+$/, '');

/** Tells a generated value from a word, a number or a name in snake case. */
export const isMixed = (text: string): boolean =>
  /[a-z][A-Z]/.test(text) || (/\d/.test(text) && /[a-z]/i.test(text));

const isRandom = (text: string): boolean =>
  text.length >= 16 && (text.match(/[a-z\d+/]{8,}/gi) ?? []).some(isMixed);

/** Whether a value is unlikely to occur by chance, unlike `test`, `true` or `3000`. */
export const isDistinctive = (value: string): boolean =>
  value.length >= 6 && !/^(?:[A-Za-z][a-z]{0,8}|[A-Z]{1,9}|[\d.]{1,11})$/.test(value);

/** Whether a setting with this name can be a secret. */
export function mayNameSecret(name: string): boolean {
  const words = toSnakeCase(name);
  return SECRET_NAME.test(words) || (AMBIGUOUS_NAME.test(words) && !LOCATION_NAME.test(words));
}

/** Whether the whole value of a setting is a secret. */
export const isSecretSetting = (name: string, value: string): boolean =>
  mayNameSecret(name) &&
  !LOCATION.test(value) &&
  (SECRET_NAME.test(toSnakeCase(name)) || isRandom(value));

const PASSWORD = 'pass(?:word|wd|phrase)|requirepass|masterauth';
const FIELD = `(?:${PASSWORD}|secret|authorization|(?:api|access|secret|private)[_-]?key|(?:access|api|auth|bearer|private|refresh|session)[_-]?token)`;
const QUOTE = String.raw`\\{0,3}["']`;
/** A `$` or a brace starts a placeholder in source code. */
const VALUE = String.raw`(?![=>{[…]|\$[{(])([^\s&;,"'\`\\()<>{}]+)`;

/** Shortening may have cut the password off. */
const URL_PASSWORD =
  /:\/\/[^\s/:@"'[]{0,256}:(?!\d+[?#"'\\…]|\$[{(]|\$[A-Z_]+@)([^\s/@]{1,512}(?:@[^\s/@"',]{1,64}){0,3}(?=@)|[^\s/@\d][^\s/@]{0,512}(?=…))/g;

export const hasUrlPassword = (text: string): boolean =>
  [...text.matchAll(URL_PASSWORD)].some(([, password]) => !password?.startsWith(MASK));

/** The only group of each pattern is the value. Its end must be the end of the match. */
const CONTEXTS: readonly (readonly [RegExp, (value: string) => boolean])[] = [
  [URL_PASSWORD, Boolean],
  [/:\/\/([\w-]{16,512})(?=:?@)/g, isRandom],
  [/\b(?:Bearer|Basic) ([\w+/.~=-]{8,})/g, isMixed],
  [new RegExp(`${FIELD}=${VALUE}`, 'gi'), Boolean],
  [
    new RegExp(String.raw`--(?!no-)[\w-]{0,30}?(?:${FIELD}|token)[ =]['"]?(?!-)${VALUE}`, 'gi'),
    Boolean,
  ],
  [
    new RegExp(`${FIELD}(?:${QUOTE})? ?[:=] ?${QUOTE}${VALUE}`, 'gi'),
    (value) => value.length >= 6 && (isMixed(value) || value.length >= 16),
  ],
  [
    new RegExp(`${FIELD}: ?${VALUE}`, 'gi'),
    (value) => value.length >= 8 && /\d/.test(value) && isMixed(value),
  ],
  // A lock's fencing token is a number or a UUID.
  [
    new RegExp(`(?:token|[?&](?:auth|sig|signature))=${VALUE}`, 'gi'),
    (value) => isRandom(value) && !UUID.test(value),
  ],
  [
    new RegExp(String.raw`cookie(?:${QUOTE})?: ?(?:${QUOTE})?([\w.-]+=[^"'\\\r\n]+)`, 'gi'),
    Boolean,
  ],
  [/PRIVATE KEY-----(?:\s|\\+n)+([\w+/=][\w+/=\s\\]+)/g, isRandom],
  [/cookie\(["'][\w.-]+["'], ?["']([^\s"'\\]+)/gi, isMixed],
];

/** Returns the segments of a URL's path that grant access, as the last one of a webhook does. */
export function tokensInPath(name: string, value: string): string[] {
  const [, path = ''] = /^(?:http|ws)s?:\/\/[^/]*(\/[^?#]*)/.exec(value) ?? [];
  const isWebhook = /hook/i.test(name + value);
  // Elsewhere, a hexadecimal segment is more likely a commit or an ID.
  const isToken = (segment: string): boolean =>
    isWebhook || [/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(segment));
  return path.split('/').filter((segment) => isRandom(segment) && isToken(segment));
}

/** Every name that `isSecretField` accepts has one of these parts. */
const NAME_PART = String.raw`pass|secret|key|token|auth|cookie|credential|salt|pwd|pat(?![a-z])`;
/** The groups are the name, a value in quotes, and a value without quotes. */
const NAMED_VALUE = new RegExp(
  String.raw`(?<![\w*-])(?=[\w-]{0,48}?(?:${NAME_PART}|hook))([\w-]{1,64})(?:${QUOTE})? ?(?:=>|[:=]) ?(?:${QUOTE}(?=(?![{…]|\$[{(])([^\s"'\\]+))|(?=${VALUE}))`,
  'gi',
);

/** Applies the rule for settings to a field in a text, where keys and tokens are often test data. */
function isSecretField(name: string, value: string, isQuoted: boolean): boolean {
  // Without quotes, a value may be an expression in source code.
  const isLiteral = isQuoted
    ? isMixed(value) || value.length >= 16
    : /\d/.test(value) && isMixed(value);
  if (value.length < 6 || !isLiteral || /^keys?$/i.test(name)) return false;
  const isVariable = !/[a-z]/.test(name);
  const mayBeData = !isVariable && /(?:key|token)s?$/i.test(name);
  return isSecretSetting(name, value) && (!mayBeData || (isRandom(value) && !UUID.test(value)));
}

const findInFields = (text: string): Span[] =>
  [...text.matchAll(NAMED_VALUE)].flatMap((match) => {
    const { 1: name = '', 2: quoted, 3: bare = '' } = match;
    const value = quoted ?? bare;
    const isSecret = isSecretField(name, value, quoted !== undefined);
    return (isSecret ? [value] : tokensInPath(name, value)).map((secret): Span => {
      const start = match.index + match[0].length + value.indexOf(secret);
      return [start, start + secret.length];
    });
  });

/** Most texts have none of these, and need no further search. */
const HINT = new RegExp(`://|bearer|basic|sig|${NAME_PART}`, 'i');

/** Finds the values that their context marks as secrets, except those that are already masked. */
export function findInContext(text: string): Span[] {
  if (!HINT.test(text)) return [];
  const spans = CONTEXTS.flatMap(([pattern, isSecret]) =>
    [...text.matchAll(pattern)].flatMap(({ 0: match, 1: value = '', index }): Span[] => {
      const end = index + match.length;
      return isSecret(value) ? [[end - value.length, end]] : [];
    }),
  );
  return [...spans, ...findInFields(text)].filter(([start]) => !text.startsWith(MASK, start));
}

export const valuesInContext = (text: string): string[] =>
  findInContext(text).map((span) => text.slice(...span));
