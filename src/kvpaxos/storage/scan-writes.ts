// Reads log writes back from a segment. Where possible, a damaged record is reconstructed from its
// identifier, a summary stored in another sector.

import { DecodeError } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { decodeRecord } from '../protocol/codec/record.ts';
import type { RecoveredRecord } from '../protocol/record.ts';
import { IDENTIFIER_BYTES, readIdentifier } from './identifier.ts';
import type { Identifier } from './identifier.ts';
import { SECTOR, isZero, u32At, wideAt } from './sectors.ts';
import { NewerDiskError } from './version.ts';
import type { SegmentRef, WriteHeader } from './write.ts';
import {
  BODY_MAGIC,
  FRAME_TYPE,
  FRAME_BYTES,
  WRITE_HEADER_BYTES,
  IDENTIFIERS_PER_SECTOR,
  bodySectors,
  readWriteHeader,
  totalSectors,
} from './write.ts';

export interface ScannedRecord {
  readonly record: RecoveredRecord;
  /** True if the record was damaged and has been reconstructed from its identifier. */
  readonly isFromIdentifier: boolean;
}

export interface ScannedWrite {
  readonly head: WriteHeader;
  /** The records in write order, with null where both the record and its identifier are damaged. */
  readonly records: readonly (ScannedRecord | null)[];
  /** The identifier sectors that are damaged. */
  readonly badSectors: readonly number[];
}

function sameHeader(left: WriteHeader, right: WriteHeader): boolean {
  return (
    left.start === right.start &&
    left.bodyBytes === right.bodyBytes &&
    left.count === right.count &&
    left.sequence === right.sequence &&
    left.syncedUpTo === right.syncedUpTo
  );
}

function readIdentifiers(
  bytes: Uint8Array,
  segment: SegmentRef,
  head: WriteHeader,
): { readonly identifiers: readonly Identifier[]; readonly badSectors: number[] } {
  const identifiers: Identifier[] = [];
  const badSectors: number[] = [];
  const end = head.start + totalSectors(head);
  for (let sector = head.start + bodySectors(head), index = 0; sector < end; sector++) {
    const found = readWriteHeader(bytes, sector, segment);
    const isValid = found !== null && found.index === index && sameHeader(found.head, head);
    if (!isValid) badSectors.push(sector);
    for (
      let position = 0;
      position < IDENTIFIERS_PER_SECTOR && index < head.count;
      position++, index++
    ) {
      const at = sector * SECTOR + WRITE_HEADER_BYTES + position * IDENTIFIER_BYTES;
      const identifier = isValid ? readIdentifier(bytes, at) : null;
      if (identifier !== null) identifiers[index] = identifier;
    }
  }
  return { identifiers, badSectors };
}

function decodeVerifiedRecord(bytes: Uint8Array): RecoveredRecord {
  try {
    return decodeRecord(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new NewerDiskError(
      `cannot decode a log record that a different kvpaxos version wrote: ${error.message}`,
    );
  }
}

interface Frame {
  readonly record: RecoveredRecord;
  /** The byte offset of the next frame. */
  readonly next: number;
}

/** Reads the record whose frame starts at `at`. Returns null if the frame is damaged. */
function readFrame(
  bytes: Uint8Array,
  at: number,
  end: number,
  sequence: number,
  salt: number,
): Frame | null {
  if (at + FRAME_BYTES > end) return null;
  const next = at + FRAME_BYTES + u32At(bytes, at + 4);
  if (next > end || wideAt(bytes, at + 8) !== sequence) return null;
  if (crc32c(bytes, at + 4, next, salt) !== u32At(bytes, at)) return null;
  const payload = at + FRAME_BYTES;
  if (bytes[at + 16] === FRAME_TYPE.record) {
    return { record: decodeVerifiedRecord(bytes.subarray(payload, next)), next };
  }
  const identifier = readIdentifier(bytes, payload);
  return identifier === null ? null : { record: identifier.record, next };
}

/** Reads the write that this header describes. Any of its sectors may be damaged. */
export function readWrite(bytes: Uint8Array, segment: SegmentRef, head: WriteHeader): ScannedWrite {
  const { identifiers, badSectors } = readIdentifiers(bytes, segment, head);
  const from = head.start * SECTOR;
  const end = from + head.bodyBytes;
  let next: number | null = from + WRITE_HEADER_BYTES;
  const records: (ScannedRecord | null)[] = [];
  for (let index = 0; index < head.count; index++) {
    const identifier = identifiers[index];
    const at: number | null = identifier === undefined ? next : from + identifier.offset;
    const frame: Frame | null =
      at === null ? null : readFrame(bytes, at, end, head.sequence + index, segment.salt);
    next = frame?.next ?? null;
    if (frame !== null) records.push({ record: frame.record, isFromIdentifier: false });
    else if (identifier === undefined) records.push(null);
    else records.push({ record: identifier.record, isFromIdentifier: true });
  }
  return { head, records, badSectors };
}

/** Reads the records of a write that is on its way to the disk. It verifies no checksum, so use it only for display. */
export function peekRecords(bytes: Uint8Array): RecoveredRecord[] {
  if (bytes.length < WRITE_HEADER_BYTES || u32At(bytes, 4) !== BODY_MAGIC) return [];
  const records: RecoveredRecord[] = [];
  for (let at = WRITE_HEADER_BYTES; at < u32At(bytes, 16);) {
    const next = at + FRAME_BYTES + u32At(bytes, at + 4);
    if (bytes[at + 16] === FRAME_TYPE.record)
      records.push(decodeRecord(bytes.subarray(at + FRAME_BYTES, next)));
    at = next;
  }
  return records;
}

export interface SegmentScan {
  readonly writes: readonly ScannedWrite[];
  /** The first sector after the last write. */
  readonly end: number;
  /**
   * The first non-empty sector after the last write, or null if the rest of the segment is empty.
   */
  readonly garbageAt: number | null;
}

export function isEmptySector(bytes: Uint8Array, sector: number): boolean {
  return isZero(bytes, sector * SECTOR, (sector + 1) * SECTOR);
}

/**
 * Returns all writes from sector `from` onward, in order. If a write's header is damaged, the scan
 * continues to the next valid header, which may be the copy in an identifier sector.
 */
export function scanWrites(bytes: Uint8Array, from: number, segment: SegmentRef): SegmentScan {
  const writes: ScannedWrite[] = [];
  const sectors = Math.floor(bytes.length / SECTOR);
  let end = from;
  let garbageAt: number | null = null;
  for (let sector = from; sector < sectors;) {
    const found = readWriteHeader(bytes, sector, segment);
    if (found !== null && found.head.start >= end) {
      writes.push(readWrite(bytes, segment, found.head));
      end = found.head.start + totalSectors(found.head);
      sector = end;
      garbageAt = null;
    } else {
      if (garbageAt === null && !isEmptySector(bytes, sector)) garbageAt = sector;
      sector++;
    }
  }
  return { writes, end, garbageAt };
}
