// The tunable settings of a kvpaxos cluster and their defaults.

/**
 * The settings of a kvpaxos replica. The cluster replicates those that affect results or safety, and
 * changes one only when all voters request the same value. Durations are measured on each replica's
 * own clock.
 */
export interface Settings {
  /**
   * The election timeout in milliseconds. A follower starts an election after this time, plus
   * jitter, without contact from a leader. Default: `150` (`300` on live replicas).
   */
  readonly electionMs: number;
  /**
   * The maximum random delay added to each election timeout, in milliseconds. It doubles after each
   * lost election, up to a limit. Default: `150` (`300` on live replicas).
   */
  readonly electionJitterMs: number;
  /**
   * The interval between a leader's heartbeats, in milliseconds. Default: `50` (`60` on live
   * replicas).
   */
  readonly heartbeatMs: number;
  /**
   * How linearizable reads are served: through the log, by read index, or under a leader lease.
   * Default: `index`.
   */
  readonly reads: 'log' | 'index' | 'lease';
  /**
   * The time in milliseconds for which an acceptor promises not to support another leader. Used
   * only with `reads: 'lease'`. Default: `120` (`240` on live replicas).
   */
  readonly leaseMs: number;
  /** The maximum rate at which a clock drifts from real time, in thousandths. Default: `50`. */
  readonly clockDriftPerMille: number;
  /**
   * The number of executed slots between snapshots. It grows in proportion to a store above
   * 20 MiB. Default: `10_000` (`20_000` on live replicas, `24` in the simulator).
   */
  readonly snapshotEverySlots: number;
  /**
   * The number of decided slots retained below a snapshot for replicas that lag slightly. Default:
   * `5000` (`8` in the simulator).
   */
  readonly keepSlots: number;
  /**
   * The maximum number of store entries in one snapshot chunk. Default: `256` (`2` in the
   * simulator).
   */
  readonly chunkEntries: number;
  /**
   * The idle time after which a session expires, in milliseconds as measured by command timestamps.
   * Default: `60_000`.
   */
  readonly sessionTtlMs: number;
  /**
   * The maximum number of sessions. Above it, the least recently active session is evicted.
   * Default: `10_000`.
   */
  readonly sessionsMax: number;
  /** The maximum number of unacknowledged requests per session. Default: `64`. */
  readonly pipelineMax: number;
  /**
   * The maximum number of requests that wait for a decision. Further requests receive a `busy`
   * response. Default: `4096`.
   */
  readonly pendingMax: number;
  /** The maximum key length, in UTF-16 code units. Default: `65_536`. */
  readonly keyUnitsMax: number;
  /** The maximum value length, in UTF-16 code units. Default: `1_048_576`. */
  readonly valueUnitsMax: number;
  /**
   * The largest difference between log time and a new leader's clock, in milliseconds, at which the
   * leader still trusts its clock to expire keys. Default: `5000`.
   */
  readonly clockSkewMs?: number;
  /**
   * The size of the store above which writes that add data are refused, in bytes. Each key counts
   * as 256 bytes plus two bytes per code unit of the key and value. Default: on live replicas, as
   * much as the heap and the disk can hold; otherwise no limit.
   */
  readonly quotaBytes?: number;
  /**
   * For tests: the batch size in UTF-16 code units. The other internal size limits scale with it.
   * Default: `1_048_576`.
   */
  readonly batchUnits?: number;
  /**
   * For tests: lets reads that arrive together share one heartbeat round, as they always do on the
   * live host. Default: `false`.
   */
  readonly gathersReads?: boolean;
  /**
   * For tests: the maximum number of entries in a page of a listing, a response to a watch or a
   * catch-up message. Default: `16_384`, no limit and `64`, respectively.
   */
  readonly messageEntries?: number;
  /**
   * For tests: the maximum number of open listings and of changes that a replica retains for
   * watches. Default: `1024` and `65_536`, respectively.
   */
  readonly retainedEntries?: number;
}

/** The settings that only scenarios can use. */
export type TestSetting = 'batchUnits' | 'gathersReads' | 'messageEntries' | 'retainedEntries';

/**
 * The base settings. The simulator overrides the snapshot settings, and live replicas use
 * `LIVE_SETTINGS`.
 */
export const DEFAULT_SETTINGS: Settings = {
  electionMs: 150,
  electionJitterMs: 150,
  heartbeatMs: 50,
  reads: 'index',
  leaseMs: 120,
  clockDriftPerMille: 50,
  snapshotEverySlots: 10_000,
  keepSlots: 5000,
  chunkEntries: 256,
  sessionTtlMs: 60_000,
  sessionsMax: 10_000,
  pipelineMax: 64,
  pendingMax: 4096,
  keyUnitsMax: 1 << 16,
  valueUnitsMax: 1 << 20,
};

export const clockSkewMsOf = ({ clockSkewMs = 5000 }: Settings): number => clockSkewMs;

/** Returns how long after its expiry time a key may still be visible to linearizable reads. */
export const expiryGraceMs = ({ heartbeatMs }: Pick<Settings, 'heartbeatMs'>): number =>
  2 * heartbeatMs;

/** Copies settings into an object that always has the same fields, which V8 reads much faster. */
export function withFixedShape(from: Settings): Settings {
  return {
    electionMs: from.electionMs,
    electionJitterMs: from.electionJitterMs,
    heartbeatMs: from.heartbeatMs,
    reads: from.reads,
    leaseMs: from.leaseMs,
    clockDriftPerMille: from.clockDriftPerMille,
    snapshotEverySlots: from.snapshotEverySlots,
    keepSlots: from.keepSlots,
    chunkEntries: from.chunkEntries,
    sessionTtlMs: from.sessionTtlMs,
    sessionsMax: from.sessionsMax,
    pipelineMax: from.pipelineMax,
    pendingMax: from.pendingMax,
    keyUnitsMax: from.keyUnitsMax,
    valueUnitsMax: from.valueUnitsMax,
    clockSkewMs: from.clockSkewMs,
    quotaBytes: from.quotaBytes,
    batchUnits: from.batchUnits,
    gathersReads: from.gathersReads,
    messageEntries: from.messageEntries,
    retainedEntries: from.retainedEntries,
  } satisfies Record<keyof Settings, unknown> as Settings;
}
