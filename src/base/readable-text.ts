// Separates text from binary data that was decoded as UTF-8.

const BINARY = /(?:(?!\s)[\p{Cc}\uFFFD])+/u;
/** Binary data rarely contains a word, a generated value or a field of JSON by chance. */
const READABLE = /\p{L}\p{Ll}{2}|[A-Z]{4}|\d\.|":/u;

/** Returns text unchanged, and only the readable parts of binary data. */
export function readableText(text: string): string {
  const parts = text.split(BINARY);
  return parts.length === 1 ? text : parts.filter((part) => READABLE.test(part)).join(' ');
}
