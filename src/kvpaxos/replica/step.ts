// The replica's synchronous, deterministic step function: an input updates the state and produces
// effects. The replica uses no clock, randomness or I/O of its own. The host supplies all of them
// through inputs.
//
// The protocol follows Lamport, The Part-Time Parliament (1998) and Paxos Made Simple (2001),
// section 3. See docs/kvpaxos/protocol.md for a full description.

import { unreachable } from '../../base/assert.ts';
import {
  handleAccept,
  handlePrepare,
  contiguousEntries,
  recoverAcceptor,
} from '../paxos/acceptor.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { compareBallots, sameBallot } from '../protocol/ballot.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import { HELD_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { ClientMessage, Entry, PeerMessage } from '../protocol/message.ts';
import type { DiskContents, RecoveredRecord } from '../protocol/record.ts';
import { adoptConfiguration } from './adopt-configuration.ts';
import { startElectionTimer, sendNack, observeBallot, stepDown } from './campaign.ts';
import { onDecided, onJoin, onSnapshotChunk } from './catch-up.ts';
import {
  onPreVoteRequest,
  onElectionTimeout,
  onNack,
  onPrepare,
  onPromise,
  onPreVoteGrant,
} from './election.ts';
import { restoreEvidence } from './evidence.ts';
import type { Effect, Input } from './io.ts';
import { applyDecided, learn, learnUpTo } from './learn.ts';
import { endTermIfReconfigured, onTransfer } from './membership.ts';
import { requestCatchUp, sendDecided } from './send-catch-up.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, persist, releaseDurable, send, sendWhenDurable } from './outbox.ts';
import { sendProposals } from './propose.ts';
import { onReadAt, onReadIndex } from './reads.ts';
import { onAccepted, onHeartbeatResponse, onHeartbeatTimeout } from './leader.ts';
import { recomputeIfContested, saveIfConfirmed } from './recompute.ts';
import type { Replica } from './replica.ts';
import { onClient } from './requests.ts';
import {
  onSnapshotDurable,
  onSnapshotNext,
  onSnapshotTimer,
  restoreSnapshot,
} from './snapshots.ts';
import { leaseMsOf, sameSettings } from '../protocol/cluster-settings.ts';
import { onLeaderState, onPeerState } from './compare-states.ts';

type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/** The number of read-index request IDs reserved for each start of a replica. */
const READ_IDS = 0x10_0000;

function lastGeneration(records: readonly RecoveredRecord[]): number | null {
  let life: number | null = null;
  for (const record of records) if (record.kind === 'identity') life = record.life;
  return life;
}

/**
 * Makes the replica start over as a new acceptor with no promises or acceptances, because its disk
 * has lost too much data for it to vote safely.
 */
function startNewGeneration(step: Step, life: number, disk: DiskContents): void {
  const { replica } = step;
  recordCoverage(step, 'began-new-life');
  replica.life = life;
  replica.acceptor = recoverAcceptor([]);
  // Clear the untrusted log, so that the new generation does not depend on it.
  if (disk.isDoubtful || disk.records.length > 0) {
    step.effects.push({ kind: 'rewrite', records: [] });
  }
  persist(step, [{ kind: 'identity', replica: replica.id, life, base: slotAt(0) }]);
}

function restoreFromDisk(step: Step, { snapshot, settings }: DiskContents): void {
  const { replica } = step;
  if (settings !== undefined) replica.clusterSettings = settings;
  if (snapshot === null || !restoreSnapshot(replica, snapshot)) return;
  const { slot, digest, configuration } = snapshot.header;
  replica.snapshot = snapshot;
  replica.durableConfiguration = configuration;
  if (slot > 0) recordCoverage(step, 'restarted-from-snapshot');
  step.effects.push({ kind: 'install', slot, digest });
  adoptConfiguration(step, configuration);
}

/** Relearns and applies the commands that the disk records as chosen before the restart. */
function replayChosen(step: Step, { chosen }: DiskContents): void {
  const { acceptor, log } = step.replica;
  if (chosen === undefined || log.firstUndecided < chosen.from) return;
  for (let slot = log.firstUndecided; slot < chosen.upTo; slot = nextSlot(slot)) {
    const command = acceptor.accepted.get(slot)?.command ?? null;
    if (command === null) break;
    learn(step, slot, command);
  }
  applyDecided(step);
}

function onStart(step: Step, input: Input & { readonly kind: 'start' }): void {
  const { disk, freshLife, namesAfter } = input;
  const { replica, nowMs } = step;
  const { rules, settings } = replica;
  replica.readId = namesAfter ?? freshLife * READ_IDS;
  replica.heartbeatRoundBase = namesAfter ?? 0;
  replica.timeAppliedAtMs = nowMs;
  restoreEvidence(replica, disk);
  const life = lastGeneration(disk.records);
  const hasState = (disk.snapshot?.header.slot ?? 0) >= disk.compactedTo;
  if (rules.beginsNewLife(disk.isDoubtful, life !== null, hasState)) {
    startNewGeneration(step, freshLife, disk);
  } else {
    replica.acceptor = recoverAcceptor(disk.records);
    replica.life = life ?? 0;
  }
  step.effects.push({ kind: 'live', life: replica.life });
  replica.highestRound = replica.acceptor.promised.round;
  restoreFromDisk(step, disk);
  const hasPromised = replica.acceptor.promised.round > 0;
  const isFirstStart = replica.highestRound === 0 && replica.log.nextToApply === 0;
  if (replica.acceptor.accepted.size > 0) recordCoverage(step, 'restarted-with-acceptances');
  // If the disk holds no promise yet, the next record will provide one, because an acceptance also
  // implies a promise. A snapshot does not count, because it could be lost to corruption.
  replica.firstPromiseRecord = hasPromised ? 0 : replica.written + 1;
  if (!isFirstStart || input.mayBeRestored === true) replica.restartedAtMs = nowMs;
  replayChosen(step, disk);
  // With no promise on disk, this replica knows of no possible leader and need not wait a full
  // election timeout.
  startElectionTimer(step, isFirstStart ? 0 : settings.electionMs);
}

/**
 * Returns the proposals to accept from a message. The leader retransmits the rest. An acceptor that
 * is missing decisions and already holds many undecided commands accepts nothing until it has
 * caught up. Otherwise its promise messages would grow without bound.
 */
function acceptableEntries(step: Step, message: MessageOf<'accept'>): readonly Entry[] {
  const { acceptor, rules, log, settings } = step.replica;
  if (acceptor.openUnits >= scaleLimit(HELD_UNITS, settings)) {
    learnUpTo(step, message.ballot, message.decidedUpTo);
    if (log.firstUndecided < message.decidedUpTo) return [];
  }
  return contiguousEntries(acceptor, rules, message);
}

/**
 * Writes the promised ballot to disk when an `accept` message raised it but none of the message's
 * proposals was accepted. No acceptance record holds the ballot in that case, and `grantLease`
 * assumes that every promised ballot has been written. The first ballot is written even without
 * leases, because a configuration that this replica has not applied yet may have them.
 */
function persistRaisedBallot(step: Step, previous: Ballot): void {
  const { acceptor, rules, clusterSettings } = step.replica;
  const isNeeded = clusterSettings.reads === 'lease' || previous.round === 0;
  if (!isNeeded || sameBallot(previous, acceptor.promised)) return;
  if (rules.persistsRaisedBallot?.(previous) ?? true) {
    persist(step, rules.promiseRecords(acceptor.promised));
  }
}

/** Phase 2b: accepts proposals and acknowledges them once they are durable. */
function onAccept(step: Step, from: ReplicaId, message: MessageOf<'accept'>): void {
  const { replica } = step;
  const { ballot, decidedUpTo } = message;
  const { acceptor, rules, life } = replica;
  const entries = acceptableEntries(step, message);
  const previous = acceptor.promised;
  const records = handleAccept(acceptor, rules, ballot, entries);
  if (records === 'refused') {
    recordCoverage(step, 'refused-accept');
    sendNack(step, from, ballot);
    return;
  }
  recordLeaderContact(step, from, ballot);
  persist(step, records);
  const slots = entries.map((entry) => entry.slot);
  if (slots.length > 0) sendWhenDurable(step, from, { kind: 'accepted', ballot, life, slots });
  else persistRaisedBallot(step, previous);
  if (from !== replica.id) learnFromLeader(step, from, ballot, decidedUpTo);
}

function learnFromLeader(step: Step, from: ReplicaId, ballot: Ballot, decidedUpTo: Slot): void {
  learnUpTo(step, ballot, decidedUpTo);
  endTermIfReconfigured(step);
  if (step.replica.log.firstUndecided < decidedUpTo) requestCatchUp(step, from);
}

function recordLeaderContact(step: Step, from: ReplicaId, ballot: Ballot): void {
  const { replica } = step;
  if (from === replica.id) return;
  observeBallot(step, ballot);
  const { role } = replica;
  // A message from a leader cancels this replica's pre-vote.
  if (role.kind === 'canvasser') replica.role = { kind: 'follower' };
  else if (role.kind !== 'follower') return;
  replica.leader = from;
  replica.heardAtMs = step.nowMs;
  replica.lostElections = 0;
}

function onHeartbeat(step: Step, from: ReplicaId, message: MessageOf<'heartbeat'>): void {
  const { replica } = step;
  const { ballot, round, decidedUpTo } = message;
  const { acceptor, requestedSettings, life, software, log } = replica;
  if (compareBallots(ballot, acceptor.promised) < 0) {
    sendNack(step, from, ballot);
    return;
  }
  recordLeaderContact(step, from, ballot);
  // Before format 4, a heartbeat does not say whether the leader relies on a lease.
  const isImplicit = replica.configuration?.settings === undefined;
  const { leaseMs = isImplicit ? leaseMsOf(replica.clusterSettings) : 0, state } = message;
  const isPromised = leaseMs === 0 || grantLease(step, ballot, leaseMs);
  if (state !== undefined) onLeaderState(step, from, state);
  learnFromLeader(step, from, ballot, decidedUpTo);
  const firstUndecided = log.firstUndecided;
  const response: PeerMessage = {
    kind: 'heard',
    ballot,
    life,
    round,
    software,
    decidedUpTo: firstUndecided,
  };
  if (!sameSettings(requestedSettings, replica.clusterSettings))
    Object.assign(response, { requested: requestedSettings });
  if (isPromised) send(step, from, response);
  else sendWhenDurable(step, from, response);
}

/**
 * Grants a lease to the leader of `ballot`. Returns false if the response must wait for a disk
 * sync, because this ballot or the replica's first promise is not durable yet. After a crash with
 * no promise on disk, the replica would not honor the lease.
 */
function grantLease(step: Step, ballot: Ballot, leaseMs: number): boolean {
  const { replica, nowMs } = step;
  const { acceptor, rules } = replica;
  replica.lease = { ballot, untilMs: nowMs + leaseMs };
  replica.leaseGrantedAtMs = nowMs;
  const isSynced = replica.durable >= replica.written;
  if (!rules.promisesWithLease(acceptor.promised, isSynced)) return true;
  const records = handlePrepare(acceptor, rules, ballot);
  if (records === 'refused') return replica.durable >= replica.firstPromiseRecord;
  persist(step, records);
  return false;
}

function onMessage(step: Step, from: ReplicaId, message: PeerMessage): void {
  switch (message.kind) {
    case 'canvass':
      return onPreVoteRequest(step, from, message);
    case 'support':
      return onPreVoteGrant(step, from, message);
    case 'prepare':
      return onPrepare(step, from, message);
    case 'promise':
      return onPromise(step, from, message);
    case 'accept':
      return onAccept(step, from, message);
    case 'accepted':
      return onAccepted(step, from, message);
    case 'nack':
      if (message.state !== undefined)
        return onPeerState(step, from, message.state, message.isDiverged === true);
      return onNack(step, message);
    case 'heartbeat':
      return onHeartbeat(step, from, message);
    case 'heard':
      return onHeartbeatResponse(step, from, message);
    case 'catch-up':
      return sendDecided(step, from, message.fromSlot);
    case 'decided':
      return onDecided(step, from, message);
    case 'snapshot':
      return onSnapshotChunk(step, from, message);
    case 'snapshot-next':
      return onSnapshotNext(step, from, message);
    case 'join':
      return onJoin(step, from, message);
    case 'read-index':
      return onReadIndex(step, from, message.id);
    case 'read-at':
      return onReadAt(step, message.id, message.slot);
    case 'transfer':
      return onTransfer(step, from, message);
  }
  unreachable(message);
}

function onTimer(step: Step, input: Input & { readonly kind: 'timer' }): void {
  switch (input.timer) {
    case 'election':
      return onElectionTimeout(step);
    case 'heartbeat':
      return onHeartbeatTimeout(step);
    case 'snapshot':
      return onSnapshotTimer(step);
  }
}

function onInput(step: Step, input: Input): void {
  switch (input.kind) {
    case 'start':
      return onStart(step, input);
    case 'message':
      return onMessage(step, input.from, input.message);
    case 'client':
      return onClient(step, input.message);
    case 'durable':
      return releaseDurable(step, input.upTo);
    case 'snapshot-durable':
      return onSnapshotDurable(step, input.slot);
    case 'timer':
      return onTimer(step, input);
    case 'disk-failed':
      recordCoverage(step, 'halted');
      step.effects.push({ kind: 'halt', reason: input.reason });
      return;
  }
  unreachable(input);
}

/**
 * Processes one input, mutating the replica, and returns the resulting effects in order. `nowMs` is
 * the replica's local clock, which must not go backward while the replica runs.
 */
export function step(replica: Replica, input: Input, nowMs: number): Effect[] {
  // Use the batch path even for a single request, so that the simulator tests the same code that
  // the server runs. The exception is when buffered requests may be waiting for this request.
  if (
    input.kind === 'client' &&
    input.message.kind === 'request' &&
    replica.outOfOrder.size === 0
  ) {
    return stepRequests(replica, [input.message], nowMs);
  }
  const current: Step = { replica, nowMs, effects: [], toSelf: [] };
  onInput(current, input);
  recomputeIfContested(current);
  saveIfConfirmed(current);
  return finishStep(current);
}

/** Handles the messages that the replica sent to itself, and returns the step's effects. */
function finishStep(current: Step): Effect[] {
  if (current.replica.disputedSlot !== null) stepDown(current);
  for (let next = current.toSelf.shift(); next !== undefined; next = current.toSelf.shift()) {
    onMessage(current, current.replica.id, next);
    if (current.replica.disputedSlot !== null) stepDown(current);
  }
  return current.effects;
}

/**
 * A client message other than a cluster change. These messages never end a term, so they can be
 * batched.
 */
export type Request = Exclude<ClientMessage, { readonly kind: 'change' }>;

/**
 * Processes several requests like repeated calls to `step`, except that the leader proposes them in
 * one message and accepts them with one disk write. The caller must ensure that the batch fits the
 * in-flight limit, because its size is counted only at the end.
 */
export function stepRequests(
  replica: Replica,
  requests: readonly Request[],
  nowMs: number,
): Effect[] {
  const gathered: Entry[] = [];
  const current: Step = { replica, nowMs, effects: [], toSelf: [] };
  const batchStep = { replica, nowMs, effects: current.effects, toSelf: current.toSelf, gathered };
  for (const request of requests) onClient(batchStep, request);
  if (replica.role.kind === 'leader') sendProposals(current, replica.role, gathered);
  return finishStep(current);
}
