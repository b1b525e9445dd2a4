/**
 * Specialized linearizability search for priority queues whose values are not unique.
 *
 * The set of linearized operations determines the queue's contents, apart from the effects of
 * pending operations. A pending operation can be deferred until its effect is observed. A pending
 * insert of 3 is needed only when an operation returns 3 and the queue lacks it. A pending poll is
 * needed only when an operation returns a value above the queue's minimum. Each result thus
 * determines the pending operations that immediately precede it. A state that has used a subset of
 * another state's pending inserts and polls dominates that state, because it can still apply the
 * rest.
 *
 * Source: Lee & Mathur, "Fixed parameter tractable linearizability monitoring" (2026), the section
 * on priority queues, extended here to pending operations.
 */

import { heapMin, heapInsert, heapRemoveMin } from '../base/heap.ts';
import type { Heap } from '../base/heap.ts';
import { at, filterIds, item } from '../base/ints.ts';
import { newNumbering, internValue } from '../base/numbering.ts';
import type { Operation } from '../history.ts';
import type { PqueueInput, PqueueOutput } from '../models/pqueue-operations.ts';
import { buildTimeline } from '../monitors/timeline.ts';
import type { Exploration, PartitionView } from '../monitors/monitor.ts';
import { containsAll, EMPTY_BAG, countInBag, addToBag } from './bags.ts';
import type { Bag } from './bags.ts';
import { buildFrontierTable } from './frontier.ts';
import { exploreLayers } from './layers.ts';
import type { Successor } from './layers.ts';
import { groupIdsBy, nextUnusedId } from './pending.ts';

type PqueueOperation = Operation<PqueueInput, PqueueOutput>;

interface State {
  readonly heap: Heap | null;
  /** The values added by pending inserts and removed by pending polls so far. */
  readonly added: Bag;
  readonly removed: Bag;
}

export function explorePqueue(
  part: PartitionView<PqueueInput, PqueueOutput>,
): Exploration | undefined {
  const { operations, calls, returns } = part;
  const operationAt = (id: number): PqueueOperation => item(operations, id);
  const { callRank, returnRank } = buildTimeline(part);
  const frontier = buildFrontierTable(returns, { callRank, returnRank });
  const isUnsupported = ({ input }: PqueueOperation): boolean =>
    input.kind === 'insert' && Number.isNaN(input.value);
  if (frontier === undefined || calls.some((id) => isUnsupported(operationAt(id))))
    return undefined;
  // Group pending inserts by value. Pending polls have the key undefined.
  const pending = groupIdsBy(
    filterIds(calls, (id) => operationAt(id).return === null),
    (id) => insertedValueOf(operationAt(id).input),
  );
  const nextPending = (key: number | undefined, used: number, end: number): number | undefined =>
    nextUnusedId(pending.get(key), used, callRank, end);
  const numbering = newNumbering(operations.length);
  return exploreLayers<State>({
    frontier,
    initial: { heap: null, added: EMPTY_BAG, removed: EMPTY_BAG },
    labels: returns.map((id) => internValue(numbering, labelOf(operationAt(id)))),
    isReadOnly: (position) => observationOf(operationAt(at(frontier.ids, position))).isReadOnly,
    next(state, position, end) {
      const operation = operationAt(at(frontier.ids, position));
      const value = insertedValueOf(operation.input);
      if (value === undefined)
        return applyObservation(state, observationOf(operation), nextPending, end);
      return [{ state: { ...state, heap: heapInsert(state.heap, value) }, pending: EMPTY_BAG }];
    },
    dominates: (state, other) =>
      containsAll(other.added, state.added) && containsAll(other.removed, state.removed),
  });
}

/** The result of a completed poll or peek, and whether the operation left the queue unchanged. */
interface Observation {
  readonly result: PqueueOutput;
  readonly isReadOnly: boolean;
}

function observationOf(operation: PqueueOperation): Observation {
  const result = operation.return === null ? null : operation.output;
  const { kind } = operation.input;
  return { result, isReadOnly: kind === 'peek' || (kind === 'poll' && result === null) };
}

/**
 * Applies a completed poll or peek. Pending polls first remove all smaller values, and a pending
 * insert supplies the result if the queue lacks it. Returns no successor if a required pending
 * operation is unavailable.
 */
function applyObservation(
  { heap, added, removed }: State,
  { result, isReadOnly }: Observation,
  nextPending: (key: number | undefined, used: number, end: number) => number | undefined,
  end: number,
): readonly Successor<State>[] {
  const pending: number[] = [];
  let nextHeap = heap;
  let nextAdded = added;
  let nextRemoved = removed;
  while (nextHeap !== null && (result === null || heapMin(nextHeap) < result)) {
    const poll = nextPending(undefined, nextRemoved.length, end);
    if (poll === undefined) return [];
    pending.push(poll);
    nextRemoved = addToBag(nextRemoved, heapMin(nextHeap));
    nextHeap = heapRemoveMin(nextHeap);
  }
  if (result !== null && (nextHeap === null || heapMin(nextHeap) !== result)) {
    const insert = nextPending(result, countInBag(nextAdded, result), end);
    if (insert === undefined) return [];
    pending.push(insert);
    nextAdded = addToBag(nextAdded, result);
    nextHeap = heapInsert(nextHeap, result);
  }
  if (!isReadOnly && nextHeap !== null) nextHeap = heapRemoveMin(nextHeap);
  return [{ state: { heap: nextHeap, added: nextAdded, removed: nextRemoved }, pending }];
}

function insertedValueOf(input: PqueueInput): number | undefined {
  return input.kind === 'insert' ? input.value : undefined;
}

function labelOf(operation: PqueueOperation): string {
  const { input } = operation;
  if (input.kind === 'insert') return `insert ${input.value}`;
  return `${input.kind} ${operation.return === null ? '' : String(operation.output)}`;
}
