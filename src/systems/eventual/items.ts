// Checks the items of a list (`add` and `read`) or of a queue (`enq` and `deq`).

import type { Call, Check, Problem, RunView } from './run-view.ts';
import { firstProblem, isAcknowledged, permanent, precedes, problem, show } from './run-view.ts';

const itemOf = ({ input }: Call): unknown => (input.kind === 'add' ? input.element : input.value);

function itemsIn({ input, output = null }: Call): readonly unknown[] {
  if (output === null) return [];
  return input.kind === 'deq' ? [output] : (output as unknown[]);
}

function groupBy<T>(values: readonly T[], keyOf: (value: T) => unknown): Map<unknown, T[]> {
  const groups = new Map<unknown, T[]>();
  for (const value of values)
    groups.set(keyOf(value), [...(groups.get(keyOf(value)) ?? []), value]);
  return groups;
}

const contains = (read: Call, item: unknown): boolean => itemsIn(read).includes(item);

export const hasDelivery = ({ reads }: RunView): boolean =>
  reads.some((read) => itemsIn(read).length > 0);

function findInvented(writes: readonly Call[], reads: readonly Call[]): Problem | null {
  const sent = new Set(writes.map(itemOf));
  return firstProblem(reads, (read) => {
    const item = itemsIn(read).find((candidate) => !sent.has(candidate));
    if (item === undefined) return null;
    const sentence = `${read.node} returned ${show(item)}, but that item was never sent, or was refused.`;
    return problem('invented-value', sentence, [read]);
  });
}

/** Finds an item that the reads together return more often than it was sent. */
function findDuplicate(writes: readonly Call[], reads: readonly Call[]): Problem | null {
  const sent = groupBy(writes, itemOf);
  const received = groupBy(reads.flatMap(itemsIn), (item) => item);
  return firstProblem(sent, ([item, sends]) => {
    const count = received.get(item)?.length ?? 0;
    if (count <= sends.length) return null;
    const holders = reads.filter((read) => contains(read, item));
    const nodes = [...new Set(holders.map(({ node }) => node))].join(' and ');
    const times = sends.length === 1 ? 'once' : `${String(sends.length)} times`;
    const sentence = `Item ${show(item)} was duplicated: it was sent ${times}, but ${nodes} returned it ${String(count)} times.`;
    return problem('duplicated', sentence, [...sends, ...holders]);
  });
}

/** Finds an acknowledged item that none of the reads returns. */
function findMissing(writes: readonly Call[], reads: readonly Call[]): Problem | null {
  const write = writes.find(
    (call) => isAcknowledged(call) && !reads.some((read) => contains(read, itemOf(call))),
  );
  if (write === undefined) return null;
  const nodes = reads.map(({ node }) => node).join(' and ');
  const sentence = `Item ${show(itemOf(write))} was lost: ${write.node} acknowledged it, but the final read at ${nodes} does not return it.`;
  return problem('lost', sentence, [write, ...reads]);
}

// A replica may show an item too early or twice, and correct that later. A delivery is irreversible.

export const inventedAtEnd: Check = ({ writes, finalReads }) =>
  findInvented(writes, finalReads.flat());

export const inventedEver: Check = ({ writes, reads }) => permanent(findInvented(writes, reads));

export const duplicatedAtEnd: Check = ({ writes, finalReads }) =>
  firstProblem(finalReads.flat(), (read) => findDuplicate(writes, [read]));

export const duplicatedInList: Check = ({ writes, reads }) =>
  permanent(firstProblem(reads, (read) => findDuplicate(writes, [read])));

export const duplicatedInQueue: Check = ({ writes, reads }) =>
  permanent(findDuplicate(writes, reads));

export const lostEverywhere: Check = ({ writes, finalReads }) =>
  firstProblem(finalReads, (reads) => findMissing(writes, reads));

export const lostAnywhere: Check = ({ writes, finalReads }) =>
  firstProblem(finalReads.flat(), (read) => findMissing(writes, [read]));

/** An item with an unknown outcome may be present or absent, but the replicas must agree on it. */
export const divergedItems: Check = ({ writes, finalReads: [reads = []] }) =>
  firstProblem(writes, (write) => {
    const holder = reads.find((read) => contains(read, itemOf(write)));
    const other = reads.find((read) => !contains(read, itemOf(write)));
    if (holder === undefined || other === undefined) return null;
    const sentence = `The replicas diverged: ${holder.node} has item ${show(itemOf(write))}, but ${other.node} does not.`;
    return problem('diverged', sentence, [write, holder, other]);
  });

/** Each dequeue with an unknown outcome may have removed one item. */
export const lostInQueue: Check = ({ writes, reads, finalReads }) => {
  const received = new Set(reads.flatMap(itemsIn));
  const missing = writes.filter((write) => isAcknowledged(write) && !received.has(itemOf(write)));
  const unknown = reads.filter((read) => !isAcknowledged(read)).length;
  const suspects = missing.slice(0, unknown + 1);
  if (suspects.length <= unknown) return null;
  const items = suspects.map((write) => show(itemOf(write))).join(', ');
  const sentence =
    unknown === 0
      ? `Item ${items} was lost: it was acknowledged, but never delivered.`
      : `One of the items ${items} was lost: all were acknowledged and never delivered, and dequeues with an unknown outcome explain only ${String(unknown)}.`;
  return problem('lost', sentence, [...suspects, ...finalReads.flat()]);
};

/**
 * Examines each pair of items that one client sent to one node. `findInversion` returns the reads
 * that show that the second item was delivered first.
 */
function findReordering(
  writes: readonly Call[],
  findInversion: (first: unknown, second: unknown) => readonly Call[] | null,
): Problem | null {
  const producers = groupBy(
    writes.filter(isAcknowledged),
    ({ process, node }) => `${String(process)} ${node}`,
  );
  for (const sends of producers.values()) {
    for (const [index, first] of sends.entries()) {
      for (const second of sends.slice(index + 1)) {
        const reads = findInversion(itemOf(first), itemOf(second));
        if (reads === null) continue;
        const sentence = `Item ${show(itemOf(second))} was delivered before ${show(itemOf(first))}, which the same client had sent earlier.`;
        return permanent(problem('reordered', sentence, [first, second, ...reads]));
      }
    }
  }
  return null;
}

export const reorderedInList: Check = ({ writes, reads }) =>
  firstProblem(reads, (read) => {
    const items = itemsIn(read);
    const positions = new Map(items.map((item) => [item, items.indexOf(item)]));
    return findReordering(writes, (first, second) =>
      (positions.get(second) ?? Infinity) < (positions.get(first) ?? -1) ? [read] : null,
    );
  });

export const reorderedInQueue: Check = ({ writes, reads }) => {
  const deliveries = groupBy(reads, ({ output }) => output);
  // A dequeue with an unknown outcome may have been the first delivery of any item.
  const unknown = reads.find((read) => !isAcknowledged(read));
  return findReordering(writes, (first, second) => {
    const late = deliveries.get(first)?.[0];
    const early = deliveries.get(second)?.[0];
    if (late === undefined || early === undefined) return null;
    return precedes(early, late) && precedes(early, unknown ?? late) ? [early, late] : null;
  });
};
