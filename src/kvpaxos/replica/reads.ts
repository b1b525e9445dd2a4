// Linearizable reads that bypass the log (Ongaro, Consensus, 2014, 6.4). The leader serves a read
// once a later heartbeat round has confirmed its leadership and it has applied the term's initial
// no-op. Its state then includes every write acknowledged before the read arrived. While the leader
// holds a lease, no new round is needed.

import { valueOf } from '../kv/apply.ts';
import type { Leader } from '../paxos/proposer.ts';
import type { Rules } from '../paxos/rules.ts';
import { compareBallots } from '../protocol/ballot.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import type { ClientMessage, PeerMessage } from '../protocol/message.ts';
import type { Effect } from './io.ts';
import { commandTimestamp, hasOverdueKey } from './log-time.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, reply, send } from './outbox.ts';
import type { Reader, Replica, WaitingRead } from './replica.ts';
import { isDisputed, isServing, pendingKey, leaderHint } from './replica.ts';
import { leaseMsOf } from '../protocol/cluster-settings.ts';
import { stateToAnnounce } from './compare-states.ts';

const NO_EFFECTS: readonly Effect[] = [];

type ReadMessage = ClientMessage & { readonly kind: 'read' };

/** Responds to a read with the value in the local store. */
export function serveLocalRead(
  step: Step,
  { client, request, key }: Pick<ReadMessage, 'client' | 'request' | 'key'>,
): void {
  const { store, rules, timeMs } = step.replica;
  const expiryMs = store.expiries.at.get(key);
  const isHidden =
    expiryMs !== undefined && rules.hidesBeforeEnd?.(expiryMs, timeMs, step.nowMs) === true;
  const result = isHidden ? null : (valueOf(store, key) ?? null);
  reply(step, { kind: 'reply', client, request, result });
}

function replyToReader(step: Step, reader: Reader): void {
  if (reader.kind === 'client') {
    serveLocalRead(step, reader);
    return;
  }
  const { nextToApply } = step.replica.log;
  send(step, reader.replica, { kind: 'read-at', id: reader.id, slot: nextToApply });
}

/**
 * Sends a heartbeat to every other voter. A quorum of responses confirms the reads that arrived
 * before this round.
 */
export function startHeartbeatRound(step: Step, leader: Leader): void {
  const { replica, nowMs } = step;
  const { clusterSettings, id, log } = replica;
  const round = ++leader.round;
  leader.sentAtMs.set(round, nowMs);
  leader.sentAtMs.delete(round - ROUNDS_KEPT);
  leader.announcedUpTo[round % ROUNDS_KEPT] = log.firstUndecided;
  // A leader that only completes a configuration change serves no reads. Its lease would replace one
  // that a leader of the next configuration may already hold.
  const leaseMs = leader.openingSlot === null ? 0 : leaseMsOf(clusterSettings);
  if (leaseMs > 0 && !leader.isLeaseGivenUp) {
    replica.lease = { ballot: leader.ballot, untilMs: nowMs + leaseMs };
    replica.leaseGrantedAtMs = nowMs;
  }
  const { ballot } = leader;
  const decidedUpTo = log.firstUndecided;
  let heartbeat: PeerMessage = { kind: 'heartbeat', ballot, round, decidedUpTo };
  if (leaseMs > 0 && leader.configuration.settings !== undefined)
    heartbeat = { kind: 'heartbeat', ballot, round, decidedUpTo, leaseMs };
  const state = stateToAnnounce(step, leader);
  if (state !== null) Object.assign(heartbeat, { state });
  for (const { replica: voter } of leader.configuration.voters) {
    if (voter !== id) send(step, voter, heartbeat);
  }
}

/**
 * The number of recent heartbeat rounds to track. Responses to older rounds confirm neither reads
 * nor leases.
 */
export const ROUNDS_KEPT = 64;

/**
 * Returns the leader's own vote toward a read quorum: 1, or 0 if it has promised a higher ballot.
 */
function selfVote(replica: Replica, leader: Leader): number {
  return compareBallots(replica.acceptor.promised, leader.ballot) <= 0 ? 1 : 0;
}

function isConfirmed(replica: Replica, leader: Leader, round: number): boolean {
  let count = selfVote(replica, leader);
  for (const progress of leader.followers.values()) if (progress.round >= round) count++;
  return replica.rules.isReadQuorum(count, leader.configuration);
}

