// Takes snapshots incrementally while the replica keeps running, transfers them to lagging peers,
// installs them and compacts the log. A snapshot replaces the log only once it is confirmed, so
// that a wrong state reaches neither the disk nor a peer.

import { expireAt, newKvStore, restoreEntry } from '../kv/apply.ts';
import { endPosition, freezeIndex, readSlice } from '../kv/ordered-index.ts';
import type { SessionTable } from '../kv/sessions.ts';
import { newSessionTable, putSession } from '../kv/sessions.ts';
import { markDecidedBelow, discardAcceptedBelow, liveRecords } from '../paxos/acceptor.ts';
import { discardDecidedBelow, advanceLogTo } from '../paxos/log.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { sessionAt, slotAt } from '../protocol/ids.ts';
import { BATCH_UNITS, scaleLimit, commandUnits } from '../protocol/limits.ts';
import type { LocalSettings } from '../protocol/cluster-settings.ts';
import type { PeerMessage } from '../protocol/message.ts';
import type {
  SessionEntry,
  Snapshot,
  SnapshotChunk,
  SnapshotHeader,
} from '../protocol/snapshot.ts';
import { sameSnapshot } from '../protocol/snapshot.ts';
import { adoptConfiguration } from './adopt-configuration.ts';
import { startComparison } from './compare-states.ts';
import { appliedDigest } from './digest.ts';
import { confirmUpTo } from './evidence.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, send } from './outbox.ts';
import { storeBytes } from './quota.ts';
import type { Replica, SnapshotInProgress } from './replica.ts';
import { isContested, retainedUnits } from './replica.ts';

type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

const NEXT_SLICE: Step['effects'][number] = {
  kind: 'timer',
  timer: 'snapshot',
  afterMs: 1,
  jitterMs: 0,
};

/**
 * A snapshot rewrites the whole store, so its interval grows in proportion to a store above this
 * size. With the default interval, the log of small commands then stays smaller than the store.
 */
const SMALL_STORE_BYTES = 20 << 20;

/** A snapshot of a large store pays off only once the log is as large as the store. */
export const logUnitsMax = ({ capacity, store }: Replica): number =>
  Math.max(capacity.logUnits, store.units);

/**
 * Returns whether the log has grown enough, or the configuration has changed, since the latest
 * snapshot.
 */
function isDue(replica: Replica, newest: SnapshotHeader, applied: Configuration): boolean {
  const { log, settings, logUnits, store } = replica;
  // At a multiple of the interval, the peers have a digest to compare.
  const interval = settings.snapshotEverySlots;
  const intervals = Math.floor(log.nextToApply / interval) - Math.ceil(newest.slot / interval);
  return (
    intervals >= Math.max(1, storeBytes(store) / SMALL_STORE_BYTES) ||
    logUnits >= logUnitsMax(replica) ||
    // Save each new configuration in a snapshot. Otherwise a restarted replica could need a quorum
    // of the previous configuration, whose replicas may be gone.
    applied.number > newest.configuration.number
  );
}

/** Starts a snapshot if one is due. */
export function takeSnapshot(step: Step): void {
  const { replica } = step;
  const { pendingSnapshot, unsavedSnapshot, snapshot, configuration: applied, store } = replica;
  if ((pendingSnapshot ?? unsavedSnapshot) !== null || snapshot === null || applied === null)
    return;
  const { header: newest } = snapshot;
  if (!isDue(replica, newest, applied)) return;
  replica.logUnits = 0;
  const { timeMs, acceptor, log, rules } = replica;
  const slot = rules.snapshotSlot(log.nextToApply, log.decided, newest);
  const isBehind = slot < log.nextToApply;
  const configuration = rules.snapshotConfiguration(applied, acceptor.accepted, newest, isBehind);
  const sessions = rules.snapshotSessions(entriesOf(replica.sessions));
  const digest = appliedDigest({ store, sessions: tableOf(sessions), configuration, timeMs });
  replica.pendingSnapshot = {
    header: { slot, configuration, round: replica.highestRound, timeMs, digest },
    index: freezeIndex(store.index),
    position: 0,
    sessions,
    sessionsTaken: 0,
    chunks: [],
  };
  step.effects.push(NEXT_SLICE);
  startComparison(step);
}

