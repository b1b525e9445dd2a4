/**
 * Computes a close-up: a second, stricter reduction that makes a large violation small enough to
 * read.
 *
 * The first reduction relaxes operations to pending, so they may take effect long after they
 * returned. If a lock was acquired 100 times, all 100 rounds must then stay in the core, because
 * any relaxed release could take effect late and resolve the contradiction. In a close-up, a
 * relaxed operation is also optional and has an unknown result, but it can only take effect between
 * its own call and return. This permits fewer orders while still permitting every order of the
 * original history, so far fewer operations are needed for a contradiction.
 *
 * Optional operations make the model nondeterministic, so trials use its power-set construction.
 */

import { nowMs } from '../base/clock.ts';
import { item } from '../base/ints.ts';
import { checkOperations } from '../check/check.ts';
import type { Operation } from '../history.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { nondeterministic } from '../models/nondeterministic.ts';
import type { CheckOptions, Violation } from '../result.ts';
import { CLOSE_UP_LIMITS } from './limits.ts';
import { newMeter } from './meter.ts';
import { reduceToCore } from './reduce.ts';
import type { ReducedCore, Verdict } from './reduce.ts';

export interface CloseUp {
  /** IDs of completed operations, in call order. */
  readonly core: readonly number[];
  readonly states: number;
}

/**
 * An operation's input, marked with whether it belongs to the subset being tested. An operation in
 * the subset must produce its recorded result. Any other operation may have no effect.
 */
interface TrialInput<I> {
  readonly original: I;
  readonly isKept: boolean;
}

/**
 * Finds a minimal set of conflicting operations: making any one of them optional, with an unknown
 * result, removes the conflict. Returns undefined if a limit stops the search. `deadline` uses the
 * `nowMs` clock.
 */
export function findCloseUp<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  violation: Violation,
  options: CheckOptions,
  deadline: number | undefined,
): CloseUp | undefined {
  const ids = violation.operations;
  if (ids.length > CLOSE_UP_LIMITS.operations) return undefined;
  const recorded = ids.map((id) => item(operations, id));
  const { core, minimal, states } = reduce(model, recorded, options, deadline);
  if (!minimal) return undefined;
  return { core: core.toSorted((a, b) => a - b).map((position) => item(ids, position)), states };
}

function sortByLatestReturn<I, O>(recorded: readonly Operation<I, O>[]): number[] {
  const returnOf = (position: number): number => item(recorded, position).return ?? Infinity;
  const completed = recorded.flatMap((operation, position) =>
    operation.return === null ? [] : [position],
  );
  return completed.sort((a, b) => returnOf(b) - returnOf(a));
}

function reduce<S, I, O>(
  model: Model<S, I, O>,
  recorded: readonly Operation<I, O>[],
  options: CheckOptions,
  deadline: number | undefined,
): ReducedCore & { readonly states: number } {
  const maxStates = Math.min(CLOSE_UP_LIMITS.states, options.maxStates ?? Infinity);
  let statesLeft = maxStates;
  const meter = newMeter(model, CLOSE_UP_LIMITS.steps, options.signal, deadline);
  const trialModel = withOptionalOperations(meter.model);
  const isExhausted = (): boolean => statesLeft <= 0 || meter.isExhausted();
  const checkSubset = (kept: readonly number[]): Verdict => {
    if (isExhausted()) return 'unknown';
    const result = meter.attempt(() =>
      checkOperations(trialModel, buildTrialHistory(model, recorded, kept), {
        ...options,
        maxStates: Math.min(statesLeft, CLOSE_UP_LIMITS.trialStates),
        ...(deadline === undefined ? {} : { maxMs: deadline - nowMs() }),
      }),
    );
    statesLeft -= result?.states ?? 0;
    return result?.verdict ?? 'unknown';
  };
  const reduction = reduceToCore({ isExhausted, checkSubset }, sortByLatestReturn(recorded));
  return { ...reduction, states: maxStates - statesLeft };
}

/**
 * Builds the history for testing whether a subset of operations still conflicts. An operation
 * outside the subset is omitted if it cannot affect the verdict, because it is read-only or starts
 * after the whole subset has returned.
 */
function buildTrialHistory<S, I, O>(
  model: Model<S, I, O>,
  recorded: readonly Operation<I, O>[],
  kept: readonly number[],
): Operation<TrialInput<I>, O>[] {
  const isKept = new Set(kept);
  const lastReturn = kept.reduce(
    (latest, p) => Math.max(latest, item(recorded, p).return ?? latest),
    -Infinity,
  );
  return recorded.flatMap((operation, position): Operation<TrialInput<I>, O>[] => {
    const keep = isKept.has(position);
    if (!keep && (operation.call > lastReturn || model.isReadOnly?.(operation.input) === true))
      return [];
    return [{ ...operation, input: { original: operation.input, isKept: keep } }];
  });
}

/**
 * Wraps `model` so that completed operations outside the tested subset may have no effect. The
 * search already treats pending operations as optional.
 */
function withOptionalOperations<S, I, O>(
  model: Model<S, I, O>,
): Model<readonly S[], TrialInput<I>, O> {
  const { equal, hash } = model;
  return nondeterministic<S, TrialInput<I>, O>({
    name: model.name,
    init: () => [model.init()],
    step(state, { original, isKept }, output) {
      const next = model.step(state, original, isKept ? output : UNKNOWN);
      const nextStates = next === ILLEGAL ? [] : [next];
      return isKept || output === UNKNOWN ? nextStates : [state, ...nextStates];
    },
    ...(equal && { equal }),
    ...(hash && { hash }),
  });
}
