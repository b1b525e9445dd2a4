/**
 * Checks invariants that every linearizable counter or bank history satisfies, in O(n log n) time.
 * A failed invariant proves a violation. Invariants that hold do not prove a pass.
 *
 * Source: the counter and bank checkers of Jepsen.
 */

import type { HistoryFile } from '../history-file.ts';
import type { Balances, BankOutput, CounterOutput } from '../../internal/index.ts';
import type { BankInput, CounterInput, Operation } from '../../index.ts';

/** An invariant of a counter or a bank that is checked without a search. */
export interface InvariantCheck {
  readonly name: string;
  readonly description: string;
  readonly holds: boolean;
  /** The number of results that the invariant applies to. */
  readonly reads: number;
}

interface Interval {
  readonly id: number;
  readonly call: number;
  /** The return time, or `Infinity` if the outcome is unknown. */
  readonly end: number;
  readonly value: number;
}

interface Finding extends Omit<InvariantCheck, 'holds'> {
  /** The first operation that breaks the invariant, and the rest of a sentence about it. */
  readonly failure:
    | { readonly anomaly: string; readonly id: number; readonly reason: string }
    | undefined;
}

type Numbered<I, O> = readonly (readonly [id: number, operation: Operation<I, O>])[];

/** Groups operations by independent object. A history without keys has the single key `''`. */
export function groupByKey<I, O>(
  operations: readonly Operation<I, O>[],
): Map<string, Numbered<I, O>> {
  const groups = new Map<string, (readonly [number, Operation<I, O>])[]>();
  for (const [id, operation] of operations.entries()) {
    const { key = '' } = operation.input as { key?: string };
    if (groups.get(key)?.push([id, operation]) === undefined) groups.set(key, [[id, operation]]);
  }
  return groups;
}

/** Returns the invariants that apply to at least one read, and the first failure. */
export function checkInvariants(history: HistoryFile): {
  readonly checks: readonly InvariantCheck[];
  readonly failure?: NonNullable<Finding['failure']> & { partition: string; operations: number[] };
} {
  const { initial } = history;
  if (history.model === 'counter')
    return combine(groupByKey(history.operations), (group) =>
      checkCounter(group, Number(initial ?? 0)),
    );
  if (history.model === 'bank')
    return combine(groupByKey(history.operations), (group) =>
      checkBank(group, (initial ?? {}) as Balances),
    );
  return { checks: [] };
}

function combine<I, O>(
  groups: Map<string, Numbered<I, O>>,
  check: (group: Numbered<I, O>) => Finding[],
): ReturnType<typeof checkInvariants> {
  const checks = new Map<string, InvariantCheck>();
  let first: ReturnType<typeof checkInvariants>['failure'];
  for (const [partition, group] of groups) {
    for (const { name, description, reads, failure } of check(group)) {
      const { holds = true, reads: readsBefore = 0 } = checks.get(name) ?? {};
      if (reads > 0)
        checks.set(name, {
          name,
          description,
          holds: holds && !failure,
          reads: readsBefore + reads,
        });
      if (failure) first ??= { ...failure, partition, operations: group.map(([id]) => id) };
    }
  }
  return { checks: [...checks.values()], ...(first && { failure: first }) };
}

const intervalOf = (
  id: number,
  { call, return: end }: Operation<unknown, unknown>,
  value: number,
): Interval => ({ id, call, end: end ?? Infinity, value });

const sumOf = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** Whether adding the values in any order gives the same result. */
const addsExactly = (values: readonly number[]): boolean =>
  values.every(Number.isInteger) && Number.isSafeInteger(sumOf(values.map(Math.abs)));

/**
 * Returns a function that folds the values of the intervals that ended before a time, or that were
 * called by that time.
 */
function foldUntil(
  intervals: readonly Interval[],
  field: 'call' | 'end',
  fold: (a: number, b: number) => number,
  start: number,
): (time: number) => number {
  const sorted = intervals
    .filter((interval) => interval[field] < Infinity)
    .sort((a, b) => a[field] - b[field]);
  const folded = [start];
  for (const { value } of sorted) folded.push(fold(folded.at(-1) ?? start, value));
  return (time) => {
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = sorted[middle]?.[field] ?? Infinity;
      if (other < time || (field === 'call' && other === time)) low = middle + 1;
      else high = middle;
    }
    return folded[low] ?? start;
  };
}

