// Reads a file of which parts may be unreadable. A read that meets a bad page after good ones gives
// fewer bytes than were asked for, and no error: that comes only when it is asked for the bad page
// itself (Linux, `filemap_read`). So a short count is never the end before the end of the file.
// Without I/O: hosts/files performs the reads on a file, simulated-image.ts on bytes.

import type { FolderRules } from '../protocol/folder-rules.ts';
import type { Sectors } from './sectors.ts';
import { SECTOR, sectorsFor } from './sectors.ts';

/** A read into all of `into`, or a first part of it. */
export interface Read {
  readonly into: Uint8Array;
  readonly position: number;
}

/** Asks for reads, and is told of each how many bytes it gave; null where the device failed. */
type Reading<Result> = Generator<Read, Result, number | null>;

/** Bytes of one read; a whole file of 16 MiB is read in as many. */
const READ_BYTES = 1 << 20;

/** Reads a part of a file; sector by sector where it cannot be read at once. */
function* readPart(
  { into: part, position }: Read,
  unreadable: Set<number>,
  rules: FolderRules,
): Reading<void> {
  let at = 0;
  while (at < part.length) {
    const asked = part.length - at;
    const count = yield { into: part.subarray(at), position: position + at };
    if (count === null) break;
    if (count === 0) throw new Error('the file became shorter while it was read');
    at += count < asked ? rules.bytesRead(count, asked) : count;
  }
  if (at >= part.length) return;
  // What a failed read left there counts for nothing.
  if (part.length <= SECTOR) {
    unreadable.add(Math.floor(position / SECTOR));
    part.fill(0);
    return;
  }
  for (let next = Math.floor(at / SECTOR) * SECTOR; next < part.length; next += SECTOR) {
    const into = part.subarray(next, next + SECTOR);
    yield* readPart({ into, position: position + next }, unreadable, rules);
  }
}

/** Reads a file of this size. What it lacks of its last sector stands as zeros. */
export function* reading(size: number, rules: FolderRules): Reading<Sectors> {
  const bytes = new Uint8Array(sectorsFor(size) * SECTOR);
  const unreadable = new Set<number>();
  for (let position = 0; position < size; position += READ_BYTES) {
    const into = bytes.subarray(position, Math.min(position + READ_BYTES, size));
    yield* readPart({ into, position }, unreadable, rules);
  }
  return { bytes, unreadable };
}
