// Confirms states and detects divergence. Some heartbeats carry the digest of the leader's state,
// and a follower compares it with its own when it has applied the same slots. After a mismatch, and
// before a snapshot is saved, the voters exchange their digests. Only a majority confirms a state:
// an election, a restart or a timeout does not.

import type { Leader } from '../paxos/proposer.ts';
import type { Configuration } from '../protocol/configuration.ts';
import { majority, SETTINGS_FORMAT, voterOf } from '../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import type { StateDigest } from '../protocol/message.ts';
import { appliedDigest } from './digest.ts';
import { contestState, disputeState, endDispute, revokeConfirmation } from './evidence.ts';
import type { Step } from './outbox.ts';
import { send } from './outbox.ts';
import type { DigestTally, Replica } from './replica.ts';
import { isContested } from './replica.ts';

export const COMPARISON_INTERVAL_MS = 1000;

/** A follower that lags by fewer comparisons than this can still get the digests of its peers. */
const TALLIES_KEPT = 16;

function tallyAt({ digests }: Replica, slot: Slot): DigestTally {
  const tally = digests.get(slot) ?? {
    own: null,
    peers: new Map(),
    requesters: new Set(),
    recipients: new Set(),
  };
  digests.set(slot, tally);
  if (digests.size > TALLIES_KEPT) digests.delete(digests.keys().next().value ?? slot);
  return tally;
}

/** Returns whether the next snapshot needs a majority's digests. Older formats have none. */
export function awaitsConfirmation(replica: Replica): boolean {
  const header = (replica.pendingSnapshot ?? replica.unsavedSnapshot)?.header;
  if (header === undefined || header.slot <= replica.agreedUpTo) return false;
  return header.configuration.format >= SETTINGS_FORMAT;
}

/**
 * Returns whether the agreement of a majority at `slot` refutes the dispute. A sole voter needs a
 * peer's digest too. After a restart, an earlier slot proves little, because the replica may repeat
 * its mistake. It suffices only if no supporter can campaign, because then no leader will take them
 * to a later slot.
 */
function refutesDispute(replica: Replica, slot: Slot, { own, peers }: DigestTally): boolean {
  const { disputedSlot, isDiverged, joiners } = replica;
  if (disputedSlot === null) return true;
  const supporters = [...peers.keys()].filter((peer) => peers.get(peer) === own);
  if (supporters.length === 0) return false;
  if (slot >= disputedSlot) return true;
  return !isDiverged && supporters.every((peer) => joiners.get(peer)?.fromSlot === slot);
}

/** Updates the evidence about the state from the voters' digests of one slot. */
function judgeState(
  replica: Replica,
  configuration: Configuration,
  slot: Slot,
  tally: DigestTally,
): void {
  const { id, exchange } = replica;
  const { own, peers } = tally;
  const voters = configuration.voters.map((voter) => voter.replica);
  const digestOf = (voter: ReplicaId): number | null =>
    voter === id ? own : (peers.get(voter) ?? null);
  const votesFor = (member: ReplicaId): number =>
    voters.filter((voter) => digestOf(voter) === digestOf(member)).length;
  const votes = votesFor(id);
  if (votes >= majority(voters.length)) {
    if (refutesDispute(replica, slot, tally)) endDispute(replica, slot);
    return;
  }
  const opponents = voters.filter((voter) => (digestOf(voter) ?? own) !== own);
  const isOutvoted = opponents.length >= majority(voters.length);
  // A voter that has lost a dispute cannot reopen it whenever another voter is away.
  const rivals = opponents.filter((voter) => !exchange.divergedPeers.has(voter));
  if (rivals.length > 0) contestState(replica, slot);
  // A leader keeps its role in a tie, because its heartbeats bring another voter to a comparison.
  if (isOutvoted || rivals.some((rival) => votesFor(rival) > votes)) disputeState(replica, slot);
  replica.isDiverged ||= isOutvoted;
}

