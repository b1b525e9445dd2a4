/**
 * Runs the trials of a reduction. A trial checks whether a partition is still not linearizable when
 * some operations are kept and the rest are relaxed (treated as pending, with unknown results).
 *
 * Two sound optimizations keep trials cheap. First, pending operations are optional, so an order
 * that is valid with some relaxed operations is also valid with all of them. Each trial therefore
 * starts with only the relaxed operations that earlier linearizations used. Second, a pending
 * operation cannot affect the verdict if it is read-only or starts after the last kept operation
 * returned.
 */

import { nowMs } from '../base/clock.ts';
import { item } from '../base/ints.ts';
import { checkOperations, hasMonitor } from '../check/check.ts';
import type { Operation, PendingOperation } from '../history.ts';
import type { Model } from '../model.ts';
import type { CheckOptions, Violation } from '../result.ts';
import {
  isBudgetExhausted,
  newReductionBudget,
  chargeTrial,
  trialStateLimit,
  MAX_CLASSIFIED_MODEL_STEPS,
  MAX_MODEL_STEPS,
} from './limits.ts';
import type { ReductionBudget } from './limits.ts';
import { newMeter } from './meter.ts';
import type { Meter } from './meter.ts';
import type { Verdict } from './reduce.ts';

/** The state of one partition's reduction. A position is an operation's index in call order. */
export interface Trials<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly meter: Meter<S, I, O>;
  readonly options: CheckOptions;
  readonly deadline: number | undefined;
  /** Operation IDs. Indexed by position, like `recorded` and `relaxed`. */
  readonly ids: readonly number[];
  readonly recorded: readonly Operation<I, O>[];
  /**
   * The pending version of each operation, or null if the operation is read-only and can be
   * dropped.
   */
  readonly relaxed: readonly (PendingOperation<I> | null)[];
  /**
   * For each operation, in call order, 1 if a linearization found earlier used the operation's
   * pending version.
   */
  readonly isHelpful: Uint8Array;
  /** For each position, 1 if the current trial keeps the operation. */
  readonly isKept: Uint8Array;
  statesUsed: number;
  readonly budget: ReductionBudget;
  /**
   * True once a check has ended without a verdict because of `maxStates`. Minimizing continues
   * until then, even with no search states left, because fast paths can decide without searching.
   */
  isOutOfStates: boolean;
}

/**
 * Copies an operation into a uniform object shape, because every trial reads all operations. The
 * caller's objects may each have their own V8 hidden class (as `{ ...event, call }` produces in
 * Node 20), which makes reads ten times slower.
 */
function normalizeShape<I, O>(operation: Operation<I, O>): Operation<I, O> {
  const { process, input, call } = operation;
  if (operation.return === null) return { process, input, call, return: null };
  return { process, input, output: operation.output, call, return: operation.return };
}

export function newTrials<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  violation: Violation,
  options: CheckOptions,
  deadline: number | undefined,
): Trials<S, I, O> {
  const ids = violation.operations;
  const recorded = ids.map((id) => normalizeShape(item(operations, id)));
  const stepsMax = model.classify === undefined ? MAX_MODEL_STEPS : MAX_CLASSIFIED_MODEL_STEPS;
  const meter = newMeter(model, stepsMax, options.signal, deadline);
  return {
    // A monitor works only with the model's own `step`.
    model: hasMonitor(model) ? model : meter.model,
    meter,
    options,
    deadline,
    ids,
    recorded,
    relaxed: recorded.map(({ process, input, call }) =>
      model.isReadOnly?.(input) === true ? null : { process, input, call, return: null },
    ),
    isHelpful: new Uint8Array(ids.length),
    isKept: new Uint8Array(ids.length),
    statesUsed: violation.states,
    budget: newReductionBudget(),
    isOutOfStates: false,
  };
}

/** Returns true if a limit has been reached and no more trials may run. */
export function areTrialsExhausted<S, I, O>(trials: Trials<S, I, O>): boolean {
  return trials.isOutOfStates || isBudgetExhausted(trials.budget) || trials.meter.isExhausted();
}

/**
 * Checks the partition with all operations except `kept` treated as pending. Returns `unknown` if a
 * limit is reached.
 */
export function runTrial<S, I, O>(trials: Trials<S, I, O>, kept: readonly number[]): Verdict {
  const { isKept, recorded } = trials;
  isKept.fill(0);
  let lastReturn = -Infinity;
  for (const position of kept) {
    isKept[position] = 1;
    lastReturn = Math.max(lastReturn, item(recorded, position).return ?? lastReturn);
  }
  if (kept.length < recorded.length && check(trials, lastReturn, true) === 'linearizable') {
    return 'linearizable';
  }
  return check(trials, lastReturn, false);
}

/**
 * Checks the partition once. With `onlyHelpful`, an operation that is treated as pending is
 * included only if an earlier linearization used it.
 */
function check<S, I, O>(
  trials: Trials<S, I, O>,
  lastReturn: number,
  onlyHelpful: boolean,
): Verdict {
  const { model, recorded, relaxed, isKept, isHelpful, options, deadline, budget } = trials;
  if (areTrialsExhausted(trials)) return 'unknown';
  const operations: Operation<I, O>[] = [];
  const positions: number[] = [];
  for (let position = 0; position < recorded.length; position++) {
    const operation = isKept[position] === 1 ? item(recorded, position) : relaxed[position];
    if (operation === null || operation === undefined || operation.call > lastReturn) continue;
    if (onlyHelpful && isKept[position] === 0 && isHelpful[position] === 0) continue;
    operations.push(operation);
    positions.push(position);
  }
  const statesLeft = (options.maxStates ?? Infinity) - trials.statesUsed;
  const result = trials.meter.attempt(() =>
    checkOperations(model, operations, {
      ...options,
      maxStates: Math.max(0, Math.min(statesLeft, trialStateLimit(budget, operations.length))),
      ...(deadline === undefined ? {} : { maxMs: deadline - nowMs() }),
    }),
  );
  if (result === undefined) return 'unknown';
  trials.statesUsed += result.states;
  chargeTrial(budget, result, operations.length);
  trials.isOutOfStates ||= result.verdict === 'unknown' && result.states >= statesLeft;
  if (result.verdict === 'linearizable' && !onlyHelpful)
    markHelpful(trials, result.witness, positions);
  return result.verdict;
}

/**
 * Marks the pending operations that the linearization `witness` uses, so that later checks try them
 * first.
 */
function markHelpful<S, I, O>(
  trials: Trials<S, I, O>,
  witness: readonly number[],
  positions: readonly number[],
): void {
  const { isKept, isHelpful } = trials;
  for (const index of witness) {
    const position = item(positions, index);
    if (isKept[position] === 0) isHelpful[position] = 1;
  }
}
