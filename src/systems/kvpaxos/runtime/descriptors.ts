// Keeps client connections from using the file descriptors that storage and peers need.

import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';

/** Covers four connections for each of eight peers, the metrics server and the data files. */
const RESERVED_DESCRIPTORS = 64;

export const isOutOfDescriptors = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'EMFILE' || error.code === 'ENFILE');

/**
 * Returns whether the reserve is still free. Node cannot read the limit or the number of open
 * descriptors on every platform, so this function opens the reserve and closes it again.
 */
export function hasSpareDescriptors(): boolean {
  const opened: number[] = [];
  try {
    while (opened.length < RESERVED_DESCRIPTORS) opened.push(openSync(devNull, 'r'));
    return true;
  } catch (error) {
    return !isOutOfDescriptors(error);
  } finally {
    for (const fd of opened) closeSync(fd);
  }
}