/** Finds a read outside the range that the earlier and the concurrent changes allow. */
function findOutOfBounds(
  anomaly: string,
  initial: number,
  changes: readonly Interval[],
  reads: readonly Interval[],
): Finding['failure'] {
  const sumUntil = (sign: number, field: 'call' | 'end'): ((time: number) => number) =>
    foldUntil(
      changes.filter(({ value }) => value * sign > 0),
      field,
      (a, b) => a + b,
      0,
    );
  const surelyAdded = sumUntil(1, 'end');
  const maybeAdded = sumUntil(1, 'call');
  const surelyTaken = sumUntil(-1, 'end');
  const maybeTaken = sumUntil(-1, 'call');
  for (const { id, call, end, value } of reads) {
    const min = initial + surelyAdded(call) + maybeTaken(end);
    const max = initial + maybeAdded(end) + surelyTaken(call);
    if (value >= min && value <= max) continue;
    const range = min === max ? `${min}` : `between ${min} and ${max}`;
    return {
      anomaly,
      id,
      reason: `saw a total of ${value}, but given all earlier and concurrent operations, it must be ${range}`,
    };
  }
  return undefined;
}

function checkCounter(group: Numbered<CounterInput, CounterOutput>, initial: number): Finding[] {
  const adds: Interval[] = [];
  const reads: Interval[] = [];
  for (const [id, operation] of group) {
    if (operation.input.kind === 'add')
      adds.push(intervalOf(id, operation, operation.input.amount));
    if (operation.return !== null && operation.output !== null)
      reads.push(intervalOf(id, operation, operation.output));
  }
  if (!addsExactly([initial, ...adds.map(({ value }) => value)])) return [];
  const bounds = {
    name: 'counter-bounds',
    description: 'every count lies within the bounds set by the acknowledged and attempted adds',
    reads: reads.length,
    failure: findOutOfBounds('impossible-count', initial, adds, reads),
  };
  if (adds.some(({ value }) => value < 0)) return [bounds];
  const highestBefore = foldUntil(reads, 'end', Math.max, -Infinity);
  const late = reads.find(({ call, value }) => value < highestBefore(call));
  const failure = late && {
    anomaly: 'non-monotonic-reads',
    id: late.id,
    reason: `was called after another operation had returned ${highestBefore(late.call)}, but the counter only increases`,
  };
  return [
    bounds,
    {
      name: 'counter-monotonic',
      description: 'the count never decreases',
      reads: reads.length,
      failure,
    },
  ];
}

function checkBank(group: Numbered<BankInput, BankOutput>, initial: Balances): Finding[] {
  const opening = Object.values(initial);
  const amounts = [...opening];
  const changes: Interval[] = [];
  const totals: Interval[] = [];
  const lowest: Interval[] = [];
  for (const [id, operation] of group) {
    const { input } = operation;
    const output = operation.return === null ? null : operation.output;
    if (input.kind === 'transfer' && output !== false) {
      amounts.push(input.amount);
      const sign = Number(input.from === null) - Number(input.to === null);
      changes.push(intervalOf(id, operation, sign * input.amount));
    } else if (input.kind !== 'transfer' && output !== null) {
      const balances = typeof output === 'object' ? Object.values(output) : [Number(output)];
      lowest.push(
        intervalOf(
          id,
          operation,
          balances.reduce((a, b) => Math.min(a, b), 0),
        ),
      );
      if (input.kind === 'read') totals.push(intervalOf(id, operation, sumOf(balances)));
    }
  }
  const overdraft = lowest.find(({ value }) => value < 0);
  const total = {
    name: 'bank-total',
    description: 'every read of all accounts has the right total',
    reads: totals.length,
    failure: findOutOfBounds('wrong-total', sumOf(opening), changes, totals),
  };
  const nonNegative = {
    name: 'bank-non-negative',
    description: 'no balance is negative',
    reads: lowest.length,
    failure: overdraft && {
      anomaly: 'overdrawn',
      id: overdraft.id,
      reason: 'saw a negative balance, but no account can be overdrawn',
    },
  };
  return [
    ...(addsExactly(amounts) ? [total] : []),
    ...(opening.every((balance) => balance >= 0) ? [nonNegative] : []),
  ];
}
