/**
 * An iterative, resumable depth-first search for a linearization of one partition, with a cache of
 * dead ends.
 *
 * A configuration consists of the number of returns passed, the set of active operations already
 * linearized, and the model state. The search succeeds when all completed operations are
 * linearized. Pending operations are optional.
 *
 * A short first round solves easy histories. Later rounds grow longer, alternate the candidate
 * order, and add memoization and lookahead. Dead ends do not depend on the candidate order, so all
 * rounds share the cache.
 *
 * Completeness: consider a configuration with a legal continuation that uses as few pending
 * operations as possible. If a pruning rule skips the first step of that continuation, then either
 * the rule keeps another candidate with such a continuation (an identical operation, or an
 * immediate read), or a pending operation could be dropped, which contradicts minimality. The
 * search therefore always tries a candidate with such a continuation, and never marks the
 * configuration as dead.
 *
 * Sources: Wing & Gong, "Testing and verifying concurrent objects" (1993), for the search, and
 * Lowe, "Testing for linearizability" (2017), for the cache.
 */

import type { SearchMemory, CandidateOrder, Search } from './types.ts';
import {
  addConfig,
  configBytes,
  filterConfigs,
  hasConfig,
  hashConfig,
  newConfigSet,
  resetConfigSet,
} from './config-set.ts';
import type { Operation } from '../history.ts';
import { at, ensureCapacity, item } from '../base/ints.ts';
import type { Model } from '../model.ts';
import { computeAmpleSet } from './ample-set.ts';
import { METADATA_SIZE, BITS, HASH, RETURNS, STATE, TRAIL } from './frame.ts';
import { labelBytes, newLabels } from './labels.ts';
import { newLongestPrefixes, recordPath } from './longest-prefixes.ts';
import { makeChild, linearizeReads } from './moves.ts';
import { nextCandidate } from './order.ts';
import { activeLength, fillPlan, isQuiescent, newPlan, planBytes } from './plan.ts';
import { isDeadEnd, newLookahead, lookaheadBytes } from './lookahead.ts';
import { newStateTable, stateId } from './state-table.ts';
import type { Partition, Timeline } from '../timeline.ts';

export type { Search } from './types.ts';

export type SearchStatus = 'linearizable' | 'violation' | 'paused';

/**
 * Buffers for later searches to reuse. Only buffers of the initial size are pooled, because earlier
 * searches must not influence whether a search reaches its memory limit.
 */
const memoryPool: SearchMemory[] = [];
const MAX_POOL_SIZE = 16;
/**
 * The orders in which to try operations. The search switches to the next order each time it
 * restarts. `weight` is the order's relative share of search states.
 */
const ORDERS: readonly { readonly order: CandidateOrder; readonly weight: number }[] = [
  { order: 'by-need', weight: 1 },
  { order: 'by-call', weight: 1.5 },
];
const MIN_ROUND_STATES = 3 << 10;
/**
 * The bytes per operation for the search's lookup tables and current path, excluding the lists of
 * operations in progress at each return.
 */
const PLAN_BYTES = 52;

export function startSearch<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  timeline: Timeline,
  partition: Partition,
  window = Infinity,
): Search<S, I, O> {
  const memory = memoryPool.pop() ?? newMemory();
  const { plan } = memory;
  fillPlan(plan, timeline, partition);
  const width = BITS + ((plan.slotCount + plan.pendingCount + 31) >>> 5);
  resetConfigSet(memory.dead, width);
  memory.trail = ensureCapacity(memory.trail, plan.count + 1);
  const search: Search<S, I, O> = {
    model,
    operations,
    partition,
    window,
    memory,
    states: newStateTable(plan.count),
    observedAt: [],
    width,
    frameSize: width + METADATA_SIZE + (model.commutes === undefined ? 0 : width - BITS),
    labels: undefined,
    lookahead: undefined,
    hasNarrowingReads: false,
    order: 'by-return',
    round: 0,
    explored: 0,
    furthest: 0,
    roundEnd: plan.count + 256,
    depth: -1,
    trailLength: 0,
    longest: undefined,
  };
  pushRoot(search);
  return search;
}

/**
 * Starts a search that records the longest legal prefixes in `longest`. It never restarts or looks
 * ahead, so each path continues until no legal operation remains.
 */
export function startRecordingSearch<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  timeline: Timeline,
  partition: Partition,
): Search<S, I, O> {
  const search = startSearch(model, operations, timeline, partition);
  search.roundEnd = Infinity;
  search.longest = newLongestPrefixes(search.memory.plan.count);
  return search;
}

/** Records the current path of a paused search as a partial linearization. */
export function recordCurrentPath<S, I, O>({
  longest,
  memory,
  trailLength,
  depth,
}: Search<S, I, O>): void {
  if (longest !== undefined) recordPath(longest, memory, trailLength, depth);
}

/** Releases the search's buffers. The search must not be used afterward. */
export function endSearch<S, I, O>(search: Search<S, I, O>): void {
  const { memory, width } = search;
  if (memoryPool.length >= MAX_POOL_SIZE || bytesExcludingCache(memory) !== INITIAL_BYTES) return;
  // Free a large cache now instead of holding it until the next search starts.
  resetConfigSet(memory.dead, width);
  memoryPool.push(memory);
}

/**
 * Returns the size of the buffers in bytes, excluding the dead-end cache, which each search resets.
 */
function bytesExcludingCache({ plan, stack, trail }: SearchMemory): number {
  return planBytes(plan) + stack.byteLength + trail.byteLength;
}

