// Leader election: the pre-vote and Paxos phase 1, for both candidates and acceptors. A `canvass`
// message requests a pre-vote, and a `support` message grants it.

import { assert } from '../../base/assert.ts';
import { acceptedFrom, handlePrepare, acceptedSizeExceeds } from '../paxos/acceptor.ts';
import type { Candidate, PreCandidate } from '../paxos/proposer.ts';
import { ballotAbove, newPreCandidate, planRecovery } from '../paxos/proposer.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { compareBallots, sameBallot } from '../protocol/ballot.ts';
import { leaseMsOf } from '../protocol/cluster-settings.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { BATCH_UNITS, HELD_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { PeerMessage } from '../protocol/message.ts';
import {
  startElectionTimer,
  startElection,
  isBlockedByLease,
  sendNack,
  stepDown,
  observeBallot,
} from './campaign.ts';
import { awaitsConfirmation, startComparison } from './compare-states.ts';
import type { Effect } from './io.ts';
import type { CoveragePoint } from './coverage-points.ts';
import { broadcastJoin, sendDecided, sendLatestDecisions } from './send-catch-up.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, persist, send, sendWhenDurable } from './outbox.ts';
import { expireFollowerReads } from './reads.ts';
import { becomeLeader } from './leader.ts';
import type { Replica } from './replica.ts';
import { mayCampaign } from './replica.ts';

type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/**
 * Returns whether this replica is the leader or had contact with a leader within the election
 * timeout.
 */
export function hasActiveLeader({ replica, nowMs }: Pick<Step, 'replica' | 'nowMs'>): boolean {
  return replica.role.kind === 'leader' || nowMs - replica.heardAtMs < replica.settings.electionMs;
}

/**
 * Returns whether a lease keeps this replica out of a pre-vote. A shorter lease in its file counts
 * already, so that an operator can take back a lease that is too long to wait for.
 */
function awaitsLease(step: Step, ballot: Ballot): boolean {
  const { clusterSettings, requestedSettings } = step.replica;
  const leaseMs = Math.min(leaseMsOf(clusterSettings), leaseMsOf(requestedSettings));
  return isBlockedByLease(step, ballot, null, leaseMs);
}

function hasEnoughVotes(
  { rules }: Replica,
  role: PreCandidate | Candidate,
  votes: number,
): boolean {
  const { isUnanimous, configuration } = role;
  if (isUnanimous === true) return votes === configuration.voters.length;
  return rules.isPhase1Quorum(votes, configuration);
}

/** Starts a pre-vote, which checks whether a quorum would promise the next ballot. */
function startPreVote(step: Step): void {
  const { replica } = step;
  const { configuration } = replica;
  assert(configuration !== null, 'a replica needs a configuration to start an election');
  const ballot = ballotAbove(replica.highestRound, replica.id);
  const isUnanimous = isBlockedByLease(step, ballot, null);
  if (isUnanimous && awaitsLease(step, ballot)) return;
  const preCandidate = newPreCandidate(ballot, configuration, isUnanimous);
  replica.role = preCandidate;
  replica.leader = null;
  preCandidate.supporters.add(replica.id);
  recordCoverage(step, 'canvassed');
  if (hasEnoughVotes(replica, preCandidate, 1)) {
    startElection(step, null, isUnanimous);
    return;
  }
  const request = { kind: 'canvass', ballot, configuration: configuration.number } as const;
  for (const { replica: voter } of configuration.voters) {
    if (voter !== replica.id) send(step, voter, request);
  }
}

