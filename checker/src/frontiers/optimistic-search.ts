/**
 * An optimistic search that assumes each pending operation takes effect soon after its call or
 * never, as most do. Giving pending operations short intervals makes the search as fast as for a
 * history without them.
 *
 * A linearization found this way is valid for the original history. Finding none proves nothing, so
 * the exact search runs interleaved with the optimistic search.
 */

import { item } from '../base/ints.ts';
import type { Exploration, PartitionView } from '../monitors/monitor.ts';

/** A partition in which every pending operation has been given an artificial return time. */
export interface BoundedPartition<I, O> extends PartitionView<I, O> {
  /** Indexed by operation ID: 1 if the operation was pending and therefore need not take effect. */
  readonly isOptional: Uint8Array;
}

/**
 * Window sizes to try in order. A pending operation is assumed to end after this many further
 * calls.
 */
const WINDOWS = [8, 64, 512];
/** States per operation that the optimistic search may visit before the exact search starts. */
const HEAD_START = 64;
/**
 * After the head start, the optimistic search visits this many states per state of the exact
 * search.
 */
const OPTIMISTIC_RATIO = 3;
/** Maximum number of states that one search visits before the other search may run. */
const STATES_PER_SLICE = 1 << 12;

/**
 * Interleaves the `exact` search with optimistic searches, which `createSearch` builds for each
 * window size.
 */
export function withOptimisticSearch<I, O>(
  part: PartitionView<I, O>,
  createSearch: (part: BoundedPartition<I, O>) => Exploration | undefined,
  exact: Exploration,
): Exploration {
  const windows = [...WINDOWS];
  const startNextWindow = (): Exploration | undefined => {
    const window = windows.shift();
    return window === undefined ? undefined : createSearch(boundPendingOperations(part, window));
  };
  let optimistic = startNextWindow();
  let wastedStates = 0;
  let winner = exact;
  const totalStates = (): number => wastedStates + (optimistic?.entered() ?? 0) + exact.entered();

  const runOptimistic = (search: Exploration, budget: number): boolean => {
    const step = search.run(search.entered() + budget);
    if (step === 'linearizable') winner = search;
    if (step === 'violation') {
      wastedStates += search.entered();
      optimistic = startNextWindow();
    }
    return step === 'linearizable';
  };

  return {
    entered: totalStates,
    run(maxStates) {
      while (totalStates() < maxStates) {
        const budget = Math.min(STATES_PER_SLICE, maxStates - totalStates());
        const statesAfterHeadStart =
          wastedStates + (optimistic?.entered() ?? 0) - HEAD_START * part.calls.length;
        if (
          optimistic !== undefined &&
          statesAfterHeadStart <= OPTIMISTIC_RATIO * exact.entered()
        ) {
          if (runOptimistic(optimistic, budget)) return 'linearizable';
        } else {
          const step = exact.run(exact.entered() + budget);
          if (step !== 'paused') return step;
        }
      }
      return 'paused';
    },
    furthest: () => Math.max(optimistic?.furthest?.() ?? 0, exact.furthest?.() ?? 0),
    order: () => winner.order(),
    bytes: (extraStates) => (optimistic?.bytes(extraStates) ?? 0) + exact.bytes(extraStates),
  };
}

/**
 * Gives every pending operation a return time: `window` calls after its own call, or the end of the
 * history.
 */
function boundPendingOperations<I, O>(
  part: PartitionView<I, O>,
  window: number,
): BoundedPartition<I, O> {
  const { calls, callAt, returns } = part;
  const returnAt = Float64Array.from(part.returnAt);
  const isOptional = new Uint8Array(returnAt.length);
  const pendingIds: number[] = [];
  for (const [index, id] of calls.entries()) {
    if (item(returnAt, id) !== Infinity) continue;
    isOptional[id] = 1;
    pendingIds.push(id);
    const last = calls[index + window];
    if (last !== undefined) returnAt[id] = item(callAt, last);
  }
  const byReturn = (a: number, b: number): number => {
    const returnA = item(returnAt, a);
    const returnB = item(returnAt, b);
    return returnA === returnB ? 0 : returnA - returnB;
  };
  return {
    ...part,
    returnAt,
    isOptional,
    returns: Int32Array.of(...returns, ...pendingIds).sort(byReturn),
  };
}
