/**
 * Defines the layout of the search's stack frames, and applies model transitions to state IDs.
 *
 * A frame starts with a configuration: the number of returns passed, the state ID, and a bit set of
 * the active operations that are linearized. Metadata follows: the number of overwriting operations
 * linearized, the candidate cursor, the trail length and the hash. If the model defines `commutes`,
 * the frame ends with a bit set of the operations to try next.
 */

import type { Labels, Search } from './types.ts';
import type { Operation } from '../history.ts';
import { at, item } from '../base/ints.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import { READ_ONLY } from '../timeline.ts';
import { successorId } from './state-table.ts';

export const RETURNS = 0;
export const STATE = 1;
export const BITS = 2;
/** The offsets of a frame's metadata fields, relative to the end of its configuration. */
export const OVERWRITTEN = 0;
export const CURSOR = 1;
export const TRAIL = 2;
export const HASH = 3;
export const METADATA_SIZE = 4;

/**
 * Returns whether an operation is linearized at `frame`. The operation must be active (in progress)
 * at that frame.
 */
export function isLinearized<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  localId: number,
): boolean {
  const bit = at(search.memory.plan.bits, localId);
  return ((at(search.memory.stack, frame + BITS + (bit >>> 5)) >>> (bit & 31)) & 1) === 1;
}

/**
 * Returns whether an operation still has to be linearized at `frame`. Accepts any operation of the
 * partition, including one that has not been called yet.
 */
export function isRemaining<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  localId: number,
): boolean {
  const { plan, stack } = search.memory;
  const row = at(stack, frame + RETURNS);
  if (localId >= at(plan.calledUpTo, row)) return true;
  const rank = at(plan.rank, localId);
  if (rank >= 0 && rank < row) return false;
  return !isLinearized(search, frame, localId);
}

/** Toggles the bit that marks the operation as linearized. */
export function toggleLinearized<S, I, O>(
  search: Search<S, I, O>,
  frame: number,
  localId: number,
): void {
  const bit = at(search.memory.plan.bits, localId);
  const word = frame + BITS + (bit >>> 5);
  search.memory.stack[word] = at(search.memory.stack, word) ^ (1 << (bit & 31));
}

export function hasFlag<S, I, O>(search: Search<S, I, O>, localId: number, flag: number): boolean {
  return (at(search.memory.plan.flags, localId) & flag) !== 0;
}

export function operationOf<S, I, O>(search: Search<S, I, O>, localId: number): Operation<I, O> {
  return item(search.operations, at(search.memory.plan.ids, localId));
}

/** Returns the operation's output, or `UNKNOWN` if the operation is pending. */
export function outputOf<I, O>(operation: Operation<I, O>): O | typeof UNKNOWN {
  return operation.return === null ? UNKNOWN : operation.output;
}

/**
 * Returns the ID of the state after the operation, or -1 if the operation is illegal in `state`.
 */
export function transition<S, I, O>(
  search: Search<S, I, O>,
  state: number,
  localId: number,
): number {
  const { labels } = search;
  if (labels === undefined) return computeTransition(search, state, localId);
  const { memo, labelOf } = labels;
  const label = at(labelOf, localId);
  const offset = memoOffset(labels, state, label);
  if (at(memo, offset) === state && at(memo, offset + 1) === label) return at(memo, offset + 2);
  const next = computeTransition(search, state, localId);
  if (next < 0) labels.canBeIllegal[label] = 1;
  memo[offset] = state;
  memo[offset + 1] = label;
  memo[offset + 2] = next;
  return next;
}

function memoOffset({ memoMask }: Labels, state: number, label: number): number {
  const hash = Math.imul(Math.imul(state, 0x9e3779b1) ^ label, 0x85ebca6b);
  return ((hash ^ (hash >>> 15)) & memoMask) * 3;
}

function computeTransition<S, I, O>(
  search: Search<S, I, O>,
  state: number,
  localId: number,
): number {
  const operation = operationOf(search, localId);
  const before = item(search.states.states, state);
  const next = search.model.step(before, operation.input, outputOf(operation));
  if (next === ILLEGAL) return -1;
  if (hasFlag(search, localId, READ_ONLY)) {
    if (next === before || search.model.equal?.(before, next) !== false) return state;
    search.hasNarrowingReads = true;
  }
  const output = outputOf(operation);
  return successorId(search.states, search.model, before, operation.input, output, next);
}
