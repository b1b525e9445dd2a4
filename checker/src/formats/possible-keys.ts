/**
 * Finds the ignored columns and fields that could be the key of a history that has none. Readers
 * return such a history as one object, and `reviewVerdict` checks the other readings.
 */

import { ednToScalar } from './edn.ts';
import type { Edn } from './edn.ts';
import type { HistoryFile } from './history-file.ts';

/** The values that a reader ignores in one operation or event, by name. */
export type IgnoredFields = ReadonlyMap<string, Edn>;

interface Usage {
  readonly values: Set<unknown>;
  /** The names of the completed operations that have the field. */
  readonly operationNames: Set<string>;
  count: number;
}

/** Collects how the operations of a history use its ignored fields. */
export class KeySurvey {
  readonly #usages = new Map<string, Usage>();
  #total = 0;

  add(fields: IgnoredFields | undefined, f: string, isCompleted: boolean): void {
    this.#total++;
    fields?.forEach((value, name) => {
      if (value === null || value === '') return;
      const usage = this.#usages.get(name) ?? {
        values: new Set(),
        operationNames: new Set(),
        count: 0,
      };
      this.#usages.set(name, usage);
      usage.values.add(ednToScalar(value));
      usage.count++;
      if (isCompleted) usage.operationNames.add(f);
    });
  }

  /**
   * Returns the fields that divide the operations into groups. A key may have gaps, as Go's
   * `omitempty` leaves them, but it is not confined to failures or to one kind of operation. A
   * field without a repeated value identifies operations, unless it is the format's own `key`.
   */
  possibleKeys(): string[] {
    return [...this.#usages]
      .filter(
        ([name, { values, operationNames, count }]) =>
          (values.size < count || name === 'key') &&
          (count === this.#total ? values : operationNames).size > 1,
      )
      .map(([name]) => name);
  }
}

/** Returns the key that the fields `names` form together. */
export function joinKey(fields: IgnoredFields | undefined, names: readonly string[]): string {
  return JSON.stringify(names.map((name) => ednToScalar(fields?.get(name) ?? '')));
}

/** Yields every combination of `size` names. */
function* combinations(names: readonly string[], size: number): Generator<string[]> {
  if (size === 0) return yield [];
  for (const [index, name] of names.entries())
    for (const rest of combinations(names.slice(index + 1), size - 1)) yield [name, ...rest];
}

/** Yields each set of fields that could form the key, starting with single fields. */
export function* keyReadings(names: readonly string[]): Generator<string[]> {
  for (let size = 1; size <= names.length; size++) yield* combinations(names, size);
}

function keyRemedy({ format, model }: HistoryFile, names: readonly string[]): string {
  const verb = names.length > 1 ? 'join them into one named' : 'rename it to';
  if (format === 'lin-hist') return names[0] === 'key' ? 'use --independent' : `${verb} key`;
  // In events, only the kv model reads a key field.
  if (model !== 'register' && model !== 'cas-register')
    return 'record each value as a [key value] pair';
  return names.includes('key') ? 'choose the kv model' : `${verb} key and use the kv model`;
}

/** Completes a sentence that ends in "whether", and adds the remedy for each answer. */
export function describeKeyQuestion(history: HistoryFile, names: readonly string[]): string {
  const noun = history.format === 'lin-hist' ? 'column' : 'field';
  const quoted = names.slice(0, 8).map((name) => JSON.stringify(name.slice(0, 40)));
  const subject =
    names.length > 1 ? `${noun}s ${quoted.join(', ')} name` : `${noun} ${quoted[0]} names`;
  const otherwise = history.format === 'linlab' ? `remove the ${noun}` : 'use --no-independent';
  return `the ${subject} separate objects. If so, ${keyRemedy(history, names)}. If the history has one object, ${otherwise}.`;
}
