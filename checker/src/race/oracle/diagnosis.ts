/** Finds the call whose result makes a run non-linearizable, and its expected results. */

import type { Model, Operation } from '../../index.ts';
import { ILLEGAL, UNKNOWN, checkOperations } from '../../index.ts';
import type { Invocation, Run } from '../engine/run.ts';
import type { Oracle } from './check-run.ts';
import { TRIES_MAX, operationsFor, retryUntilCached, sortByReturn } from './check-run.ts';
import type { Difference } from './difference.ts';
import { toDifference } from './difference.ts';
import type { ModelState } from './sequence-runner.ts';
import type { SequentialModel } from './sequential-model.ts';

export interface Diagnosis {
  /** The call with a wrong result, or null if none can be named. */
  readonly call: Invocation | null;
  readonly actual: unknown;
  /** If false, several results are wrong, and `call` is the first in the order of their return. */
  readonly isOnlySuspect: boolean;
  /** A completed call that the result contradicts. */
  readonly earlierCall: Invocation | null;
  /** The results that would have been correct. Empty if they are unknown. */
  readonly allowed: readonly unknown[];
  /** How the result differs from the closest allowed one. */
  readonly differences: readonly Difference[];
}

/** The search states for each variant of the history. A variant that needs more blames no call. */
const LIMITS = { maxStates: 20_000 } as const;

type Operations<I> = readonly Operation<I, unknown>[];

const resultOf = (operation?: Operation<unknown, unknown>): unknown =>
  operation?.return === null ? undefined : operation?.output;

export async function diagnose<S, I>(
  { model, inputOf }: Oracle<S, I>,
  sequential: SequentialModel | null,
  { history }: Run,
): Promise<Diagnosis> {
  const operations = operationsFor(inputOf, history);
  const calls = operationsFor((invocation) => invocation, history);
  const index = await retryUntilCached(
    () =>
      operations.findLastIndex(
        (candidate, id) =>
          candidate.return !== null &&
          isLinearizableWith(model, operations, id, (state, input) =>
            model.step(state, input, UNKNOWN),
          ),
      ),
    TRIES_MAX,
  );
  const suspect = calls[index];
  const earlier = await retryUntilCached(
    () =>
      calls.findLast((candidate, id) => {
        if (candidate.return === null || candidate.return > (suspect?.call ?? -1)) return false;
        // Check whether the result would be valid if this earlier call had still been pending.
        const relaxed = operations.map((each, at) =>
          at === id ? { ...each, return: null } : each,
        );
        return checkOperations(model, relaxed, LIMITS).verdict === 'linearizable';
      }),
    TRIES_MAX,
  ).catch(() => undefined);
  // Computing the expected results runs more user code. An error there must not hide the race.
  const expected = await retryUntilCached(
    () => sequential && findExpected(sequential, calls, index),
    TRIES_MAX,
  ).catch(() => null);
  return {
    call: suspect?.input ?? null,
    actual: resultOf(suspect),
    isOnlySuspect: suspect !== undefined,
    earlierCall: earlier?.input ?? null,
    allowed: [],
    differences: [],
    ...expected,
  };
}

function findExpected(
  sequential: SequentialModel,
  operations: Operations<Invocation>,
  suspectIndex: number,
): Partial<Diagnosis> {
  const { model } = sequential;
  const [index, states] =
    suspectIndex < 0
      ? findFirstMismatch(model, operations)
      : [suspectIndex, findValidStates(model, operations, suspectIndex)];
  const call = operations[index]?.input;
  if (call === undefined) return {};
  const actual = resultOf(operations[index]);
  const [closest = []] = states
    .map((state) => sequential.findMismatches(state, call, sequential.outcomeOf(call, actual)))
    .sort((a, b) => a.length - b.length);
  const allowed = sequential.distinctOutputs(states, call);
  // A wrong ID shows only when a later result has to be renamed in the same way.
  if (closest.length === 0 && suspectIndex >= 0)
    return { allowed, differences: findExpected(sequential, operations, -1).differences ?? [] };
  return { call, actual, allowed, differences: closest.map(toDifference) };
}

function findFirstMismatch(
  model: SequentialModel['model'],
  operations: Operations<Invocation>,
): [index: number, states: ModelState[]] {
  let state = model.init();
  for (const id of sortByReturn(operations)) {
    const operation = operations[id];
    if (operation === undefined || model.step(state, operation.input, UNKNOWN) === ILLEGAL) break;
    const next = model.step(state, operation.input, resultOf(operation));
    if (next === ILLEGAL) return [id, [state]];
    state = next;
  }
  return [-1, []];
}

/** Returns the states in which the suspect could take effect, so that all other results are correct. */
function findValidStates(
  model: SequentialModel['model'],
  operations: Operations<Invocation>,
  suspectIndex: number,
): ModelState[] {
  const candidates = new Map<number, ModelState>();
  // Rejecting the suspect everywhere makes the search visit every state in which it could run.
  isLinearizableWith(model, operations, suspectIndex, (state) => {
    candidates.set(state.id, state);
    return ILLEGAL;
  });
  return [...candidates.values()].filter(({ id }) =>
    isLinearizableWith(model, operations, suspectIndex, (state, input) =>
      state.id === id ? model.step(state, input, UNKNOWN) : ILLEGAL,
    ),
  );
}

/**
 * Returns whether the history is linearizable when `stepSuspect` replaces the model's step for the
 * operation at `suspectIndex`.
 */
function isLinearizableWith<S, I>(
  model: Model<S, I, unknown>,
  operations: readonly Operation<I, unknown>[],
  suspectIndex: number,
  stepSuspect: (state: S, input: I) => S | typeof ILLEGAL,
): boolean {
  interface TaggedInput {
    readonly input: I;
    readonly isSuspect: boolean;
  }
  const relaxed: Model<S, TaggedInput, unknown> = {
    name: model.name,
    init: () => model.init(),
    ...(model.equal !== undefined && { equal: model.equal.bind(model) }),
    ...(model.hash !== undefined && { hash: model.hash.bind(model) }),
    step: (state, { input, isSuspect }, output) =>
      isSuspect ? stepSuspect(state, input) : model.step(state, input, output),
  };
  const taggedOperations = operations.map((operation, id) => ({
    ...operation,
    input: { input: operation.input, isSuspect: id === suspectIndex },
  }));
  return checkOperations(relaxed, taggedOperations, LIMITS).verdict === 'linearizable';
}
