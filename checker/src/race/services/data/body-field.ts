/** Reads a field of an HTTP request's body, which is either JSON or a URL-encoded form. */

import { isReference } from '../../engine/values.ts';
import { parseCell } from './store.ts';

/** A form writes the nested field `order.id` as `order[id]`. */
const withDots = (field: string): string => field.replaceAll('[', '.').replaceAll(']', '');

function readJsonField(json: object, field: string): unknown {
  let value: unknown = json;
  for (const name of field.split('.'))
    value = isReference(value) ? Reflect.get(value, name) : undefined;
  return value;
}

function readFormField(body: string, field: string): string | undefined {
  for (const [name, value] of new URLSearchParams(body)) if (withDots(name) === field) return value;
  return undefined;
}

/** Returns undefined unless the field holds a number or a string that is not empty. */
export function readBodyField(body: string, field: string): string | undefined {
  const json = parseCell(body);
  const path = withDots(field);
  const value = isReference(json) ? readJsonField(json, path) : readFormField(body, path);
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' && value !== '' ? value : undefined;
}
