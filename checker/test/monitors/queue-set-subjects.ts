/**
 * Input generators that satisfy the preconditions of the queue, set and setall monitors: one
 * partition and, where needed, unique values.
 */

import { models } from '../../src/index.ts';
import type { Operation, QueueInput, SetAllInput, SetInput } from '../../src/index.ts';
import type { QueueOutput, QueueState } from '../../src/models/queue.ts';
import type { Scalar } from '../../src/models/scalar.ts';
import type { SetAllOutput, SetAllState } from '../../src/models/setall.ts';
import type { SetOutput } from '../../src/models/set.ts';
import type { RandomInt } from '../inputs.ts';
import { sequentialQueue, sequentialSet, sequentialSetAll } from '../oracle.ts';
import type { MonitorSubject } from './queue-set-helpers.ts';

type Values = readonly Scalar[];

export const queue: MonitorSubject<QueueState, Values, QueueInput, QueueOutput> = {
  model: models.queue,
  spec: sequentialQueue,
  input: (randomInt, serial) =>
    randomInt(9) < 5
      ? { kind: 'deq' }
      : { kind: 'enq', value: serial % 2 === 0 ? serial : `v${serial}` },
  corrupt: (operations, randomInt) =>
    maybeReplaceOutput(operations, randomInt, ({ kind }) => (kind === 'deq' ? 99 : null)),
};

export const set: MonitorSubject<boolean, Values, SetInput, SetOutput> = {
  model: models.set,
  spec: sequentialSet,
  input: (randomInt) => ({
    kind: (['add', 'add', 'remove', 'remove', 'contains'] as const)[randomInt(5)] ?? 'add',
    element: 'x',
  }),
  corrupt: (operations, randomInt) => {
    if (randomInt(4) > 0) return operations;
    const id = randomInt(operations.length);
    return operations.map((operation, index) =>
      operation.return === null || index !== id
        ? operation
        : { ...operation, output: !operation.output },
    );
  },
};

export const setall: MonitorSubject<SetAllState, Values, SetAllInput, SetAllOutput> = {
  model: models.setall,
  spec: sequentialSetAll,
  input: (randomInt, serial) =>
    randomInt(2) === 0
      ? { kind: 'read' }
      : { kind: 'add', element: serial % 2 === 0 ? serial : `v${serial}` },
  corrupt: (operations, randomInt) =>
    maybeReplaceOutput(operations, randomInt, ({ kind }, output) => {
      if (kind === 'add' || output === null) return null;
      return randomInt(2) === 0 ? [...output, 99] : [...output, ...output];
    }),
};

/** Replaces the output of one operation in about one of twelve histories. */
function maybeReplaceOutput<I, O>(
  operations: readonly Operation<I, O>[],
  randomInt: RandomInt,
  replaceOutput: (input: I, output: O) => O,
): readonly Operation<I, O>[] {
  if (randomInt(12) > 0) return operations;
  const id = randomInt(operations.length);
  return operations.map((operation, index) =>
    operation.return === null || index !== id
      ? operation
      : { ...operation, output: replaceOutput(operation.input, operation.output) },
  );
}
