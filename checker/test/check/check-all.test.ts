/** Tests `Monitor.checkAll`, the fast path that checks all partitions in one pass. */

import { describe, expect, it } from 'vitest';
import { checkOperations, models } from '../../src/index.ts';
import type { CheckResult, Operation, SetInput } from '../../src/index.ts';
import type { Monitor } from '../../src/monitors/monitor.ts';
import type { SetOutput } from '../../src/models/set.ts';
import { setRules } from '../../src/proof/rules/set.ts';
import { withoutMonitor } from '../trust/compare-with-oracle.ts';

function add(element: string, output: boolean, call: number): Operation<SetInput, SetOutput> {
  const input = { kind: 'add', element } as const;
  return { process: call, input, output, call, return: call + 1 };
}

const validHistory = [add('x', true, 0), add('y', true, 1), add('x', false, 2)];
const invalidHistory = [add('x', true, 0), add('y', true, 1), add('y', true, 2)];

function checkWithMonitor(
  monitor: Monitor<SetInput, SetOutput>,
  operations: readonly Operation<SetInput, SetOutput>[],
): CheckResult {
  return checkOperations({ ...withoutMonitor(models.set), monitor }, operations);
}

function alternationLine(id: number) {
  return { before: id, after: id, by: 'alternation', from: [], cites: [id] };
}

describe('Monitor.checkAll', () => {
  const stubMonitor = (
    result: ReturnType<NonNullable<Monitor<SetInput, SetOutput>['checkAll']>>,
  ) => ({
    checkAll: () => result,
    rules: setRules,
  });

  it('falls back to the per-partition monitor and then to the search when checkAll is undecided', () => {
    const partitionSizes: number[] = [];
    const undecidedMonitor = stubMonitor({ kind: 'open' });
    const perPartitionMonitor: Monitor<SetInput, SetOutput> = {
      ...undecidedMonitor,
      check({ calls }) {
        partitionSizes.push(calls.length);
        return { kind: 'open' };
      },
    };
    for (const monitor of [undecidedMonitor, perPartitionMonitor]) {
      expect(checkWithMonitor(monitor, validHistory).verdict).toBe('linearizable');
      expect(checkWithMonitor(monitor, invalidHistory)).toMatchObject({
        verdict: 'violation',
        partition: 'y',
      });
    }
    expect(partitionSizes).toEqual([1, 2, 1, 2]);
  });

  it('throws when checkAll returns an invalid linearization or certificate', () => {
    const acceptingMonitor = stubMonitor({ kind: 'linearizable', order: [0, 1, 2] });
    expect(checkWithMonitor(acceptingMonitor, validHistory).verdict).toBe('linearizable');
    expect(() => checkWithMonitor(acceptingMonitor, invalidHistory)).toThrow(
      /the linearization failed verification/,
    );
    const rejectingMonitor = (...ids: number[]) =>
      stubMonitor({ kind: 'violation', certificate: { lines: ids.map(alternationLine) } });
    expect(checkWithMonitor(rejectingMonitor(2), invalidHistory)).toMatchObject({
      partition: 'y',
      operations: [1, 2],
    });
    expect(() => checkWithMonitor(rejectingMonitor(2), validHistory)).toThrow(
      /certificate failed verification/,
    );
    expect(() => checkWithMonitor(rejectingMonitor(), invalidHistory)).toThrow(/has no lines/);
    expect(() => checkWithMonitor(rejectingMonitor(-1), invalidHistory)).toThrow(
      /certificate failed verification/,
    );
    expect(() => checkWithMonitor(rejectingMonitor(9), invalidHistory)).toThrow(
      /certificate failed verification/,
    );
  });

  it('skips checkAll when the signal is already aborted', () => {
    const signal = AbortSignal.abort();
    expect(checkOperations(models.set, validHistory, { signal })).toMatchObject({
      verdict: 'unknown',
      cause: 'aborted',
      openPartitions: 2,
    });
  });
});
