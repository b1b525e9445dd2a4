/**
 * Injects a provable linearizability violation by changing one or two results near the end of a
 * history. The proofs assume that each value is written only once.
 */

import type { Operation } from '../../src/index.ts';

type Operations<I, O> = readonly Operation<I, O>[];
export type Completed<I, O> = Extract<Operation<I, O>, { readonly return: number }>;

/** Copies an operation with a new output, keeping the memory layout that `generate` uses. */
export function copyWithOutput<I, O>(operation: Completed<I, O>, output: O): Operation<I, O> {
  const { process, input, call, return: end } = operation;
  return { process, input, output, call, return: end };
}

/** Returns a copy of the history with a violation, or undefined if no operation is suitable. */
export type ViolationInjector<I, O> = (
  operations: Operations<I, O>,
) => Operations<I, O> | undefined;

/**
 * Start positions for the search, as fractions of the history: the last 5%, then the second half,
 * then the whole history.
 */
const SEARCH_STARTS = [0.95, 0.5, 0];

/** Calls `find` with progressively earlier start indexes and returns its first defined result. */
export function findNearEnd<T>(
  count: number,
  find: (from: number) => T | undefined,
): T | undefined {
  for (const fraction of SEARCH_STARTS) {
    const found = find(Math.floor(count * fraction));
    if (found !== undefined) return found;
  }
  return undefined;
}

export function isCompleted<I, O>(
  operation: Operation<I, O> | undefined,
): operation is Completed<I, O> {
  return operation !== undefined && operation.return !== null;
}

function withOutput<I, O>(operations: Operations<I, O>, id: number, output: O): Operations<I, O> {
  return operations.map((operation, index) =>
    index === id && isCompleted(operation) ? copyWithOutput(operation, output) : operation,
  );
}

/**
 * Creates an injector that makes a read return a value that a completed write had already replaced.
 * Values never repeat, so the read is provably stale. The injected value is never null, because
 * some checkers let null match any value. `observes` selects the reads, and `changes` selects the
 * writes.
 */
export function staleReadInjector<I, O>(
  isSameObject: (a: I, b: I) => boolean,
  observes: (operation: Completed<I, O>) => boolean,
  changes: (operation: Completed<I, O>) => boolean,
): ViolationInjector<I, O> {
  const injectFrom = (
    operations: Operations<I, O>,
    start: number,
  ): Operations<I, O> | undefined => {
    for (let id = start; id < operations.length; id++) {
      const reader = operations[id];
      if (!isCompleted(reader) || !observes(reader)) continue;
      const isRelevant = (other: Operation<I, O>): other is Completed<I, O> =>
        isCompleted(other) && isSameObject(other.input, reader.input);
      const before = operations.slice(Math.max(0, id - 2000), id).filter(isRelevant);
      const change = before.findLast(
        (operation) => changes(operation) && operation.return < reader.call,
      );
      if (change === undefined) continue;
      const earlierRead = before.find(
        (operation) =>
          observes(operation) && operation.output !== null && operation.return < change.call,
      );
      if (earlierRead !== undefined) return withOutput(operations, id, earlierRead.output);
    }
    return undefined;
  };
  return (operations) => findNearEnd(operations.length, (start) => injectFrom(operations, start));
}

/**
 * Creates an injector that swaps the results of two removals. `isOrdered` must accept only pairs
 * for which the swap is provably a violation.
 */
export function swappedResultsInjector<I, O>(
  insertedValue: (operation: Operation<I, O>) => unknown,
  removedValue: (operation: Completed<I, O>) => O | null,
  isOrdered: (
    insertions: readonly [Operation<I, O>, Operation<I, O>],
    removals: readonly [Completed<I, O>, Completed<I, O>],
  ) => boolean,
): ViolationInjector<I, O> {
  return (operations) => {
    const producer = new Map<unknown, Operation<I, O>>();
    for (const operation of operations) {
      const value = insertedValue(operation);
      if (value !== undefined) producer.set(value, operation);
    }
    const allRemovals = findRemovals(operations, removedValue);
    const injectFrom = (start: number): Operations<I, O> | undefined => {
      for (let second = start; second < allRemovals.length; second++) {
        for (let first = Math.max(0, second - 400); first < second; first++) {
          const removals = [allRemovals[first], allRemovals[second]] as const;
          if (removals[0] === undefined || removals[1] === undefined) continue;
          const insertions = [
            producer.get(removals[0].value),
            producer.get(removals[1].value),
          ] as const;
          if (insertions[0] === undefined || insertions[1] === undefined) continue;
          const pair = [removals[0].operation, removals[1].operation] as const;
          if (!isOrdered([insertions[0], insertions[1]], pair)) continue;
          const halfSwapped = withOutput(operations, removals[0].id, removals[1].value);
          return withOutput(halfSwapped, removals[1].id, removals[0].value);
        }
      }
      return undefined;
    };
    return findNearEnd(allRemovals.length, injectFrom);
  };
}

interface Removal<I, O> {
  readonly id: number;
  readonly operation: Completed<I, O>;
  readonly value: O;
}

function findRemovals<I, O>(
  operations: Operations<I, O>,
  removedValue: (operation: Completed<I, O>) => O | null,
): Removal<I, O>[] {
  const found: Removal<I, O>[] = [];
  operations.forEach((operation, id) => {
    if (!isCompleted(operation)) return;
    const value = removedValue(operation);
    if (value !== null) found.push({ id, operation, value });
  });
  return found;
}

export function isBefore<I, O>(a: Operation<I, O>, b: Operation<I, O>): boolean {
  return a.return !== null && a.return < b.call;
}

/**
 * Creates an injector that negates a boolean result. The chosen operation overlaps no other
 * operation on the same object, including pending operations, so the preceding operations determine
 * its correct result.
 */
export function negatedResultInjector<I>(
  key: (input: I) => unknown,
): ViolationInjector<I, boolean> {
  const injectFrom = (
    operations: Operations<I, boolean>,
    start: number,
  ): Operations<I, boolean> | undefined => {
    for (let id = start; id < operations.length; id++) {
      const operation = operations[id];
      if (!isCompleted(operation)) continue;
      const others = operations.filter((other) => key(other.input) === key(operation.input));
      const hasNoOverlap = others.every(
        (other) => other === operation || isBefore(other, operation) || isBefore(operation, other),
      );
      if (hasNoOverlap) return withOutput(operations, id, !operation.output);
    }
    return undefined;
  };
  return (operations) => findNearEnd(operations.length, (start) => injectFrom(operations, start));
}
