// Reads an entire file, tolerating unreadable sectors. The storage layer decides which ranges to
// read.

import { CORRECT_DIRECTORY_RULES } from '../../protocol/directory-rules.ts';
import { generateSectorReads } from '../../storage/read-sectors.ts';
import type { FileContents } from './layer.ts';

/** Reads up to `into.length` bytes at `position` and returns the number of bytes read. */
export type ReadAt = (into: Uint8Array, position: number) => Promise<number>;

const isIoError = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'EIO';

/** Reads a file of `size` bytes. A partial last sector is padded with zeros. */
export async function readWholeFile(size: number, readAt: ReadAt): Promise<FileContents> {
  const reads = generateSectorReads(size, CORRECT_DIRECTORY_RULES);
  let next = reads.next();
  while (next.done !== true) {
    let count: number | null = null;
    try {
      count = await readAt(next.value.into, next.value.position);
    } catch (error) {
      if (!isIoError(error)) throw error;
    }
    next = reads.next(count);
  }
  return next.value;
}
