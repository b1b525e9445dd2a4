// The on-disk layout of one log write: the records, followed by their identifiers in separate
// sectors. The records come first so that a torn write, of which only a prefix reaches the disk,
// never leaves an identifier without its record.

import { assert } from '../../base/assert.ts';
import type { Writer } from '../../base/bytes.ts';
import { newWriter, writeU32, writeU8, writeWide } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { encodeRecord } from '../protocol/codec/record.ts';
import type { Format } from '../protocol/configuration.ts';
import type { RecoveredRecord } from '../protocol/record.ts';
import { IDENTIFIER_BYTES, writeIdentifier } from './identifier.ts';
import { SECTOR, padToSector, putU32, sectorsFor, u32At, wideAt } from './sectors.ts';

/** The magic numbers of a write's body ("LLwb") and of an identifier sector ("LLwi"). */
export const BODY_MAGIC = 0x62774c4c;
export const IDENTIFIERS_MAGIC = 0x69774c4c;

export const WRITE_HEADER_BYTES = 44;
/**
 * The size of the frame header before each record: checksum, length, sequence number and frame
 * type.
 */
export const FRAME_BYTES = 17;
export const IDENTIFIERS_PER_SECTOR = Math.floor((SECTOR - WRITE_HEADER_BYTES) / IDENTIFIER_BYTES);

/**
 * A frame holds either a complete record or, if the record's command was lost to earlier
 * corruption, only its summary (identifier).
 */
export const FRAME_TYPE = { lost: 0, record: 1 } as const;

/**
 * Identifies a segment. The checksum salt is secret, so that a client's value cannot be mistaken
 * for a valid write.
 */
export interface SegmentRef {
  readonly id: number;
  readonly salt: number;
}

/** The header at the start of a write's body and of each of its identifier sectors. */
export interface WriteHeader {
  /** First sector of the write in its segment. */
  readonly start: number;
  /** The length of the body in bytes, excluding padding. */
  readonly bodyBytes: number;
  /** The number of records, at least 1. */
  readonly count: number;
  /** The sequence number of the first record. */
  readonly sequence: number;
  /** All records up to this sequence number were known to be synced at the time of this write. */
  readonly syncedUpTo: number;
}

/** A batch of records to write together. */
export interface WriteBatch {
  readonly records: readonly RecoveredRecord[];
  readonly sequence: number;
  readonly syncedUpTo: number;
  readonly format: Format;
}

export const bodySectors = ({ bodyBytes }: WriteHeader): number => sectorsFor(bodyBytes);
export const totalSectors = (head: WriteHeader): number =>
  bodySectors(head) + Math.ceil(head.count / IDENTIFIERS_PER_SECTOR);

function writeFrame(
  writer: Writer,
  record: RecoveredRecord,
  sequence: number,
  { salt }: SegmentRef,
  format: Format,
): void {
  const at = writer.length;
  writeU32(writer, 0);
  writeU32(writer, 0);
  writeWide(writer, sequence);
  writeU8(writer, record.kind === 'lost-acceptance' ? FRAME_TYPE.lost : FRAME_TYPE.record);
  if (record.kind === 'lost-acceptance') writeIdentifier(writer, record, 0);
  else encodeRecord(writer, record, format);
  putU32(writer.bytes, at + 4, writer.length - at - FRAME_BYTES);
  putU32(writer.bytes, at, crc32c(writer.bytes, at + 4, writer.length, salt));
}

/** Writes a header with a zero in place of the leading checksum, which the caller fills in. */
function writeHeader(
  writer: Writer,
  magic: number,
  segment: SegmentRef,
  head: WriteHeader,
  index: number,
): void {
  writeU32(writer, 0);
  writeU32(writer, magic);
  writeU32(writer, segment.id);
  writeU32(writer, head.start);
  writeU32(writer, head.bodyBytes);
  writeU32(writer, head.count);
  writeWide(writer, head.sequence);
  writeWide(writer, head.syncedUpTo);
  writeU32(writer, index);
}

function writeIdentifiers(
  writer: Writer,
  segment: SegmentRef,
  head: WriteHeader,
  records: readonly RecoveredRecord[],
  offsets: readonly number[],
): void {
  for (let index = 0; index < records.length; index += IDENTIFIERS_PER_SECTOR) {
    const at = writer.length;
    writeHeader(writer, IDENTIFIERS_MAGIC, segment, head, index);
    for (const [position, record] of records
      .slice(index, index + IDENTIFIERS_PER_SECTOR)
      .entries()) {
      writeIdentifier(writer, record, offsets[index + position] ?? 0);
    }
    padToSector(writer);
    putU32(writer.bytes, at, crc32c(writer.bytes, at + 4, writer.length, segment.salt));
  }
}

