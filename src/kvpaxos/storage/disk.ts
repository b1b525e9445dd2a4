// The interface between a replica's host and its disk: writes, completion events and recovery
// results. The simulated disk and the file-based disk implement it and share one contract test.
// Writes and events have the same fields as the replica's corresponding effects and inputs.

import type { Format } from '../protocol/configuration.ts';
import type { Slot } from '../protocol/ids.ts';
import type { DiskContents, DurableRecord } from '../protocol/record.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { RecoveryFinding } from './finding.ts';

export type DiskWrite =
  /** Appends records. `upTo` is the total number of records persisted since the replica started. */
  | { readonly kind: 'persist'; readonly records: readonly DurableRecord[]; readonly upTo: number }
  /**
   * Replaces the log. The new log may omit acceptances, including lost ones, only below a cutoff
   * that is at most the slot of the newest durable snapshot. It may also omit all records of an
   * earlier generation.
   */
  | { readonly kind: 'rewrite'; readonly records: readonly DurableRecord[] }
  | { readonly kind: 'save-snapshot'; readonly snapshot: Snapshot };

export type DiskEvent =
  /**
   * The first `upTo` records since the replica started are durable, as are all earlier persists and
   * rewrites.
   */
  | { readonly kind: 'durable'; readonly upTo: number }
  /** A snapshot is durable. Snapshots and log writes complete independently of each other. */
  | { readonly kind: 'snapshot-durable'; readonly slot: Slot }
  /**
   * The disk has failed and emits no more events until a restart. Unconfirmed writes may or may not
   * be on the disk.
   */
  | { readonly kind: 'disk-failed'; readonly reason: string };

/**
 * A disk opened by one incarnation of a replica. Events are delivered in order to the host that
 * opened it.
 */
export interface Disk {
  write(write: DiskWrite): void;
  /** Sets the format for subsequent writes. All formats remain readable. */
  useFormat(format: Format): void;
}

/** The contents of a new replica's disk before its first start. */
export interface InitialDiskContents {
  /** The initial records, starting with the identity record. */
  readonly records: readonly DurableRecord[];
  /**
   * The cluster's initial configuration and state, or null for a replica that joins an existing
   * cluster.
   */
  readonly snapshot: Snapshot | null;
}

/** The result of disk recovery: the contents for the replica and diagnostics for the operator. */
export interface Recovery {
  readonly contents: DiskContents;
  /** The problems that recovery detected, in log order. Empty for a clean disk. */
  readonly findings: readonly RecoveryFinding[];
}