/** Counts the voters' digests of one slot, and sends this replica's to the peers that need it. */
function countDigests(step: Step, slot: Slot, tally: DigestTally, isForAll = false): void {
  const { replica } = step;
  const { own, requesters, recipients } = tally;
  const { configuration, isDiverged } = replica;
  if (own === null || configuration === null) return;
  const wasContested = isContested(replica);
  if (slot >= replica.agreedUpTo) judgeState(replica, configuration, slot, tally);
  if (replica.isDiverged !== isDiverged) recipients.clear();
  const isBroadcast = isForAll || wasContested || isContested(replica);
  const asksVoters = slot > replica.agreedUpTo && awaitsConfirmation(replica);
  const { promised } = replica.acceptor;
  const report = {
    kind: 'nack',
    ballot: promised,
    promised,
    state: { slot, digest: own },
  } as const;
  for (const peer of replica.peers) {
    const isAsked = asksVoters && voterOf(configuration, peer) !== undefined;
    if (recipients.has(peer) || !(isBroadcast || isAsked || requesters.has(peer))) continue;
    recipients.add(peer);
    send(step, peer, replica.isDiverged ? { ...report, isDiverged: true } : report);
  }
  requesters.clear();
}

/** Starts a comparison of the current state, and returns its digest. */
export function startComparison(step: Step): StateDigest {
  const { replica } = step;
  const { log, exchange } = replica;
  const state = { slot: log.nextToApply, digest: appliedDigest(replica) };
  const tally = tallyAt(replica, state.slot);
  if ((tally.own ?? state.digest) !== state.digest) revokeConfirmation(replica);
  tally.own = state.digest;
  // An idle cluster compares one slot repeatedly, and each comparison starts a new exchange.
  tally.recipients.clear();
  countDigests(step, state.slot, tally, exchange.isDigestRequested);
  exchange.isDigestRequested = false;
  return state;
}

/** Counts a peer's digest, and answers with this replica's digest of that slot or of a later one. */
export function onPeerState(
  step: Step,
  from: ReplicaId,
  { slot, digest }: StateDigest,
  isDiverged: boolean,
): void {
  const { replica } = step;
  const { log, role, exchange } = replica;
  if (isDiverged) exchange.divergedPeers.add(from);
  else exchange.divergedPeers.delete(from);
  const tally = tallyAt(replica, slot);
  tally.peers.set(from, digest);
  tally.requesters.add(from);
  if (tally.own !== null) countDigests(step, slot, tally);
  else if (slot < log.nextToApply) {
    exchange.isDigestRequested = true;
    if (role.kind === 'leader') role.nextDigestMs = step.nowMs;
  } else if (slot === log.nextToApply && replica.configuration !== null) startComparison(step);
}

/** Returns whether `peer` has diverged, or has differed in one of the last two comparisons. */
export const hasDisputed = ({ digests, exchange }: Replica, peer: ReplicaId): boolean =>
  exchange.divergedPeers.has(peer) ||
  [...digests.values()]
    .filter(({ own }) => own !== null)
    .slice(-2)
    .some(({ own, peers }) => (peers.get(peer) ?? own) !== own);

/** Returns the digest for the leader's next heartbeat, or null if none is due. */
export function stateToAnnounce(step: Step, leader: Leader): StateDigest | null {
  const { nowMs } = step;
  if (nowMs < leader.nextDigestMs || leader.configuration.format < SETTINGS_FORMAT) return null;
  leader.nextDigestMs = nowMs + COMPARISON_INTERVAL_MS;
  return startComparison(step);
}

/** Makes the comparison that the leader has announced, if the replica has just reached its slot. */
function compareWithLeader(step: Step): void {
  const { replica } = step;
  const { awaitedState, log, configuration } = replica;
  if (awaitedState === null || log.nextToApply < awaitedState.slot) return;
  replica.awaitedState = null;
  const { slot, digest, leader } = awaitedState;
  if (log.nextToApply > slot || configuration === null) return;
  const matches = appliedDigest(replica) === digest;
  if (replica.role.kind !== 'leader') replica.comparison = { slot, leader, matches };
  if (!matches) disputeState(replica, slot);
  tallyAt(replica, slot).peers.set(leader, digest);
  startComparison(step);
}

/** Computes the digest of the slot just reached if a peer has named it or may take a snapshot there. */
export function compareIfReached(step: Step): void {
  const { log, digests, settings } = step.replica;
  compareWithLeader(step);
  const own = digests.get(log.nextToApply)?.own;
  if (own === null || (own === undefined && log.nextToApply % settings.snapshotEverySlots === 0))
    startComparison(step);
}

/** Handles a leader's digest. An earlier one is kept, so that a lagging follower reaches it. */
export function onLeaderState(step: Step, leader: ReplicaId, state: StateDigest): void {
  step.replica.awaitedState ??= { slot: state.slot, digest: state.digest, leader };
  compareWithLeader(step);
}
