/** Short descriptions of values for failure reports. */

import { types } from 'node:util';
import { className, isPlain, unwrap } from './values.ts';

/** The maximum length of a formatted value, in characters. */
const MAX_LENGTH = 60;

/** Formats a value for display, quoting strings and truncating long output. */
export function formatValue(value: unknown): string {
  const text = stringify(unwrap(value));
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH - 1)}…` : text;
}

function stringify(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value.slice(0, MAX_LENGTH));
    case 'bigint':
      return `${value}n`;
    case 'function':
      return value.name === '' ? '(…) => …' : value.name;
    case 'object':
      return value === null ? 'null' : stringifyObject(value);
    case 'boolean':
    case 'number':
    case 'symbol':
    case 'undefined':
      return String(value);
  }
}

function stringifyObject(value: object): string {
  if (value instanceof Error || types.isNativeError(value)) return String(value);
  if (types.isDate(value))
    return Number.isNaN(value.getTime()) ? 'Invalid Date' : value.toISOString();
  if (types.isMap(value))
    return `Map {${[...value].map((entry) => entry.map(formatValue).join(' => ')).join(', ')}}`;
  if (types.isSet(value)) return `Set {${[...value].map(formatValue).join(', ')}}`;
  if (!Array.isArray(value) && !isPlain(value)) return className(value);
  try {
    const text = JSON.stringify(value, (_, field: unknown) => {
      if (typeof field === 'string') return field.slice(0, MAX_LENGTH);
      return typeof field === 'bigint' ? `${field}n` : field;
    });
    return text ?? '{}';
  } catch {
    return Array.isArray(value) ? '[…]' : '{…}';
  }
}
