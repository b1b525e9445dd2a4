// Performs the reads that storage/reading.ts asks for on a file.

import { SOUND_FOLDER_RULES } from '../../protocol/folder-rules.ts';
import { reading } from '../../storage/reading.ts';
import type { ReadFile } from './layer.ts';

/** Reads into all of `into`, or a first part of it; how many bytes that were. */
export type ReadAt = (into: Uint8Array, position: number) => Promise<number>;

const isBadPage = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'EIO';

/** Reads a file of this size. What it lacks of its last sector stands as zeros. */
export async function readWhole(size: number, readAt: ReadAt): Promise<ReadFile> {
  const reads = reading(size, SOUND_FOLDER_RULES);
  let next = reads.next();
  while (next.done !== true) {
    let count: number | null = null;
    try {
      count = await readAt(next.value.into, next.value.position);
    } catch (error) {
      if (!isBadPage(error)) throw error;
    }
    next = reads.next(count);
  }
  return next.value;
}