/** Grants a pre-vote if this replica has no active leader and would promise the ballot. */
export function onPreVoteRequest(step: Step, from: ReplicaId, message: MessageOf<'canvass'>): void {
  const { replica } = step;
  const { ballot } = message;
  const configurationNumber = replica.configuration?.number ?? -1;
  const isBehind = message.configuration < configurationNumber;
  const mayPromise = replica.rules.mayPromise(replica.acceptor.promised, ballot);
  if (isBehind || !mayPromise || hasActiveLeader(step) || awaitsLease(step, ballot)) {
    recordCoverage(step, 'refused-canvass');
    if (replica.rules.sendsMissedDecisions(message.configuration, configurationNumber))
      sendLatestDecisions(step, from);
    sendNack(step, from, ballot);
    return;
  }
  sendWhenDurable(step, from, { kind: 'support', ballot, life: replica.life });
}

export function onPreVoteGrant(step: Step, from: ReplicaId, message: MessageOf<'support'>): void {
  const { replica } = step;
  const { role, rules } = replica;
  if (role.kind !== 'canvasser' || !sameBallot(role.ballot, message.ballot)) return;
  if (!rules.counts(role.configuration, from, message.life, false)) return;
  role.supporters.add(from);
  if (hasEnoughVotes(replica, role, role.supporters.size))
    startElection(step, null, role.isUnanimous);
}

/**
 * Starts a pre-vote if there is no active leader. A replica that may not campaign reports its
 * progress to its peers instead.
 */
export function onElectionTimeout(step: Step): void {
  const { replica } = step;
  if (replica.role.kind === 'leader') return;
  expireFollowerReads(step);
  if (!mayCampaign(replica)) {
    if (!hasActiveLeader(step)) replica.leader = null;
    // A backoff would make the reports too rare to count as recent.
    replica.lostElections = 0;
    broadcastJoin(step);
    // No heartbeat reaches a non-voter, or the voters that a wrong leader has left disputed.
    const isStranded = replica.disputedSlot !== null && replica.leader === null;
    if (replica.configuration !== null && (isStranded || awaitsConfirmation(replica)))
      startComparison(step);
  } else if (!hasActiveLeader(step)) {
    if (replica.role.kind !== 'follower') replica.lostElections++;
    startPreVote(step);
  }
  startElectionTimer(step);
}

/**
 * Handles a closed connection to `peer`. If the peer was the leader, it has probably crashed, so
 * the election timer is shortened, staggered by replica ID. This is as safe as an early timeout. A
 * live leader is not disrupted, because voters that are still in contact with it reject the
 * pre-vote.
 */
export function onPeerDisconnected(replica: Replica, peer: ReplicaId): readonly Effect[] {
  const { role, leader, configuration, settings, id } = replica;
  if (role.kind !== 'follower' || leader !== peer || configuration === null) return [];
  // A proxy in front of a dead leader closes every new connection. Ignore repeated disconnects,
  // which would keep postponing the election.
  if (replica.heardAtMs === Number.NEGATIVE_INFINITY) return [];
  replica.heardAtMs = Number.NEGATIVE_INFINITY;
  const earlierVoters = configuration.voters.filter(
    (voter) => voter.replica !== peer && voter.replica < id,
  );
  const afterMs = (earlierVoters.length + 0.5) * settings.heartbeatMs;
  return [{ kind: 'timer', timer: 'election', afterMs, jitterMs: 0 }];
}

/**
 * Returns whether a lagging candidate must catch up first, because a promise covering all slots
 * from `fromSlot` would be too large. If the candidate is not behind, the promise holds only
 * undecided commands, whose size the acceptor already limits.
 */
function isPromiseTooLarge({ acceptor, log, settings }: Replica, fromSlot: Slot): boolean {
  const unitsMax = scaleLimit(HELD_UNITS, settings);
  return fromSlot < log.firstUndecided && acceptedSizeExceeds(acceptor, fromSlot, unitsMax);
}

/**
 * Returns a reason other than ballot order to reject the prepare request, or null if there is none.
 */
