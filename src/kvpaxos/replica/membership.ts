// Configuration changes and leadership transfer. The leader proposes the next configuration as a
// normal command and proposes nothing after it. Applying the command ends the term, and the next
// term runs phase 1 on the new configuration. Each ballot therefore belongs to one configuration,
// and consecutive configurations need not overlap.
//
// Follows Lamport, Malkhi and Zhou, Reconfiguring a State Machine (2010), with a window of one
// slot.

import type { Leader } from '../paxos/proposer.ts';
import { ballotAbove } from '../paxos/proposer.ts';
import type { Change, Configuration, Member } from '../protocol/configuration.ts';
import { CHANGE_IN_PROGRESS, majority, voterOf } from '../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { ClientMessage, PeerMessage } from '../protocol/message.ts';
import {
  resumeElectionTimer,
  startElection,
  rejectQueuedRequests,
  isBlockedByLease,
  mayHaveForgottenLease,
  stepDown,
} from './campaign.ts';
import { hasDisputed } from './compare-states.ts';
import { sendDecided } from './send-catch-up.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, reply, send } from './outbox.ts';
import { propose } from './propose.ts';
import type { Replica } from './replica.ts';
import { isServing, mayCampaign, leaderHint } from './replica.ts';

type ChangeMessage = ClientMessage & { readonly kind: 'change' };
type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/** A replica counts as unreachable after this many election timeouts without a message. */
const SILENT_TIMEOUTS = 3;

/** A leader abandons a leadership transfer after this many election timeouts. */
const TRANSFER_TIMEOUTS = 2;

/** Returns whether a peer that was last in contact at `atMs` counts as reachable. */
export const isRecent = ({ replica, nowMs }: Step, atMs: number): boolean =>
  nowMs - atMs < SILENT_TIMEOUTS * replica.settings.electionMs;

function withVoters(before: Configuration, voters: readonly Member[]): Configuration {
  const size = majority(voters.length);
  const sorted = [...voters].sort((left, right) => left.replica - right.replica);
  return { ...before, number: before.number + 1, voters: sorted, phase1: size, phase2: size };
}

/**
 * Returns the voter entry for replica `id`, or the reason why the replica cannot become a voter
 * yet.
 */
function memberFor(step: Step, current: Configuration, id: ReplicaId): Member | string {
  const name = `replica ${String(id)}`;
  const voter = voterOf(current, id);
  if (voter !== undefined) return voter;
  const { joiners, rules } = step.replica;
  const joiner = joiners.get(id);
  // An old progress report may come from an earlier generation of the replica.
  if (joiner === undefined || !isRecent(step, joiner.heardAtMs)) {
    return `${name} has not been heard of lately; is it running?`;
  }
  if (joiner.software < current.format) return `${name} cannot read what the cluster writes`;
  if (!rules.hasCaughtUp(joiner.fromSlot, joiner.targetSlot))
    return `${name} has not caught up yet`;
  return { replica: id, life: joiner.life };
}

function withMembers(
  step: Step,
  current: Configuration,
  ids: readonly ReplicaId[],
): Configuration | string {
  const voters: Member[] = [];
  for (const id of ids) {
    const member = memberFor(step, current, id);
    if (typeof member === 'string') return member;
    voters.push(member);
  }
  return withVoters(current, voters);
}

type Reconfiguration = Exclude<Change, { readonly kind: 'transfer' }>;

/**
 * Returns the configuration that results from `change`, or the reason why the change cannot be made
 * now.
 */
function configurationAfter(
  step: Step,
  current: Configuration,
  change: Reconfiguration,
): Configuration | string {
  const ids = current.voters.map((voter) => voter.replica);
  switch (change.kind) {
    case 'add':
      return withMembers(step, current, [...new Set([...ids, change.replica])]);
    case 'remove':
      return withMembers(
        step,
        current,
        ids.filter((id) => id !== change.replica),
      );
    case 'replace': {
      const rest = ids.filter((id) => id !== change.remove);
      return withMembers(step, current, [...new Set([...rest, change.add])]);
    }
    case 'set':
      return withMembers(step, current, change.voters);
    case 'quorums':
      return {
        ...current,
        number: current.number + 1,
        phase1: change.phase1,
        phase2: change.phase2,
      };
  }
}

function isEquivalent(left: Configuration, right: Configuration): boolean {
  return (
    left.phase1 === right.phase1 &&
    left.phase2 === right.phase2 &&
    left.format === right.format &&
    left.voters.length === right.voters.length &&
    left.voters.every((voter) => voterOf(right, voter.replica)?.life === voter.life)
  );
}

