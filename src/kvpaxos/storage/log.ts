// Reconstructs the log from its segments. The log ends at the first missing write that was never
// synced. A missing write that was synced is reported as data loss and is never mistaken for the
// end of the log.

import type { RecoveredRecord } from '../protocol/record.ts';
import type { RecoveryFinding } from './finding.ts';
import type { ScannedWrite, SegmentScan } from './scan-writes.ts';
import { scanWrites, isEmptySector } from './scan-writes.ts';
import type { Sectors } from './sectors.ts';
import type { SegmentHeader } from './segment.ts';
import { HEADER_COPIES, readSegmentHeader } from './segment.ts';
import { totalSectors } from './write.ts';

/** A write and the segment that contains it. */
interface LocatedWrite extends ScannedWrite {
  readonly segment: number;
  /** The write's first unreadable sector, or null if all its sectors are readable. */
  readonly unreadableAt: number | null;
}

/**
 * The writes found in the log's segment files, before missing writes are classified as crash
 * effects or data loss.
 */
interface LogScan {
  readonly writes: readonly LocatedWrite[];
  readonly findings: readonly RecoveryFinding[];
  /** The sequence number that precedes the log's first record, or null if it is unknown. */
  readonly base: number | null;
  /** The highest sequence number that any header reports as synced. */
  readonly syncedUpTo: number;
  /** The highest sequence number ever assigned. */
  readonly lastSequence: number;
  /** The problem found after the last readable write, if any. */
  readonly tail: RecoveryFinding | null;
  readonly end: LogEnd | null;
}

/** The end of a log, in its last segment. */
export interface LogEnd {
  readonly segment: SegmentHeader;
  /** The first sector of the last write. No later header confirms that this write was synced. */
  readonly lastWrite: number;
  /** The first empty sector, where the next write goes. */
  readonly nextSector: number;
}

export interface RecoveredLog {
  readonly records: readonly RecoveredRecord[];
  readonly segmentOf: ReadonlyMap<RecoveredRecord, number>;
  readonly findings: readonly RecoveryFinding[];
  readonly lastSequence: number;
  /** The end of the log, or null if the last segment is unreadable. */
  readonly end: LogEnd | null;
}

/** A segment that belongs to the current log. `sectors` is null if its file is missing. */
export interface LiveSegment {
  readonly id: number;
  readonly sectors: Sectors | null;
}

const lastSequenceOf = ({ head }: ScannedWrite): number => head.sequence + head.count - 1;

function maxOf(numbers: readonly number[], initial: number): number {
  return numbers.reduce((max, number) => Math.max(max, number), initial);
}

/** Returns the first unreadable sector in the range [from, to), or null if there is none. */
function findUnreadable({ unreadable }: Sectors, from: number, to: number): number | null {
  for (let sector = from; unreadable.size > 0 && sector < to; sector++) {
    if (unreadable.has(sector)) return sector;
  }
  return null;
}

/**
 * Checks the sectors after a segment's last write. A write takes at least two sectors, so an
 * unreadable sector followed by an empty sector cannot hide a write.
 */
function checkTail(segment: number, sectors: Sectors, scan: SegmentScan): RecoveryFinding | null {
  const { bytes, unreadable } = sectors;
  const { end, garbageAt } = scan;
  const isLost = (sector: number): boolean => unreadable.has(sector);
  if (isLost(end) && (isLost(end + 1) || !isEmptySector(bytes, end + 1))) {
    return { kind: 'end-lost', segment, sector: end };
  }
  if (garbageAt !== null) return { kind: 'torn', segment, sector: garbageAt };
  const pastEnd = [...unreadable].filter((sector) => sector >= end);
  const [sector] = pastEnd;
  return sector === undefined
    ? null
    : { kind: 'unreadable', segment, sector, count: pastEnd.length };
}

function scanSegments(live: readonly LiveSegment[]): LogScan {
  const writes: LocatedWrite[] = [];
  const findings: RecoveryFinding[] = [];
  const bases: number[] = [];
  let tail: RecoveryFinding | null = null;
  let end: LogEnd | null = null;
  let base: number | null = null;
  for (const [index, { id, sectors }] of live.entries()) {
    const headerResult = sectors === null ? null : readSegmentHeader(sectors, id);
    if (sectors === null || headerResult === null) {
      findings.push({ kind: 'segment-lost', segment: id });
      end = null;
      continue;
    }
    const { header } = headerResult;
    if (index === 0) base = header.base;
    bases.push(header.base);
    findings.push(...headerResult.findings);
    const scan = scanWrites(sectors.bytes, HEADER_COPIES, header);
    for (const write of scan.writes) {
      const { start } = write.head;
      const unreadableAt = findUnreadable(sectors, start, start + totalSectors(write.head));
      writes.push({ ...write, segment: id, unreadableAt });
    }
    tail = checkTail(id, sectors, scan);
    const lastWrite = scan.writes.at(-1)?.head.start ?? scan.end;
    end = { segment: header, lastWrite, nextSector: scan.end };
  }
  const syncPoints = writes.map(({ head }) => head.syncedUpTo);
  const syncedUpTo = maxOf(bases, maxOf(syncPoints, 0));
  const lastSequence = maxOf(writes.map(lastSequenceOf), syncedUpTo);
  return { writes, findings, base, syncedUpTo, lastSequence, tail, end };
}

