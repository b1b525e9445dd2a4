// The g-counter and pn-counter workloads. Every node must eventually report the sum of all
// additions.

import fc from 'fast-check';
import type { Operation } from '../../lab/run/operations.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import type { CompletedOperation } from './history.ts';
import { completedOperations, possiblyAppliedOperations } from './history.ts';
import { createWorkloadOperations } from './operations.ts';
import { acceptAllModel } from './simple.ts';
import type { RunHistory, Workload } from './workload.ts';

const sumOf = (numbers: readonly number[]): number =>
  numbers.reduce((sum, value) => sum + value, 0);
const deltaOf = ({ input }: CompletedOperation): number => Number(input.delta);

/**
 * Returns every valid final sum. An addition without a response may or may not have taken effect.
 */
function possibleSums(sum: number, indeterminate: readonly number[]): ReadonlySet<number> {
  const sums = new Set([sum]);
  for (const delta of indeterminate) for (const value of Array.from(sums)) sums.add(value + delta);
  return sums;
}

function findWrongSum(run: RunHistory): CustomViolation | null {
  if (!run.history.some(({ process }) => run.isFinalReader(process))) return null;
  const added = completedOperations(run, 'add');
  const indeterminate = possiblyAppliedOperations(run, 'add').filter((add) => add.return === null);
  const sum = sumOf(added.map(deltaOf));
  const sums = possibleSums(sum, indeterminate.map(deltaOf));
  const wrongRead = completedOperations(run, 'read').find(
    ({ process, output }) => run.isFinalReader(process) && !sums.has(output as number),
  );
  if (wrongRead === undefined) return null;
  const caveat =
    indeterminate.length === 0
      ? ''
      : ` (unacknowledged additions that may have taken effect: ${String(indeterminate.length)})`;
  const sentence = `${wrongRead.node} returned ${String(wrongRead.output)} in its final read, but the acknowledged additions sum to ${String(sum)}${caveat}.`;
  const core = [...added.map(({ index }) => index), wrongRead.index];
  return { anomaly: 'wrong-sum', sentence, core };
}

/** Creates a counter workload that adds integers from `minDelta` to `minDelta + 9`. */
export function counterWorkload(minDelta: number): Workload {
  return {
    model: acceptAllModel,
    property: 'eventual consistency',
    operations: createWorkloadOperations(
      {
        add: () => fc.record({ delta: fc.integer({ min: minDelta, max: minDelta + 9 }) }),
        read: () => fc.constant({}),
      },
      ['read'],
    ),
    request: ({ kind, ...args }: Operation) => ({ type: kind, ...args }),
    parseReply({ kind }, { value }) {
      if (kind === 'add') return null;
      return Number.isInteger(value) ? value : undefined;
    },
    isEventual: true,
    toJepsen: ({ kind, delta }, output) => [kind, delta ?? output],
    finalReads: () => [{ kind: 'read' }],
    findViolation: findWrongSum,
  };
}
