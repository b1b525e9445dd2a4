/**
 * Computes partial linearizations, the longest legal prefixes of a history, for visualizing a
 * violation.
 *
 * Source: the partial linearizations of Porcupine (Athalye).
 */

import { assertKnownOptions } from '../base/option-names.ts';
import type { Operation } from '../history.ts';
import type { Model, PartitionKey } from '../model.ts';
import type { CheckOptions } from '../result.ts';
import {
  endSearch,
  foundOrder,
  recordCurrentPath,
  runSearch,
  startRecordingSearch,
} from '../search/search.ts';
import type { Search, SearchStatus } from '../search/search.ts';
import { buildTimeline } from '../timeline.ts';
import type { Partition } from '../timeline.ts';
import { CHECK_OPTIONS, newBudget, stopCause } from './budget.ts';
import type { CheckContext } from './running-search.ts';

/**
 * The partial linearizations of one partition. An unpartitioned model has a single partition with
 * the key `''`.
 */
export interface PartialLinearizations {
  readonly partition: PartitionKey;
  /**
   * Legal sequences of operation IDs, longest first. For a linearizable partition, the only entry
   * is its full linearization. Otherwise, each operation that can be linearized contributes the
   * longest prefix found that contains it. Duplicates are omitted.
   */
  readonly orders: readonly (readonly number[])[];
  readonly isLinearizable: boolean;
  /** False if a limit stopped the search, in which case longer prefixes may exist. */
  readonly isComplete: boolean;
}

const DEFAULT_MAX_STATES = 100_000;
/** The number of search states to explore between polls of the clock and the abort signal. */
const STATES_PER_POLL = 1 << 10;

/**
 * Returns the longest legal prefixes of each partition, in the order in which the partitions first
 * appear in `operations`. `maxStates` limits the search states across all partitions. Default:
 * `100000`.
 *
 * @throws HistoryError if an operation is malformed.
 *
 * A partition whose search reaches a limit of `options` has `isComplete: false`.
 */
export function partialLinearizations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: CheckOptions = {},
): PartialLinearizations[] {
  assertKnownOptions('partialLinearizations', options, CHECK_OPTIONS);
  const { maxStates = DEFAULT_MAX_STATES, ...limits } = options;
  const timeline = buildTimeline(model, operations);
  const budget = newBudget(limits, timeline.partitions.length);
  let statesLeft = maxStates;
  return timeline.partitions.map((partition, index) => {
    const share = Math.ceil(statesLeft / (timeline.partitions.length - index));
    const { result, states } = explore({ model, operations, timeline, budget }, partition, share);
    statesLeft -= states;
    return result;
  });
}

function explore<S, I, O>(
  { model, operations, timeline, budget }: CheckContext<S, I, O>,
  partition: Partition,
  maxStates: number,
): { readonly result: PartialLinearizations; readonly states: number } {
  const search = startRecordingSearch(model, operations, timeline, partition);
  let status: SearchStatus;
  do status = runSearch(search, Math.min(maxStates, search.explored + STATES_PER_POLL));
  while (status === 'paused' && search.explored < maxStates && stopCause(budget, 0) === undefined);
  const isLinearizable = status === 'linearizable';
  if (status === 'paused') recordCurrentPath(search);
  const orders = isLinearizable ? [Array.from(foundOrder(search))] : recordedOrders(search);
  const states = search.explored;
  endSearch(search);
  const isComplete = status !== 'paused';
  return { result: { partition: partition.key, orders, isLinearizable, isComplete }, states };
}

function recordedOrders<S, I, O>({ longest, memory }: Search<S, I, O>): number[][] {
  const orders: number[][] = [];
  for (const order of longest?.orders ?? []) {
    if (order !== undefined)
      orders.push(Array.from(order, (local) => memory.plan.ids[local] ?? -1));
  }
  return orders.toSorted((a, b) => b.length - a.length);
}
