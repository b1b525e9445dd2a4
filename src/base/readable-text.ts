// Separates text from binary data that was decoded as UTF-8.

const BINARY = /(?:(?!\s)[\p{Cc}\uFFFD])+/u;
/** Random bytes rarely form a word, a generated value or a JSON field. */
const READABLE = /\p{L}\p{Ll}{2}|[A-Z]{4}|\d\.|":/u;

/** Returns text unchanged, and only the readable parts of binary data. */
export function readableText(text: string): string {
  const parts = text.split(BINARY);
  return parts.length === 1 ? text : parts.filter((part) => READABLE.test(part)).join(' ');
}
