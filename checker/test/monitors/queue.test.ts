/** Tests that the queue monitor correctly decides every history whose values are unique. */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, models } from '../../src/index.ts';
import type { Operation, QueueInput } from '../../src/index.ts';
import type { QueueOutput } from '../../src/models/queue.ts';
import { checkable } from '../../src/formats/index.ts';
import { filesIn, recordedDir, recordedHistory } from '../recorded.ts';
import { runs } from '../../../test/support/runs.ts';
import { compareWithOracle } from './queue-set-helpers.ts';
import { queue } from './queue-set-subjects.ts';

type QueueOperation = Operation<QueueInput, QueueOutput>;

function enq(value: number, call: number, end: number | null): QueueOperation {
  const input = { kind: 'enq', value } as const;
  if (end === null) return { process: call, input, call, return: null };
  return { process: call, input, output: null, call, return: end };
}

function deq(output: QueueOutput, call: number, end: number): QueueOperation {
  return { process: call, input: { kind: 'deq' }, output, call, return: end };
}

function pendingDeq(call: number): QueueOperation {
  return { process: call, input: { kind: 'deq' }, call, return: null };
}

/** Returns the name of the rule that proves a violation, or the linearization if there is one. */
function summarizeCheck(operations: readonly QueueOperation[]): string | readonly number[] {
  const result = checkOperations(models.queue, operations);
  if (result.verdict === 'linearizable') return result.witness;
  if (result.verdict === 'unknown') return 'unknown';
  const rules = result.certificate?.lines.map(({ by }) => by) ?? ['search'];
  return rules.find((by) => by !== 'time' && by !== 'transitive') ?? 'time';
}

describe('the queue monitor', () => {
  it(
    'agrees with the brute-force oracle and never needs the search for unique values',
    { tags: 'slow' },
    () => {
      const count = runs(6000);
      const { rules, ...tally } = compareWithOracle(queue, { count, seed: 41, length: 9 });
      expect(tally.open).toBe(0);
      expect(tally.linearizable).toBeGreaterThan(count * 0.3);
      expect(tally.violation).toBeGreaterThan(count * 0.3);
      expect(tally.pending).toBeGreaterThan(count * 0.5);
      expect(tally.pendingUsed).toBeGreaterThan(count * 0.1);
      expect(tally.refused).toBeGreaterThan(tally.held);
      expect([...rules].toSorted((a, b) => (a < b ? -1 : 1))).toEqual([
        'dequeued-twice',
        'emptied',
        'enq-first',
        'first-out',
        'left-over',
        'never-enqueued',
        'time',
        'transitive',
      ]);
    },
  );

  it('lets a pending dequeue remove at most one earlier value', () => {
    const history = [enq(1, 0, 1), enq(2, 2, 3), deq(2, 6, 7)];
    expect(summarizeCheck(history)).toBe('left-over');
    expect(summarizeCheck([...history, pendingDeq(8)])).toBe('left-over');
    expect(summarizeCheck([...history, pendingDeq(5)])).toEqual([0, 1, 3, 2]);
    expect(summarizeCheck([enq(3, -2, -1), ...history, pendingDeq(5)])).toBe('left-over');
  });

  it('accepts an empty dequeue only if the queue could have been empty during it', () => {
    expect(summarizeCheck([enq(1, 0, 1), deq(null, 2, 5), deq(1, 6, 7)])).toBe('emptied');
    expect(summarizeCheck([enq(1, 0, 1), deq(null, 2, 5), deq(1, 4, 7)])).toEqual([0, 2, 1]);
    const neverEmptyHistory = [
      enq(1, 0, 1),
      enq(2, 4, 5),
      deq(1, 6, 12),
      deq(2, 11, 13),
      deq(null, 2, 10),
    ];
    expect(summarizeCheck(neverEmptyHistory)).toBe('emptied');
    expect(summarizeCheck([enq(1, 0, 1), deq(null, 2, 5), pendingDeq(6)])).toBe('left-over');
    expect(summarizeCheck([enq(1, 0, 1), deq(null, 2, 5), pendingDeq(3)])).toEqual([0, 2, 1]);
  });

  it('treats operations as concurrent when one is called exactly when the other returns', () => {
    expect(summarizeCheck([enq(1, 0, 1), enq(2, 2, 3), deq(2, 4, 5), deq(1, 6, 7)])).toBe(
      'first-out',
    );
    expect(summarizeCheck([enq(1, 0, 2), enq(2, 2, 3), deq(2, 4, 5), deq(1, 6, 7)])).toEqual([
      1, 0, 2, 3,
    ]);
    expect(summarizeCheck([enq(1, 0, 1), enq(2, 2, 3), deq(2, 4, 6), deq(1, 6, 7)])).toEqual([
      0, 1, 3, 2,
    ]);
  });

  it('omits an unobserved pending enqueue, and falls back to the search for duplicate values', () => {
    expect(summarizeCheck([enq(1, 0, null), deq(null, 2, 3)])).toEqual([1]);
    const duplicateHistory = [enq(1, 0, 1), enq(1, 2, 3), deq(1, 4, 5), deq(1, 6, 7), deq(1, 8, 9)];
    expect(summarizeCheck(duplicateHistory.slice(0, 4))).toHaveLength(4);
    expect(summarizeCheck(duplicateHistory)).toBe('search');
  });
});

describe.skipIf(recordedDir === null)('recorded queue histories', () => {
  const files = recordedDir === null ? [] : filesIn(recordedDir, 'synthetic');
  it.each(files.filter((file) => file.includes('/queue-')))(
    'decides %s without searching',
    (file) => {
      const { model, operations } = checkable(recordedHistory(recordedDir ?? '', file, {}));
      const { verdict, states } = checkOperations(model, operations);
      expect([verdict, states]).toEqual([file.includes('-ok') ? 'linearizable' : 'violation', 0]);
    },
  );
});
