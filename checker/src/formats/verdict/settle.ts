/** Applies the rule of `review.ts` where one reading of a file is handed on in place of a verdict. */

import type { HistoryFile } from '../history-file.ts';
import { checkWithin } from './check-file.ts';
import type { Checkable } from './checkable.ts';
import { AmbiguityError, describeQuestions, keyQuestion } from './questions.ts';
import { findAmbiguity } from './review.ts';
import { toCheckable } from './rounding.ts';

/** The budget of each search that compares two readings. */
const STATES = 1_000_000;
const STATES_PER_OPERATION = 10;

/** Throws `AmbiguityError` unless every plausible reading of the file has the same verdict. */
export function assertUnambiguous(history: HistoryFile): void {
  const { origin, operations, questions = [], possibleKeys } = history;
  if (origin === undefined) return;
  const check = checkWithin({ maxStates: STATES + STATES_PER_OPERATION * operations.length });
  const verdict = check(history);
  const all = possibleKeys ? [...questions, keyQuestion(history, possibleKeys)] : questions;
  const ambiguity =
    verdict === 'unknown'
      ? describeQuestions(all, false)
      : findAmbiguity(history, verdict, { check });
  if (ambiguity !== undefined) throw new AmbiguityError(ambiguity);
}

/**
 * Returns the model and operations to pass to `checkOperations`. Throws `AmbiguityError` if the
 * verdict may depend on how the file is read, and `InitialValueError` if the history's initial value
 * is not valid for its model.
 *
 * @example
 * ```ts
 * const { model, operations } = checkable(readHistory(text, 'history.edn'));
 * const { verdict } = checkOperations(model, operations);
 * ```
 */
export function checkable(history: HistoryFile): Checkable {
  assertUnambiguous(history);
  return toCheckable(history);
}