function entriesOf({ sessions }: SessionTable): SessionEntry[] {
  return [...sessions].map(([session, { last, activeMs, results }]) => ({
    session: sessionAt(session),
    last,
    activeMs,
    results,
  }));
}

function tableOf(entries: readonly SessionEntry[]): SessionTable {
  const table = newSessionTable();
  for (const { session, last, activeMs, results } of entries) {
    putSession(table, session, { last, activeMs, results });
  }
  return table;
}

/** Returns the next chunk of the snapshot in progress, or null when the snapshot is complete. */
function nextChunk(
  pendingSnapshot: SnapshotInProgress,
  settings: LocalSettings,
): SnapshotChunk | null {
  const count = settings.chunkEntries;
  const { index, position } = pendingSnapshot;
  const unitsMax = scaleLimit(BATCH_UNITS, settings);
  const { next, entries, ends } = readSlice(index, position, {
    entriesMax: count,
    unitsMax,
    withValues: true,
  });
  pendingSnapshot.position = next ?? endPosition(index);
  const from = pendingSnapshot.sessionsTaken;
  const sessions = pendingSnapshot.sessions.slice(from, from + count - entries.length);
  pendingSnapshot.sessionsTaken += sessions.length;
  const isEmpty = entries.length === 0 && sessions.length === 0;
  if (isEmpty && pendingSnapshot.chunks.length > 0) return null;
  return ends === undefined ? { entries, sessions } : { entries, ends, sessions };
}

/** Copies one more chunk from the frozen store. */
export function onSnapshotTimer(step: Step): void {
  const { replica } = step;
  const { pendingSnapshot, settings } = replica;
  if (pendingSnapshot === null) return;
  const chunk = nextChunk(pendingSnapshot, settings);
  if (chunk !== null) {
    pendingSnapshot.chunks.push(chunk);
    step.effects.push(NEXT_SLICE);
    return;
  }
  replica.pendingSnapshot = null;
  const { chunks } = pendingSnapshot;
  // Copy the fields explicitly. A spread would give the header a different V8 hidden class, and
  // every step reads the latest header.
  const { slot, configuration, round, timeMs, digest } = pendingSnapshot.header;
  replica.unsavedSnapshot = {
    header: { slot, configuration, round, timeMs, digest, chunks: chunks.length },
    chunks,
  };
}

export function saveSnapshot(step: Step, snapshot: Snapshot): void {
  step.replica.snapshot = snapshot;
  step.replica.unsyncedSnapshots.push(snapshot.header);
  step.effects.push({ kind: 'save-snapshot', snapshot });
}

/**
 * Returns how many slots below `slot` to retain during compaction: `keepSlots`, or fewer if their
 * commands are large.
 */
function retainedSlotCount(replica: Replica, slot: Slot): number {
  const { log, settings } = replica;
  const { keepSlots } = settings;
  const unitsMax = retainedUnits(replica);
  let units = 0;
  for (let count = 1; count <= keepSlots; count++) {
    units += commandUnits(log.decided.get(slotAt(slot - count)) ?? null);
    if (units > unitsMax) return count - 1;
  }
  return keepSlots;
}

/**
 * Compacts the log once a snapshot is durable. Retains some slots for peers that lag slightly, and
 * all slots after any older snapshot that a peer is still receiving.
 */
export function onSnapshotDurable(step: Step, slot: Slot): void {
  const { replica } = step;
  const { acceptor, log, id, life, unsyncedSnapshots } = replica;
  const syncedCount = unsyncedSnapshots.findIndex((header) => header.slot === slot) + 1;
  for (const { configuration } of unsyncedSnapshots.splice(0, syncedCount))
    replica.durableConfiguration = configuration;
  const transferSlots = [...replica.outgoing.keys()].map(
    (to) => outgoingSnapshot(step, to)?.header.slot ?? slot,
  );
  const needed = slotAt(Math.min(slot, log.nextToApply, ...transferSlots));
  const base = slotAt(needed - retainedSlotCount(replica, needed));
  // Corrupted acceptances must be repaired first, or the rewritten log would lose the evidence that
  // they existed.
  if (base <= acceptor.base || acceptor.lost > 0) return;
  discardDecidedBelow(log, base);
  discardAcceptedBelow(acceptor, base);
  const identity = { kind: 'identity', replica: id, life, base } as const;
  step.effects.push({ kind: 'rewrite', records: [identity, ...liveRecords(acceptor)] });
  recordCoverage(step, 'log-compacted');
}

