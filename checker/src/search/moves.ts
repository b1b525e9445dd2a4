/**
 * Computes the configuration that results from linearizing one more operation.
 *
 * Legal reads that leave the state unchanged are linearized immediately and without branching,
 * because moving such a read earlier violates no ordering. A pending operation is tried only if it
 * changes the state and a remaining operation could observe the change.
 */

import type { Search } from './types.ts';
import { at, ensureCapacity, item } from '../base/ints.ts';
import { OVERWRITES, READ_ONLY } from '../timeline.ts';
import { computeAmpleSet } from './ample-set.ts';
import {
  BITS,
  CURSOR,
  toggleLinearized,
  hasFlag,
  isLinearized,
  operationOf,
  outputOf,
  OVERWRITTEN,
  RETURNS,
  STATE,
  TRAIL,
  transition,
} from './frame.ts';
import type { Plan } from './plan.ts';
import { stateId } from './state-table.ts';

/**
 * Writes the child frame that results from linearizing `localId`. Returns false if the step is
 * illegal or redundant.
 */
export function makeChild<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  localId: number,
): boolean {
  const { memory, frameSize, width } = search;
  const { plan } = memory;
  const before = at(memory.stack, frame + STATE);
  const after = transition(search, before, localId);
  if (after < 0) return false;
  const row = at(memory.stack, frame + RETURNS);
  if (at(plan.rank, localId) < 0 && (after === before || !isObserved(search, after, row))) {
    return false;
  }
  if (followsRedundantPending(search, frame, localId, after)) return false;
  const child = frame + frameSize;
  memory.stack = ensureCapacity(memory.stack, child + frameSize);
  const { stack } = memory;
  for (let i = 0; i < frameSize; i++) stack[child + i] = at(stack, frame + i);
  stack[child + STATE] = after;
  search.trailLength = at(stack, frame + width + TRAIL);
  memory.trail[search.trailLength++] = localId;
  toggleLinearized(search, child, localId);
  if (hasFlag(search, localId, OVERWRITES)) {
    stack[child + width + OVERWRITTEN] = at(stack, child + width + OVERWRITTEN) + 1;
  }
  passReturns(search, child);
  linearizeReads(search, child, after === before ? at(plan.calledUpTo, row) : 0);
  if (search.model.commutes !== undefined) computeAmpleSet(search, child);
  return true;
}

/**
 * Returns whether the previous step linearized a pending operation unnecessarily: nothing read its
 * effect, and `localId` reaches the same state without it. The search also tries the path without
 * that operation, which allows all the same continuations.
 */
function followsRedundantPending<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  localId: number,
  after: number,
): boolean {
  const { memory, frameSize, width } = search;
  if (frame === 0) return false;
  // `trail` lists the operations linearized so far. Its last entry is the operation chosen in the
  // previous step, unless a read was linearized after it.
  const last = at(memory.trail, at(memory.stack, frame + width + TRAIL) - 1);
  if (at(memory.plan.rank, last) >= 0) return false;
  return transition(search, at(memory.stack, frame - frameSize + STATE), localId) === after;
}

/**
 * Advances past consecutive return events whose operations are linearized, and clears their bits
 * for reuse.
 */
function passReturns<S, I, O>(search: Search<S, I, O>, frame: number): void {
  const { stack, plan } = search.memory;
  const from = at(stack, frame + RETURNS);
  let row = from;
  while (row < plan.returnCount) {
    const first = at(plan.returning, row);
    if (!isLinearized(search, frame, first)) break;
    toggleLinearized(search, frame, first);
    row++;
  }
  stack[frame + RETURNS] = row;
  if (search.model.afterReturn !== undefined) simplifyState(search, frame, from, row);
  if (row >= search.window) expirePending(search, frame, from - search.window, row - search.window);
}

/**
 * Marks the pending operations called between two returns as linearized, without applying them.
 * The search then skips them, and configurations that differ only in their use become equal.
 */
