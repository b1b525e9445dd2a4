/**
 * Injects violations into histories with repeated values, by giving an operation near the end a
 * result that is impossible in any order. The proofs count how many operations of each kind must
 * have, and may have, taken effect by a given time. Timestamps must be distinct integers counted
 * from 0, as `generate` produces.
 */

import type {
  KvInput,
  KvOutput,
  Operation,
  PqueueInput,
  QueueInput,
  StackInput,
} from '../../src/index.ts';
import type { PqueueOutput } from '../../src/models/pqueue.ts';
import type { QueueOutput } from '../../src/models/queue.ts';
import type { StackOutput } from '../../src/models/stack.ts';
import { copyWithOutput, isCompleted, findNearEnd } from './violations.ts';
import type { Completed, ViolationInjector } from './violations.ts';

/** Returns true if `operation` provably cannot have returned `result`. */
type IsImpossible<I, O> = (operation: Completed<I, O>, result: O) => boolean;

/**
 * Creates an injector that gives an operation the first provably impossible result among those that
 * other operations returned.
 */
function impossibleResultInjector<I, O>(
  observes: (operation: Completed<I, O>) => boolean,
  createPredicate: (operations: readonly Operation<I, O>[]) => IsImpossible<I, O>,
): ViolationInjector<I, O> {
  return (operations) => {
    const isImpossible = createPredicate(operations);
    const observers = operations.filter(isCompleted).filter(observes);
    const results = [...new Set(observers.map(({ output }) => output))];
    return findNearEnd(operations.length, (start) => {
      for (let id = start; id < operations.length; id++) {
        const operation = operations[id];
        if (!isCompleted(operation) || !observes(operation)) continue;
        const result = results.find(
          (other) => other !== operation.output && isImpossible(operation, other),
        );
        if (result !== undefined) return operations.with(id, copyWithOutput(operation, result));
      }
      return undefined;
    });
  };
}

/** Counts how many of the selected operations were called, or had returned, before a given time. */
interface Counts {
  calledBefore(time: number): number;
  returnedBefore(time: number): number;
}

function buildCounts<I, O>(
  operations: readonly Operation<I, O>[],
  isCounted: (operation: Operation<I, O>) => boolean,
): Counts {
  const called = new Int32Array(2 * operations.length + 1);
  const returned = new Int32Array(2 * operations.length + 1);
  for (const operation of operations) {
    if (!isCounted(operation)) continue;
    called[operation.call + 1] = 1;
    if (operation.return !== null) returned[operation.return + 1] = 1;
  }
  for (let time = 1; time < called.length; time++) {
    called[time] = (called[time] ?? 0) + (called[time - 1] ?? 0);
    returned[time] = (returned[time] ?? 0) + (returned[time - 1] ?? 0);
  }
  return {
    calledBefore: (time) => called[Math.min(time, called.length - 1)] ?? 0,
    returnedBefore: (time) => returned[Math.min(time, returned.length - 1)] ?? 0,
  };
}

function endOf<I, O>(operation: Operation<I, O>): number {
  return operation.return ?? Infinity;
}

/**
 * Returns the minimum and maximum number of operations of the same kind that can precede
 * `operation` in a linearization.
 */
function rankRange<I, O>(counts: Counts, operation: Operation<I, O>): readonly [number, number] {
  return [counts.returnedBefore(operation.call), counts.calledBefore(endOf(operation)) - 1];
}

function rangesOverlap(a: readonly [number, number], b: readonly [number, number]): boolean {
  return a[0] <= b[1] && b[0] <= a[1];
}

/**
 * The nth dequeue returns the value of the nth enqueue. A result is impossible if no enqueue of
 * that value can have the same rank as the dequeue.
 */
export const injectWrongDequeue = impossibleResultInjector<QueueInput, QueueOutput>(
  ({ input, output }) => input.kind === 'deq' && output !== null,
  (operations) => {
    const enqCounts = buildCounts(operations, ({ input }) => input.kind === 'enq');
    const enqs = operations.flatMap((operation) =>
      operation.input.kind === 'enq'
        ? [{ value: operation.input.value, place: rankRange(enqCounts, operation) }]
        : [],
    );
    const deqCounts = buildCounts(operations, mayRemoveValue);
    return (deq, result) => {
      if (result === null) return false;
      const ranks = rankRange(deqCounts, deq);
      return !enqs.some((enq) => rangesOverlap(enq.place, ranks) && enq.value === result);
    };
  },
);

/** Whether the operation may have removed a value from the collection. */
function mayRemoveValue<I extends { readonly kind: string }, O>(
  operation: Operation<I, O>,
): boolean {
  const isRemoval = ['deq', 'pop', 'poll'].includes(operation.input.kind);
  return isRemoval && (operation.return === null || operation.output !== null);
}