/** A snapshot transfer counts as stalled after this many election timeouts without progress. */
const STALL_TIMEOUTS = 3;

function isStalled({ replica, nowMs }: Step, sinceMs: number): boolean {
  return nowMs - sinceMs >= STALL_TIMEOUTS * replica.settings.electionMs;
}

/** Returns the snapshot that is being sent to peer `to`, or null. Discards a stalled transfer. */
function outgoingSnapshot(step: Step, to: ReplicaId): Snapshot | null {
  const { outgoing } = step.replica;
  const transfer = outgoing.get(to);
  if (transfer === undefined || !isStalled(step, transfer.sentAtMs))
    return transfer?.snapshot ?? null;
  outgoing.delete(to);
  return null;
}

/**
 * Returns the snapshots that a peer may get, in order of preference. `active` is in transfer. A
 * contested replica withholds a snapshot that was saved without confirmation.
 */
function sharedSnapshots(replica: Replica, active: Snapshot | null): Snapshot[] {
  const slotMax = isContested(replica) ? replica.agreedUpTo : Infinity;
  return [active, replica.snapshot].filter(
    (each): each is Snapshot => each !== null && each.header.slot <= slotMax,
  );
}

function sendChunk(step: Step, to: ReplicaId, snapshot: Snapshot, index: number): void {
  const { header, chunks } = snapshot;
  const chunk = chunks[index];
  if (chunk === undefined) return;
  if (index === 0) recordCoverage(step, 'snapshot-sent');
  step.replica.outgoing.set(to, { snapshot, sentAtMs: step.nowMs });
  send(step, to, { kind: 'snapshot', header, index, chunk });
}

/**
 * Sends the first chunk of a snapshot to a peer that is missing `fromSlot`. Prefers the snapshot
 * that the peer is already receiving over the latest snapshot, so that the transfer can finish
 * while newer snapshots are taken.
 */
export function offerSnapshot(step: Step, to: ReplicaId, fromSlot: Slot): void {
  const active = outgoingSnapshot(step, to);
  const isUseful = active !== null && active.header.slot > fromSlot;
  const [snapshot] = sharedSnapshots(step.replica, isUseful ? active : null);
  if (snapshot !== undefined) sendChunk(step, to, snapshot, 0);
}

/**
 * Sends the requested snapshot chunk. If that snapshot is no longer available, sends the first
 * chunk of another snapshot. A peer with another `chunkEntries` may have split the same state into
 * more chunks.
 */
export function onSnapshotNext(
  step: Step,
  from: ReplicaId,
  message: MessageOf<'snapshot-next'>,
): void {
  const isRequested = (snapshot: Snapshot): boolean =>
    snapshot.header.slot === message.slot &&
    snapshot.header.digest === message.digest &&
    message.index < snapshot.header.chunks;
  const requested = sharedSnapshots(step.replica, outgoingSnapshot(step, from)).find(isRequested);
  if (requested === undefined) offerSnapshot(step, from, slotAt(0));
  else sendChunk(step, from, requested, message.index);
}

/**
 * Requests the next chunk of the incoming snapshot, or the first chunk of any snapshot if no
 * transfer is in progress.
 */
export function requestSnapshotChunk(step: Step, from: ReplicaId): void {
  const { incoming } = step.replica;
  if (incoming === null) {
    send(step, from, { kind: 'snapshot-next', slot: slotAt(0), digest: 0, index: 0 });
    return;
  }
  const { slot, digest } = incoming.header;
  send(step, from, { kind: 'snapshot-next', slot, digest, index: incoming.chunks.length });
}

/**
 * Returns whether to start receiving the offered snapshot. An active transfer takes priority,
 * because under load there is always a newer snapshot. Any other snapshot, even an older one,
 * replaces a stalled transfer, whose sender may be down.
 */
