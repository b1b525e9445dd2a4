// Helpers for sectors and fixed-width fields, on which all disk structures are built. The protocol
// codec encodes strings and commands.

import { joinWide } from '../../base/bytes.ts';
import type { Writer } from '../../base/bytes.ts';

/** The sector size in bytes. A disk writes each sector atomically. */
export const SECTOR = 512;

/** The bytes of a file. Unreadable sectors are filled with zeros and listed in `unreadable`. */
export interface Sectors {
  readonly bytes: Uint8Array;
  /** The indexes of the unreadable sectors. */
  readonly unreadable: ReadonlySet<number>;
}

/** Wraps the bytes of a file that has no unreadable sectors. */
export function readableSectors(bytes: Uint8Array): Sectors {
  return { bytes, unreadable: new Set() };
}

/** Returns the number of sectors needed to hold `bytes` bytes. */
export function sectorsFor(bytes: number): number {
  return Math.ceil(bytes / SECTOR);
}

/**
 * Pads with zeros to the next sector boundary. It fills in bulk, because padding makes up most of a
 * small write.
 */
export function padToSector(writer: Writer): void {
  const { bytes, length } = writer;
  const end = sectorsFor(length) * SECTOR;
  if (end > bytes.length) {
    writer.bytes = new Uint8Array(Math.max(end, bytes.length * 2));
    writer.bytes.set(bytes.subarray(0, length));
  } else bytes.fill(0, length, end);
  writer.length = end;
}

/** Overwrites an unsigned 32-bit integer. */
export function putU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

/** Reads the unsigned 32-bit integer at `at`. Bytes past the end read as zero. */
export function u32At(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
  return (low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >>> 0;
}

/**
 * Reads a fixed-width integer written by `writeWide`. Corrupt data can exceed 53 bits, so validate
 * the result before using it.
 */
export function wideAt(bytes: Uint8Array, at: number): number {
  return joinWide(u32At(bytes, at), u32At(bytes, at + 4));
}

/** Returns whether all bytes in the range [from, to) are zero. */
export function isZero(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (bytes[at] !== 0) return false;
  return true;
}
