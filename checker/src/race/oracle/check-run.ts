/** Checks the history of a run for a linearizability violation, or a call that should return but never does. */

import type { Model, Operation } from '../../index.ts';
import { ILLEGAL, UNKNOWN, checkOperations, operationsOf, verifyWitness } from '../../index.ts';
import type { Difference } from './difference.ts';
import { UndecidedError } from './renaming.ts';
import { UncachedSequence } from './sequential-model.ts';
import type { Invocation, Run } from '../engine/run.ts';

/**
 * The kind of a failure, which shrinking preserves. The specific anomaly may change during
 * shrinking. `stuck` is a deadlock, and `endless` is a call that is still running at the step
 * limit.
 */
export type FailureKind = 'violation' | 'stuck' | 'endless' | 'uncaught' | 'invariant' | 'data';

export interface Failure {
  readonly kind: FailureKind;
  /** For a call that never returns, the index of its invocation in the history. */
  readonly eventIndex?: number;
  readonly error?: unknown;
  /** For wrong data, how it differs from that of the closest sequential order. */
  readonly differences?: readonly Difference[];
  /** Whether the data counts only as long as the results of its methods never vary. */
  readonly isTentative?: boolean;
}

export interface CheckedRun {
  readonly run: Run;
  readonly fault: Failure | null;
}

export interface FailedRun extends CheckedRun {
  readonly fault: Failure;
}

/** Returns whether a failure is a difference from the sequential calls. */
export const isMismatch = (fault: Failure | null): boolean =>
  fault?.kind === 'violation' || fault?.kind === 'data';

/** A sequential model, with a function that converts calls into its inputs. */
export interface Oracle<S, I> {
  readonly model: Model<S, I, unknown>;
  /** Returns the model's input for a call. `returnMs` is null if the call's outcome is unknown. */
  readonly inputOf: (invocation: Invocation, returnMs: number | null) => I;
}

type Operations<I> = readonly Operation<I, unknown>[];

/** `mayHang` receives the method of each call that should have returned. */
export function checkCalls<S, I>(
  oracle: Oracle<S, I>,
  run: Run,
  mayHang: (method: string) => boolean,
): Promise<Failure | null> {
  const operations = operationsFor(oracle.inputOf, run.history);
  return retryUntilCached(() => checkHistory(oracle.model, operations, run, mayHang), TRIES_MAX);
}

export const methodAt = (history: Run['history'], eventIndex = -1): string =>
  history[eventIndex]?.input?.plannedCall.call[0] ?? '';

/**
 * The maximum number of call sequences that the model may execute to check one run. Three clients
 * need at most 200.
 */
export const TRIES_MAX = 500;

/**
 * Runs `check`. Whenever the model needs an uncached call sequence, executes that sequence and
 * retries.
 */
export async function retryUntilCached<T>(check: () => T, triesMax = Infinity): Promise<T> {
  for (let tries = 0; tries < triesMax; tries++) {
    try {
      return check();
    } catch (error) {
      if (!(error instanceof UncachedSequence)) throw error;
      await error.learn();
    }
  }
  throw new UndecidedError();
}

function checkHistory<S, I>(
  model: Oracle<S, I>['model'],
  operations: Operations<I>,
  { history, hasFinished }: Run,
  mayHang: (method: string) => boolean,
): Failure | null {
  const hungIndex = operations.findIndex(
    (operation, id) =>
      operation.return === null &&
      isUnfinished(history, operation) &&
      !mayWait(model, operations, id) &&
      !mayHang(methodAt(history, operation.call)),
  );
  if (hungIndex >= 0)
    return {
      kind: hasFinished ? 'stuck' : 'endless',
      eventIndex: operations[hungIndex]?.call ?? 0,
    };
  return isLinearizable(model, operations) ? null : { kind: 'violation' };
}

export function isLinearizable<S, I>(
  model: Oracle<S, I>['model'],
  operations: Operations<I>,
): boolean {
  // Most runs need no search, because the order in which the calls returned is a valid
  // linearization.
  if (verifyWitness(model, operations, sortByReturn(operations)) === undefined) return true;
  const { verdict } = checkOperations(model, operations);
  if (verdict === 'unknown') throw new UndecidedError();
  return verdict !== 'violation';
}

export const sortByReturn = (operations: Operations<unknown>): readonly number[] =>
  [...operations.keys()]
    .filter((id) => operations[id]?.return !== null)
    .sort((a, b) => (operations[a]?.return ?? 0) - (operations[b]?.return ?? 0));

export function operationsFor<I>(
  inputOf: Oracle<unknown, I>['inputOf'],
  history: Run['history'],
): Operations<I> {
  return operationsOf<Invocation, unknown>(history).map((operation) => {
    const returnMs = operation.return === null ? null : (history[operation.return]?.time ?? null);
    return { ...operation, input: inputOf(operation.input, returnMs) };
  });
}

/** Returns the failure of the first call that never returned, or null. It consults no model. */
export function findHang({ history, hasFinished }: Run): Failure | null {
  const hung = operationsOf(history).find((operation) => isUnfinished(history, operation));
  return hung === undefined
    ? null
    : { kind: hasFinished ? 'stuck' : 'endless', eventIndex: hung.call };
}

/**
 * Returns whether a call has no completion event. Testing `return === null` would also match calls
 * that ended with an unknown outcome.
 */
const isUnfinished = (
  history: Run['history'],
  { process, call }: Operation<unknown, unknown>,
): boolean => !history.some((event, index) => index > call && event.process === process);

/**
 * Returns whether the pending operation at index `id` is allowed to block forever. It is allowed if
 * the model also blocks on it after some valid linearization of the other operations (Line-Up,
 * Burckhardt et al. 2010).
 */
export function mayWait<S, I>(
  model: Model<S, I, unknown>,
  operations: Operations<I>,
  id: number,
): boolean {
  interface TaggedInput {
    readonly input: I;
    readonly mustBlock: boolean;
  }
  const blockingModel: Model<S, TaggedInput, unknown> = {
    name: model.name,
    init: () => model.init(),
    ...(model.equal !== undefined && { equal: model.equal.bind(model) }),
    ...(model.hash !== undefined && { hash: model.hash.bind(model) }),
    step(state, { input, mustBlock }, output) {
      if (!mustBlock) return model.step(state, input, output);
      return model.step(state, input, UNKNOWN) === ILLEGAL ? state : ILLEGAL;
    },
  };
  const end =
    operations.reduce(
      (last, operation) => Math.max(last, operation.call, operation.return ?? 0),
      0,
    ) + 1;
  const taggedOperations = operations.map((operation, index): Operation<TaggedInput, unknown> => {
    const input = { input: operation.input, mustBlock: index === id };
    return index === id
      ? { ...operation, input, output: null, call: end, return: end + 1 }
      : { ...operation, input };
  });
  // A search that reaches its memory limit has not shown that the operation must return.
  return checkOperations(blockingModel, taggedOperations).verdict !== 'violation';
}
