// The log out of its segments: what is there, what was lost, and where it ends. The end is where
// unsynced writes begin to be missing; what was synced and is missing is doubt, never the end.
// Called by recovery.

import type { RecoveredRecord } from '../protocol/record.ts';
import type { Finding } from './finding.ts';
import type { FoundWrite, FoundWrites } from './found-write.ts';
import { findWrites, isEmpty } from './found-write.ts';
import type { Sectors } from './sectors.ts';
import type { SegmentHeader } from './segment.ts';
import { HEADER_COPIES, readSegmentHeader } from './segment.ts';
import { writeSectors } from './write.ts';

/** A write, and the segment it stands in. */
interface Placed extends FoundWrite {
  readonly segment: number;
  /** First of its sectors that could not be read; null if all could. */
  readonly unreadableAt: number | null;
}

/** What stands in the live segments, before anything is concluded. */
interface Material {
  readonly writes: readonly Placed[];
  readonly findings: readonly Finding[];
  /** Sequence of the record before the log's first; null if nothing says. */
  readonly base: number | null;
  /** The greatest sequence that anything claims to be synced. */
  readonly syncedUpTo: number;
  /** The greatest sequence that was ever given. */
  readonly lastSequence: number;
  /** What stands after the last write that can be read, if anything does. */
  readonly tail: Finding | null;
  readonly end: LogEnd | null;
}

/** The end of a log, in its last segment. */
export interface LogEnd {
  readonly segment: SegmentHeader;
  /** First sector of the last write: nothing after it says that it was synced. */
  readonly lastWrite: number;
  /** First sector that is empty. */
  readonly nextSector: number;
}

export interface FoundLog {
  readonly records: readonly RecoveredRecord[];
  readonly segmentOf: ReadonlyMap<RecoveredRecord, number>;
  readonly findings: readonly Finding[];
  readonly lastSequence: number;
  /** Null where the last segment cannot be read. */
  readonly end: LogEnd | null;
}

/** A live segment by its number; null if there is no such file. */
export interface LiveSegment {
  readonly id: number;
  readonly sectors: Sectors | null;
}

const lastOf = ({ head }: FoundWrite): number => head.sequence + head.count - 1;

function greatest(numbers: readonly number[], least: number): number {
  return numbers.reduce((max, number) => Math.max(max, number), least);
}

/** The first unreadable sector from `from` to before `to`; null if there is none. */
function unreadableIn({ unreadable }: Sectors, from: number, to: number): number | null {
  for (let sector = from; unreadable.size > 0 && sector < to; sector++) {
    if (unreadable.has(sector)) return sector;
  }
  return null;
}

/**
 * What stands after the last write of a segment. A write has two sectors at least: where the first
 * cannot be read and the second is empty, there was none.
 */
function tailOf(segment: number, sectors: Sectors, found: FoundWrites): Finding | null {
  const { bytes, unreadable } = sectors;
  const { end, garbageAt } = found;
  const isLost = (sector: number): boolean => unreadable.has(sector);
  if (isLost(end) && (isLost(end + 1) || !isEmpty(bytes, end + 1))) {
    return { kind: 'end-lost', segment, sector: end };
  }
  if (garbageAt !== null) return { kind: 'torn', segment, sector: garbageAt };
  const behind = [...unreadable].filter((sector) => sector >= end);
  const [sector] = behind;
  return sector === undefined
    ? null
    : { kind: 'unreadable', segment, sector, count: behind.length };
}

function gather(live: readonly LiveSegment[]): Material {
  const writes: Placed[] = [];
  const findings: Finding[] = [];
  const bases: number[] = [];
  let tail: Finding | null = null;
  let end: LogEnd | null = null;
  let base: number | null = null;
  for (const [nth, { id, sectors }] of live.entries()) {
    const read = sectors === null ? null : readSegmentHeader(sectors, id);
    if (sectors === null || read === null) {
      findings.push({ kind: 'segment-lost', segment: id });
      end = null;
      continue;
    }
    const { header } = read;
    if (nth === 0) base = header.base;
    bases.push(header.base);
    findings.push(...read.findings);
    const found = findWrites(sectors.bytes, HEADER_COPIES, header);
    for (const write of found.writes) {
      const { start } = write.head;
      const unreadableAt = unreadableIn(sectors, start, start + writeSectors(write.head));
      writes.push({ ...write, segment: id, unreadableAt });
    }
    tail = tailOf(id, sectors, found);
    const lastWrite = found.writes.at(-1)?.head.start ?? found.end;
    end = { segment: header, lastWrite, nextSector: found.end };
  }
  const claims = writes.map(({ head }) => head.syncedUpTo);
  const syncedUpTo = greatest(bases, greatest(claims, 0));
  const lastSequence = greatest(writes.map(lastOf), syncedUpTo);
  return { writes, findings, base, syncedUpTo, lastSequence, tail, end };
}

