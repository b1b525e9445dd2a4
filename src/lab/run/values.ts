// Recognizes the values of a test's operations in the text of messages and files.

/** A recorded step has only the start of a longer value. */
const VALUE_MAX = 200;
export const FRESH_VALUE = /^\d+\.$/;

export function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return value === '' || value.length > VALUE_MAX ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

/** Finds a value as a whole word, so that `1.` does not match `21.`, `1.5` or an IP address. */
export function indexOfValue(text: string, value: string): number {
  const escaped = value.replace(/[^\w\s]/g, '\\$&');
  // Appended values follow each other without a separator.
  const pattern = FRESH_VALUE.test(value)
    ? `(?<!\\d)${escaped}(?=(?:\\d+\\.)*(?!\\d))`
    : `(?<!\\w)${escaped}(?!\\w)`;
  return text.search(new RegExp(pattern));
}
