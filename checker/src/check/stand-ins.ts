/**
 * The model that a search goes through: where its data type knows which states a history cannot tell apart,
 * a step leads to one that stands in for them all. Called by running.ts and by guarantees/.
 */

import { item, numbersOf } from '../base/ints.ts';
import type { Operation } from '../history.ts';
import { ILLEGAL } from '../model.ts';
import type { Model } from '../model.ts';
import { monitorOf } from '../monitors/monitored.ts';

/** Allows the same orders of the operations with these ids as `model` does. */
export function searchedModel<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  ids: ArrayLike<number>,
): Model<S, I, O> {
  const standIn = monitorOf(model)?.standIn?.(numbersOf(ids).map((id) => item(operations, id)));
  if (standIn === undefined) return model;
  return {
    ...model,
    step(state, input, output) {
      const next = model.step(state, input, output);
      // The type of a monitor does not name the states of its model.
      return next === ILLEGAL || next === state ? next : (standIn(next as never) as S);
    },
  };
}