/** What is worth telling of a write that counts. */
function aboutWrite(write: Placed, syncedUpTo: number): Finding[] {
  const { head, segment, records, badSectors } = write;
  const findings: Finding[] = [];
  for (const [nth, found] of records.entries()) {
    if (found?.isFromIdentifier !== true) continue;
    const { record } = found;
    const sequence = head.sequence + nth;
    if (record.kind === 'lost-acceptance') findings.push({ kind: 'lost', sequence, record });
    else findings.push({ kind: 'restored', sequence, record });
  }
  const isSynced = lastOf(write) <= syncedUpTo;
  for (const sector of badSectors) {
    findings.push({ kind: isSynced ? 'identifiers' : 'half-written', segment, sector });
  }
  return findings;
}

/** The first record of a write that was not synced and is not there; null if there is none. */
function firstUnsynced({ head, records }: FoundWrite, syncedUpTo: number): number | null {
  const nth = records.findIndex((found, at) => found === null && head.sequence + at > syncedUpTo);
  return nth === -1 ? null : head.sequence + nth;
}

/** The records from `from` to `to` are not there; up to `syncedUpTo` they should be. */
function missing(from: number, to: number, syncedUpTo: number): Finding[] {
  const last = Math.min(to, syncedUpTo);
  return from <= last ? [{ kind: 'missing', from, to: last }] : [];
}

function missingIn({ head, records }: FoundWrite): Finding[] {
  const findings: Finding[] = [];
  for (const [nth, found] of records.entries()) {
    const sequence = head.sequence + nth;
    if (found === null) findings.push({ kind: 'missing', from: sequence, to: sequence });
  }
  return findings;
}

/** The unsynced write `sequence` begins is not there as a whole; what overtook it goes with it. */
function hole(sequence: number, after: readonly FoundWrite[]): Finding[] {
  const dropped = after.reduce((sum, { head }) => sum + head.count, 0);
  return dropped === 0 ? [] : [{ kind: 'hole', sequence, dropped }];
}

/** Reads the log out of the live segments, in order. */
export function readLog(live: readonly LiveSegment[]): FoundLog {
  const { writes, base, syncedUpTo, lastSequence, end, ...material } = gather(live);
  const findings = [...material.findings];
  const records: RecoveredRecord[] = [];
  const segmentOf = new Map<RecoveredRecord, number>();
  let next = base === null ? (writes[0]?.head.sequence ?? 1) : base + 1;
  for (const [nth, write] of writes.entries()) {
    const { head, segment } = write;
    if (head.sequence < next) {
      findings.push({ kind: 'segment-lost', segment });
      continue;
    }
    findings.push(...missing(next, head.sequence - 1, syncedUpTo));
    if (head.sequence > next && head.sequence - 1 > syncedUpTo) {
      findings.push(...hole(Math.max(next, syncedUpTo + 1), writes.slice(nth)));
      return { records, segmentOf, findings, lastSequence, end };
    }
    if (firstUnsynced(write, syncedUpTo) !== null) {
      const { unreadableAt } = write;
      findings.push(
        unreadableAt === null
          ? { kind: 'torn', segment, sector: head.start }
          : { kind: 'end-lost', segment, sector: unreadableAt },
      );
      findings.push(...hole(head.sequence, writes.slice(nth + 1)));
      return { records, segmentOf, findings, lastSequence, end };
    }
    for (const found of write.records) {
      if (found === null) continue;
      records.push(found.record);
      segmentOf.set(found.record, segment);
    }
    findings.push(...aboutWrite(write, syncedUpTo), ...missingIn(write));
    next = lastOf(write) + 1;
  }
  findings.push(...missing(next, syncedUpTo, syncedUpTo));
  if (material.tail !== null) findings.push(material.tail);
  return { records, segmentOf, findings, lastSequence, end };
}
