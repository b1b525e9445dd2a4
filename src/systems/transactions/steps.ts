// The steps of a transaction, and the results that an adapter must return for them.

import type { Operation } from '../../lab/run/operations.ts';

/** `['r', key, null]` reads the list of a key. `['append', key, element]` appends to it. */
export type ListStep =
  | readonly [action: 'r', key: number, result: null]
  | readonly [action: 'append', key: number, element: number];

/**
 * A step on a list or on a group of rows, or a rollback. Every group starts with the row 0. `select`
 * returns the IDs of the group's rows, and `insert` adds a row. `delete` removes the row 0, and returns
 * the number of deleted rows.
 */
export type TransactionStep =
  | ListStep
  | readonly [action: 'select' | 'delete', group: number, result: null]
  | readonly [action: 'insert', group: number, id: number]
  | readonly [action: 'rollback'];

/** A step, with its result in place of the null if it has completed. */
export type RecordedStep = readonly [action: string, key?: unknown, value?: unknown];

/** The arguments of both kinds of operation: `txn`, and `read`, which reads every key. */
export interface ListTransaction<Step = ListStep> {
  readonly steps: readonly Step[];
  /** The suggested pause after each step, in milliseconds. Pauses make transactions overlap. */
  readonly pausesMs: readonly number[];
}

export const stepsOf = (operation: Operation): readonly TransactionStep[] =>
  operation['steps'] as readonly TransactionStep[];

export const resultsOf = (output: unknown): readonly RecordedStep[] =>
  Array.isArray(output) ? output : ((output as { steps?: RecordedStep[] } | null)?.steps ?? []);

export const isRowStep = ([action]: RecordedStep): boolean =>
  action === 'select' || action === 'insert' || action === 'delete';

export const isRead = ([action]: RecordedStep): boolean => action === 'r' || action === 'select';

/**
 * Returns the remedy if `perform` did not return the steps with their results. A read of null is
 * refused, because it is indistinguishable from a step that was returned unchanged.
 */
export function findResultProblem(operation: Operation, output: unknown): string | undefined {
  const steps = stepsOf(operation);
  const results = resultsOf(output);
  if (steps.some(([action]) => action === 'rollback'))
    return 'At a `rollback` step, roll the transaction back and throw `Aborted`';
  const isSame = ([action, key, value]: RecordedStep, index: number): boolean => {
    const result = results[index];
    return result?.[0] === action && result[1] === key && (value === null || result[2] === value);
  };
  if (!Array.isArray(results) || results.length !== steps.length || !steps.every(isSame))
    return "Return every step in order, with each read's list in place of its null";
  if (results.some(([action, , count]) => action === 'delete' && count !== 0 && count !== 1))
    return 'Return the number of deleted rows for each `delete`, which is 0 or 1';
  const lists = results.filter(isRead).map(([, , list]) => list as unknown);
  if (!lists.every(Array.isArray))
    return 'Return an array for each read, and [] for a key without elements';
  return lists.flat().every((element) => typeof element === 'number')
    ? undefined
    : 'Return the elements as numbers, as they were appended';
}