/**
 * Returns the findings for the damaged records and identifiers of a write that stays in the log.
 */
function reportDamage(write: LocatedWrite, syncedUpTo: number): RecoveryFinding[] {
  const { head, segment, records, badSectors } = write;
  const findings: RecoveryFinding[] = [];
  for (const [index, entry] of records.entries()) {
    if (entry?.isFromIdentifier !== true) continue;
    const { record } = entry;
    const sequence = head.sequence + index;
    if (record.kind === 'lost-acceptance') findings.push({ kind: 'lost', sequence, record });
    else findings.push({ kind: 'restored', sequence, record });
  }
  const isSynced = lastSequenceOf(write) <= syncedUpTo;
  for (const sector of badSectors) {
    findings.push({ kind: isSynced ? 'identifiers' : 'half-written', segment, sector });
  }
  return findings;
}

/**
 * Returns the sequence number of a write's first record that is both missing and unsynced, or null
 * if there is none.
 */
function firstMissingUnsynced({ head, records }: ScannedWrite, syncedUpTo: number): number | null {
  const index = records.findIndex((entry, at) => entry === null && head.sequence + at > syncedUpTo);
  return index === -1 ? null : head.sequence + index;
}

/**
 * Given that records `from` to `to` are absent, reports those up to `syncedUpTo` as lost. Later
 * records may never have been synced, so their absence is normal after a crash.
 */
function reportMissingRange(from: number, to: number, syncedUpTo: number): RecoveryFinding[] {
  const last = Math.min(to, syncedUpTo);
  return from <= last ? [{ kind: 'missing', from, to: last }] : [];
}

function reportMissingRecords({ head, records }: ScannedWrite): RecoveryFinding[] {
  const findings: RecoveryFinding[] = [];
  for (const [index, entry] of records.entries()) {
    const sequence = head.sequence + index;
    if (entry === null) findings.push({ kind: 'missing', from: sequence, to: sequence });
  }
  return findings;
}

/**
 * Reports the later writes that are discarded because the unsynced write at `sequence` is
 * incomplete.
 */
function reportHole(sequence: number, laterWrites: readonly ScannedWrite[]): RecoveryFinding[] {
  const dropped = laterWrites.reduce((sum, { head }) => sum + head.count, 0);
  return dropped === 0 ? [] : [{ kind: 'hole', sequence, dropped }];
}

/** Reads the log from the live segments, in order. */
export function readLog(live: readonly LiveSegment[]): RecoveredLog {
  const { writes, base, syncedUpTo, lastSequence, end, ...scan } = scanSegments(live);
  const findings = [...scan.findings];
  const records: RecoveredRecord[] = [];
  const segmentOf = new Map<RecoveredRecord, number>();
  let next = base === null ? (writes[0]?.head.sequence ?? 1) : base + 1;
  for (const [index, write] of writes.entries()) {
    const { head, segment } = write;
    if (head.sequence < next) {
      findings.push({ kind: 'segment-lost', segment });
      continue;
    }
    findings.push(...reportMissingRange(next, head.sequence - 1, syncedUpTo));
    if (head.sequence > next && head.sequence - 1 > syncedUpTo) {
      findings.push(...reportHole(Math.max(next, syncedUpTo + 1), writes.slice(index)));
      return { records, segmentOf, findings, lastSequence, end };
    }
    if (firstMissingUnsynced(write, syncedUpTo) !== null) {
      const { unreadableAt } = write;
      findings.push(
        unreadableAt === null
          ? { kind: 'torn', segment, sector: head.start }
          : { kind: 'end-lost', segment, sector: unreadableAt },
      );
      findings.push(...reportHole(head.sequence, writes.slice(index + 1)));
      return { records, segmentOf, findings, lastSequence, end };
    }
    for (const entry of write.records) {
      if (entry === null) continue;
      records.push(entry.record);
      segmentOf.set(entry.record, segment);
    }
    findings.push(...reportDamage(write, syncedUpTo), ...reportMissingRecords(write));
    next = lastSequenceOf(write) + 1;
  }
  findings.push(...reportMissingRange(next, syncedUpTo, syncedUpTo));
  if (scan.tail !== null) findings.push(scan.tail);
  return { records, segmentOf, findings, lastSequence, end };
}
