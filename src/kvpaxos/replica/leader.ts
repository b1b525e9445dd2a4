// The leader's work during a term: it proposes commands, counts acceptances, sends heartbeats and
// steps down when it loses contact with a quorum.

import type { Candidate, Leader, RecoveryPlan, FollowerProgress } from '../paxos/proposer.ts';
import { countAccepted, newLeader } from '../paxos/proposer.ts';
import { sameBallot } from '../protocol/ballot.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { PeerMessage } from '../protocol/message.ts';
import { stepDown } from './campaign.ts';
import { applyDecided, learn } from './learn.ts';
import { advanceIdleLogTime, chooseClockCorrection, renewSessions } from './log-time.ts';
import { endTermIfReconfigured, isRecent } from './membership.ts';
import type { Step } from './outbox.ts';
import { recordCoverage } from './outbox.ts';
import { propose } from './propose.ts';
import {
  ROUNDS_KEPT,
  startHeartbeatRound,
  expireFollowerReads,
  serveConfirmedReads,
} from './reads.ts';
import { retransmitRemaining, retransmitFirstBatch } from './retransmit.ts';
import { dropBufferedRequests } from './request-order.ts';
import { adoptRequestedSettings, upgradeFormat } from './settings.ts';

type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

function startHeartbeatTimer(step: Step): void {
  const afterMs = step.replica.settings.heartbeatMs;
  step.effects.push({ kind: 'timer', timer: 'heartbeat', afterMs, jitterMs: 0 });
}

/**
 * Makes the candidate the leader after a quorum has promised, and sends proposals for the slots
 * that earlier leaders left undecided.
 */
export function becomeLeader(
  step: Step,
  candidate: Candidate,
  { entries, openingSlot, barrier }: RecoveryPlan & { readonly kind: 'ready' },
): void {
  const { replica } = step;
  for (const { slot, command } of entries) {
    if (slot === openingSlot) continue;
    recordCoverage(
      step,
      command.kind === 'noop' ? 'gap-filled-with-noop' : 'gap-filled-with-command',
    );
  }
  if (barrier !== null) recordCoverage(step, 'configuration-inherited');
  const leader = newLeader(candidate, replica.log.firstUndecided, openingSlot, barrier);
  for (const { replica: voter } of candidate.configuration.voters) {
    if (voter !== replica.id) leader.followers.set(voter, newFollowerProgress(step));
  }
  leader.round = replica.heartbeatRoundBase;
  replica.role = leader;
  replica.leader = replica.id;
  replica.lostElections = 0;
  // From now on, the followers report whether their states match this replica's.
  replica.comparison = null;
  const doesTimeJump = chooseClockCorrection(step, entries);
  const { ballot, configuration } = candidate;
  step.effects.push({ kind: 'lead', ballot, configuration });
  propose(step, entries);
  if (doesTimeJump) renewSessions(step, leader, entries);
  adoptRequestedSettings(step, leader);
  startHeartbeatRound(step, leader);
  startHeartbeatTimer(step);
}

/** Returns the initial progress of a voter. The voter's inactivity timeout starts now. */
function newFollowerProgress(step: Step): FollowerProgress {
  const sentAtMs = Number.NEGATIVE_INFINITY;
  return {
    round: 0,
    sentAtMs,
    announcedUpTo: slotAt(0),
    heardAtMs: step.nowMs,
    decidedUpTo: slotAt(0),
    software: 0,
    repeatedUpTo: null,
    requested: null,
  };
}

/** Counts a voter's acceptances and applies the commands that are now chosen. */
export function onAccepted(step: Step, from: ReplicaId, message: MessageOf<'accepted'>): void {
  const { role, rules } = step.replica;
  if (role.kind !== 'leader' || !rules.isOfReign(role.ballot, message.ballot)) return;
  if (!rules.counts(role.configuration, from, message.life, true)) return;
  const progress = role.followers.get(from);
  if (progress !== undefined) progress.heardAtMs = step.nowMs;
  for (const slot of message.slots) {
    const chosen = countAccepted(role, rules, from, slot);
    if (chosen !== null) learn(step, slot, chosen);
  }
  retransmitRemaining(step, role, from, message.slots);
  applyDecided(step);
  endTermIfReconfigured(step);
}

/** Handles a voter's heartbeat response. */
export function onHeartbeatResponse(
  step: Step,
  from: ReplicaId,
  message: MessageOf<'heard'>,
): void {
  const { role, rules } = step.replica;
  if (role.kind !== 'leader' || !sameBallot(role.ballot, message.ballot)) return;
  const progress = role.followers.get(from);
  if (progress === undefined || !rules.counts(role.configuration, from, message.life, true)) return;
  progress.heardAtMs = step.nowMs;
  progress.software = message.software;
  if (message.decidedUpTo > progress.decidedUpTo) progress.decidedUpTo = message.decidedUpTo;
  const sentAtMs = role.sentAtMs.get(message.round);
  if (message.round <= progress.round || sentAtMs === undefined) return;
  progress.round = message.round;
  progress.requested = message.requested ?? null;
  progress.sentAtMs = sentAtMs;
  progress.announcedUpTo = role.announcedUpTo[message.round % ROUNDS_KEPT] ?? role.nextSlot;
  serveConfirmedReads(step);
}

/** Returns whether a phase 2 quorum has responded recently. */
function hasActiveQuorum(step: Step, leader: Leader): boolean {
  let count = 1;
  for (const { heardAtMs } of leader.followers.values()) if (isRecent(step, heardAtMs)) count++;
  return step.replica.rules.isPhase2Quorum(count, leader.configuration);
}

function expireTransfer(step: Step, leader: Leader): void {
  if (leader.transferUntilMs === null || step.nowMs < leader.transferUntilMs) return;
  recordCoverage(step, 'transfer-timed-out');
  leader.transferUntilMs = null;
}

/**
 * Runs the leader's periodic work: checks the quorum, handles timeouts, retransmits overdue
 * proposals and sends heartbeats.
 */
export function onHeartbeatTimeout(step: Step): void {
  const { role } = step.replica;
  if (role.kind !== 'leader') return;
  if (!hasActiveQuorum(step, role)) {
    recordCoverage(step, 'quorum-lost');
    stepDown(step);
    return;
  }
  expireTransfer(step, role);
  dropBufferedRequests(step, step.replica.settings.electionMs);
  expireFollowerReads(step);
  for (const peer of role.followers.keys()) retransmitFirstBatch(step, role, peer);
  for (const proposal of role.proposals.values()) proposal.age++;
  upgradeFormat(step, role);
  adoptRequestedSettings(step, role);
  advanceIdleLogTime(step, role);
  startHeartbeatRound(step, role);
  startHeartbeatTimer(step);
}
