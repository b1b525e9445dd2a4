// Handles queries about a replica's own state, such as discovery and status. These queries are not
// part of the Paxos protocol.

import { formatBallot } from '../protocol/ballot.ts';
import type { Configuration, Format } from '../protocol/configuration.ts';
import { isVoter, CLIENT_FORMAT } from '../protocol/configuration.ts';
import { sendableSizes } from '../protocol/limits.ts';
import type { QueryText } from '../protocol/queries.ts';
import type { Settings } from '../protocol/settings.ts';
import type { CoveragePoint } from '../replica/coverage-points.ts';
import type { Replica, StateComparison } from '../replica/replica.ts';
import { isContested } from '../replica/replica.ts';
import type { StorageStatus } from './capacity.ts';
import type { ReplicaConfig } from './config.ts';
import type { Counters } from './counters.ts';
import { formatKeyedEndpoint } from './keys.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import { differingSettings, sameSettings } from '../protocol/cluster-settings.ts';
import type { SizeLimits } from '../protocol/limits.ts';

type StatusQuery = 'hello' | 'status' | 'heard' | 'votes';

/**
 * Any query to a replica. `ReplicaService` handles `view` and `changes` queries.
 */
export type ReplicaQuery = StatusQuery | QueryText;

/**
 * The response to a `hello` query, which identifies the replica and lists the cluster's endpoints.
 */
export interface HelloResponse {
  readonly cluster: string;
  readonly replica: number;
  /** The format in which clients encode their messages. */
  readonly format: Format;
  /** The settings that a client must respect. */
  readonly settings: Pick<Settings, 'sessionTtlMs' | 'pipelineMax'> & SizeLimits;
  /** Set while `settings` may change without a restart of the replica. */
  readonly isProvisional?: true;
  /** Set if the replica has room only for operators. Other clients must close a new connection. */
  readonly isFull?: true;
  /**
   * The client endpoint of each replica, followed by `#` and its public key if the cluster uses
   * encryption.
   */
  readonly replicas: readonly { readonly id: number; readonly client: string }[];
}

/** A replica's role, log positions and counters at one point in time. */
export interface ReplicaStatus {
  /** The replica's ID. */
  readonly replica: number;
  /** ID of the process that runs the replica. */
  readonly pid: number;
  /** Seconds since the replica started. */
  readonly upSeconds: number;
  /** The acceptor generation. It increases when the replica rejoins after possible data loss. */
  readonly life: number;
  /** The replica's current role. A `learner` replicates the log but does not vote. */
  readonly role: 'leader' | 'candidate' | 'follower' | 'learner';
  /** ID of the current leader, or null if this replica does not know of one. */
  readonly leader: number | null;
  /** The highest ballot that the replica has promised, formatted as `round.replica`. */
  readonly promised: string;
  /**
   * The latest voters, quorum sizes and settings that would survive a restart of the replica, or
   * null if it has saved none yet.
   */
  readonly configuration: Configuration | null;
  /** The replica knows the decision for every log slot below this index. */
  readonly decidedUpTo: number;
  /** The replica has applied every log slot below this index. */
  readonly appliedUpTo: number;
  /** The first slot that has not been compacted out of the log. */
  readonly logFrom: number;
  /** Number of keys in the store. */
  readonly keys: number;
  /** Number of open client sessions. */
  readonly sessions: number;
  /** The size of the data and the room for it. */
  readonly storage: StorageStatus;
  /**
   * The values in the replica's file that differ from `configuration.settings`, which are in effect.
   */
  readonly pendingSettings: Partial<ClusterSettings>;
  /** The latest comparison of this follower's state with the leader's. Omitted if there is none. */
  readonly comparison?: StateComparison;
  /** Set while the replica is out of service, because a majority or a recomputation contradicts its data. */
  readonly isDiverged?: true;
  /** Set while the replica serves no client, until a majority confirms its data. */
  readonly isDisputed?: true;
  /** How long a disk operation has been unfinished. Omitted unless that is five seconds or more. */
  readonly diskStalledSeconds?: number;
  /** Network counters since the replica started. */
  readonly counters: Readonly<Counters>;
  /** Number of outgoing messages dropped because a peer was slow or unreachable, by replica ID. */
  readonly droppedTo: Readonly<Record<string, number>>;
  /** Hit counts of coverage points, which mark rarely taken branches of the protocol. */
  readonly marks: Readonly<Partial<Record<CoveragePoint, number>>>;
}

/**
 * The response to a `heard` query: the latest directory change counter received from each peer, by
 * replica ID.
 */
export type PeerChangeCounts = Readonly<Record<string, number>>;

/** The response to a `votes` query. */
export interface VoterResponse {
  /** Whether the replica is a voter, or will be once it has started. */
  readonly votes: boolean;
  /** Set if the replica has no data of the cluster, on disk or in memory. */
  readonly isEmpty?: true;
}

