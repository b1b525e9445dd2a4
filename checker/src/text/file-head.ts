/** Reads the start of a file, so that a command can recognize its own output before replacing it. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';

const HEAD_BYTES = 16_384;

/**
 * Returns '' if writing to `path` would destroy nothing: the file is missing or empty, or is a
 * device, a pipe or a directory. Other file system errors propagate.
 */
export function headOfFile(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) return '';
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(HEAD_BYTES);
    return bytes.toString('utf8', 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}
