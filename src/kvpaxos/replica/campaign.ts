// Role transitions: starting the election timer, becoming a candidate and stepping down.

import { assert } from '../../base/assert.ts';
import { handlePrepare } from '../paxos/acceptor.ts';
import { ballotAbove, newCandidate } from '../paxos/proposer.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { compareBallots } from '../protocol/ballot.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import type { Step } from './outbox.ts';
import { persist, send, sendWhenDurable } from './outbox.ts';
import { dropReads } from './reads.ts';
import { dropBufferedRequests } from './request-order.ts';
import { leaseMsOf } from '../protocol/cluster-settings.ts';

/** The maximum factor by which lost elections increase the election jitter. */
const BACK_OFF_MAX = 8;

/** Starts the election timer. Pass 0 for `afterMs` if no leader can exist yet. */
export function startElectionTimer(step: Step, afterMs = step.replica.settings.electionMs): void {
  const { settings, lostElections } = step.replica;
  const jitterMs = settings.electionJitterMs * Math.min(2 ** lostElections, BACK_OFF_MAX);
  step.effects.push({ kind: 'timer', timer: 'election', afterMs, jitterMs });
}

/** Restarts the election timer of a former leader. The timer does not run while a replica leads. */
export function resumeElectionTimer(step: Step): void {
  const { rules, settings } = step.replica;
  const afterMs = rules.awaitsSuccessorMs(settings.electionMs);
  if (afterMs !== null) startElectionTimer(step, afterMs);
}

/**
 * Returns whether a lease from before a restart may still be valid. The replica has forgotten which
 * leader holds it, so it must wait even if a leader has given up its lease.
 */
export function mayHaveForgottenLease(
  { replica, nowMs }: Step,
  leaseMs = leaseMsOf(replica.clusterSettings),
): boolean {
  const { restartedAtMs, rules } = replica;
  if (leaseMs === 0 || restartedAtMs === -Infinity) return false;
  return nowMs < restartedAtMs + rules.graceAfterRestartMs(leaseMs);
}

/**
 * Returns whether a lease that this replica granted prevents it from voting for `ballot`. `leaseMs`
 * comes from the candidate, whose configuration may be newer than the one on this replica's disk.
 * A longer lease belongs to another configuration, and that candidate cannot endanger it.
 */
export function isBlockedByLease(
  step: Step,
  ballot: Ballot,
  revokes: Ballot | null,
  leaseMs = leaseMsOf(step.replica.clusterSettings),
): boolean {
  if (mayHaveForgottenLease(step, leaseMs)) return true;
  const { lease, leaseGrantedAtMs, rules } = step.replica;
  if (lease === null) return false;
  const untilMs = Math.min(lease.untilMs, leaseGrantedAtMs + leaseMs);
  return rules.isBoundByLease({ ballot: lease.ballot, untilMs }, step.nowMs, ballot, revokes);
}

/**
 * Rejects the leader's queued reads and buffered requests as busy, so that their clients retry.
 * Proposed requests are not affected.
 */
export function rejectQueuedRequests(step: Step): void {
  dropReads(step);
  dropBufferedRequests(step);
  step.replica.proposedSequences.clear();
}

/** Stops leading or campaigning. */
export function stepDown(step: Step): void {
  const { replica } = step;
  const wasLeader = replica.role.kind === 'leader';
  if (replica.role.kind === 'follower') return;
  if (wasLeader) rejectQueuedRequests(step);
  replica.role = { kind: 'follower' };
  if (replica.leader === replica.id) replica.leader = null;
  if (replica.rules.stopsWaiting(replica.pending.size)) replica.pending.clear();
  if (wasLeader) {
    replica.heardAtMs = step.nowMs;
    step.effects.push({ kind: 'follow' });
    resumeElectionTimer(step);
  }
}

/**
 * Records the round of `ballot`, and steps down if this replica leads or campaigns with a lower
 * ballot.
 */
export function observeBallot(step: Step, ballot: Ballot): void {
  const { replica } = step;
  replica.highestRound = Math.max(replica.highestRound, ballot.round);
  const { role } = replica;
  if (role.kind !== 'follower' && compareBallots(ballot, role.ballot) > 0) stepDown(step);
}

export function sendNack(step: Step, to: ReplicaId, ballot: Ballot): void {
  send(step, to, { kind: 'nack', ballot, promised: step.replica.acceptor.promised });
}

/**
 * Phase 1a: picks a new ballot and durably promises it locally before sending prepare requests. A
 * unanimous election waits for no lease, because the holder is among the voters that must promise.
 */
export function startElection(step: Step, revokes: Ballot | null, isUnanimous = false): void {
  const { replica } = step;
  const { configuration } = replica;
  assert(configuration !== null, 'a replica needs a configuration to start an election');
  const ballot = ballotAbove(replica.highestRound, replica.id);
  replica.highestRound = ballot.round;
  replica.leader = null;
  const fromSlot = replica.log.firstUndecided;
  const records = handlePrepare(replica.acceptor, replica.rules, ballot);
  assert(records !== 'refused', 'a new ballot must be higher than the promised ballot');
  persist(step, records);
  replica.role = newCandidate(ballot, configuration, fromSlot, isUnanimous);
  const { number, settings } = configuration;
  const lease = settings?.reads === 'lease' && { leaseMs: isUnanimous ? 0 : settings.leaseMs };
  const prepare = {
    kind: 'prepare',
    ballot,
    configuration: number,
    fromSlot,
    revokes,
    ...lease,
  } as const;
  for (const { replica: voter } of configuration.voters) sendWhenDurable(step, voter, prepare);
}