/**
 * Returns the local time until which a quorum of acceptors honors this leader's lease under
 * `rules`.
 */
function leaseUntilMs(replica: Replica, leader: Leader, nowMs: number, rules: Rules): number {
  const { clusterSettings: settings } = replica;
  const sentAtMs = [...leader.followers.values()].map((progress) => progress.sentAtMs);
  if (selfVote(replica, leader) === 1) sentAtMs.push(nowMs);
  sentAtMs.sort((left, right) => right - left);
  const quorumIndex = sentAtMs.findIndex((_, index) =>
    rules.isReadQuorum(index + 1, leader.configuration),
  );
  const leaseStartMs = sentAtMs[quorumIndex] ?? Number.NEGATIVE_INFINITY;
  return leaseStartMs + rules.leaseLastsMs(settings.leaseMs, settings.clockDriftPerMille);
}

/**
 * Returns the local time at which the leader's lease expires under `rules`. Returns `Infinity` if
 * the leader is a quorum on its own, `-Infinity` if too few voters have responded, and null if the
 * replica has no lease.
 */
export function leaseEndMs(replica: Replica, nowMs: number, rules: Rules): number | null {
  const { role, clusterSettings: settings } = replica;
  if (role.kind !== 'leader' || settings.reads !== 'lease' || role.isLeaseGivenUp) return null;
  const endMs = leaseUntilMs(replica, role, nowMs, rules);
  // If the leader is a quorum on its own, the computed expiry moves forward with the clock, so the
  // lease never ends. Detect this by computing the expiry again for 1 ms later.
  return leaseUntilMs(replica, role, nowMs + 1, rules) > endMs ? Infinity : endMs;
}

function holdsLease({ replica, nowMs }: Step, leader: Leader): boolean {
  if (replica.clusterSettings.reads !== 'lease' || leader.isLeaseGivenUp) return false;
  return nowMs < leaseUntilMs(replica, leader, nowMs, replica.rules);
}

/**
 * Serves a read under the leader's lease, or queues it until a heartbeat round confirms leadership.
 */
function serveOrQueueRead(step: Step, leader: Leader, reader: Reader): void {
  const { replica } = step;
  const { rules, log } = replica;
  const heldLease = holdsLease(step, leader);
  const mayRead = rules.mayReadAfter(leader.openingSlot, log.nextToApply);
  const arrivedMs = commandTimestamp(step);
  if (heldLease && mayRead && !hasOverdueKey(replica, arrivedMs)) {
    recordCoverage(step, 'read-by-lease');
    replyToReader(step, reader);
    return;
  }
  const round = rules.confirmingRound(leader.round, heldLease);
  const isRoundInProgress = replica.reads.some((read) => read.round <= leader.round);
  replica.reads.push({ reader, round, arrivedMs });
  if (isRoundInProgress) recordCoverage(step, 'read-batched');
  else if (round > leader.round && !replica.gathersReads) startHeartbeatRound(step, leader);
  // Only the new read needs checking. Earlier reads are checked whenever a heartbeat response
  // arrives or a slot is applied.
  if (!mayRead || isConfirmed(replica, leader, round)) serveConfirmedReads(step);
}

/**
 * Serves the reads whose heartbeat round is confirmed, and starts a new round for reads that
 * arrived later.
 */
export function serveConfirmedReads(step: Step): void {
  const { replica } = step;
  const { role, rules, log } = replica;
  if (role.kind !== 'leader' || replica.reads.length === 0 || isDisputed(replica)) return;
  if (!rules.mayReadAfter(role.openingSlot, log.nextToApply)) {
    recordCoverage(step, 'read-waited-for-noop');
    return;
  }
  const waiting = replica.reads;
  const isReady = ({ round, arrivedMs }: WaitingRead): boolean =>
    isConfirmed(replica, role, round) && !hasOverdueKey(replica, arrivedMs);
  replica.reads = waiting.filter((read) => !isReady(read));
  if (replica.reads.length === waiting.length) return;
  recordCoverage(step, 'read-confirmed');
  for (const read of waiting) if (isReady(read)) replyToReader(step, read.reader);
  const needsNextRound = replica.reads.some(({ round }) => round > role.round);
  if (needsNextRound && !replica.gathersReads) startHeartbeatRound(step, role);
}

