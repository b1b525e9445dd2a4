/**
 * Compares `buildTimeline` with a simple implementation that sorts and filters, and tests edge
 * cases of timelines and histories.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { models, operationsOf } from '../../src/index.ts';
import type { HistoryEvent, Model, Operation } from '../../src/index.ts';
import type { PartitionKey } from '../../src/model.ts';
import { isPendingRead, buildTimeline } from '../../src/timeline.ts';
import { shuffle } from './transformations.ts';
import { generateHistory, simulateClients } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';

interface ExpectedPartition {
  readonly key: PartitionKey;
  readonly calls: readonly number[];
  readonly returns: readonly number[];
}

/**
 * Returns the expected partitions in order of first appearance, without pending read-only
 * operations.
 */
function expectedPartitions<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): readonly ExpectedPartition[] {
  const keyOf = ({ input }: Operation<I, O>): PartitionKey => model.partition?.(input) ?? '';
  return [...new Set(operations.map(keyOf))].map((key) => {
    const ids = [...operations.keys()].filter(
      (id) => keyOf(operations[id] as Operation<I, O>) === key,
    );
    const sortIdsBy = (getTime: (operation: Operation<I, O>) => number | null): readonly number[] =>
      ids
        .flatMap((id) => {
          const timestamp = getTime(operations[id] as Operation<I, O>);
          return timestamp === null ? [] : [{ id, timestamp }];
        })
        .toSorted((a, b) => a.timestamp - b.timestamp || a.id - b.id)
        .map(({ id }) => id);
    return {
      key,
      calls: sortIdsBy((operation) =>
        operation.return === null && canOnlyRead(model, operation) ? null : operation.call,
      ),
      returns: sortIdsBy((operation) => operation.return),
    };
  });
}

function canOnlyRead<S, I, O>(model: Model<S, I, O>, { input }: Operation<I, O>): boolean {
  const kind = (input as HasKind).kind;
  expect(typeof model.isReadOnly).toBe('function');
  return (
    ['read', 'get', 'contains', 'peek', 'balance'].includes(kind) ||
    (input as { amount?: number }).amount === 0 ||
    (input as { permits?: number }).permits === 0
  );
}

function compareWithReference<S, T, I extends HasKind, O>({
  model,
  spec,
  inputs,
}: Subject<S, T, I, O>): void {
  for (let run = 0; run < runs(60); run++) {
    const randomInt = seededRandom(run);
    const shape = { length: 40 + randomInt(300), clients: 9, unanswered: 5 };
    const generated =
      run % 3 === 0
        ? generateHistory(spec, inputs.few, randomInt, 40)
        : simulateClients(spec, inputs.few, randomInt, shape);
    const operations =
      [generated, shuffle(generated, randomInt), generated.toReversed()][run % 3] ?? generated;
    const timeline = buildTimeline(model, operations);
    const partitions = timeline.partitions.map(
      ({ key, callFrom, callTo, returnFrom, returnTo }) => ({
        key,
        calls: [...timeline.calls.slice(callFrom, callTo)],
        returns: [...timeline.returns.slice(returnFrom, returnTo)],
      }),
    );
    expect(partitions).toEqual(expectedPartitions(model, operations));
    const byCall = [...operations.keys()].toSorted((a, b) => {
      return (operations[a]?.call ?? 0) - (operations[b]?.call ?? 0) || a - b;
    });
    expect(byCall.map((id) => timeline.callRank[id])).toEqual([...byCall.keys()]);
    expect([...timeline.callAt]).toEqual(operations.map(({ call }) => call));
    expect([...timeline.returnAt]).toEqual(
      operations.map((operation) => operation.return ?? Infinity),
    );
  }
}

describe('buildTimeline', () => {
  it.each(subjects)(
    'partitions a $name history and sorts its calls and returns by time',
    ({ visit: meet }) => {
      meet(compareWithReference);
    },
  );

  it('returns no partitions for an empty history', () => {
    for (const { visit: meet } of subjects) {
      meet(({ model }) => {
        expect(buildTimeline(model, []).partitions).toEqual([]);
      });
    }
  });
});

it('buildTimeline omits pending reads even when the history has no other operations', () => {
  const read = { process: 0, input: { kind: 'read' }, call: 0, return: null } as const;
  expect([...buildTimeline(models.register, [read, { ...read, process: 1 }]).calls]).toEqual([]);
});

describe('isPendingRead', () => {
  const read = { process: 0, input: { kind: 'read' }, call: 0 } as const;
  const write = { process: 0, input: { kind: 'write', value: 1 }, call: 0, return: null } as const;

  it('returns true only for pending read-only operations', () => {
    expect(isPendingRead(models.register, { ...read, return: null })).toBe(true);
    expect(isPendingRead(models.register, { ...read, output: null, return: 1 })).toBe(false);
    expect(isPendingRead(models.register, write)).toBe(false);
  });

  it('returns false when the model does not define isReadOnly', () => {
    const { isReadOnly: _, ...modelWithoutHook } = models.register;
    expect(isPendingRead(modelWithoutHook, { ...read, return: null })).toBe(false);
  });
});

describe('operationsOf', () => {
  it('lets a process invoke another operation after an ok or fail event', () => {
    const event = (
      type: HistoryEvent<string, string>['type'],
      time: number,
    ): HistoryEvent<string, string> =>
      type === 'invoke'
        ? { process: 1, type, time, input: 'in' }
        : { process: 1, type, time, output: 'out' };
    const types = ['invoke', 'ok', 'invoke', 'fail', 'invoke', 'ok', 'invoke', 'info'] as const;
    const operations = operationsOf(types.map((type, time) => event(type, time)));
    expect(operations.map((operation) => [operation.call, operation.return])).toEqual([
      [0, 1],
      [4, 5],
      [6, null],
    ]);
  });
});
