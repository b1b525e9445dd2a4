/** Puts a difference in results or stored data into words. */

import { formatValue } from '../engine/format-value.ts';
import { className, isReference } from '../engine/values.ts';
import type { Difference } from '../oracle/difference.ts';

const COUNTS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];

const inWords = (count: unknown): string => COUNTS[Number(count)] ?? String(count);

const KEYS_SHOWN = 3;
const PREVIEW_LENGTH = 36;

/** Returns whether `formatValue` shows only the start or the class of a value. */
export const isOpaque = (value: unknown): boolean =>
  formatValue(value).endsWith('…') ||
  (isReference(value) && formatValue(value) === className(value));

/** Like `describeValue`, but shows the first fields of an object with their values. */
export function previewValue(value: unknown): string {
  if (!isOpaque(value) || !isReference(value) || Array.isArray(value)) return describeValue(value);
  const fields = Object.entries(value).map(([key, field]) => `${key}: ${describeValue(field)}`);
  const shown = fields.filter(
    (_, at) => at === 0 || fields.slice(0, at + 1).join().length <= PREVIEW_LENGTH,
  );
  return fields.length === 0
    ? describeValue(value)
    : `{${shown.join(', ')}${shown.length < fields.length ? ', …' : ''}}`;
}

/** Formats a short value as JSON, and describes a long one, because cut-off JSON hides more than it shows. */
export function describeValue(value: unknown): string {
  const text = formatValue(value);
  if (!isOpaque(value)) return text;
  if (typeof value === 'string') return `${text}"`;
  if (Array.isArray(value))
    return `a list of ${inWords(value.length)} ${value.length === 1 ? 'item' : 'items'}`;
  const keys = Object.keys(Object(value));
  if (keys.length === 0) return text;
  const { status } = value as { status?: unknown };
  if (typeof status === 'number') return `status ${status}`;
  return `{${keys.slice(0, KEYS_SHOWN).join(', ')}${keys.length > KEYS_SHOWN ? ', …' : ''}}`;
}

/** A server sends numbers as text. */
const formatCell = (value: unknown): string => describeValue(value).replace(/^"(-?[\d.]+)"$/, '$1');

export function describeDifference({ kind, source, field, expected, actual }: Difference): string {
  const name = `\`${source}${/^(\[|$)/.test(field) ? '' : '.'}${field}\``;
  switch (kind) {
    case 'rows':
    case 'length': {
      const [noun, preposition] =
        kind === 'length'
          ? ['item', 'in']
          : /^[A-Z]+ [/*]/.test(source)
            ? ['request', 'to']
            : ['row', 'in'];
      return `${inWords(actual)} ${noun}${actual === 1 ? '' : 's'} ${preposition} ${name}, expected ${expected === 0 ? 'none' : inWords(expected)}`;
    }
    case 'order':
      return `the items of ${name} are in another order`;
    case 'identity':
      return `${name} has a duplicate ID, or two IDs where there should be one`;
    case 'amount':
      return `${name} changes by ${String(actual)}, expected ${String(expected)}`;
    case 'value':
      return `${name} is ${formatCell(actual)}, expected ${formatCell(expected)}`;
  }
}
