// Recovers a replica's data from a disk image that may be damaged. This module performs no I/O. The
// caller then either appends to the existing log or rewrites the log from the recovered records.

import type { RecoveredRecord } from '../protocol/record.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { Recovery } from './disk.ts';
import type { RecoveryFinding } from './finding.ts';
import { isPossibleDataLoss } from './finding.ts';
import type { LiveSegment, LogEnd } from './log.ts';
import { readLog } from './log.ts';
import type { Manifest, SnapshotRef } from './manifest.ts';
import { readManifest } from './manifest.ts';
import type { Sectors } from './sectors.ts';
import { readSegmentHeader } from './segment.ts';
import { readSnapshot } from './snapshot-file.ts';

/** The contents of all files on a disk. */
export interface DiskImage {
  /** The manifest file, or null if it is missing. */
  readonly manifest: Sectors | null;
  /** The segment files by ID. */
  readonly segments: ReadonlyMap<number, Sectors>;
  readonly snapshots: ReadonlyMap<number, Sectors>;
}

export interface ImageRecovery extends Recovery {
  /** The manifest, or null if neither copy is intact. */
  readonly manifest: Manifest | null;
  /** The snapshots to keep, newest first: the snapshot that was loaded and its predecessor. */
  readonly snapshots: readonly SnapshotRef[];
  /** The ID of the segment that contains each record. */
  readonly segmentOf: ReadonlyMap<RecoveredRecord, number>;
  /** The highest sequence number ever assigned. */
  readonly lastSequence: number;
  /**
   * The position at which appending can resume. Null if recovery detected any problem, in which
   * case the log must be rewritten.
   */
  readonly end: LogEnd | null;
}

const ascending = (left: number, right: number): number => left - right;

/**
 * Infers the live segments when the manifest is lost, starting from the last segment that is marked
 * as the start of a log.
 */
function inferLiveSegments(segments: ReadonlyMap<number, Sectors>): LiveSegment[] {
  const live = [...segments].sort(([left], [right]) => ascending(left, right));
  const startFlags = live.map(([id, sectors]) => readSegmentHeader(sectors, id)?.header.isFirst);
  const from = Math.max(0, startFlags.lastIndexOf(true));
  return live.slice(from).map(([id, sectors]) => ({ id, sectors }));
}

function liveSegments({ segments }: DiskImage, manifest: Manifest | null): LiveSegment[] {
  if (manifest === null) return inferLiveSegments(segments);
  const { first, last } = manifest;
  return Array.from({ length: last - first + 1 }, (_, index) => {
    const id = first + index;
    return { id, sectors: segments.get(id) ?? null };
  });
}

interface RecoveredSnapshot {
  readonly snapshot: Snapshot | null;
  readonly names: readonly SnapshotRef[];
  readonly findings: readonly RecoveryFinding[];
}

function newestSnapshot(image: DiskImage, names: readonly SnapshotRef[]): RecoveredSnapshot {
  const findings: RecoveryFinding[] = [];
  for (const [index, { id, slot }] of names.entries()) {
    const sectors = image.snapshots.get(id);
    const snapshot = sectors === undefined ? null : readSnapshot(sectors, id);
    if (snapshot !== null) return { snapshot, names: names.slice(index), findings };
    findings.push({ kind: 'snapshot-damaged', snapshot: id, slot });
  }
  return { snapshot: null, names: [], findings };
}

/** Finds the newest intact snapshot when the manifest is lost. */
function scanSnapshots({ snapshots }: DiskImage): RecoveredSnapshot {
  for (const id of [...snapshots.keys()].sort(ascending).reverse()) {
    const sectors = snapshots.get(id);
    const snapshot = sectors === undefined ? null : readSnapshot(sectors, id);
    if (snapshot === null) continue;
    return { snapshot, names: [{ id, slot: snapshot.header.slot }], findings: [] };
  }
  return { snapshot: null, names: [], findings: [] };
}

function compactionSlotOf(manifest: Manifest | null, snapshot: Snapshot | null): Slot {
  return manifest?.compactedTo ?? snapshot?.header.slot ?? slotAt(0);
}

/** Recovers all readable data. Throws `NewerDiskError` if a newer version wrote the disk. */
export function recoverImage(image: DiskImage): ImageRecovery {
  const manifestLost: RecoveryFinding = { kind: 'manifest-lost' };
  const { manifest, findings: manifestFindings } =
    image.manifest === null
      ? { manifest: null, findings: [manifestLost] }
      : readManifest(image.manifest);
  const earlierFindings: RecoveryFinding[] =
    manifest?.isDoubtful === true ? [{ kind: 'in-doubt' }] : [];
  const log = readLog(liveSegments(image, manifest));
  const snapshotResult =
    manifest === null ? scanSnapshots(image) : newestSnapshot(image, manifest.snapshots);
  const findings = [
    ...manifestFindings,
    ...earlierFindings,
    ...log.findings,
    ...snapshotResult.findings,
  ];
  const records: readonly RecoveredRecord[] = log.records;
  const compactedTo = compactionSlotOf(manifest, snapshotResult.snapshot);
  const isDoubtful = findings.some(isPossibleDataLoss);
  const chosen = manifest?.chosen ?? null;
  return {
    contents: {
      records,
      snapshot: snapshotResult.snapshot,
      isDoubtful,
      compactedTo,
      ...(chosen === null ? {} : { chosen }),
      ...(manifest?.isDiverged === true && { isDiverged: true }),
      ...(manifest?.agreedUpTo !== undefined && { agreedUpTo: manifest.agreedUpTo }),
      ...(manifest?.disputedSlot !== undefined && { disputedSlot: manifest.disputedSlot }),
      ...(manifest?.contestedSlot !== undefined && { contestedSlot: manifest.contestedSlot }),
      ...(manifest?.settings !== undefined && { settings: manifest.settings }),
    },
    findings,
    manifest,
    snapshots: snapshotResult.names,
    segmentOf: log.segmentOf,
    lastSequence: log.lastSequence,
    end: findings.length === 0 ? log.end : null,
  };
}
