// Keeps client connections from using the file descriptors that storage, peers and operators need.

import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';

/** Covers four connections for each of eight peers, the metrics server and the data files. */
const RESERVED_DESCRIPTORS = 64;
/** A command such as `kvpaxos status` needs two connections. */
const OPERATOR_DESCRIPTORS = 16;

export const isOutOfDescriptors = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && (error.code === 'EMFILE' || error.code === 'ENFILE');

/**
 * Returns whose connections the free descriptors allow. Node cannot read the limit or the number of
 * open descriptors on every platform, so this function opens the reserves and closes them again.
 */
export function descriptorRoom(): 'everyone' | 'operators' | 'nobody' {
  const opened: number[] = [];
  try {
    while (opened.length < RESERVED_DESCRIPTORS + OPERATOR_DESCRIPTORS)
      opened.push(openSync(devNull, 'r'));
    return 'everyone';
  } catch (error) {
    if (!isOutOfDescriptors(error)) return 'everyone';
    return opened.length < RESERVED_DESCRIPTORS ? 'nobody' : 'operators';
  } finally {
    for (const fd of opened) closeSync(fd);
  }
}
