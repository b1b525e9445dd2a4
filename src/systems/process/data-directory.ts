// Inspects and empties a node's data directory. The directory may be a symbolic link, and a
// simulated power failure may have removed it.

import { closeSync, existsSync, fsyncSync, openSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isWindows } from '../../platform/host.ts';

export const hasFiles = (dir: string): boolean => existsSync(dir) && readdirSync(dir).length > 0;

/** Deletes the contents durably, so that a later power cut cannot restore them. */
export function wipe(dir: string): void {
  if (!hasFiles(dir)) return;
  for (const name of readdirSync(dir)) rmSync(join(dir, name), { recursive: true, force: true });
  const descriptor = openSync(dir, 'r');
  try {
    fsyncSync(descriptor);
  } catch (error) {
    // A real directory of Windows refuses this call, and gets no power cuts.
    if (!isWindows) throw error;
  } finally {
    closeSync(descriptor);
  }
}
