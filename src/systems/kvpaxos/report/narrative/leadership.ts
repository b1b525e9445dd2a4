// Describes leadership anomalies: invalid new leaders, terms that outlast their configuration, and
// late leadership transfers.

import type { PaxosTracker } from './paxos-tracker.ts';
import { findOutrankingTerm } from './paxos-tracker.ts';
import { replicaName } from './names.ts';
import type { Commitments } from './commitments.ts';
import type { EffectOf, ReplicaEntry } from './traces.ts';
import { ballotName, isBelow } from './traces.ts';

/**
 * Returns clauses that point out a new leader whose ballot is too low or that is not a voter.
 * Returns an empty string if neither applies.
 */
export function describeLeaderAnomalies(
  tracker: PaxosTracker,
  replica: number,
  effect: EffectOf<'lead'>,
): string {
  const { configuration } = effect;
  const isVoter = configuration.voters.some((voter) => voter.replica === replica);
  const outrankingTerm = findOutrankingTerm(tracker, effect);
  const ballotClause =
    outrankingTerm === null
      ? ''
      : `, below ${ballotName(outrankingTerm.ballot)} of configuration ${String(outrankingTerm.configuration.number)}`;
  const nonVoterText = `, although it is not a voter in configuration ${String(configuration.number)}`;
  const voterClause = isVoter ? '' : nonVoterText;
  return ballotClause + voterClause;
}

/**
 * Returns text such as `; r0 remains leader with ballot 1.0` if the replica still leads after a
 * configuration change, otherwise an empty string. A correct leader ends its term as soon as it
 * learns the new configuration.
 */
export function describeContinuedLeadership(tracker: PaxosTracker, replica: number): string {
  const ballot = tracker.leaders.get(replica);
  if (ballot === undefined) return '';
  return `; ${replicaName(replica)} remains leader with ballot ${ballotName(ballot)}`;
}

/** Describes a leadership transfer that arrives after a newer term has begun. */
export function describeLateTransfer(
  { highestBallot }: PaxosTracker,
  commitments: Commitments,
  { replica, input }: ReplicaEntry,
): string[] {
  if (input.kind !== 'message' || input.message.kind !== 'transfer' || highestBallot === null)
    return [];
  const { ballot } = input.message;
  if (!isBelow(ballot, highestBallot)) return [];
  const name = replicaName(replica);
  const lastHeartbeat = commitments.get(replica)?.heard ?? null;
  const heartbeatClause =
    lastHeartbeat === null
      ? ''
      : `, which last acknowledged a heartbeat of ballot ${ballotName(lastHeartbeat.ballot)} at ${String(lastHeartbeat.atMs)} ms`;
  return [
    `the leadership transfer from ballot ${ballotName(ballot)} reaches ${name}${heartbeatClause}`,
  ];
}