/**
 * Starts one heartbeat round for all queued reads, unless a round for earlier reads is still in
 * progress.
 */
export function startBatchedReadRound(replica: Replica, nowMs: number): readonly Effect[] {
  const { role, reads } = replica;
  if (reads.length === 0) return NO_EFFECTS;
  const first = reads[0];
  const step: Step = { replica, nowMs, effects: [], toSelf: [] };
  if (role.kind === 'leader' && first !== undefined && first.round > role.round) {
    startHeartbeatRound(step, role);
  }
  return step.effects;
}

/** Drops the reads queued at this leader and responds `busy`, so that their clients retry. */
export function dropReads(step: Step): void {
  for (const { reader } of step.replica.reads) {
    if (reader.kind !== 'client') continue;
    reply(step, { kind: 'busy', client: reader.client, request: reader.request });
  }
  step.replica.reads = [];
}

/** Handles a client read at the leader. */
export function readAsLeader(step: Step, leader: Leader, message: ReadMessage): void {
  const { client, request, key } = message;
  if (step.replica.reads.length >= step.replica.settings.pendingMax) {
    recordCoverage(step, 'refused-busy');
    reply(step, { kind: 'busy', client, request });
    return;
  }
  serveOrQueueRead(step, leader, { kind: 'client', client, request, key });
}

/** Handles a client read at a follower by requesting a read index from the leader. */
export function readAsFollower(step: Step, message: ReadMessage): void {
  const { replica, nowMs } = step;
  const { client, request, key } = message;
  const { followerReads, settings } = replica;
  const leader = leaderHint(replica);
  if (leader === null || !isServing(replica, true)) {
    reply(step, { kind: 'redirect', client, request, leader });
    return;
  }
  if (followerReads.size >= settings.pendingMax) {
    recordCoverage(step, 'refused-busy');
    reply(step, { kind: 'busy', client, request });
    return;
  }
  const id = ++replica.readId;
  const requestKey = pendingKey(client, request);
  // Move a retried read to the end of the map, which is ordered by arrival time.
  followerReads.delete(requestKey);
  followerReads.set(requestKey, { id, client, request, key, slot: null, sinceMs: nowMs });
  send(step, leader, { kind: 'read-index', id });
}

/**
 * Responds `busy` to follower reads that have timed out, so that their clients retry. A lost
 * message would otherwise leave a read queued forever.
 */
export function expireFollowerReads(step: Step): void {
  const { replica, nowMs } = step;
  const { followerReads, rules, settings } = replica;
  if (followerReads.size === 0) return;
  for (const [requestKey, { client, request, sinceMs }] of followerReads) {
    const waitedMs = nowMs - sinceMs;
    const hasTimedOut = rules.givesUpRead?.(waitedMs, settings.electionMs);
    if (!(hasTimedOut ?? waitedMs >= settings.electionMs)) return;
    recordCoverage(step, 'refused-busy');
    followerReads.delete(requestKey);
    reply(step, { kind: 'busy', client, request });
  }
}

/**
 * Handles a follower's request for a read index: the slot up to which the follower must apply the
 * log before it serves a read.
 */
export function onReadIndex(step: Step, from: ReplicaId, id: number): void {
  const { role } = step.replica;
  if (role.kind !== 'leader' || step.replica.reads.length >= step.replica.settings.pendingMax)
    return;
  serveOrQueueRead(step, role, { kind: 'peer', replica: from, id });
}

/** Handles the leader's response to a read-index request. */
export function onReadAt(step: Step, id: number, slot: Slot): void {
  const { followerReads, rules, acceptor } = step.replica;
  const { accepted, promised } = acceptor;
  for (const read of followerReads.values()) {
    if (read.id === id) read.slot = rules.readsFrom(slot, accepted, promised);
  }
  serveFollowerReads(step);
}

/** Serves the follower reads whose read index this replica has reached. */
export function serveFollowerReads(step: Step): void {
  const { followerReads, log } = step.replica;
  if (followerReads.size === 0 || isDisputed(step.replica)) return;
  for (const [key, read] of followerReads) {
    if (read.slot === null || read.slot > log.nextToApply) continue;
    recordCoverage(step, 'read-here');
    followerReads.delete(key);
    serveLocalRead(step, read);
  }
}
