// Reads a file that may have unreadable sectors. On Linux (`filemap_read`), a read that reaches a
// bad page after good pages returns a short count without an error. Only a read that starts at the
// bad page fails. A short count therefore does not mean end of file. This module performs no I/O:
// it yields read requests, which the caller runs on a real or simulated file.

import type { DirectoryRules } from '../protocol/directory-rules.ts';
import type { Sectors } from './sectors.ts';
import { SECTOR, sectorsFor } from './sectors.ts';

/** A request to fill `into` from the file offset `position`. The read may fill only a prefix. */
export interface ReadRequest {
  readonly into: Uint8Array;
  readonly position: number;
}

/**
 * A generator that yields read requests and receives each byte count, or null after a device error.
 */
type ReadGenerator<Result> = Generator<ReadRequest, Result, number | null>;

/** The size of one read: 1 MiB. */
const READ_BYTES = 1 << 20;

/** Reads a range of a file, falling back to one sector at a time after an error. */
function* readRange(
  { into: part, position }: ReadRequest,
  unreadable: Set<number>,
  rules: DirectoryRules,
): ReadGenerator<void> {
  let at = 0;
  while (at < part.length) {
    const requested = part.length - at;
    const count = yield { into: part.subarray(at), position: position + at };
    if (count === null) break;
    if (count === 0) throw new Error('the file was truncated while it was being read');
    at += count < requested ? rules.bytesRead(count, requested) : count;
  }
  if (at >= part.length) return;
  // Discard any bytes that the failed read left in the buffer.
  if (part.length <= SECTOR) {
    unreadable.add(Math.floor(position / SECTOR));
    part.fill(0);
    return;
  }
  for (let next = Math.floor(at / SECTOR) * SECTOR; next < part.length; next += SECTOR) {
    const into = part.subarray(next, next + SECTOR);
    yield* readRange({ into, position: position + next }, unreadable, rules);
  }
}

/** Reads a file of `size` bytes. A partial last sector is padded with zeros. */
export function* generateSectorReads(size: number, rules: DirectoryRules): ReadGenerator<Sectors> {
  const bytes = new Uint8Array(sectorsFor(size) * SECTOR);
  const unreadable = new Set<number>();
  for (let position = 0; position < size; position += READ_BYTES) {
    const into = bytes.subarray(position, Math.min(position + READ_BYTES, size));
    yield* readRange({ into, position }, unreadable, rules);
  }
  return { bytes, unreadable };
}
