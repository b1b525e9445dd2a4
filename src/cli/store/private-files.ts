// Keeps the backups and exports that commands write private to their owner.

import type { Stats } from 'node:fs';
import { existsSync, fchmodSync, fstatSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { PRIVATE_DIRECTORY, PRIVATE_FILE } from '../../kvpaxos/runtime/files/modes.ts';
import { displayPath, fileError } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';

/** Creates a directory and its missing parents. Throws CliError. */
export function makePrivateDirectory(io: Io, dir: string): void {
  const parent = dirname(dir);
  if (parent !== dir && !existsSync(parent)) makePrivateDirectory(io, parent);
  try {
    mkdirSync(dir, PRIVATE_DIRECTORY);
  } catch (error) {
    // Another process may have created the same parent.
    if (!existsSync(dir)) throw fileError('create directory', displayPath(io, dir), error);
  }
}

/** A file system may read its clock separately for each timestamp of a new file. */
const CREATION_MS_MAX = 20;

/**
 * Returns whether nothing has written or truncated the file since its creation. Every empty file
 * counts as new on a file system without creation times.
 */
function isNewFile(stats: Stats): boolean {
  if (!stats.isFile() || stats.size > 0) return false;
  return stats.birthtimeMs === 0 || stats.mtimeMs - stats.birthtimeMs <= CREATION_MS_MAX;
}

/** Makes stdout private if it is a file that the shell has just created for this command. */
export function protectNewOutputFile(io: Io): void {
  const { fd } = io.stdout;
  if (fd === undefined) return;
  try {
    if (isNewFile(fstatSync(fd))) fchmodSync(fd, PRIVATE_FILE);
  } catch (error) {
    const { message } = fileError('restrict access to', 'the output file', error);
    printStderr(io, `warning: ${message}. Other users may be able to read it`);
  }
}
