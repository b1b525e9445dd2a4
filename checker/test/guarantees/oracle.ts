/**
 * Brute-force oracles for small histories, independent of the real checks. For sequential
 * consistency they try every order of operations. For session guarantees they try every order of
 * writes with every set of visible writes.
 */

import type { SessionGuarantee } from '../../src/guarantees/guarantee.ts';
import { sequentialKv } from '../oracle.ts';
import type { KvOperation } from './notation.ts';

/** Returns whether `a` precedes `b` in the same session. Each process is a session. */
function isBefore(a: KvOperation, b: KvOperation): boolean {
  return a.process === b.process && a.return !== null && a.return < b.call;
}

export function isSequential(operations: readonly KvOperation[]): boolean {
  const search = (
    remaining: readonly KvOperation[],
    store: typeof sequentialKv.initial,
  ): boolean => {
    if (remaining.every((operation) => operation.return === null)) return true;
    return remaining.some((operation) => {
      if (remaining.some((other) => isBefore(other, operation))) return false;
      const [next, result] = sequentialKv.apply(store, operation.input);
      const hasResult = operation.input.kind === 'get' || operation.input.kind === 'cas';
      if (operation.return !== null && hasResult && operation.output !== result) return false;
      return search(
        remaining.filter((other) => other !== operation),
        next,
      );
    });
  };
  return search(operations, sequentialKv.initial);
}

function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item) =>
    permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
  );
}

function subsets<T>(items: readonly T[]): T[][] {
  return items.reduce<T[][]>(
    (all, item) => [...all, ...all.map((subset) => [...subset, item])],
    [[]],
  );
}

const isWrite = (operation: KvOperation): boolean =>
  operation.input.kind === 'cas'
    ? operation.return !== null && operation.output === true
    : operation.input.kind !== 'get';

const isRead = (operation: KvOperation): boolean =>
  operation.return !== null && (operation.input.kind === 'get' || operation.input.kind === 'cas');

/** Returns whether applying the `visible` writes in order explains the operation's result. */
function explainsResult(operation: KvOperation, visible: readonly KvOperation[]): boolean {
  const store = visible.reduce((before, { input }) => {
    // A visible cas acts as a put here. Its precondition is checked against its own visible writes.
    const effect =
      input.kind === 'cas' ? ({ ...input, kind: 'put', value: input.to } as const) : input;
    return sequentialKv.apply(before, effect)[0];
  }, sequentialKv.initial);
  return (
    operation.return !== null && sequentialKv.apply(store, operation.input)[1] === operation.output
  );
}

type VisibleWrites = ReadonlyMap<KvOperation, readonly KvOperation[]>;

/** Checks one session guarantee as defined by Terry et al. (1994). */
function satisfies(
  guarantee: SessionGuarantee,
  all: readonly KvOperation[],
  order: readonly KvOperation[],
  visibleWrites: VisibleWrites,
): boolean {
  const reads = [...visibleWrites.keys()];
  const isOrdered = (a: KvOperation, b: KvOperation): boolean =>
    order.indexOf(a) < order.indexOf(b);
  const isVisible = (write: KvOperation, read: KvOperation): boolean =>
    visibleWrites.get(read)?.includes(write) === true;
  /** Returns whether `first` is ordered before `second` and is visible wherever `second` is. */
  const alwaysPrecedes = (first: KvOperation, second: KvOperation): boolean =>
    isOrdered(first, second) &&
    reads.every((read) => !isVisible(second, read) || isVisible(first, read));
  const pairs = all.flatMap((a) => all.filter((b) => isBefore(a, b)).map((b) => [a, b] as const));
  switch (guarantee) {
    case 'read-your-writes':
      return pairs.every(([a, b]) => !isWrite(a) || !isRead(b) || isVisible(a, b));
    case 'monotonic-reads':
      return pairs.every(
        ([a, b]) =>
          !isRead(a) ||
          !isRead(b) ||
          (visibleWrites.get(a) ?? []).every((write) => isVisible(write, b)),
      );
    case 'monotonic-writes':
      return pairs.every(([a, b]) => !isWrite(a) || !isWrite(b) || alwaysPrecedes(a, b));
    case 'writes-follow-reads': {
      const own = reads.filter(isWrite).map((cas) => [cas, cas] as const);
      return [...pairs, ...own].every(
        ([a, b]) =>
          !isRead(a) ||
          !isWrite(b) ||
          (visibleWrites.get(a) ?? []).every((write) => alwaysPrecedes(write, b)),
      );
    }
  }
}

/**
 * Checks the rules that always apply: a session's writes to a key keep their order, and a cas
 * follows the writes that it saw.
 */
function satisfiesBaseRules(
  all: readonly KvOperation[],
  order: readonly KvOperation[],
  visibleWrites: VisibleWrites,
): boolean {
  const positionOf = (operation: KvOperation): number => order.indexOf(operation);
  const keepsSessionOrder = all.every((a) =>
    all.every((b) => {
      const isOwn = isBefore(a, b) && isWrite(a) && isWrite(b) && a.input.key === b.input.key;
      return !isOwn || positionOf(a) < positionOf(b);
    }),
  );
  const casFollowsVisibleWrites = [...visibleWrites].every(([read, visible]) => {
    if (!isWrite(read)) return true;
    const keyWrites = visible.filter(({ input }) => input.key === read.input.key);
    return keyWrites.every((write) => positionOf(write) < positionOf(read));
  });
  return keepsSessionOrder && casFollowsVisibleWrites;
}

export function holdTogether(
  operations: readonly KvOperation[],
  guarantees: readonly SessionGuarantee[],
): boolean {
  const reads = operations.filter(isRead);
  return permutations(operations.filter(isWrite)).some((order) => {
    const choices = reads.map((read) =>
      subsets(order).filter((visible) => explainsResult(read, visible)),
    );
    const search = (index: number, visibleWrites: VisibleWrites): boolean => {
      const read = reads[index];
      if (read === undefined) {
        return (
          satisfiesBaseRules(operations, order, visibleWrites) &&
          guarantees.every((guarantee) => satisfies(guarantee, operations, order, visibleWrites))
        );
      }
      return (choices[index] ?? []).some((visible) =>
        search(index + 1, new Map([...visibleWrites, [read, visible]])),
      );
    };
    return search(0, new Map());
  });
}
