/**
 * Encodes the set of operations that a search has linearized (its frontier) in two integers,
 * regardless of the length of the history.
 *
 * An operation's position is its index in return order. The first integer, `first`, is the lowest
 * position that is not yet linearized. Any linearized operation at a higher position must have been
 * called before operation `first` returned. Each such overlapping ("open") operation has its own
 * bit in the second integer.
 *
 * Source: the frontier graph of Gibbons & Korach, "Testing shared memories" (1997), section 4.
 */

import { at, item } from '../base/ints.ts';
import { sortedIndices } from '../base/sort-ids.ts';
import type { Timeline } from '../monitors/timeline.ts';

/**
 * Lookup tables for encoding a frontier, the set of completed operations linearized so far, in two
 * integers.
 */
export interface FrontierTable {
  readonly count: number;
  readonly ids: Int32Array;
  /**
   * The index of each operation's call and return among all events in time order. `returns` has an
   * extra final entry, `NEVER`.
   */
  readonly calls: Int32Array;
  readonly returns: Int32Array;
  readonly bits: Int32Array;
  /**
   * The slice of `open` from `openFrom[first]` to `openFrom[first + 1]` lists the positions,
   * starting at `first`, whose operations are called before operation `first` returns.
   */
  readonly openFrom: Int32Array;
  readonly open: Int32Array;
}

/** An event index later than every call and return. */
export const NEVER = 0x7fffffff;
/** Maximum number of concurrent operations. Each needs one bit of a 32-bit integer. */
const MAX_CONCURRENT = 32;

/**
 * Builds the tables for completed operations whose `ids` are in return order. Returns undefined if
 * more than `MAX_CONCURRENT` operations overlap.
 */
export function buildFrontierTable(
  ids: Int32Array,
  { callRank, returnRank }: Pick<Timeline, 'callRank' | 'returnRank'>,
): FrontierTable | undefined {
  const count = ids.length;
  const calls = new Int32Array(count);
  const returns = new Int32Array(count + 1).fill(NEVER);
  for (let position = 0; position < count; position++) {
    calls[position] = at(callRank, at(ids, position));
    returns[position] = at(returnRank, at(ids, position));
  }
  const bits = new Int32Array(count);
  const openFrom = new Int32Array(count + 2);
  const open: number[] = [];
  const byCall = sortedIndices(new Float64Array(calls));
  const freeBits = Array.from({ length: MAX_CONCURRENT }, (_, bit) => MAX_CONCURRENT - 1 - bit);
  const active: number[] = [];
  let next = 0;
  for (let first = 0; first < count; first++) {
    for (; next < count && at(calls, at(byCall, next)) < at(returns, first); next++) {
      const bit = freeBits.pop();
      if (bit === undefined) return undefined;
      bits[at(byCall, next)] = bit;
      let index = active.length;
      for (; index > 0 && item(active, index - 1) > at(byCall, next); index--)
        active[index] = item(active, index - 1);
      active[index] = at(byCall, next);
    }
    for (const position of active) open.push(position);
    openFrom[first + 1] = open.length;
    freeBits.push(at(bits, first));
    active.shift();
  }
  openFrom[count + 1] = open.length;
  return { count, ids, calls, returns, bits, openFrom, open: new Int32Array(open) };
}

/**
 * Returns whether `mask` marks the operation at `position` as linearized. The operation must be in
 * progress, because bits are reused after a return.
 */
export function isInMask({ bits }: FrontierTable, mask: number, position: number): boolean {
  return ((mask >>> at(bits, position)) & 1) === 1;
}

/**
 * Adds the in-progress operation at `position` to the set of linearized operations that is encoded
 * at `offset` in `tuple`.
 */
export function advanceFrontier(
  { bits, count }: FrontierTable,
  tuple: Int32Array,
  offset: number,
  position: number,
): void {
  let first = at(tuple, offset);
  let mask = at(tuple, offset + 1) | (1 << at(bits, position));
  while (first < count && ((mask >>> at(bits, first)) & 1) === 1) {
    mask &= ~(1 << at(bits, first));
    first++;
  }
  tuple[offset] = first;
  tuple[offset + 1] = mask;
}

/**
 * Returns whether the operation at `position` is in the set of linearized operations that is
 * encoded at `offset` in `tuple`. Unlike `isInMask`, this accepts any operation.
 */
export function isLinearized(
  frontier: FrontierTable,
  tuple: Int32Array,
  offset: number,
  position: number,
): boolean {
  const first = at(tuple, offset);
  if (position < first) return true;
  const isOpen = at(frontier.calls, position) < at(frontier.returns, first);
  return isOpen && isInMask(frontier, at(tuple, offset + 1), position);
}

/**
 * Returns the IDs of the operations linearized between the frontiers at offsets `before` and
 * `after` in `tuple`. An undefined `before` means the start of the history.
 */
export function linearizedBetween(
  frontier: FrontierTable,
  tuple: Int32Array,
  before: number | undefined,
  after: number,
): number[] {
  const first = at(tuple, after);
  const from = before === undefined ? 0 : at(tuple, before);
  const ids: number[] = [];
  const addIfNew = (position: number): void => {
    if (before === undefined || !isLinearized(frontier, tuple, before, position))
      ids.push(at(frontier.ids, position));
  };
  for (let position = from; position < first; position++) addIfNew(position);
  for (let i = at(frontier.openFrom, first); i < at(frontier.openFrom, first + 1); i++)
    if (isLinearized(frontier, tuple, after, at(frontier.open, i))) addIfNew(at(frontier.open, i));
  return ids;
}
