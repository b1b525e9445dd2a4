/**
 * Computes session order: an operation precedes another in the same session if it returned before
 * the other was called. A client's concurrent operations are unordered. A pending operation follows
 * the operations that had already returned, and precedes none. Equal timestamps count as
 * overlapping, as in real-time order, so every linearization respects session order.
 */

import { item } from '../base/ints.ts';
import type { Operation } from '../history.ts';
import type { GuaranteeOptions, SessionName } from './guarantee.ts';

export interface Session {
  /** Operation IDs, sorted by call time. */
  readonly calls: readonly number[];
  /** IDs of the completed operations, sorted by return time. */
  readonly returns: readonly number[];
  /** For each entry of `calls`, the number of leading entries of `returns` that precede it. */
  readonly predecessorCounts: readonly number[];
}

/** Groups operations by session and orders each group. */
export function sessionsOf<I, O>(
  operations: readonly Operation<I, O>[],
  sessionOf: NonNullable<GuaranteeOptions['sessionOf']> = (process) => process,
): Session[] {
  const members = new Map<SessionName, number[]>();
  operations.forEach(({ process }, id) => {
    const name = sessionOf(process);
    const ids = members.get(name);
    if (ids === undefined) members.set(name, [id]);
    else ids.push(id);
  });
  return [...members.values()].map((ids) => buildSession(operations, ids));
}

function buildSession<I, O>(
  operations: readonly Operation<I, O>[],
  ids: readonly number[],
): Session {
  const callOf = (id: number): number => item(operations, id).call;
  const returnOf = (id: number): number => item(operations, id).return ?? Infinity;
  const calls = ids.toSorted((a, b) => callOf(a) - callOf(b));
  const returns = ids
    .filter((id) => item(operations, id).return !== null)
    .sort((a, b) => returnOf(a) - returnOf(b));
  let returnCount = 0;
  const predecessorCounts = calls.map((id) => {
    while (returnCount < returns.length && returnOf(item(returns, returnCount)) < callOf(id))
      returnCount++;
    return returnCount;
  });
  return { calls, returns, predecessorCounts };
}

/** Returns whether one session contains both operations, and orders `first` before `second`. */
export function isIssuedBefore(
  sessions: readonly Session[],
  first: number,
  second: number,
): boolean {
  return sessions.some(({ calls, returns, predecessorCounts }) => {
    const index = calls.indexOf(second);
    const returnIndex = index < 0 ? -1 : returns.indexOf(first);
    return returnIndex >= 0 && returnIndex < item(predecessorCounts, index);
  });
}
