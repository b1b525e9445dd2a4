/**
 * Applies the `key` option, and finds the unknown columns and fields that could be the key or a part
 * of it.
 */

import type { Scalar } from '../../internal/index.ts';
import { ednToScalar } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';

/** The values that a reader has no use for in one operation or event, by name. */
export type IgnoredFields = ReadonlyMap<string, Edn>;

/** The ignored fields of each operation of a history, by the identity of its input. */
export type IgnoredByInput = Map<unknown, IgnoredFields | undefined>;

const words = (list: string): string[] => list.trim().split(/\s+/);

/** The names that describe a call, and not what it accesses. A test compares them with the manual. */
export const DESCRIPTIVE_NAMES = words(`
  latency duration elapsed took rtt delay wait time timestamp ts
  node server host hostname replica peer endpoint leader coordinator
  retry retries attempt attempts try tries redirects hops
  request_id req_id trace_id span_id correlation_id op_id operation_id call_id rpc_id msg_id
  seq sequence term epoch revision rev version lsn commit_index log_index applied_index
  bytes size consistency phase note notes comment debug stacktrace`);
export const DESCRIPTIVE_PREFIXES = words('num n total client server target request response op');
export const DESCRIPTIVE_SUFFIXES = words(
  'id name addr address count no num number s sec secs seconds ms millis us micros ns nanos',
);

const anyOf = (names: readonly string[]): string => `(?:${names.join('|').replaceAll('_', '')})`;
const DESCRIPTIVE = new RegExp(
  `^${anyOf(DESCRIPTIVE_PREFIXES)}?${anyOf(DESCRIPTIVE_NAMES)}${anyOf(DESCRIPTIVE_SUFFIXES)}?$`,
);

/** Whether a name is known to be no part of the key. A nested field is judged by its own name. */
export const isDescriptive = (name: string): boolean =>
  DESCRIPTIVE.test(
    name
      .toLowerCase()
      .replace(/^.*\./, '')
      .replace(/[µμ]/g, 'u')
      .replace(/[^\p{L}\d]/gu, ''),
  );

/** An absent field equals an empty one, because Go's `omitempty` leaves gaps in a key. */
export function fieldValue(fields: IgnoredFields | undefined, name: string): Scalar {
  return ednToScalar(fields?.get(name) ?? null) ?? '';
}

/** Joins the parts of a key such that distinct keys stay distinct. */
export const joinKey = (parts: readonly Scalar[]): string =>
  parts.map((part) => (parts.length > 1 ? String(part).replace(/[\\/]/g, '\\$&') : part)).join('/');

/** What one field has shown so far. Each collection is dropped once it has answered its question. */
interface FieldSurvey {
  /** The distinct values, until one repeats. */
  values: Set<Scalar> | null;
  /** The value for each key, until a key has two. */
  valueByKey: Map<unknown, Scalar> | null;
}

/** Finds the fields that repeat a value, and that separate operations with the same key. */
export class KeySurvey {
  /** Null for a descriptive name. */
  readonly #fields = new Map<string, FieldSurvey | null>();
  /** The key of each operation so far. */
  readonly #keys: unknown[] = [];

  add(key: unknown, fields: IgnoredFields | undefined): void {
    if (fields !== undefined)
      for (const name of fields.keys()) if (!this.#fields.has(name)) this.#start(name);
    this.#keys.push(key);
    if (this.#fields.size === 0) return;
    for (const [name, field] of this.#fields) {
      if (field === null || (field.values === null && field.valueByKey === null)) continue;
      const value = fieldValue(fields, name);
      if (field.values?.has(value)) field.values = null;
      else if (value !== '') field.values?.add(value);
      if ((field.valueByKey?.get(key) ?? value) === value) field.valueByKey?.set(key, value);
      else field.valueByKey = null;
    }
  }

  #start(name: string): void {
    if (isDescriptive(name)) return void this.#fields.set(name, null);
    this.#fields.set(name, {
      // A field named key may be one even if each object is used only once.
      values: name === 'key' ? null : new Set(),
      valueByKey: new Map(this.#keys.map((key) => [key, ''])),
    });
  }

  possibleKeys(): string[] {
    return [...this.#fields]
      .filter(([, field]) => field?.values === null && field.valueByKey === null)
      .map(([name]) => name);
  }
}
