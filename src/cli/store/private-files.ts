// Writes the files that hold data or keys, and keeps them private to their owner.

import { randomBytes } from 'node:crypto';
import { existsSync, fchmodSync, fstatSync, mkdirSync } from 'node:fs';
import { realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { PRIVATE_DIRECTORY, PRIVATE_FILE } from '../../kvpaxos/runtime/files/modes.ts';
import { isWindows } from '../../platform/host.ts';
import { CliError } from '../../runner/errors.ts';
import { displayPath, fileError } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';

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

/** Creates a file and its missing parents. Throws CliError if the name is taken. */
export function createPrivateFile(io: Io, path: string, text: string): void {
  const file = resolve(io.cwd, path);
  makePrivateDirectory(io, dirname(file));
  try {
    writeFileSync(file, text, { flag: 'wx', mode: PRIVATE_FILE, flush: true });
  } catch (error) {
    const name = displayPath(io, file);
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw fileError('write', name, error);
    throw new CliError('file', `${name} already exists. Choose another name, or remove it`, name);
  }
}

/**
 * Gives existing files new texts, and follows symbolic links. `beforeSwitch` runs when all texts are
 * on disk. If that fails or is not reached, no file changes. Throws CliError.
 */
export function replacePrivateFiles(
  io: Io,
  texts: ReadonlyMap<string, string>,
  beforeSwitch: () => void,
): void {
  const suffix = `.part-${randomBytes(6).toString('hex')}`;
  const files: string[] = [];
  const attempt = (path: string, step: () => void): void => {
    try {
      step();
    } catch (error) {
      throw error instanceof CliError ? error : fileError('write', path, error);
    }
  };
  try {
    for (const [path, text] of texts) {
      attempt(path, () => {
        const file = realpathSync(resolve(io.cwd, path));
        files.push(file);
        createPrivateFile(io, file + suffix, text);
      });
    }
    beforeSwitch();
    for (const file of files) attempt(displayPath(io, file), () => renameSync(file + suffix, file));
  } finally {
    for (const file of files) rmSync(file + suffix, { force: true });
  }
}

/** The permissions of the group and of other users. */
const SHARED_BITS = 0o077;

/** Makes stdout private if it is a file. Throws CliError if other users could still read it. */
export function protectOutputFile({ stdout: { fd } }: Io): void {
  if (fd === undefined || isWindows) return;
  const stats = fstatSync(fd);
  if (!stats.isFile() || (stats.mode & SHARED_BITS) === 0) return;
  try {
    fchmodSync(fd, PRIVATE_FILE);
  } catch (error) {
    const { message } = fileError('restrict access to', 'the output file', error);
    const advice = 'Write to a file of your own, or pipe the output through cat to share it';
    throw new CliError('file', `${message}. ${advice}`);
  }
}