/**
 * Proposes the next configuration and returns its slot. Further proposals are blocked until the
 * configuration is applied.
 */
export function proposeConfiguration(
  step: Step,
  leader: Leader,
  configuration: Configuration,
): Slot {
  const slot = leader.nextSlot;
  const { rules } = step.replica;
  if (rules.endsReign(leader.configuration, configuration, false)) leader.barrier = slot;
  recordCoverage(step, 'configuration-proposed');
  propose(step, [{ slot, command: { kind: 'configure', configuration } }]);
  return slot;
}

/**
 * Returns true if the requested change has already been proposed, and arranges for the client to
 * get a response when that proposal is applied. The proposal may come from an earlier attempt, an
 * automatic change or a previous term.
 */
function attachToPendingChange(step: Step, leader: Leader, message: ChangeMessage): boolean {
  const { client, request, change } = message;
  const { barrier, changeRequester, proposals } = leader;
  if (barrier === null || change.kind === 'transfer') return false;
  if (changeRequester !== null && changeRequester.client !== client) return false;
  const command = proposals.get(barrier)?.entry.command ?? step.replica.log.decided.get(barrier);
  if (command?.kind !== 'configure') return false;
  const next = configurationAfter(step, command.configuration, change);
  if (typeof next === 'string' || !isEquivalent(command.configuration, next)) return false;
  leader.changeRequester = { client, request, slot: barrier };
  return true;
}

/**
 * Returns whether a quorum of `next` has been in contact recently. Switching to a configuration
 * without a reachable quorum would stall the cluster.
 */
function hasReachableQuorum(step: Step, leader: Leader, next: Configuration): boolean {
  const { replica } = step;
  const reachable = next.voters.filter(({ replica: voter, life }) => {
    if (voter === replica.id) return true;
    const progress = leader.followers.get(voter);
    if (progress !== undefined) return isRecent(step, progress.heardAtMs);
    return replica.joiners.get(voter)?.life === life;
  });
  return reachable.length >= Math.max(next.phase1, next.phase2);
}

export function isBusy(leader: Leader, replica: Replica): boolean {
  return (
    leader.barrier !== null || leader.transferUntilMs !== null || replica.configuration === null
  );
}

/**
 * Returns an error message if the change replaces a voter with itself. Such a change is
 * unnecessary, because `readmit` restores a wiped voter automatically.
 */
function selfReplacementError(current: Configuration, change: Reconfiguration): string | null {
  if (change.kind !== 'replace' || change.remove !== change.add) return null;
  if (voterOf(current, change.add) === undefined) return null;
  const name = `replica ${String(change.add)}`;
  return `${name} cannot replace itself; emptied, it votes again by itself once it has caught up`;
}

/**
 * Handles an operator's request to change the configuration or transfer leadership. A configuration
 * change is confirmed once it has taken effect.
 */
export function onChange(step: Step, message: ChangeMessage): void {
  const { client, request, change } = message;
  const { replica } = step;
  const { role, rules } = replica;
  const replyUnchanged = (reason: string): void =>
    reply(step, { kind: 'unchanged', client, request, reason });
  if (role.kind !== 'leader') {
    reply(step, { kind: 'redirect', client, request, leader: leaderHint(replica) });
    return;
  }
  if (attachToPendingChange(step, role, message)) return;
  if (isBusy(role, replica)) return replyUnchanged(CHANGE_IN_PROGRESS);
  const current = role.configuration;
  if (change.kind === 'transfer') {
    if (hasDisputed(replica, change.to))
      return replyUnchanged("the replica's data differs from the leader's");
    if (!transferLeadership(step, role, change.to))
      return replyUnchanged('the replica has not caught up yet');
    reply(step, { kind: 'changed', client, request });
    return;
  }
  const next = configurationAfter(step, current, change);
  if (typeof next === 'string') return replyUnchanged(next);
  const problem = selfReplacementError(current, change) ?? rules.refusesConfiguration(next, change);
  if (problem !== null) {
    reply(step, { kind: 'refused', client, request, reason: problem });
    return;
  }
  if (!hasReachableQuorum(step, role, next)) {
    return replyUnchanged('too few voters of that configuration are within reach');
  }
  if (isEquivalent(current, next)) {
    reply(step, { kind: 'changed', client, request });
    return;
  }
  const agreeing = next.voters.filter((voter) => !hasDisputed(replica, voter.replica));
  if (agreeing.length < majority(next.voters.length))
    return replyUnchanged(
      "too few voters of that configuration have the leader's data; repair or remove the diverged replica first",
    );
  role.changeRequester = { client, request, slot: proposeConfiguration(step, role, next) };
}