/** A write that is being assembled one record at a time. */
export interface OpenWrite {
  readonly writer: Writer;
  /** The offset in `writer` at which the write starts. */
  readonly from: number;
  readonly segment: SegmentRef;
  /** The write's first sector in its segment. */
  readonly start: number;
  /** The sequence number of the first record. */
  readonly sequence: number;
  readonly records: RecoveredRecord[];
  readonly offsets: number[];
}

/** Starts a write that will be stored at sector `start` of its segment. */
export function beginWrite(
  writer: Writer,
  { id, salt }: SegmentRef,
  start: number,
  sequence: number,
): OpenWrite {
  // Normalize to small integers and one object shape. Otherwise V8 deoptimizes the write path when
  // the segment changes.
  const segment = { id: id | 0, salt: salt | 0 };
  const from = writer.length;
  const head = { start, bodyBytes: 0, count: 0, sequence, syncedUpTo: 0 };
  writeHeader(writer, BODY_MAGIC, segment, head, 0);
  return { writer, from, segment, start, sequence, records: [], offsets: [] };
}

export function addRecord(write: OpenWrite, record: RecoveredRecord, format: Format): void {
  const { writer, from, segment, sequence, records, offsets } = write;
  offsets.push(writer.length - from);
  writeFrame(writer, record, sequence + records.length, segment, format);
  records.push(record);
}

/**
 * Finishes a write by filling in its header and appending the identifiers. The writer ends on a
 * sector boundary.
 */
export function endWrite(write: OpenWrite, syncedUpTo: number): void {
  const { writer, from, segment, start, sequence, records, offsets } = write;
  assert(records.length > 0, 'a write must have at least one record');
  const end = writer.length;
  const head = { start, bodyBytes: end - from, count: records.length, sequence, syncedUpTo };
  writer.length = from;
  writeHeader(writer, BODY_MAGIC, segment, head, 0);
  writer.length = end;
  putU32(
    writer.bytes,
    from,
    crc32c(writer.bytes, from + 4, from + WRITE_HEADER_BYTES, segment.salt),
  );
  padToSector(writer);
  writeIdentifiers(writer, segment, head, records, offsets);
}

/**
 * Appends a write that will be stored at sector `start` of its segment. The writer ends on a sector
 * boundary.
 */
export function encodeWrite(
  writer: Writer,
  segment: SegmentRef,
  start: number,
  { records, sequence, syncedUpTo, format }: WriteBatch,
): void {
  const write = beginWrite(writer, segment, start, sequence);
  for (const record of records) addRecord(write, record, format);
  endWrite(write, syncedUpTo);
}

/**
 * Resets `writer` and encodes one write. The result shares the writer's buffer and is valid only
 * until the writer is reused.
 */
export function encodeWriteToBytes(
  segment: SegmentRef,
  start: number,
  batch: WriteBatch,
  writer = newWriter(),
): Uint8Array {
  writer.length = 0;
  encodeWrite(writer, segment, start, batch);
  return writer.bytes.subarray(0, writer.length);
}

function isPlausibleHeader(head: WriteHeader, sectors: number): boolean {
  return (
    head.count > 0 &&
    head.sequence > 0 &&
    head.bodyBytes >= WRITE_HEADER_BYTES + head.count * FRAME_BYTES &&
    Number.isSafeInteger(head.sequence + head.count) &&
    head.syncedUpTo < head.sequence &&
    head.start + totalSectors(head) <= sectors
  );
}

/**
 * Reads the header in a sector, or returns null if it has no valid header. `index` is the index of
 * the sector's first identifier, or null for a write's body.
 */
export function readWriteHeader(
  bytes: Uint8Array,
  sector: number,
  segment: SegmentRef,
): { readonly head: WriteHeader; readonly index: number | null } | null {
  const at = sector * SECTOR;
  const magic = u32At(bytes, at + 4);
  const isBody = magic === BODY_MAGIC;
  if (!isBody && magic !== IDENTIFIERS_MAGIC) return null;
  const end = isBody ? at + WRITE_HEADER_BYTES : at + SECTOR;
  if (crc32c(bytes, at + 4, end, segment.salt) !== u32At(bytes, at)) return null;
  const head = {
    start: u32At(bytes, at + 12),
    bodyBytes: u32At(bytes, at + 16),
    count: u32At(bytes, at + 20),
    sequence: wideAt(bytes, at + 24),
    syncedUpTo: wideAt(bytes, at + 32),
  };
  const index = u32At(bytes, at + 40);
  if (u32At(bytes, at + 8) !== segment.id) return null;
  if (!isPlausibleHeader(head, Math.floor(bytes.length / SECTOR))) return null;
  if (isBody) return head.start === sector ? { head, index: null } : null;
  const expectedSector = head.start + bodySectors(head) + index / IDENTIFIERS_PER_SECTOR;
  return index < head.count && expectedSector === sector ? { head, index } : null;
}
