// A snapshot is the state after executing all slots below a given slot, split into chunks that each
// fit in a message. Each replica takes its own snapshots, keeps the newest on disk and sends it to
// replicas that lag too far behind.

import type { KvResult } from '../kv/operation.ts';
import type { Configuration } from './configuration.ts';
import type { SessionId, Slot } from './ids.ts';

/** A session in a snapshot: its last executed request and the results cached for retries. */
export interface SessionEntry {
  readonly session: SessionId;
  /** The sequence number of the last executed request, or 0 if there is none. */
  readonly last: number;
  /**
   * The time of the session's last activity, in milliseconds, as measured by command timestamps in
   * the log.
   */
  readonly activeMs: number;
  /** The results that the client has not acknowledged, by sequence number. */
  readonly results: readonly (readonly [sequence: number, result: KvResult])[];
}

export interface SnapshotChunk {
  readonly entries: readonly (readonly [key: string, value: string])[];
  /**
   * The expiry times of the entries that have a TTL, on the same clock as command timestamps.
   * Omitted if no entry has a TTL.
   */
  readonly ends?: readonly (readonly [key: string, atMs: number])[];
  /** Sessions, ordered from least to most recently active across all chunks. */
  readonly sessions: readonly SessionEntry[];
}

/** The metadata of a snapshot, which also identifies the snapshot when chunks are requested. */
export interface SnapshotHeader {
  /** The snapshot covers all slots below this slot. */
  readonly slot: Slot;
  readonly configuration: Configuration;
  /**
   * The highest ballot round that the snapshot's creator had seen. The configuration was not chosen
   * in a higher round. The digest excludes this field, because replicas with the same state may
   * have seen different rounds, and any of their values is valid. Frame and file checksums protect
   * it from corruption.
   */
  readonly round: number;
  /** The log time: the greatest timestamp of any executed command, in milliseconds. */
  readonly timeMs: number;
  readonly chunks: number;
  /** The digest of the state, which is the same on every replica at this slot. */
  readonly digest: number;
}

export interface Snapshot {
  readonly header: SnapshotHeader;
  readonly chunks: readonly SnapshotChunk[];
}

/** Returns whether two headers describe the same snapshot with the same chunks. */
export function sameSnapshot(left: SnapshotHeader, right: SnapshotHeader): boolean {
  return left.slot === right.slot && left.digest === right.digest && left.chunks === right.chunks;
}
