/**
 * Makes histories wrong whose values repeat: near the end an operation gets an answer that it cannot have,
 * whatever the order. Called by classes.ts. What proves it is counting: how many operations of each kind
 * have surely taken effect by some moment, and how many can have. It relies on stamps that are distinct
 * integers from 0 on, as generate.ts makes them.
 */

import type {
  KvInput,
  KvOutput,
  Operation,
  PqueueInput,
  PqueueOutput,
  QueueInput,
  QueueOutput,
  StackInput,
  StackOutput,
} from '../index.ts';
import { answering, isAnswered, nearEnd } from './spoil.ts';
import type { Answered, Spoil } from './spoil.ts';

/** Whether the operation cannot have had this answer. */
type Refuse<I, O> = (operation: Answered<I, O>, answer: O) => boolean;

/** The first answer, of those that others were given, which the operation cannot have had. */
function refused<I, O>(
  observes: (operation: Answered<I, O>) => boolean,
  refuse: (operations: readonly Operation<I, O>[]) => Refuse<I, O>,
): Spoil<I, O> {
  return (operations) => {
    const isRefused = refuse(operations);
    const observers = operations.filter(isAnswered).filter(observes);
    const answers = [...new Set(observers.map(({ output }) => output))];
    return nearEnd(operations.length, (start) => {
      for (let id = start; id < operations.length; id++) {
        const one = operations[id];
        if (!isAnswered(one) || !observes(one)) continue;
        const answer = answers.find((other) => other !== one.output && isRefused(one, other));
        if (answer !== undefined) return operations.with(id, answering(one, answer));
      }
      return undefined;
    });
  };
}

/** By moment, how many of some operations had been called, and how many had returned. */
interface Counts {
  calledBefore(moment: number): number;
  returnedBefore(moment: number): number;
}

function countsOf<I, O>(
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
  for (let moment = 1; moment < called.length; moment++) {
    called[moment] = (called[moment] ?? 0) + (called[moment - 1] ?? 0);
    returned[moment] = (returned[moment] ?? 0) + (returned[moment - 1] ?? 0);
  }
  return {
    calledBefore: (moment) => called[Math.min(moment, called.length - 1)] ?? 0,
    returnedBefore: (moment) => returned[Math.min(moment, returned.length - 1)] ?? 0,
  };
}

function endOf<I, O>(operation: Operation<I, O>): number {
  return operation.return ?? Infinity;
}

/** How many of its kind can have taken effect before the operation: at least, and at most. */
function places<I, O>(own: Counts, operation: Operation<I, O>): readonly [number, number] {
  return [own.returnedBefore(operation.call), own.calledBefore(endOf(operation)) - 1];
}

function doMeet(a: readonly [number, number], b: readonly [number, number]): boolean {
  return a[0] <= b[1] && b[0] <= a[1];
}

/** A deq takes what was enqueued as the same in number: no such enq has the answer. */
export const wrongDeq = refused<QueueInput, QueueOutput>(
  ({ input, output }) => input.kind === 'deq' && output !== null,
  (operations) => {
    const enqCounts = countsOf(operations, ({ input }) => input.kind === 'enq');
    const enqs = operations.flatMap((one) =>
      one.input.kind === 'enq' ? [{ value: one.input.value, place: places(enqCounts, one) }] : [],
    );
    const deqCounts = countsOf(operations, isTaking);
    return (deq, answer) => {
      if (answer === null) return false;
      const place = places(deqCounts, deq);
      return !enqs.some((enq) => doMeet(enq.place, place) && enq.value === answer);
    };
  },
);

/** Whether it can have taken a value out. */
function isTaking<I extends { readonly kind: string }, O>(operation: Operation<I, O>): boolean {
  const isTaker = ['deq', 'pop', 'poll'].includes(operation.input.kind);
  return isTaker && (operation.return === null || operation.output !== null);
}

