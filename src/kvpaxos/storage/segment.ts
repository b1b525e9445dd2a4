// A segment is one file of the log, filled with zeros at creation. Its first two sectors each hold
// a copy of the header, and the writes follow without gaps.

import type { Writer } from '../../base/bytes.ts';
import { writeU32, writeWide } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import type { RecoveryFinding } from './finding.ts';
import { expectVersion, LAYOUT_VERSION } from './version.ts';
import type { Sectors } from './sectors.ts';
import { padToSector, putU32, SECTOR, u32At, wideAt } from './sectors.ts';
import type { SegmentRef } from './write.ts';

/** The ASCII bytes "LLsg", little-endian. */
const MAGIC = 0x67734c4c;

/**
 * The number of header copies. Each takes one sector, so this is also the sector of the first
 * write.
 */
export const HEADER_COPIES = 2;

export interface SegmentHeader extends SegmentRef {
  /**
   * The sequence number that precedes the segment's first record. All records up to it are synced.
   */
  readonly base: number;
  /** Whether this is the first segment of the log. */
  readonly isFirst: boolean;
  /** The file size in sectors, or 0 if it was not recorded. */
  readonly sectors: number;
}

/** Appends both copies of the header to `writer`. */
export function encodeSegmentHeader(writer: Writer, header: SegmentHeader): void {
  for (let copy = 0; copy < HEADER_COPIES; copy++) {
    const at = writer.length;
    writeU32(writer, 0);
    writeU32(writer, MAGIC);
    writeU32(writer, LAYOUT_VERSION);
    writeU32(writer, header.id);
    writeU32(writer, header.salt);
    writeWide(writer, header.base);
    writeU32(writer, header.isFirst ? 1 : 0);
    writeU32(writer, header.sectors);
    padToSector(writer);
    putU32(writer.bytes, at, crc32c(writer.bytes, at + 4, at + SECTOR));
  }
}

function readCopy(bytes: Uint8Array, at: number, id: number): SegmentHeader | null {
  if (at + SECTOR > bytes.length || u32At(bytes, at + 4) !== MAGIC) return null;
  if (crc32c(bytes, at + 4, at + SECTOR) !== u32At(bytes, at)) return null;
  expectVersion(u32At(bytes, at + 8));
  const base = wideAt(bytes, at + 20);
  if (u32At(bytes, at + 12) !== id || !Number.isSafeInteger(base)) return null;
  const isFirst = u32At(bytes, at + 28) === 1;
  return { id, salt: u32At(bytes, at + 16), base, isFirst, sectors: u32At(bytes, at + 32) };
}

/**
 * Reads the header of segment `id` from an intact copy. Returns null if both copies are damaged.
 */
export function readSegmentHeader(
  { bytes }: Sectors,
  id: number,
): { readonly header: SegmentHeader; readonly findings: readonly RecoveryFinding[] } | null {
  const copies = [readCopy(bytes, 0, id), readCopy(bytes, SECTOR, id)];
  const header = copies.find((copy) => copy !== null);
  if (header === undefined || header === null) return null;
  const findings = copies.flatMap((copy, index): RecoveryFinding[] =>
    copy === null ? [{ kind: 'segment-copy', segment: id, copy: index }] : [],
  );
  return { header, findings };
}
