/**
 * Finds the ignored columns and fields that could be the key of a history that has none. Readers
 * return such a history as one object, with a warning.
 */

import type { Scalar } from '../../internal/index.ts';
import { ednToScalar } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import type { FormatName, HistoryFile } from '../history-file.ts';

/** The values that a reader ignores in one operation or event, by name. */
export type IgnoredFields = ReadonlyMap<string, Edn>;

/** The ignored fields of each operation of a history, by the identity of its input. */
export type IgnoredByInput = Map<unknown, IgnoredFields | undefined>;

/** An absent field equals an empty one, because Go's `omitempty` leaves gaps in a key. */
export function fieldValue(fields: IgnoredFields | undefined, name: string): Scalar {
  return ednToScalar(fields?.get(name) ?? null) ?? '';
}

/** Collects the fields in which some operation differs from the first one. */
export class KeySurvey {
  readonly #names = new Set<string>();
  #first: IgnoredFields | undefined;

  add(fields: IgnoredFields | undefined): void {
    const first = (this.#first ??= fields ?? new Map<string, Edn>());
    const compare = (_: Edn, name: string): void => {
      if (this.#names.has(name)) return;
      if (fieldValue(fields, name) !== fieldValue(first, name)) this.#names.add(name);
    };
    first.forEach(compare);
    fields?.forEach(compare);
  }

  possibleKeys(): string[] {
    return [...this.#names];
  }
}

const hasColumns = (format: FormatName): boolean => format === 'table' || format === 'lin-hist';

function keyRemedy({ format, model }: HistoryFile, names: readonly string[]): string {
  const hasKey = names.includes('key');
  const rename = names.length > 1 ? 'give the key one field named key' : 'rename it to key';
  if (hasColumns(format)) return hasKey ? 'use --independent' : rename;
  // In events, only the kv model reads a key field.
  if (model !== 'register' && model !== 'cas-register')
    return 'record each value as a [key value] pair';
  return hasKey ? 'choose the kv model' : `${rename} and use the kv model`;
}

/** Completes a sentence that ends in "whether", and adds the remedy for each answer. */
export function describeKeyQuestion(history: HistoryFile, names: readonly string[]): string {
  const singular = hasColumns(history.format) ? 'column' : 'field';
  const noun = names.length > 1 ? `${singular}s` : singular;
  const quoted = names.map((name) => JSON.stringify(name.slice(0, 40))).join(', ');
  const verb = names.length > 1 ? 'name' : 'names';
  const otherwise = history.format === 'linlab' ? `remove the ${noun}` : 'use --no-independent';
  return `the ${noun} ${quoted} ${verb} separate objects. If so, ${keyRemedy(history, names)}. If the history has one object, ${otherwise}.`;
}

/** Returns the warning for a history with possible keys, or no warning. */
export function possibleKeyWarnings(history: HistoryFile): string[] {
  if (history.possibleKeys === undefined) return [];
  const question = describeKeyQuestion(history, history.possibleKeys);
  return [`the history was read as one object, but the file does not state whether ${question}`];
}