function rejectionReason(step: Step, message: MessageOf<'prepare'>): CoveragePoint | null {
  const { configuration, rules, acceptor } = step.replica;
  const { ballot, fromSlot, revokes } = message;
  if (message.configuration < (configuration?.number ?? -1)) return 'refused-old-configuration';
  if (isBlockedByLease(step, ballot, revokes, message.leaseMs)) return 'refused-during-lease';
  const isCompacted = rules.isForgotten(fromSlot, acceptor.base, acceptor.openFrom);
  return isCompacted || isPromiseTooLarge(step.replica, fromSlot) ? 'refused-compacted' : null;
}

function sendPromise(
  step: Step,
  from: ReplicaId,
  { ballot, fromSlot }: MessageOf<'prepare'>,
): void {
  const { acceptor, rules, life, settings } = step.replica;
  const all = acceptedFrom(acceptor, rules, fromSlot);
  const accepted = rules.reports?.(all, scaleLimit(BATCH_UNITS, settings)) ?? all;
  if (accepted.some(({ command }) => command === null))
    recordCoverage(step, 'reported-lost-acceptance');
  sendWhenDurable(step, from, { kind: 'promise', ballot, life, fromSlot, accepted });
}

/** Phase 1b: responds to a prepare request with a promise or a nack. */
export function onPrepare(step: Step, from: ReplicaId, message: MessageOf<'prepare'>): void {
  const { replica } = step;
  const { ballot } = message;
  if (from === replica.id) {
    if (sameBallot(replica.acceptor.promised, ballot)) sendPromise(step, from, message);
    return;
  }
  const reason = rejectionReason(step, message);
  if (reason !== null) {
    recordCoverage(step, reason);
    // Every rejection reason except a lease means that the candidate is behind, so help it catch
    // up.
    if (reason !== 'refused-during-lease') sendDecided(step, from, message.fromSlot);
    sendNack(step, from, ballot);
    return;
  }
  const records = handlePrepare(replica.acceptor, replica.rules, ballot);
  if (records === 'refused') {
    recordCoverage(step, 'refused-prepare');
    sendNack(step, from, ballot);
    return;
  }
  observeBallot(step, ballot);
  replica.heardAtMs = step.nowMs;
  persist(step, records);
  sendPromise(step, from, message);
}

/**
 * Counts a promise for this candidate's ballot, and tries to become leader once a quorum has
 * promised.
 */
export function onPromise(step: Step, from: ReplicaId, message: MessageOf<'promise'>): void {
  const { role, rules } = step.replica;
  if (role.kind !== 'candidate' || !sameBallot(role.ballot, message.ballot)) return;
  if (!rules.counts(role.configuration, from, message.life, true)) return;
  role.promises.set(from, message.accepted);
  if (hasEnoughVotes(step.replica, role, role.promises.size)) tryToLead(step, role);
}

function tryToLead(step: Step, candidate: Candidate): void {
  const { rules, log } = step.replica;
  const plan = planRecovery(candidate, rules, log);
  if (plan.kind === 'undetermined') {
    recordCoverage(step, 'waited-for-lost-acceptance');
    return;
  }
  if (plan.overruled) recordCoverage(step, 'overruled-lost-acceptance');
  becomeLeader(step, candidate, plan);
}

function isSuperseded(replica: Replica, message: MessageOf<'nack'>): boolean {
  const { role } = replica;
  if (role.kind === 'follower' || !sameBallot(role.ballot, message.ballot)) return false;
  // A duplicated prepare request is also rejected, so only a strictly higher promise indicates a
  // competing candidate.
  return compareBallots(message.promised, role.ballot) > 0;
}

/**
 * Handles a rejected ballot. A superseded proposer steps down and backs off to avoid dueling
 * proposers.
 */
export function onNack(step: Step, message: MessageOf<'nack'>): void {
  const { replica } = step;
  replica.highestRound = Math.max(replica.highestRound, message.promised.round);
  if (!isSuperseded(replica, message)) return;
  recordCoverage(step, 'pre-empted');
  replica.lostElections++;
  stepDown(step);
}