/** A pop takes what was pushed on top of as many values as it leaves, and has been there since. */
export const wrongPop = refused<StackInput, StackOutput>(
  ({ input, output }) => input.kind === 'pop' && output !== null,
  (operations) => {
    const pushCounts = countsOf(operations, ({ input }) => input.kind === 'push');
    const popCounts = countsOf(operations, isTaking);
    /** How many values can lie below the one that is pushed or popped. */
    const below = (operation: Operation<StackInput, StackOutput>): readonly [number, number] => {
      const end = endOf(operation);
      return [
        pushCounts.returnedBefore(operation.call) - popCounts.calledBefore(end),
        pushCounts.calledBefore(end) - popCounts.returnedBefore(operation.call) - 1,
      ];
    };
    const pushes = operations.flatMap((one) =>
      one.input.kind === 'push'
        ? [{ value: one.input.value, call: one.call, end: endOf(one), below: below(one) }]
        : [],
    );
    /** The pop that was asked about last, and the values that it can have found on top. */
    let asked: { readonly pop: unknown; readonly values: ReadonlySet<unknown> } | null = null;
    const valuesFor = (pop: Answered<StackInput, StackOutput>): ReadonlySet<unknown> => {
      /** By moment: the most values that can have been there at the emptiest moment up to the pop. */
      const lowest = new Float64Array(pop.call + 2).fill(Infinity);
      for (let moment = pop.call; moment >= 0; moment--) {
        const most = pushCounts.calledBefore(moment) - popCounts.returnedBefore(moment);
        lowest[moment] = Math.min(most, lowest[moment + 1] ?? Infinity);
      }
      const depth = below(pop);
      const found = pushes.filter((push) => {
        if (push.call > pop.return || !doMeet(push.below, depth)) return false;
        return (lowest[Math.min(push.end + 1, pop.call + 1)] ?? Infinity) > push.below[0];
      });
      return new Set(found.map(({ value }) => value));
    };
    return (pop, answer) => {
      if (asked?.pop !== pop) asked = { pop, values: valuesFor(pop) };
      return answer !== null && !asked.values.has(answer);
    };
  },
);

/** A smaller value was there all the while, whoever else may have taken one of its kind. */
export const wrongPoll = refused<PqueueInput, PqueueOutput>(
  ({ input, output }) => input.kind !== 'insert' && output !== null,
  (operations) => {
    const values = new Set(operations.map(({ input }) => valueOf(input)));
    const all = [...values].filter((value) => value !== undefined);
    const stock = all.map((value) => ({
      value,
      inserts: countsOf(operations, ({ input }) => valueOf(input) === value),
      polls: countsOf(
        operations,
        (one) => isTaking(one) && (one.return === null || one.output === value),
      ),
    }));
    return (one, answer) =>
      answer !== null &&
      stock.some(({ value, inserts, polls }) => {
        const own = isTaking(one) && one.output === value ? 1 : 0;
        const gone = polls.calledBefore(one.return) - own;
        return value < answer && inserts.returnedBefore(one.call) > gone;
      });
  },
);

function valueOf(input: PqueueInput): number | undefined {
  return input.kind === 'insert' ? input.value : undefined;
}

/** A get sees a value that another change had replaced for sure, whenever it was written. */
export const wrongGet = refused<KvInput, KvOutput>(
  ({ input }) => input.kind === 'get',
  (operations) => {
    const changes = operations.filter(({ input }) => input.kind !== 'get');
    const sure = changes.filter(isAnswered).filter(({ output }) => output !== false);
    return (get, answer) => {
      const before = sure.filter((change) => change.return < get.call);
      const latestCall = before.reduce((latest, { call }) => Math.max(latest, call), -1);
      return (
        before.length > 0 &&
        !changes.some(
          (change) =>
            leaves(change.input) === answer &&
            change.call < get.return &&
            endOf(change) > latestCall,
        )
      );
    };
  },
);

/** What is there after a put, a delete, or a cas that succeeds. */
function leaves(input: KvInput): KvOutput | undefined {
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
