// Reigns: what a leader does under one ballot. It proposes, counts acceptances, keeps in touch with
// its voters, and stops when it hears too few of them.

import type { Candidate, Leader, Opening, Voice } from '../paxos/proposer.ts';
import { countAccepted, newLeader } from '../paxos/proposer.ts';
import { nextEnd } from '../kv/ends.ts';
import { sameBallot } from '../protocol/ballot.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { clientId, slotAt } from '../protocol/ids.ts';
import type { PeerMessage } from '../protocol/message.ts';
import { stepDown } from './campaign.ts';
import { applyDecided, learn } from './learn.ts';
import { changeReign, raiseFormat } from './membership.ts';
import type { Step } from './outbox.ts';
import { mark } from './outbox.ts';
import { propose } from './propose.ts';
import { beginRound, dropReadsHere, settleReads } from './reads.ts';
import { repeatRest, repeatTo } from './repeat.ts';
import { dropEarly } from './turns.ts';

type Of<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/** A leader that hears no quorum for so many election time-outs stops leading. */
const SILENCE_TIMEOUTS = 3;

function awaitHeartbeat(step: Step): void {
  const afterMs = step.replica.settings.heartbeatMs;
  step.effects.push({ kind: 'timer', timer: 'heartbeat', afterMs, jitterMs: 0 });
}

/** A quorum has promised. */
export function startReign(
  step: Step,
  candidate: Candidate,
  { entries, openingSlot, barrier }: Opening & { readonly kind: 'ready' },
): void {
  const { replica } = step;
  for (const { slot, command } of entries) {
    if (slot === openingSlot) continue;
    mark(step, command.kind === 'noop' ? 'gap-filled-with-noop' : 'gap-filled-with-command');
  }
  if (barrier !== null) mark(step, 'configuration-inherited');
  const leader = newLeader(candidate, replica.log.firstUndecided, openingSlot, barrier);
  for (const { replica: voter } of candidate.configuration.voters) {
    if (voter !== replica.id) leader.voices.set(voter, newVoice(step));
  }
  leader.round = replica.roundsAfter;
  replica.role = leader;
  replica.leader = replica.id;
  replica.lostElections = 0;
  const { ballot, configuration } = candidate;
  step.effects.push({ kind: 'lead', ballot, configuration });
  propose(step, entries);
  beginRound(step, leader);
  awaitHeartbeat(step);
}

/** Nothing is known of a voter yet; that it keeps silent counts from now on. */
function newVoice(step: Step): Voice {
  const sentAtMs = Number.NEGATIVE_INFINITY;
  const unknown = { decidedUpTo: slotAt(0), software: 0, repeatedUpTo: null };
  return { round: 0, sentAtMs, heardAtMs: step.nowMs, ...unknown };
}

/** An acceptance of this leader's proposals. */
export function onAccepted(step: Step, from: ReplicaId, message: Of<'accepted'>): void {
  const { role, rules } = step.replica;
  if (role.kind !== 'leader' || !rules.isOfReign(role.ballot, message.ballot)) return;
  if (!rules.counts(role.configuration, from, message.life, true)) return;
  const voice = role.voices.get(from);
  if (voice !== undefined) voice.heardAtMs = step.nowMs;
  for (const slot of message.slots) {
    const chosen = countAccepted(role, rules, from, slot);
    if (chosen !== null) learn(step, slot, chosen);
  }
  repeatRest(step, role, from, message.slots);
  applyDecided(step);
  changeReign(step);
}

/** A voter answers a round of heartbeats. */
export function onHeard(step: Step, from: ReplicaId, message: Of<'heard'>): void {
  const { role, rules } = step.replica;
  if (role.kind !== 'leader' || !sameBallot(role.ballot, message.ballot)) return;
  const voice = role.voices.get(from);
  if (voice === undefined || !rules.counts(role.configuration, from, message.life, true)) return;
  voice.heardAtMs = step.nowMs;
  voice.software = message.software;
  if (message.decidedUpTo > voice.decidedUpTo) voice.decidedUpTo = message.decidedUpTo;
  const sentAtMs = role.sentAtMs.get(message.round);
  if (message.round <= voice.round || sentAtMs === undefined) return;
  voice.round = message.round;
  voice.sentAtMs = sentAtMs;
  settleReads(step);
}

/** Whether enough voters were heard lately that a proposal could be chosen. */
function hearsQuorum({ replica, nowMs }: Step, leader: Leader): boolean {
  const silentMs = SILENCE_TIMEOUTS * replica.settings.electionMs;
  let count = 1;
  for (const { heardAtMs } of leader.voices.values()) if (nowMs - heardAtMs < silentMs) count++;
  return replica.rules.isPhase2Quorum(count, leader.configuration);
}

function endTransfer(step: Step, leader: Leader): void {
  if (leader.transferUntilMs === null || step.nowMs < leader.transferUntilMs) return;
  mark(step, 'transfer-timed-out');
  leader.transferUntilMs = null;
}

/** Nobody has this name. */
const CLOCK = clientId(0xffff_ffff);

/**
 * Where nobody asks for anything log-decided time stands still. Once a key is over by the leader's clock, it
 * moves that on with a read that nobody waits for.
 */
function endInTime(step: Step, leader: Leader): void {
  const { store, log } = step.replica;
  const timeMs = Math.max(0, Math.floor(step.nowMs));
  const isDue = (nextEnd(store.ends)?.atMs ?? Infinity) < timeMs;
  const isIdle = log.nextToApply === leader.nextSlot && leader.barrier === null;
  if (!isDue || !isIdle || leader.transferUntilMs !== null) return;
  const names = { client: CLOCK, request: 0, session: null, sequence: 0, acknowledged: 0 };
  const operation = { kind: 'get', key: '' } as const;
  const command = { kind: 'request', ...names, operation, timeMs } as const;
  propose(step, [{ slot: leader.nextSlot, command }]);
}

/** The heartbeat timer fired: says who leads and what is decided, and repeats what is unanswered. */
export function onHeartbeatTimeout(step: Step): void {
  const { role } = step.replica;
  if (role.kind !== 'leader') return;
  if (!hearsQuorum(step, role)) {
    mark(step, 'quorum-lost');
    stepDown(step);
    return;
  }
  endTransfer(step, role);
  dropEarly(step, step.replica.settings.electionMs);
  dropReadsHere(step);
  for (const peer of role.voices.keys()) repeatTo(step, role, peer);
  for (const proposal of role.proposals.values()) proposal.age++;
  raiseFormat(step, role);
  endInTime(step, role);
  beginRound(step, role);
  awaitHeartbeat(step);
}