/**
 * Starts a leadership transfer: the leader stops proposing and gives up its lease, and the target
 * skips the pre-vote. Returns false unless the target is a voter that has caught up.
 */
function transferLeadership(step: Step, leader: Leader, to: ReplicaId): boolean {
  const { replica, nowMs } = step;
  if (to === replica.id) return true;
  const progress = leader.followers.get(to);
  if (progress === undefined) return false;
  // Under load, the log has grown since the voter last reported its position.
  const isReportFresh = nowMs - progress.sentAtMs < replica.settings.electionMs;
  const targetSlot = isReportFresh ? progress.announcedUpTo : replica.log.firstUndecided;
  if (!replica.rules.hasCaughtUp(progress.decidedUpTo, targetSlot)) return false;
  recordCoverage(step, 'transferred');
  if (replica.rules.transferEndsLease(leader.configuration)) leader.isLeaseGivenUp = true;
  leader.transferUntilMs = nowMs + TRANSFER_TIMEOUTS * replica.settings.electionMs;
  send(step, to, { kind: 'transfer', ballot: leader.ballot });
  return true;
}

/** Starts an election at the request of the current leader. */
export function onTransfer(step: Step, from: ReplicaId, { ballot }: MessageOf<'transfer'>): void {
  const { replica } = step;
  if (!mayCampaign(replica) || replica.leader !== from || replica.role.kind === 'leader') return;
  replica.highestRound = Math.max(replica.highestRound, ballot.round);
  const isBoundToLeader = isBlockedByLease(
    step,
    ballotAbove(replica.highestRound, replica.id),
    ballot,
  );
  if (isBoundToLeader && replica.rules.bindsSuccessor(replica.acceptor.promised, ballot)) return;
  startElection(step, ballot);
}

/**
 * Makes a replica that lost its disk a voter again, once it has rejoined as a new acceptor and
 * caught up.
 */
export function readmit(step: Step, id: ReplicaId): void {
  const { replica } = step;
  const { role } = replica;
  const joiner = replica.joiners.get(id);
  if (role.kind !== 'leader' || joiner === undefined || isBusy(role, replica)) return;
  const current = role.configuration;
  const voter = voterOf(current, id);
  if (voter === undefined || voter.life >= joiner.life || joiner.software < current.format) return;
  if (!replica.rules.hasCaughtUp(joiner.fromSlot, joiner.targetSlot)) return;
  recordCoverage(step, 'readmitted');
  const voters = current.voters.map((old) => (old === voter ? { ...old, life: joiner.life } : old));
  proposeConfiguration(step, role, { ...current, number: current.number + 1, voters });
}

/**
 * Sends the configuration change to the new voters, so that they do not depend on other replicas to
 * learn it. Removed voters receive it too. Otherwise they would keep redirecting clients to this
 * leader and requesting votes.
 */
function announceConfiguration(step: Step, old: Configuration, next: Configuration): void {
  const { id, log } = step.replica;
  const removed = old.voters.filter(({ replica }) => voterOf(next, replica) === undefined);
  for (const { replica: other } of [...next.voters, ...removed]) {
    if (other !== id) sendDecided(step, other, slotAt(log.nextToApply - 1));
  }
}

/**
 * Ends this replica's term or candidacy if the configuration has changed. A leader that is still a
 * voter starts a new election immediately, without waiting for a timeout.
 */
export function endTermIfReconfigured(step: Step): void {
  const { replica } = step;
  const { role, configuration, rules } = replica;
  if (configuration === null || role.kind === 'follower') return;
  if (role.configuration.number === configuration.number) return;
  if (role.kind !== 'leader') {
    stepDown(step);
    return;
  }
  // `openingSlot` is null if an earlier leader proposed the change. In that case, this leader has
  // not proposed any of the slots after the change.
  if (!rules.endsReign(role.configuration, configuration, role.openingSlot !== null)) {
    replica.role = { ...role, configuration, barrier: null };
    return;
  }
  announceConfiguration(step, role.configuration, configuration);
  // The new configuration may have leases that this replica granted before it restarted.
  if (isServing(replica) && !mayHaveForgottenLease(step)) {
    rejectQueuedRequests(step);
    step.effects.push({ kind: 'follow' });
    startElection(step, role.ballot);
    // The election timer must run in case this candidate loses.
    resumeElectionTimer(step);
  } else {
    stepDown(step);
  }
}
