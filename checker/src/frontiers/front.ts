/**
 * Which operations of one kind have taken effect, in two integers however many there are. Called by the
 * searches of this room.
 *
 * Operations have places, in the order of their returns. The first integer is the first place that has
 * not taken effect; all that have and come later were called before that one returned, and each of those
 * has a bit of its own in the second.
 * Source: the frontier graph of Gibbons & Korach, "Testing shared memories" (1997), section 4.
 */

import { at } from '../base/ints.ts';
import { sortedIndices } from '../base/sort-ids.ts';
import type { Moments } from '../monitors/moments.ts';

export interface Front {
  readonly count: number;
  readonly ids: Int32Array;
  /** Ranks of moments.ts. One return more than there are operations: NEVER. */
  readonly calls: Int32Array;
  readonly returns: Int32Array;
  readonly bits: Int32Array;
  /** The places called before `first` returns, from `first` on: open[openFrom[first]] and so on. */
  readonly openFrom: Int32Array;
  readonly open: Int32Array;
}

/** Later than every moment. */
export const NEVER = 0x7fffffff;
/** Operations that may be open at once: a bit of an integer for each. */
const OPEN_MAX = 32;

/** Of completed operations by return. Undefined: too many are open at once. */
export function frontOf(
  ids: Int32Array,
  { callRank, returnRank }: Pick<Moments, 'callRank' | 'returnRank'>,
): Front | undefined {
  const count = ids.length;
  const calls = new Int32Array(count);
  const returns = new Int32Array(count + 1).fill(NEVER);
  for (let place = 0; place < count; place++) {
    calls[place] = at(callRank, at(ids, place));
    returns[place] = at(returnRank, at(ids, place));
  }
  const bits = new Int32Array(count);
  const openFrom = new Int32Array(count + 2);
  const open: number[] = [];
  const byCall = sortedIndices(new Float64Array(calls));
  const free = Array.from({ length: OPEN_MAX }, (_, bit) => OPEN_MAX - 1 - bit);
  const now: number[] = [];
  let next = 0;
  for (let first = 0; first < count; first++) {
    const before = now.length;
    for (; next < count && at(calls, at(byCall, next)) < at(returns, first); next++) {
      const bit = free.pop();
      if (bit === undefined) return undefined;
      bits[at(byCall, next)] = bit;
      now.push(at(byCall, next));
    }
    if (now.length > Math.max(before, 1)) now.sort((a, b) => a - b);
    for (const place of now) open.push(place);
    openFrom[first + 1] = open.length;
    free.push(at(bits, first));
    now.shift();
  }
  openFrom[count + 1] = open.length;
  return { count, ids, calls, returns, bits, openFrom, open: new Int32Array(open) };
}

/** Whether one of the open places has taken effect. */
export function isTaken({ bits }: Front, taken: number, place: number): boolean {
  return ((taken >>> at(bits, place)) & 1) === 1;
}

/** Lets an open place take effect: changes the two integers at `from`. */
export function take({ bits, count }: Front, tuple: Int32Array, from: number, place: number): void {
  let first = at(tuple, from);
  let taken = at(tuple, from + 1) | (1 << at(bits, place));
  while (first < count && ((taken >>> at(bits, first)) & 1) === 1) {
    taken &= ~(1 << at(bits, first));
    first++;
  }
  tuple[from] = first;
  tuple[from + 1] = taken;
}

/** Whether any operation has taken effect where the two integers at `from` say how far things are. */
export function isGone(front: Front, tuple: Int32Array, from: number, place: number): boolean {
  const first = at(tuple, from);
  if (place < first) return true;
  const isOpen = at(front.calls, place) < at(front.returns, first);
  return isOpen && isTaken(front, at(tuple, from + 1), place);
}

/** Ids of what has taken effect at `after` and not yet at `before` (undefined: the beginning). */
export function takenSince(
  front: Front,
  tuple: Int32Array,
  before: number | undefined,
  after: number,
): number[] {
  const first = at(tuple, after);
  const from = before === undefined ? 0 : at(tuple, before);
  const places = Array.from({ length: first - from }, (_, i) => from + i);
  places.push(...front.open.subarray(at(front.openFrom, first), at(front.openFrom, first + 1)));
  return places
    .filter((place) => isGone(front, tuple, after, place))
    .filter((place) => before === undefined || !isGone(front, tuple, before, place))
    .map((place) => at(front.ids, place));
}