function supersedes(step: Step, { header }: MessageOf<'snapshot'>): boolean {
  const { incoming } = step.replica;
  if (incoming === null) return true;
  return !sameSnapshot(incoming.header, header) && isStalled(step, incoming.heardAtMs);
}

/** Stores a snapshot chunk, then requests the next chunk or installs the complete snapshot. */
export function onSnapshot(step: Step, from: ReplicaId, message: MessageOf<'snapshot'>): void {
  const { replica } = step;
  const { header, index, chunk } = message;
  const hasNoState = replica.configuration === null;
  if (!hasNoState && !replica.rules.mayInstall(header.slot, replica.log.nextToApply)) {
    recordCoverage(step, 'snapshot-stale');
    // A transfer of a newer snapshot from another peer continues unless it has stalled. Until it
    // ends, this replica requests no commands.
    if (
      (replica.incoming?.header.slot ?? 0) <= replica.log.nextToApply ||
      supersedes(step, message)
    )
      replica.incoming = null;
    return;
  }
  if (supersedes(step, message)) {
    replica.incoming = { header, chunks: [], heardAtMs: step.nowMs };
  }
  const { incoming } = replica;
  if (incoming === null || !sameSnapshot(incoming.header, header)) return;
  // A duplicate of the first chunk is an offer to resume the transfer. Other duplicates result from
  // repeated requests and are ignored.
  if (index === incoming.chunks.length) {
    incoming.chunks.push(chunk);
    incoming.heardAtMs = step.nowMs;
  } else if (index > 0) return;
  if (incoming.chunks.length < header.chunks) {
    requestSnapshotChunk(step, from);
    return;
  }
  replica.incoming = null;
  const snapshot = { header: incoming.header, chunks: incoming.chunks };
  if (restoreSnapshot(replica, snapshot)) finishInstall(step, snapshot);
}

/**
 * Requests the next chunk of a partially received snapshot. Returns false if no transfer is in
 * progress.
 */
export function resumeSnapshot(step: Step, from: ReplicaId): boolean {
  if (step.replica.incoming === null) return false;
  recordCoverage(step, 'snapshot-resumed');
  requestSnapshotChunk(step, from);
  return true;
}

/**
 * Rebuilds the store and sessions from a snapshot. Returns null if the contents do not match the
 * header.
 */
export function stateFromSnapshot(
  { header, chunks }: Snapshot,
  leafEntriesMax?: number,
): Pick<Replica, 'store' | 'sessions'> | null {
  const { configuration, timeMs } = header;
  const store = newKvStore(leafEntriesMax);
  for (const { entries, ends = [] } of chunks) {
    for (const [key, value] of entries) restoreEntry(store, key, value);
    for (const [key, atMs] of ends) expireAt(store, key, atMs);
  }
  const entries: SessionEntry[] = [];
  for (const chunk of chunks) for (const entry of chunk.sessions) entries.push(entry);
  const sessions = tableOf(entries);
  const digest = appliedDigest({ store, sessions, configuration, timeMs });
  return chunks.length === header.chunks && digest === header.digest ? { store, sessions } : null;
}

/**
 * Replaces the replica's state with the snapshot. Returns false if the contents do not match the
 * header.
 */
export function restoreSnapshot(replica: Replica, snapshot: Snapshot): boolean {
  const { slot, round, timeMs } = snapshot.header;
  const state = stateFromSnapshot(snapshot, replica.store.index.leafEntriesMax);
  if (state === null) return false;
  const highestRound = replica.rules.roundAfter(replica.highestRound, round);
  Object.assign(replica, state, { timeMs, highestRound, logUnits: 0, pendingSnapshot: null });
  replica.unsavedSnapshot = null;
  advanceLogTo(replica.log, replica.rules.resumesAt(slot));
  markDecidedBelow(replica.acceptor, replica.log.firstUndecided);
  return true;
}

function finishInstall(step: Step, snapshot: Snapshot): void {
  const { slot, digest, configuration } = snapshot.header;
  step.replica.timeAppliedAtMs = step.nowMs;
  step.effects.push({ kind: 'install', slot, digest });
  recordCoverage(step, 'snapshot-installed');
  confirmUpTo(step.replica, slot);
  saveSnapshot(step, snapshot);
  adoptConfiguration(step, configuration);
}