export interface StatusContext {
  readonly peerChangeCounts: ReadonlyMap<number, number>;
  readonly config: ReplicaConfig;
  readonly replica: Replica;
  /** Whether the replica is a voter in the configuration found on disk at startup. */
  readonly isInitialVoter: boolean;
  /** Whether the disk had no data of the cluster at startup. */
  readonly wasBlank: boolean;
  readonly counters: Counters;
  readonly dropped: { readonly peers: ReadonlyMap<number, number>; readonly clients: number };
  readonly marks: ReadonlyMap<CoveragePoint, number>;
  readonly storage: StorageStatus;
  readonly diskStalledSeconds: number;
  readonly isFull: boolean;
  readonly upMs: number;
}

function buildHello({
  config,
  isFull,
  replica: { clusterSettings, requestedSettings },
}: StatusContext): HelloResponse {
  const { cluster, replica, replicas } = config;
  const endpoints = replicas.map(({ id, client, key }) => ({
    id,
    client: formatKeyedEndpoint(client, key),
  }));
  // A requested value may take effect while the client stays connected.
  const sessionTtlMs = Math.min(clusterSettings.sessionTtlMs, requestedSettings.sessionTtlMs);
  const pipelineMax = Math.min(clusterSettings.pipelineMax, requestedSettings.pipelineMax);
  return {
    cluster,
    replica,
    format: CLIENT_FORMAT,
    settings: { sessionTtlMs, pipelineMax, ...sendableSizes(clusterSettings, requestedSettings) },
    ...(!sameSettings(clusterSettings, requestedSettings) && { isProvisional: true }),
    ...(isFull && { isFull }),
    replicas: endpoints,
  };
}

const votesIn = (configuration: Configuration | null, { id, life }: Replica): boolean =>
  configuration !== null && isVoter(configuration, id, life);

/** A new voter counts as a learner until it would still be a voter after a restart. */
function roleOf(replica: Replica): ReplicaStatus['role'] {
  const { configuration, durableConfiguration, role } = replica;
  if (!votesIn(configuration, replica)) return 'learner';
  if (role.kind !== 'leader' && !votesIn(durableConfiguration, replica)) return 'learner';
  switch (role.kind) {
    case 'leader':
    case 'candidate':
    case 'follower':
      return role.kind;
    case 'canvasser':
      return 'candidate';
  }
}

export function statusOf({
  replica,
  counters,
  dropped,
  marks,
  storage,
  diskStalledSeconds,
  upMs,
}: StatusContext): ReplicaStatus {
  const { id, life, log, acceptor, store, sessions, role, leader } = replica;
  const { clusterSettings, requestedSettings, comparison } = replica;
  const configuration = replica.durableConfiguration;
  const pending = differingSettings(configuration?.settings ?? clusterSettings, requestedSettings);
  const droppedByPeers = [...dropped.peers.values()].reduce((sum, count) => sum + count, 0);
  return {
    replica: id,
    pid: process.pid,
    upSeconds: Math.floor(upMs / 1000),
    life,
    role: roleOf(replica),
    leader: role.kind === 'leader' ? id : leader,
    promised: formatBallot(acceptor.promised),
    configuration,
    decidedUpTo: log.firstUndecided,
    appliedUpTo: log.nextToApply,
    logFrom: log.base,
    keys: store.values.size,
    sessions: sessions.sessions.size,
    storage,
    pendingSettings: Object.fromEntries(pending.map((name) => [name, requestedSettings[name]])),
    ...(comparison !== null && { comparison }),
    ...(replica.isDiverged && { isDiverged: true }),
    ...(isContested(replica) && { isDisputed: true }),
    ...(diskStalledSeconds > 0 && { diskStalledSeconds }),
    counters: { ...counters, dropped: droppedByPeers + dropped.clients },
    droppedTo: Object.fromEntries(dropped.peers),
    marks: Object.fromEntries(marks),
  };
}

/** Returns the JSON response to a query. For an unknown query, the `answer` field is null. */
export function handleStatusQuery(question: string, context: StatusContext): string {
  switch (question as StatusQuery) {
    case 'hello':
      return JSON.stringify({ question, answer: buildHello(context) });
    case 'status':
      return JSON.stringify({ question, answer: statusOf(context) });
    case 'heard':
      return JSON.stringify({
        question,
        answer: Object.fromEntries(context.peerChangeCounts) satisfies PeerChangeCounts,
      });
    case 'votes': {
      const { replica, isInitialVoter, wasBlank } = context;
      const votes =
        replica.configuration === null ? isInitialVoter : votesIn(replica.configuration, replica);
      const isEmpty = wasBlank && replica.configuration === null;
      const answer: VoterResponse = { votes, ...(isEmpty && { isEmpty }) };
      return JSON.stringify({ question, answer });
    }
  }
  return JSON.stringify({ question, answer: null });
}
