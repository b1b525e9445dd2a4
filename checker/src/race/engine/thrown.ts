/** Captures the observable parts of a thrown value. */

import { types } from 'node:util';
import { deepCopy } from './copy.ts';
import { visibleState } from './results.ts';
import type { Method } from './values.ts';
import { hasOwnMethods, isContainer, isRecord, isReference } from './values.ts';

/** The output recorded for a call that throws. `throws` is the error converted to a string. */
export interface Thrown {
  readonly throws: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** The property is not enumerable, because a user's `model` may compare outputs with `{ throws }`. */
const FIELDS = Symbol('fields');

export const isError = (value: unknown): value is Error =>
  value instanceof Error || types.isNativeError(value);

export const textOfError = (error: unknown): string =>
  isReference(error) && !('toString' in error) ? String({}) : String(error);

export function toThrown(error: unknown, parents: readonly unknown[] = []): Thrown {
  const thrown = { throws: textOfError(error) };
  if (!isReference(error) || parents.includes(error)) return thrown;
  try {
    return Object.defineProperty(thrown, FIELDS, { value: fieldsOf(error, [...parents, error]) });
  } catch {
    // A getter that throws must not replace the call's own error.
    return thrown;
  }
}

/** Sockets, clients and other live objects are replaced by null, because they are not data. */
function fieldsOf(error: object, parents: readonly unknown[]): unknown {
  const state: Record<string, unknown> = { ...visibleState(error), ...error };
  if (isError(error))
    for (const key of ['name', 'message', 'stack', 'toString', 'toJSON']) delete state[key];
  return deepCopy(state, (value) => {
    if (isError(value)) return toThrown(value, parents);
    const isData = (isContainer(value) || isRecord(value)) && !hasOwnMethods(value);
    if (isData || value === state) return undefined;
    // A decimal, a URL or an ObjectId converts to a string.
    const json: unknown = (value as { toJSON?: Method }).toJSON?.();
    return typeof json === 'string' ? json : null;
  });
}

/** Returns the fields of the object that a call threw, or undefined for any other output. */
export const thrownFields = (output: unknown): Fields | undefined =>
  isReference(output) ? (Reflect.get(output, FIELDS) as Fields | undefined) : undefined;
