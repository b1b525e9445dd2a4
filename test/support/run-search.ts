/**
 * Runs the general search without monitors, and forces code paths that short histories would not
 * otherwise reach.
 */

import type { Model, Operation } from '../../checker/src/index.ts';
import { mergeOrders } from '../../checker/src/proof/witness.ts';
import {
  endSearch,
  evictLaterSegments,
  foundOrder,
  runSearch,
  startSearch,
} from '../../checker/src/search/search.ts';
import type { Search } from '../../checker/src/search/search.ts';
import { buildTimeline } from '../../checker/src/timeline.ts';

/**
 * Selects how the search runs:
 * - `plain`: with its production settings.
 * - `by-need`, `by-call`: with all pruning enabled from the start, using that candidate order.
 * - `changing`: restarts with another candidate order every few configurations.
 * - `forgetful`: evicts all evictable cache entries after every configuration.
 */
export type SearchMode = 'plain' | 'by-need' | 'by-call' | 'changing' | 'forgetful';

export const SEARCH_MODES: readonly SearchMode[] = [
  'plain',
  'by-need',
  'by-call',
  'changing',
  'forgetful',
];

export type SearchResult =
  | {
      readonly verdict: 'linearizable';
      readonly witness: readonly number[];
      readonly states: number;
    }
  | { readonly verdict: 'violation'; readonly states: number };

/**
 * In `changing` mode, the search restarts after visiting this many configurations, plus one for
 * each restart so far.
 */
const SHORTEST_ROUND = 2;

export function searchHistory<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  mode: SearchMode,
): SearchResult {
  const timeline = buildTimeline(model, operations);
  const orders: Int32Array[] = [];
  let states = 0;
  for (const partition of timeline.partitions) {
    const search = startSearch(model, operations, timeline, partition);
    const step = runToCompletion(search, mode);
    states += search.explored;
    if (step === 'linearizable') orders.push(foundOrder(search));
    endSearch(search);
    if (step === 'violation') return { verdict: 'violation', states };
  }
  return { verdict: 'linearizable', witness: mergeOrders(orders, timeline.callRank), states };
}

function runToCompletion<S, I, O>(
  search: Search<S, I, O>,
  mode: SearchMode,
): 'linearizable' | 'violation' {
  if (mode !== 'plain') search.roundEnd = 0;
  if (mode === 'by-call') search.round = 1;
  let round = 0;
  for (;;) {
    const step = runSearch(search, search.explored + 1);
    if (step !== 'paused') return step;
    if (mode === 'changing' && search.round !== round) {
      round = search.round;
      search.roundEnd = search.explored + SHORTEST_ROUND + round;
    }
    if (mode === 'forgetful') evictLaterSegments(search);
  }
}
