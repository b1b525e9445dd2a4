/**
 * Selects the next operation to try at a search frame. No candidate order suits every history, so
 * the search alternates between several.
 *
 * Sources: ordering by return follows the just-in-time linearization of Lowe, "Testing for
 * linearizability" (2017), section 5. Ordering by call follows Wing & Gong (1993).
 */

import type { Search } from './types.ts';
import { at } from '../base/ints.ts';
import { READ_ONLY } from '../timeline.ts';
import { isInAmpleSet } from './ample-set.ts';
import { CURSOR, hasFlag, isLinearized, isRemaining, RETURNS, STATE, transition } from './frame.ts';
import { lookaheadEntryAt } from './lookahead.ts';

/**
 * Returns the local ID of the next operation to try at `frame`, or -1 if none remains. A read is a
 * candidate only if it may narrow the state, because the other legal ones are already linearized.
 */
export function nextCandidate<S, I, O>(search: Search<S, I, O>, frame: number): number {
  switch (search.order) {
    case 'by-return':
      return nextByReturn(search, frame, at(search.memory.stack, cursorAt(search, frame)));
    case 'by-need':
      return nextByNeed(search, frame);
    case 'by-call':
      return nextByCall(search, frame);
  }
}

function cursorAt<S, I, O>(search: Search<S, I, O>, frame: number): number {
  return frame + search.width + CURSOR;
}

/**
 * Tries the active completed operations in return order, and then the pending operations in call
 * order.
 */
function nextByReturn<S, I, O>(search: Search<S, I, O>, frame: number, from: number): number {
  const { stack, plan } = search.memory;
  const row = at(stack, frame + RETURNS);
  const rowFrom = at(plan.rowStart, row);
  const rowLength = at(plan.rowStart, row + 1) - rowFrom;
  const end = rowLength + at(plan.pendingUpTo, row);
  for (let cursor = from; cursor < end; cursor++) {
    const isActive = cursor < rowLength;
    const localId = isActive
      ? at(plan.active, rowFrom + cursor)
      : at(plan.pending, cursor - rowLength);
    if (!isCandidate(search, frame, row, localId)) continue;
    stack[cursorAt(search, frame)] = cursor + 1;
    return localId;
  }
  return -1;
}

/**
 * If the next operation to return is illegal in this state, first tries the operations that could
 * make it legal. The cursor is negative during that phase. Then tries all candidates in return
 * order. Repeats are cheap, because they are cached as dead ends.
 */
function nextByNeed<S, I, O>(search: Search<S, I, O>, frame: number): number {
  const { lookahead, memory } = search;
  const { stack, plan } = memory;
  let cursor = at(stack, cursorAt(search, frame));
  if (cursor <= 0 && lookahead !== undefined) {
    const row = at(stack, frame + RETURNS);
    if (
      cursor === 0 &&
      transition(search, at(stack, frame + STATE), at(plan.returning, row)) >= 0
    ) {
      return nextByReturn(search, frame, 0);
    }
    const entry = lookaheadEntryAt(search, lookahead, row);
    const count = at(lookahead.lists, entry);
    for (let i = -cursor; i < count; i++) {
      const localId = at(lookahead.lists, entry + 2 + i);
      if (!isRemaining(search, frame, localId) || !isCandidate(search, frame, row, localId))
        continue;
      stack[cursorAt(search, frame)] = -1 - i;
      return localId;
    }
    cursor = 0;
  }
  return nextByReturn(search, frame, cursor);
}

/** Tries operations in call order. The cursor holds the last local ID tried, plus one. */
function nextByCall<S, I, O>(search: Search<S, I, O>, frame: number): number {
  const { stack, plan } = search.memory;
  const row = at(stack, frame + RETURNS);
  const from = at(stack, cursorAt(search, frame));
  let best = plan.count;
  const rowEnd = at(plan.rowStart, row + 1);
  for (let i = at(plan.rowStart, row); i < rowEnd; i++) {
    const localId = at(plan.active, i);
    if (localId >= from && localId < best && isCandidate(search, frame, row, localId))
      best = localId;
  }
  const pendingCount = at(plan.pendingUpTo, row);
  for (let p = 0; p < pendingCount; p++) {
    const localId = at(plan.pending, p);
    if (localId > best) break;
    if (localId >= from && isCandidate(search, frame, row, localId)) best = localId;
  }
  if (best === plan.count) return -1;
  stack[cursorAt(search, frame)] = best + 1;
  return best;
}

function isCandidate<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  row: number,
  localId: number,
): boolean {
  if (hasFlag(search, localId, READ_ONLY) && !search.hasNarrowingReads) return false;
  if (isLinearized(search, frame, localId)) return false;
  if (search.model.commutes !== undefined && !isInAmpleSet(search, frame, localId)) return false;
  return (
    search.labels === undefined ||
    !hasEarlierDuplicate(search, search.labels.previousDuplicate, frame, row, localId)
  );
}

/**
 * Returns whether an identical operation is still available and takes priority. Among completed
 * operations the earlier return has priority, and among pending operations the earlier call.
 */
function hasEarlierDuplicate<S, I, O>(
  search: Search<S, I, O>,
  previousDuplicate: Int32Array,
  frame: number,
  row: number,
  localId: number,
): boolean {
  const { plan } = search.memory;
  let other = at(previousDuplicate, localId);
  if (other < 0) return false;
  if (at(plan.rank, localId) < 0) return !isLinearized(search, frame, other);
  const calledCount = at(plan.calledUpTo, row);
  for (; other >= 0 && at(plan.rank, other) >= row; other = at(previousDuplicate, other)) {
    if (other < calledCount && !isLinearized(search, frame, other)) return true;
  }
  return false;
}
