// A ballot identifies a proposer and its attempt. Including the proposer's ID ensures that
// "different proposers choose their numbers from disjoint sets" (Lamport, Paxos Made Simple, 2.4).

import type { ReplicaId } from './ids.ts';
import { replicaId } from './ids.ts';

/** A Paxos ballot. Ballots are ordered by round, then by replica. */
export interface Ballot {
  readonly round: number;
  readonly replica: ReplicaId;
}

/** A ballot lower than any ballot that a proposer uses. */
export const NO_BALLOT: Ballot = { round: 0, replica: replicaId(0) };

/**
 * Returns a negative number, zero or a positive number if `left` is lower than, equal to or higher
 * than `right`.
 */
export function compareBallots(left: Ballot, right: Ballot): number {
  return left.round - right.round || left.replica - right.replica;
}

export function sameBallot(left: Ballot, right: Ballot): boolean {
  return left.round === right.round && left.replica === right.replica;
}

/** Formats a ballot as `round.replica`. */
export function formatBallot(ballot: Ballot): string {
  return `${String(ballot.round)}.${String(ballot.replica)}`;
}
