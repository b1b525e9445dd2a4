// The state of a replica: the Multi-Paxos acceptor, proposer and learner, and the key-value state
// machine. Hosts update the state through `step`.

import { newKvStore } from '../kv/apply.ts';
import type { ChangeFeed } from '../kv/changes.ts';
import type { FrozenIndex } from '../kv/ordered-index.ts';
import { newSessionTable } from '../kv/sessions.ts';
import type { Acceptor } from '../paxos/acceptor.ts';
import { recoverAcceptor } from '../paxos/acceptor.ts';
import type { Log } from '../paxos/log.ts';
import { newLog } from '../paxos/log.ts';
import type { WaitingClient } from '../paxos/waiting-client.ts';
import type { Role } from '../paxos/proposer.ts';
import type { GrantedLease, Rules } from '../paxos/rules.ts';
import type { Configuration, Format } from '../protocol/configuration.ts';
import { NEWEST_FORMAT, voterOf } from '../protocol/configuration.ts';
import type { ClientId, ReplicaId, SessionId, Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import { LOG_UNITS, RETAINED_LOG_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { ClientMessage, StateDigest } from '../protocol/message.ts';
import type {
  SessionEntry,
  Snapshot,
  SnapshotChunk,
  SnapshotHeader,
} from '../protocol/snapshot.ts';
import type { Effect } from './io.ts';
import type { Settings } from '../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../protocol/settings.ts';
import type { ClusterSettings, LocalSettings } from '../protocol/cluster-settings.ts';
import { clusterSettingsOf } from '../protocol/cluster-settings.ts';
import { newReplayGuard } from './replay-guard.ts';
import type { ReplicatedState } from './state-machine.ts';

/** An outgoing message that is held back until the first `upTo` records are durable. */
export interface DeferredMessage {
  readonly upTo: number;
  readonly effect: Effect & { readonly kind: 'send' | 'self' };
}

/** The requester of a read: a client, or a follower that needs a read index. */
export type Reader =
  | {
      readonly kind: 'client';
      readonly client: ClientId;
      readonly request: number;
      readonly key: string;
    }
  | { readonly kind: 'peer'; readonly replica: ReplicaId; readonly id: number };

/** A read that the leader may serve once a quorum has acknowledged heartbeat round `round`. */
export interface WaitingRead {
  readonly reader: Reader;
  /** The time at which the read arrived, as a command timestamp. */
  readonly arrivedMs: number;
  readonly round: number;
}

/** A read that a follower serves once it has applied all slots below `slot`. */
export interface FollowerRead {
  readonly id: number;
  readonly client: ClientId;
  readonly request: number;
  readonly key: string;
  /** The read index, or null until the leader has returned it. */
  slot: Slot | null;
  readonly sinceMs: number;
}

export type RequestMessage = ClientMessage & { readonly kind: 'request' };

/** A request that reached the leader before an earlier request of the same session. */
export interface BufferedRequest {
  readonly message: RequestMessage;
  readonly sinceMs: number;
}

/** A snapshot that is being copied incrementally from the frozen store. */
export interface SnapshotInProgress {
  readonly header: Omit<SnapshotHeader, 'chunks'>;
  readonly index: FrozenIndex;
  /** The position in `index` of the next entry to copy. */
  position: number;
  readonly sessions: readonly SessionEntry[];
  sessionsTaken: number;
  readonly chunks: SnapshotChunk[];
}

/** A snapshot that is being received in chunks. */
export interface IncomingSnapshot {
  readonly header: SnapshotHeader;
  readonly chunks: SnapshotChunk[];
  /** The time at which the latest chunk arrived. */
  heardAtMs: number;
}

/** A snapshot that is being sent to a peer in chunks. */
export interface OutgoingSnapshot {
  readonly snapshot: Snapshot;
  /** The time at which the latest chunk was sent. */
  readonly sentAtMs: number;
}

/** The last reported progress of a non-voting member. */
export interface NonVoter {
  readonly life: number;
  readonly fromSlot: Slot;
  /** This replica's own log position when the report arrived. */
  readonly localSlot: Slot;
  /** The position that the member had to reach with this report to count as caught up. */
  readonly targetSlot: Slot;
  readonly software: Format;
  readonly heardAtMs: number;
}

/** How much data a replica has room for. */
export interface Capacity {
  /** As leader, the replica refuses writes that grow the store beyond this size. */
  readonly quotaBytes: number;
  /**
   * A snapshot is due when the commands since the latest snapshot reach this size, in UTF-16 code
   * units, and are at least as large as the store.
   */
  readonly logUnits: number;
  /** The heap that open listings may retain. The other limits on clients are proportional to it. */
  readonly clientBytes: number;
}

/** The result of comparing a follower's state with the leader's. */
export interface StateComparison {
  /** Both replicas had applied exactly the log slots below this index. */
  readonly slot: number;
  /** The ID of the leader. */
  readonly leader: number;
  /** Whether the digests of the two states were equal. */
  readonly matches: boolean;
}

/** The digests that replicas had at one slot. */
export interface DigestTally {
  own: number | null;
  readonly peers: Map<ReplicaId, number>;
  /** The peers that have reported their digests, and so requested this replica's. */
  readonly requesters: Set<ReplicaId>;
  /** The peers to which this replica has sent its digest. */
  readonly recipients: Set<ReplicaId>;
}

/** The results of exchanging digests that outlast a tally. */
interface DigestExchange {
  /** Whether a peer awaits the digest of a slot that this replica has passed without one. */
  isDigestRequested: boolean;
  /** The peers whose latest digest said that they have diverged. */
  readonly divergedPeers: Set<ReplicaId>;
}

interface Recomputation {
  /** The time at which the replica recomputes its contested state. Infinite afterward. */
  atMs: number | null;
  /** The slot at which recomputing last replaced a wrong state. */
  repairedSlot: Slot | null;
}

export interface Replica extends ReplicatedState {
  readonly id: ReplicaId;
  /** All other replicas, including those that may become voters later. */
  readonly peers: readonly ReplicaId[];
  readonly rules: Rules;
  readonly settings: LocalSettings;
  /** The cluster settings in this replica's file. Those in effect are `clusterSettings`. */
  readonly requestedSettings: ClusterSettings;
  /** The newest format version that this replica can read and write. */
  readonly software: Format;

  // Durable state, recovered from disk after a crash.
  acceptor: Acceptor;
  /** The acceptor generation. It increases when the replica loses or cannot trust its disk. */
  life: number;
  /** The latest slot at which any voter had another digest, until a majority confirms the state. */
  contestedSlot: Slot | null;
  /** The latest slot at which the state was disputed. While set, the replica does not lead. */
  disputedSlot: Slot | null;
  /** Whether a majority has contradicted the state. It implies a dispute. */
  isDiverged: boolean;
  /** The latest slot at which the state was confirmed. It is durable up to the saved snapshot. */
  agreedUpTo: Slot;

  // The numbers of records written and synced since the replica started.
  written: number;
  durable: number;
  readonly waiting: DeferredMessage[];

  // Replicated state: the result of applying all slots below `log.nextToApply`.
  /** The current configuration, or null until the replica has installed a snapshot. */
  configuration: Configuration | null;

  // Volatile state.
  /** The configuration of the latest synced snapshot, with which the replica would restart. */
  durableConfiguration: Configuration | null;
  /** The snapshots that are on their way to the disk, oldest first. */
  readonly unsyncedSnapshots: SnapshotHeader[];
  /** A leader's digest for a slot that this replica has not reached yet. */
  awaitedState: (StateDigest & { readonly leader: ReplicaId }) | null;
  /** The latest comparison, or null if there was none since the replica started or last led. */
  comparison: StateComparison | null;
  /** The digests of the most recently compared slots. */
  readonly digests: Map<Slot, DigestTally>;
  readonly exchange: DigestExchange;
  readonly recomputation: Recomputation;
  /** The local time at which the replica last applied a timestamp or installed a snapshot. */
  timeAppliedAtMs: number;
  /** The amount that this replica adds to its clock to stamp commands in its latest term. */
  clockCorrectionMs: number;
  /** The host may update it at any time. */
  capacity: Capacity;
  role: Role;
  leader: ReplicaId | null;
  /** The time of the last message from a leader, or of the last promise to a candidate. */
  heardAtMs: number;
  lostElections: number;
  /** The highest ballot round that this replica has seen. */
  highestRound: number;
  lease: GrantedLease | null;
  /** The time at which the replica last renewed `lease`. */
  leaseGrantedAtMs: number;
  /**
   * The time at which the replica started, unless it has never run before. It votes for no candidate
   * for one lease period afterward, because a lease that it granted earlier may still be valid.
   */
  restartedAtMs: number;
  /**
   * The number of records that must be synced before the disk contains a promise. Lease grants wait
   * for this, because a replica that restarts with no promise on disk assumes that it granted no
   * lease.
   */
  firstPromiseRecord: number;
  readonly log: Log;
  /** Proposed requests that await a response from this replica, keyed by `pendingKey`. */
  readonly pending: Map<number, WaitingClient>;
  /**
   * For each session, the latest sequence number that this leader has proposed but not yet applied.
   */
  readonly proposedSequences: Map<SessionId, number>;
  /** Buffered out-of-order requests, in order of arrival. */
  readonly outOfOrder: Map<number, BufferedRequest>;
  reads: WaitingRead[];
  readonly followerReads: Map<number, FollowerRead>;
  /** The ID of the latest read-index request. IDs are unique across restarts. */
  readId: number;
  /**
   * Each term numbers its heartbeat rounds from this value, so that they cannot be confused with
   * rounds that this replica sent before it lost its disk.
   */
  heartbeatRoundBase: number;
  /** The latest saved snapshot, which may not be durable yet. */
  snapshot: Snapshot | null;
  /** The total size of the commands applied since the latest snapshot, in UTF-16 code units. */
  logUnits: number;
  /** The snapshot that is being taken, if any. */
  pendingSnapshot: SnapshotInProgress | null;
  /** A complete snapshot that awaits confirmation. */
  unsavedSnapshot: Snapshot | null;
  incoming: IncomingSnapshot | null;
  /** The snapshots being sent, keyed by recipient. */
  readonly outgoing: Map<ReplicaId, OutgoingSnapshot>;
  readonly joiners: Map<ReplicaId, NonVoter>;
  /** A round-robin counter that selects a peer for catch-up requests and client redirects. */
  peerCursor: number;
  /**
   * Whether to emit a state digest after every applied slot, so that an observer can compare
   * replicas. For large values, the digest costs more than applying the command.
   */
  isWatched: boolean;
  /**
   * Whether the host starts the heartbeat rounds for reads, so that all queued reads share one
   * round. If false, the first read starts a round, and reads that arrive with it wait for the next
   * round.
   */
  gathersReads: boolean;
  /** The changes made by recent slots, for watchers. Null if change tracking is disabled. */
  changes: ChangeFeed | null;
}

/** Smaller snapshot chunks also make the index leaves smaller, so that tests split leaves. */
const LEAF_ENTRIES_MAX = 256;

const DISTANT_PAST = Number.NEGATIVE_INFINITY;

const initialCapacity = (settings: Settings): Capacity => ({
  quotaBytes: settings.quotaBytes ?? Infinity,
  logUnits: scaleLimit(LOG_UNITS, settings),
  clientBytes: Infinity,
});

/** Creates a replica. Its first input must be `start`. */
export function newReplica(
  id: ReplicaId,
  peers: readonly ReplicaId[],
  rules: Rules,
  settings: Settings = DEFAULT_SETTINGS,
  software: Format = NEWEST_FORMAT,
): Replica {
  const requestedSettings = clusterSettingsOf(settings);
  return {
    id,
    peers: peers.filter((peer) => peer !== id),
    rules,
    settings,
    requestedSettings,
    software,
    acceptor: recoverAcceptor([]),
    life: 0,
    written: 0,
    durable: 0,
    waiting: [],
    configuration: null,
    store: newKvStore(Math.min(settings.chunkEntries, LEAF_ENTRIES_MAX)),
    sessions: newSessionTable(),
    timeMs: 0,
    clusterSettings: requestedSettings,
    replayGuard: newReplayGuard(),
    durableConfiguration: null,
    unsyncedSnapshots: [],
    awaitedState: null,
    comparison: null,
    digests: new Map(),
    agreedUpTo: slotAt(0),
    contestedSlot: null,
    exchange: { isDigestRequested: false, divergedPeers: new Set() },
    recomputation: { atMs: null, repairedSlot: null },
    disputedSlot: null,
    isDiverged: false,
    timeAppliedAtMs: 0,
    clockCorrectionMs: 0,
    capacity: initialCapacity(settings),
    role: { kind: 'follower' },
    leader: null,
    heardAtMs: DISTANT_PAST,
    lostElections: 0,
    highestRound: 0,
    lease: null,
    leaseGrantedAtMs: DISTANT_PAST,
    restartedAtMs: DISTANT_PAST,
    firstPromiseRecord: 0,
    log: newLog(),
    pending: new Map(),
    proposedSequences: new Map(),
    outOfOrder: new Map(),
    reads: [],
    followerReads: new Map(),
    readId: 0,
    heartbeatRoundBase: 0,
    snapshot: null,
    logUnits: 0,
    pendingSnapshot: null,
    unsavedSnapshot: null,
    incoming: null,
    outgoing: new Map(),
    joiners: new Map(),
    peerCursor: 0,
    isWatched: true,
    gathersReads: settings.gathersReads === true,
    changes: null,
  };
}

/** Returns whether the cluster is new: it has neither changed nor executed a client's command. */
export const isUnused = ({ configuration, timeMs }: Replica): boolean =>
  configuration?.number === 0 && timeMs === 0;

/** Returns how much data the replica retains for lagging peers, and how much for watches. */
export function retainedUnits({ settings, capacity }: Replica): number {
  return Math.min(scaleLimit(RETAINED_LOG_UNITS, settings), capacity.logUnits / 4);
}

/**
 * Returns the map key of a pending request: the 32-bit client ID combined with the low 20 bits of
 * the request number.
 */
export function pendingKey(client: ClientId, request: number): number {
  return client * 0x10_0000 + (request & 0xf_ffff);
}

/**
 * Returns whether this replica is a voter in its current configuration and may therefore serve
 * clients. `usesReadIndex` is true for a follower read.
 */
export function isServing(replica: Replica, usesReadIndex = false): boolean {
  const { configuration, rules, id, life } = replica;
  return configuration !== null && rules.mayServe(configuration, id, life, usesReadIndex);
}

/** Returns whether a voter has contradicted the state, and no majority has confirmed it since. */
export const isContested = ({ disputedSlot, contestedSlot }: Replica): boolean =>
  disputedSlot !== null || contestedSlot !== null;

/** Returns whether the replica must not serve clients, because it or its leader may be wrong. */
export const isDisputed = (replica: Replica): boolean =>
  isContested(replica) || replica.comparison?.matches === false;

/**
 * Returns the replica to redirect clients to, or null if no leader is known. A non-voting replica
 * receives no heartbeats, so it returns its last known leader while that is plausible. After that
 * it rotates through the voters, which know the leader but may be down.
 */
export function leaderHint(replica: Replica): ReplicaId | null {
  const { configuration, leader, id, peerCursor } = replica;
  if (configuration === null) return leader;
  if (leader !== null && voterOf(configuration, leader) !== undefined) return leader;
  if (isServing(replica)) return null;
  const others = configuration.voters.filter((voter) => voter.replica !== id);
  return others[peerCursor % others.length]?.replica ?? null;
}

/**
 * Returns whether this replica may start an election. A replica whose snapshot was corrupted may
 * have neither the state nor the log records for some slots. It must fetch those slots from a peer
 * first.
 */
export function mayCampaign(replica: Replica): boolean {
  const { rules, log, acceptor } = replica;
  const { base, openFrom } = acceptor;
  if (replica.disputedSlot !== null) return false;
  return isServing(replica) && !rules.isForgotten(log.firstUndecided, base, openFrom);
}