/** Returns the operation IDs of the linearization that the search found. */
export function foundOrder<S, I, O>({ memory, trailLength }: Search<S, I, O>): Int32Array {
  const ids = new Int32Array(trailLength);
  for (let i = 0; i < trailLength; i++) ids[i] = at(memory.plan.ids, at(memory.trail, i));
  return ids;
}

/**
 * Estimates the search's memory use in bytes after it explores `extraStates` more configurations.
 */
export function searchBytes<S, I, O>(search: Search<S, I, O>, extraStates: number): number {
  const { memory, states, labels, lookahead } = search;
  const tableBytes =
    (labels === undefined ? 0 : labelBytes(labels)) +
    (lookahead === undefined ? 0 : lookaheadBytes(lookahead));
  return (
    bytesExcludingCache(memory) + configBytes(memory.dead, extraStates) + states.bytes + tableBytes
  );
}

/** Estimates the size of a partition's plan in bytes, without building the plan. */
export function estimatePlanBytes(timeline: Timeline, partition: Partition): number {
  return (
    PLAN_BYTES * (partition.callTo - partition.callFrom) + 4 * activeLength(timeline, partition)
  );
}

/**
 * Frees memory by evicting cached dead ends that lie beyond the next quiescent point, where no
 * completed operation is in progress. Dead ends at quiescent points are kept, so that the search
 * does not explore what follows them again.
 */
export function evictLaterSegments<S, I, O>(search: Search<S, I, O>): void {
  const { plan, dead, stack } = search.memory;
  let segmentEnd = at(stack, search.depth * search.frameSize + RETURNS) + 1;
  while (segmentEnd < plan.returnCount && !isQuiescent(plan, segmentEnd)) segmentEnd++;
  filterConfigs(dead, (row) => row <= segmentEnd || isQuiescent(plan, row));
}

/**
 * Continues the search until it has a verdict or has explored `maxExplored` configurations in
 * total.
 */
export function runSearch<S, I, O>(search: Search<S, I, O>, maxExplored: number): SearchStatus {
  const { memory, frameSize, width } = search;
  const { plan, dead } = memory;
  if (plan.returnCount === 0 || isSolved(search)) return 'linearizable';
  while (search.depth >= 0) {
    if (search.explored >= maxExplored) return 'paused';
    if (search.explored >= search.roundEnd) startRound(search);
    const frame = search.depth * frameSize;
    const localId = nextCandidate(search, frame);
    if (localId < 0) {
      backtrack(search, frame);
      continue;
    }
    if (!makeChild(search, frame, localId)) continue;
    const child = frame + frameSize;
    const { stack } = memory;
    if (at(stack, child + RETURNS) === plan.returnCount) {
      enterFrame(search);
      return 'linearizable';
    }
    const hash = hashConfig(dead, stack, child);
    if (hasConfig(dead, stack, child, hash)) continue;
    if (search.longest === undefined && isDeadEnd(search, child)) continue;
    stack[child + width + HASH] = hash | 0;
    enterFrame(search);
  }
  return 'violation';
}

function enterFrame<S, I, O>(search: Search<S, I, O>): void {
  search.depth++;
  search.explored++;
  const returns = at(search.memory.stack, search.depth * search.frameSize + RETURNS);
  if (returns > search.furthest) search.furthest = returns;
}

function isSolved<S, I, O>({ memory, depth, frameSize }: Search<S, I, O>): boolean {
  return depth >= 0 && at(memory.stack, depth * frameSize + RETURNS) === memory.plan.returnCount;
}

function newMemory(): SearchMemory {
  return {
    plan: newPlan(),
    dead: newConfigSet(),
    stack: new Int32Array(2048),
    trail: new Int32Array(256),
  };
}

const INITIAL_BYTES = bytesExcludingCache(newMemory());

function pushRoot<S, I, O>(search: Search<S, I, O>): void {
  const { memory, frameSize } = search;
  memory.stack = ensureCapacity(memory.stack, frameSize);
  memory.stack.fill(0, 0, frameSize);
  memory.stack[STATE] = stateId(search.states, search.model, search.model.init());
  if (memory.plan.returnCount === 0) return;
  linearizeReads(search, 0, 0);
  if (search.model.commutes !== undefined) computeAmpleSet(search, 0);
  memory.stack[search.width + HASH] = hashConfig(memory.dead, memory.stack, 0) | 0;
  enterFrame(search);
}

/** Pops a frame that has no candidates left, and caches its configuration as a dead end. */
function backtrack<S, I, O>(search: Search<S, I, O>, frame: number): void {
  const { memory, frameSize, width, longest } = search;
  const { stack, dead } = memory;
  if (longest !== undefined) {
    recordPath(longest, memory, at(stack, frame + width + TRAIL), search.depth);
  }
  addConfig(dead, stack, frame, at(stack, frame + width + HASH) >>> 0);
  search.depth--;
  if (search.depth >= 0) search.trailLength = at(stack, frame - frameSize + width + TRAIL);
  if (longest !== undefined)
    longest.sharedLength = Math.min(longest.sharedLength, search.trailLength);
}

/**
 * Restarts from the root with the next candidate order and a larger state quota. The dead-end cache
 * is kept.
 */
function startRound<S, I, O>(search: Search<S, I, O>): void {
  const { plan } = search.memory;
  search.labels ??= newLabels(plan, search.operations);
  search.lookahead ??= newLookahead(search);
  const { order, weight } = item(ORDERS, search.round % ORDERS.length);
  search.order = order;
  const quota = Math.max(MIN_ROUND_STATES, 3.5 * plan.count) * weight * 2 ** (search.round >> 1);
  search.roundEnd = search.explored + quota;
  search.round++;
  search.depth = -1;
  search.trailLength = 0;
  pushRoot(search);
}