function expirePending<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  from: number,
  to: number,
): void {
  const { pending, pendingUpTo } = search.memory.plan;
  for (let p = from < 0 ? 0 : at(pendingUpTo, from); p < at(pendingUpTo, to); p++) {
    const localId = at(pending, p);
    if (!isLinearized(search, frame, localId)) toggleLinearized(search, frame, localId);
  }
}

function simplifyState<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  from: number,
  to: number,
): void {
  const { model, states, memory } = search;
  const before = item(states.states, at(memory.stack, frame + STATE));
  let state = before;
  for (let row = from; row < to && model.afterReturn; row++) state = model.afterReturn(state, row);
  if (state !== before) memory.stack[frame + STATE] = stateId(states, model, state);
}

/**
 * Linearizes every in-progress read that is legal and keeps the current state, and repeats while
 * that makes more operations available. Skips operations before index `from`, which were already
 * tried in this state. Then prepares the frame for trying its first candidate.
 */
export function linearizeReads<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  from: number,
): void {
  const { stack, plan, trail } = search.memory;
  const { active, rowStart, flags, bits } = plan;
  const state = at(stack, frame + STATE);
  let firstUntried = from;
  for (;;) {
    const row = at(stack, frame + RETURNS);
    if (row === plan.returnCount) break;
    const rowEnd = at(rowStart, row + 1);
    for (let i = at(rowStart, row); i < rowEnd; i++) {
      const localId = at(active, i);
      if (localId < firstUntried || (at(flags, localId) & READ_ONLY) === 0) continue;
      const bit = at(bits, localId);
      const word = frame + BITS + (bit >>> 5);
      if (((at(stack, word) >>> (bit & 31)) & 1) === 1) continue;
      if (transition(search, state, localId) !== state) continue;
      stack[word] = at(stack, word) | (1 << (bit & 31));
      trail[search.trailLength++] = localId;
    }
    firstUntried = at(plan.calledUpTo, row);
    passReturns(search, frame);
    if (at(stack, frame + RETURNS) === row) break;
  }
  stack[frame + search.width + CURSOR] = 0;
  stack[frame + search.width + TRAIL] = search.trailLength;
}

/**
 * Returns whether `state` could be observed by a pending operation, or by an operation at index
 * `row` or later in return order.
 */
function isObserved<S, I, O>(search: Search<S, I, O>, state: number, row: number): boolean {
  if (search.model.observes === undefined) return true;
  const { plan } = search.memory;
  const cached = search.observedAt[state];
  if (cached !== undefined && cached >= row) return true;
  if (cached !== undefined && cached < 0 && row >= -1 - cached) return false;
  const observerRow = nextObserver(search, plan, state, row);
  const isFound = observerRow < plan.returnCount;
  // `-1 - row` means that no operation from return index `row` onward observes this state. The
  // index is needed because backtracking revisits earlier returns.
  search.observedAt[state] = isFound ? observerRow : -1 - row;
  return isFound;
}

/**
 * Returns the index of the first return at or after `row` whose operation observes `state`, or
 * `returnCount` if there is none. A pending observer counts as the last return.
 */
function nextObserver<S, I, O>(
  search: Search<S, I, O>,
  plan: Plan,
  state: number,
  row: number,
): number {
  for (let r = row; r < plan.returnCount; r++) {
    if (observesState(search, state, at(plan.returning, r))) return r;
  }
  for (let p = 0; p < plan.pendingCount; p++) {
    if (observesState(search, state, at(plan.pending, p))) return plan.returnCount - 1;
  }
  return plan.returnCount;
}

function observesState<S, I, O>(search: Search<S, I, O>, state: number, localId: number): boolean {
  const operation = operationOf(search, localId);
  const output = outputOf(operation);
  return (
    search.model.observes?.(item(search.states.states, state), operation.input, output) !== false
  );
}