/**
 * A pop returns a value that was pushed at the same stack depth and has stayed on the stack since.
 * A result is impossible if no push of that value qualifies.
 */
export const injectWrongPop = impossibleResultInjector<StackInput, StackOutput>(
  ({ input, output }) => input.kind === 'pop' && output !== null,
  (operations) => {
    const pushCounts = buildCounts(operations, ({ input }) => input.kind === 'push');
    const popCounts = buildCounts(operations, mayRemoveValue);
    /** Returns the minimum and maximum number of values below the pushed or popped value. */
    const depthRange = (
      operation: Operation<StackInput, StackOutput>,
    ): readonly [number, number] => {
      const end = endOf(operation);
      return [
        pushCounts.returnedBefore(operation.call) - popCounts.calledBefore(end),
        pushCounts.calledBefore(end) - popCounts.returnedBefore(operation.call) - 1,
      ];
    };
    const pushes = operations.flatMap((operation) =>
      operation.input.kind === 'push'
        ? [
            {
              value: operation.input.value,
              call: operation.call,
              end: endOf(operation),
              below: depthRange(operation),
            },
          ]
        : [],
    );
    /** Caches the possible results of the most recently examined pop. */
    let cache: { readonly pop: unknown; readonly values: ReadonlySet<unknown> } | null = null;
    const possibleResults = (pop: Completed<StackInput, StackOutput>): ReadonlySet<unknown> => {
      /** For each time, an upper bound on the smallest stack size between that time and the pop. */
      const minSizeBounds = new Float64Array(pop.call + 2).fill(Infinity);
      for (let time = pop.call; time >= 0; time--) {
        const maxSize = pushCounts.calledBefore(time) - popCounts.returnedBefore(time);
        minSizeBounds[time] = Math.min(maxSize, minSizeBounds[time + 1] ?? Infinity);
      }
      const depth = depthRange(pop);
      const candidates = pushes.filter((push) => {
        if (push.call > pop.return || !rangesOverlap(push.below, depth)) return false;
        return (minSizeBounds[Math.min(push.end + 1, pop.call + 1)] ?? Infinity) > push.below[0];
      });
      return new Set(candidates.map(({ value }) => value));
    };
    return (pop, result) => {
      if (cache?.pop !== pop) cache = { pop, values: possibleResults(pop) };
      return result !== null && !cache.values.has(result);
    };
  },
);

/**
 * A result is impossible if a smaller value stayed in the queue throughout the operation, even
 * after counting every other poll that may have removed that value.
 */
export const injectWrongPoll = impossibleResultInjector<PqueueInput, PqueueOutput>(
  ({ input, output }) => input.kind !== 'insert' && output !== null,
  (operations) => {
    const values = new Set(operations.map(({ input }) => valueOf(input)));
    const insertedValues = [...values].filter((value) => value !== undefined);
    const countsByValue = insertedValues.map((value) => ({
      value,
      inserts: buildCounts(operations, ({ input }) => valueOf(input) === value),
      polls: buildCounts(
        operations,
        (operation) =>
          mayRemoveValue(operation) && (operation.return === null || operation.output === value),
      ),
    }));
    return (operation, result) =>
      result !== null &&
      countsByValue.some(({ value, inserts, polls }) => {
        const ownRemoval = mayRemoveValue(operation) && operation.output === value ? 1 : 0;
        const maxRemoved = polls.calledBefore(operation.return) - ownRemoval;
        return value < result && inserts.returnedBefore(operation.call) > maxRemoved;
      });
  },
);

function valueOf(input: PqueueInput): number | undefined {
  return input.kind === 'insert' ? input.value : undefined;
}

/**
 * The result of a get is impossible if every write of that value was definitely overwritten before
 * the get began, or started after it returned.
 */
export const injectWrongGet = impossibleResultInjector<KvInput, KvOutput>(
  ({ input }) => input.kind === 'get',
  (operations) => {
    const changes = operations.filter(({ input }) => input.kind !== 'get');
    const definiteChanges = changes.filter(isCompleted).filter(({ output }) => output !== false);
    return (get, result) => {
      const before = definiteChanges.filter((change) => change.return < get.call);
      const latestCall = before.reduce((latest, { call }) => Math.max(latest, call), -1);
      return (
        before.length > 0 &&
        !changes.some(
          (change) =>
            valueAfter(change.input) === result &&
            change.call < get.return &&
            endOf(change) > latestCall,
        )
      );
    };
  },
);

/** Returns the key's value after a put, a delete or a successful cas. */
function valueAfter(input: KvInput): KvOutput | undefined {
  switch (input.kind) {
    case 'put':
      return input.value;
    case 'cas':
      return input.to;
    case 'delete':
      return null;
    case 'get':
    case 'append':
      return undefined;
  }
}
