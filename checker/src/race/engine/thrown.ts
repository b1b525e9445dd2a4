/** Captures what a caller can observe of a thrown value. */

import { types } from 'node:util';
import { deepCopy } from './copy.ts';
import { visibleState } from './results.ts';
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

/** Sockets, clients and other live objects are replaced by null, because they are not data. */
export function toThrown(error: unknown, parents: readonly unknown[] = []): Thrown {
  const thrown = { throws: textOfError(error) };
  if (!isReference(error) || parents.includes(error)) return thrown;
  const state: Record<string, unknown> = { ...visibleState(error), ...error };
  if (isError(error))
    for (const key of ['name', 'message', 'stack', 'toString', 'toJSON']) delete state[key];
  const fields = deepCopy(state, (value) => {
    if (isError(value)) return toThrown(value, [...parents, error]);
    const isData = (isContainer(value) || isRecord(value)) && !hasOwnMethods(value);
    return isData || value === state ? undefined : null;
  });
  return Object.defineProperty(thrown, FIELDS, { value: fields });
}

/** Returns the fields of the object that a call threw, or undefined for any other output. */
export const thrownFields = (output: unknown): Fields | undefined =>
  isReference(output) ? (Reflect.get(output, FIELDS) as Fields | undefined) : undefined;
