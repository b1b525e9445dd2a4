/** Interprets the numbers that the updates of a counter return. */

import { checkOperations } from '../../index.ts';
import type { HistoryOf } from '../history-file.ts';
import { toCheckable } from '../verdict/rounding.ts';
import type { ResultMeaning, UpdateInput } from './result-model.ts';

type Counter = HistoryOf<'counter'>;

/** Maps the index of an update to the number that it returned. */
export type Totals = ReadonlyMap<number, number>;

/** Gives each update its new total as the output. With `ignored`, no update has an output. */
export function withTotals(
  history: Counter,
  totals: Totals,
  meaning: ResultMeaning | 'ignored',
): Counter {
  const operations = history.operations.map((operation, id) => {
    const total = totals.get(id);
    if (total === undefined || operation.input.kind !== 'add') return operation;
    const output = meaning === 'old' ? total + operation.input.amount : total;
    return { ...operation, output: meaning === 'ignored' ? null : output };
  });
  const text = 'assumption: updates return the old total, and are shown with the new one';
  const notes = meaning === 'old' ? [...history.notes, { count: 1, text }] : history.notes;
  return { ...history, operations, notes };
}

/** A wrong meaning fails among the first operations, so a short search refutes it. */
const STATES_MAX = 20_000;

/**
 * Returns the meaning that a short search does not refute. If it refutes both, returns the one under
 * which fewer operations start from a count that nothing produced.
 */
export function guessTotals(history: Counter, totals: Totals): ResultMeaning {
  const initial = typeof history.initial === 'number' ? history.initial : 0;
  const possible = (['new', 'old'] as const).find((meaning) => {
    const { model, operations } = toCheckable(withTotals({ ...history, initial }, totals, meaning));
    return checkOperations(model, operations, { maxStates: STATES_MAX }).verdict !== 'violation';
  });
  if (possible !== undefined) return possible;
  const countMisfits = (meaning: ResultMeaning): number => {
    const steps = withTotals(history, totals, meaning).operations.flatMap((operation) => {
      const { key = '', amount = 0 } = operation.input as UpdateInput;
      if (operation.return === null || operation.output === null) return [];
      return [{ key, amount, from: operation.output - amount, to: operation.output }];
    });
    const produced = new Set(
      steps.filter(({ amount }) => amount !== 0).map(({ key, to }) => `${key} ${to}`),
    );
    return steps.filter(({ key, from }) => from !== initial && !produced.has(`${key} ${from}`))
      .length;
  };
  return countMisfits('old') < countMisfits('new') ? 'old' : 'new';
}
