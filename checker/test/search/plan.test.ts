/**
 * Tests the search plan, which lists the operations in progress at each return. The history sizes
 * are those at which the plan's arrays grow, where an off-by-one error would lose the last return.
 */

import { describe, expect, it } from 'vitest';
import { registerModel } from '../../src/index.ts';
import type { Operation, RegisterInput } from '../../src/index.ts';
import type { RegisterOutput } from '../../src/models/register.ts';
import { newLabels } from '../../src/search/labels.ts';
import { activeLength, fillPlan, newPlan } from '../../src/search/plan.ts';
import type { Plan } from '../../src/search/plan.ts';
import { buildTimeline } from '../../src/timeline.ts';

type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

/** Builds a sequence of writes and a final read. Each overlaps the next `overlap` operations. */
function buildHistory(count: number, overlap: number): RegisterOperation[] {
  return Array.from({ length: count }, (_, process): RegisterOperation => {
    const times = { process, call: 2 * process, return: 2 * (process + overlap) + 1 };
    if (process === count - 1) return { ...times, input: { kind: 'read' }, output: 0 };
    return { ...times, input: { kind: 'write', value: process }, output: null };
  });
}

function buildPlan(operations: readonly RegisterOperation[]): { plan: Plan; length: number } {
  const timeline = buildTimeline(registerModel, operations);
  const [partition] = timeline.partitions;
  if (partition === undefined) throw new Error('the history has no partition');
  const plan = newPlan();
  fillPlan(plan, timeline, partition);
  return { plan, length: activeLength(timeline, partition) };
}

const head = (array: Int32Array, length: number): number[] => [...array.subarray(0, length)];

describe.each([0, 3, 1000])(
  'the search plan when each operation overlaps the next %i',
  (overlap) => {
    it.each([1, 2, 63, 64, 65, 66, 128, 129, 130])(
      'records the calls and active operations at every return for %i operations',
      (count) => {
        const { plan, length } = buildPlan(buildHistory(count, overlap));
        const returns = Array.from({ length: count }, (_, row) => row);
        const callCounts = returns.map((row) => Math.min(count, row + overlap + 1));
        expect(plan.returnCount).toBe(count);
        expect(head(plan.returning, count)).toEqual(returns);
        expect(head(plan.calledUpTo, count)).toEqual(callCounts);
        expect(head(plan.pendingUpTo, count)).toEqual(returns.map(() => 0));
        expect(head(plan.overwritersUpTo, count)).toEqual(
          callCounts.map((upTo) => Math.min(upTo, count - 1)),
        );
        expect(head(plan.nextRead, count + 1)).toEqual([...returns.map(() => count - 1), count]);
        const active = returns.map((row) => (callCounts[row] ?? 0) - row);
        const starts = active.reduce(
          (offsets, activeCount) => [...offsets, (offsets.at(-1) ?? 0) + activeCount],
          [0],
        );
        expect(head(plan.rowStart, count + 1)).toEqual(starts);
        expect(length).toBe(starts.at(-1));
        expect(plan.slotCount).toBe(Math.min(count, overlap + 1));
      },
    );
  },
);

it('operations share a label only if both their inputs and their outputs are equal', () => {
  // With this many outputs, some of them share a bucket of the hash table.
  const reads = Array.from({ length: 120 }, (_, process): RegisterOperation => {
    const times = { process, call: 2 * process, return: 2 * process + 1 };
    return { ...times, input: { kind: 'read' }, output: process % 60 };
  });
  const { labelOf } = newLabels(buildPlan(reads).plan, reads);
  expect([...labelOf]).toEqual(reads.map(({ process }) => process % 60));
});
