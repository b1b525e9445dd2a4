// Parses and formats JSON without rounding 64-bit integers. An integer that a double cannot hold
// becomes a string with a private-use prefix, so it survives in histories and between processes.

const PREFIX = '\uE000';

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const PREFIXED_INTEGER = /"\uE000(-?\d+)"/g;

const isLargeInteger = (token: string): boolean =>
  /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));

/** Throws a SyntaxError if the text is not JSON. */
export function parseJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const protect = (token: string): string =>
    isLargeInteger(token) ? `"${PREFIX}${token}"` : token;
  return JSON.parse(text.replace(STRING_OR_NUMBER, protect));
}

export function formatJson(
  value: unknown,
  replacer?: (name: string, value: unknown) => unknown,
): string {
  const text = JSON.stringify(value ?? null, replacer);
  return text.includes(PREFIX) ? text.replace(PREFIXED_INTEGER, '$1') : text;
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const sortFields = (_: string, value: unknown): unknown =>
  isObject(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/** Returns the same text for values that differ only in the order of their fields. */
export const canonicalJson = (value: unknown): string =>
  typeof value === 'object' ? formatJson(value, sortFields) : formatJson(value);

/** An integer from `parseJson`. */
export type JsonInteger = number | string;

export const isInteger = (value: unknown): value is JsonInteger =>
  Number.isInteger(value) || (typeof value === 'string' && /^\uE000-?\d+$/.test(value));

export const toBigInt = (value: JsonInteger): bigint =>
  BigInt(typeof value === 'string' ? value.slice(PREFIX.length) : value);

export const fromBigInt = (value: bigint): JsonInteger =>
  Number.isSafeInteger(Number(value)) ? Number(value) : PREFIX + String(value);
