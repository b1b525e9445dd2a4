// The configuration of a live replica: its identity, its data directory and the addresses of its
// peers.

import type { Settings, TestSetting } from '../protocol/settings.ts';
import { DEFAULT_SETTINGS } from '../protocol/settings.ts';

/** The ID and ZeroMQ endpoints of a replica. */
export interface ReplicaAddress {
  /** The replica's ID within the cluster. */
  readonly id: number;
  /** Endpoint that other replicas connect to: `tcp://HOST:PORT`. */
  readonly peer: string;
  /** Endpoint that clients connect to: `tcp://HOST:PORT`. */
  readonly client: string;
  /**
   * The replica's public key, as 64 hexadecimal digits. Set it for every replica or for none.
   * Default: none.
   */
  readonly key?: string;
}

/** Keys for encrypting connections and for authenticating replicas and clients. */
export interface ReplicaKeys {
  /**
   * This replica's secret key. It must match the public key listed for this replica in `replicas`.
   */
  readonly secret: string;
  /**
   * Public keys of the admin clients, which may read, write, and change the voters or the leader.
   * The keys in `replicas` are also admin keys.
   */
  readonly clients: readonly string[];
  /** Public keys of the clients that may only read and write data. Default: none. */
  readonly readWrite?: readonly string[];
  /** Public keys of the clients that may only read data. Default: none. */
  readonly readOnly?: readonly string[];
}

/** The configuration of one kvpaxos replica. */
export interface ReplicaConfig {
  /** The cluster ID, as 16 hexadecimal digits. Messages from other clusters are dropped. */
  readonly cluster: string;
  /** This replica's ID. */
  readonly replica: number;
  /** Data directory for the replica's log and snapshots. */
  readonly dir: string;
  /** Addresses of all current and potential voters, including this replica. */
  readonly replicas: readonly ReplicaAddress[];
  /** IDs of the initial voters. Later membership changes are stored in the log. */
  readonly voters: readonly number[];
  /** Initial quorum sizes for Paxos phases 1 and 2. Default: a majority of the voters. */
  readonly quorums?: { readonly phase1: number; readonly phase2: number };
  /** Endpoints to bind. Default: this replica's endpoints in `replicas`. */
  readonly listen?: { readonly peer: string; readonly client: string };
  /**
   * Enables encryption and authentication. By default, traffic is unencrypted, and the replica may
   * listen only on loopback.
   */
  readonly keys?: ReplicaKeys;
  /**
   * Lets a replica without `keys` listen beyond loopback. Anyone who can reach its ports can then
   * read and write all data. Default: `false`.
   */
  readonly trustedNetwork?: boolean;
  /**
   * Overrides for protocol settings. The defaults include `electionMs: 300`,
   * `electionJitterMs: 300`, `heartbeatMs: 60`, `leaseMs: 240` and `snapshotEverySlots: 20000`.
   */
  readonly settings?: Partial<Omit<Settings, TestSetting>>;
}

/**
 * Default settings for live replicas. Timeouts are longer than in the simulator, because real
 * processes on a busy machine stall for longer.
 */
export const LIVE_SETTINGS: Settings = {
  ...DEFAULT_SETTINGS,
  electionMs: 300,
  electionJitterMs: 300,
  heartbeatMs: 60,
  leaseMs: 240,
  // Take snapshots rarely, because each snapshot copies the whole store.
  snapshotEverySlots: 20_000,
};

export function addressOf(config: ReplicaConfig, id: number): ReplicaAddress | undefined {
  return config.replicas.find((replica) => replica.id === id);
}
