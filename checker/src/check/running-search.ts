/**
 * A common interface to the two searches that can run on a partition: the general search and, if
 * the model has one, a search specialized for its data type. Both count toward the check's memory
 * limit.
 */

import type { Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { PartitionView } from '../monitors/monitor.ts';
import { monitorOf } from '../monitors/attach-monitor.ts';
import {
  endSearch,
  evictLaterSegments,
  foundOrder,
  estimatePlanBytes,
  runSearch,
  searchBytes,
  startSearch,
} from '../search/search.ts';
import type { SearchStatus } from '../search/search.ts';
import type { Partition, Timeline } from '../timeline.ts';
import { createStopCheck } from './budget.ts';
import type { Budget } from './budget.ts';
import { searchModel } from './record-states.ts';
import { reduceModel } from './reduce-model.ts';

export interface CheckContext<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly timeline: Timeline;
  readonly budget: Budget;
}

export interface RunningSearch {
  /** Returns the number of search states explored so far. */
  explored(): number;
  run(maxExplored: number): SearchStatus;
  /**
   * Returns the search's best progress: how many consecutive operations, in return order, it has
   * linearized.
   */
  furthest(): number;
  order(): Int32Array;
  bytes(extraStates: number): number;
  /** Frees memory by evicting the least useful cache entries. */
  evict(): void;
  end(): void;
  /** The number of bytes currently charged to the budget for this search. */
  heldBytes: number;
}

/**
 * For partitions with at least this many operations, memory use is estimated before the search
 * starts.
 */
const LARGE_PARTITION_SIZE = 1 << 12;

/**
 * Starts the general search. Returns undefined if a large partition would exceed the memory limit.
 */
export function startGeneralSearch<S, I, O>(
  check: CheckContext<S, I, O>,
  partition: Partition,
  window = Infinity,
): RunningSearch | undefined {
  const { timeline, budget } = check;
  if (
    sizeOf(partition) >= LARGE_PARTITION_SIZE &&
    budget.memoryUsed + estimatePlanBytes(timeline, partition) > budget.memoryMax
  ) {
    return undefined;
  }
  return startUnmeasuredSearch(check, partition, window);
}

function startUnmeasuredSearch<S, I, O>(
  { model, operations, timeline }: CheckContext<S, I, O>,
  partition: Partition,
  window: number,
): RunningSearch {
  const returns = timeline.returns.subarray(partition.returnFrom, partition.returnTo);
  const reducedModel: Model<unknown, I, O> =
    searchModel(model, operations, returns) ??
    reduceModel(model, operations, callsOf(timeline, partition));
  const search = startSearch(reducedModel, operations, timeline, partition, window);
  return {
    explored: () => search.explored,
    run: (maxExplored) => runSearch(search, maxExplored),
    furthest: () => search.furthest,
    order: () => foundOrder(search),
    bytes: (extraStates) => searchBytes(search, extraStates),
    evict: () => evictLaterSegments(search),
    end: () => endSearch(search),
    heldBytes: 0,
  };
}

/** The general search copes with fewer pending operations than this. */
const MANY_PENDING = 8;
const FIRST_WINDOW = 8;
const WINDOW_GROWTH = 4;

/**
 * Returns whether a partition needs the windowed search. Without the `observes` hint, the general
 * search tries every subset of the pending operations before it abandons a wrong choice.
 */
export function needsWindows<S, I, O>(model: Model<S, I, O>, partition: Partition): boolean {
  const pendingCount = sizeOf(partition) - (partition.returnTo - partition.returnFrom);
  return (
    pendingCount >= MANY_PENDING &&
    model.observes === undefined &&
    monitorOf(model)?.explore === undefined
  );
}

/**
 * Starts a search which assumes that each pending operation took effect soon after its call, or
 * never. If no such order exists, it starts again with a wider window. Only the last window, which
 * is unlimited, can prove a violation.
 */
function startWindowedSearch<S, I, O>(
  check: CheckContext<S, I, O>,
  partition: Partition,
): RunningSearch | undefined {
  let window = FIRST_WINDOW;
  const first = startGeneralSearch(check, partition, window);
  if (first === undefined) return undefined;
  let search = first;
  let exploredBefore = 0;
  let furthest = 0;
  return {
    explored: () => exploredBefore + search.explored(),
    run(maxExplored) {
      const status = search.run(maxExplored - exploredBefore);
      furthest = Math.max(furthest, search.furthest());
      if (status !== 'violation' || window === Infinity) return status;
      window = window < sizeOf(partition) ? window * WINDOW_GROWTH : Infinity;
      exploredBefore += search.explored();
      search.end();
      search = startUnmeasuredSearch(check, partition, window);
      return 'paused';
    },
    furthest: () => furthest,
    order: () => search.order(),
    bytes: (extraStates) => search.bytes(extraStates),
    evict: () => search.evict(),
    end: () => search.end(),
    heldBytes: 0,
  };
}

/**
 * Starts the windowed search or the model's specialized search. Returns undefined if neither
 * supports this partition.
 */
export function startSpecializedSearch<S, I, O>(
  check: CheckContext<S, I, O>,
  partition: Partition,
): RunningSearch | undefined {
  if (needsWindows(check.model, partition)) return startWindowedSearch(check, partition);
  const search = monitorOf(check.model)?.explore?.(partitionView(check, partition));
  if (search === undefined) return undefined;
  return {
    explored: () => search.entered(),
    run: (maxExplored) => search.run(maxExplored),
    furthest: () => search.furthest?.() ?? 0,
    order: () => search.order(),
    bytes: (extraStates) => search.bytes(extraStates),
    evict: () => undefined,
    end: () => undefined,
    heldBytes: 0,
  };
}

/** Returns the view of a partition that is passed to the model's monitor. */
export function partitionView<S, I, O>(
  { operations, timeline, budget }: Omit<CheckContext<S, I, O>, 'model'>,
  partition: Partition,
): PartitionView<I, O> {
  const { callAt, returnAt } = timeline;
  const calls = callsOf(timeline, partition);
  const returns = timeline.returns.subarray(partition.returnFrom, partition.returnTo);
  return { operations, callAt, returnAt, calls, returns, isOver: createStopCheck(budget) };
}

export function callsOf(timeline: Timeline, partition: Partition): Int32Array {
  return timeline.calls.subarray(partition.callFrom, partition.callTo);
}

export function sizeOf(partition: Partition): number {
  return partition.callTo - partition.callFrom;
}
