// The contents of the simulated disk, held as records instead of bytes, and the kinds of sector
// damage.

import type { Format } from '../protocol/configuration.ts';
import type { Slot } from '../protocol/ids.ts';
import type { RecoveredRecord } from '../protocol/record.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { RecoveryFinding } from './finding.ts';

/** A batch of records written together, and how much of the batch reached the disk. */
export interface StoredWrite {
  readonly records: readonly RecoveredRecord[];
  /** The sequence number of the first record. */
  readonly sequence: number;
  /** All records up to this sequence number were known to be synced at the time of this write. */
  readonly syncedUpTo: number;
  readonly format: Format;
  /** The number of leading sectors that reached the disk: Infinity for all, 0 for none. */
  sectors: number;
}

export interface StoredSegment {
  readonly id: number;
  /** The sequence number that precedes the segment's first record. */
  readonly base: number;
  readonly writes: StoredWrite[];
}

export interface StoredSnapshot {
  readonly id: number;
  readonly snapshot: Snapshot;
  readonly format: Format;
}

/** The persistent contents of a simulated disk. */
export interface StoredData {
  /** Null on a disk that was never formatted. */
  segment: StoredSegment | null;
  /** At most two snapshots, newest first. */
  snapshots: readonly StoredSnapshot[];
  compactedTo: Slot;
  isDoubtful: boolean;
}

/** The data recovered from a simulated disk. */
export interface RecoveredData {
  readonly records: readonly RecoveredRecord[];
  readonly snapshots: readonly StoredSnapshot[];
  readonly compactedTo: Slot;
  readonly findings: readonly RecoveryFinding[];
}

export interface SectorLocation {
  readonly area: 'manifest' | 'segment' | 'snapshot';
  /** The ID of the segment or snapshot, or 0 for the manifest. */
  readonly id: number;
  readonly sector: number;
}

/** The kind of damage done to one synced sector. */
export type SectorFault =
  /** Flips one bit, counted from the start of the sector. */
  | { readonly kind: 'flip'; readonly bit: number }
  | { readonly kind: 'zero' }
  /** Makes the sector unreadable. */
  | { readonly kind: 'lose' };

export interface Damage extends SectorLocation {
  readonly corruption: SectorFault;
}
