// File helpers for commands. Paths are relative to the working directory, and errors name the path
// and the reason instead of a system call.

import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { bytesOfFile, TextError, decodeText } from 'linlab/porcupine/internal/text';
import { CliError } from './errors.ts';
import { EXIT } from './exit-codes.ts';
import type { Workspace } from './workspace.ts';

const REASONS: Partial<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  ENOTDIR: 'a component of the path is not a directory',
  EISDIR: 'it is a directory, not a file',
  EEXIST: 'a file with this name already exists',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the disk is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'disk quota exceeded',
  EMFILE: 'too many open files',
};

/** Error codes that indicate a disk or resource problem, as opposed to a bad path. */
const DISK_ERROR_CODES = new Set(['ENOSPC', 'EDQUOT', 'EIO', 'EMFILE']);

function codeOf(error: unknown): string {
  // Jest runs tests in another realm, where Node's errors are not instances of `Error`.
  const { code } = Object(error) as { readonly code?: unknown };
  return typeof code === 'string' ? code : '';
}

export function fileError(action: string, path: string, error: unknown): CliError {
  if (error instanceof TextError) return textError(path, error);
  const code = codeOf(error);
  const reason = REASONS[code] ?? (error instanceof Error ? error.message : String(error));
  const message = `cannot ${action} ${path}: ${reason}`;
  return DISK_ERROR_CODES.has(code)
    ? new CliError('disk', message, path, EXIT.internal)
    : new CliError('file', message, path);
}

/** Builds the error for a file that exists but is too large or is not valid text. */
function textError(path: string, { line, column, message }: TextError): CliError {
  const where = line === null ? path : `${path}:${String(line)}:${String(column)}`;
  return new CliError('file', `${where}: ${message}`, where);
}

/** Formats a path for display: relative to the working directory, with forward slashes. */
export function displayPath(io: Workspace, absolute: string): string {
  const path = relative(io.cwd, absolute);
  return path === '' ? '.' : path.split(sep).join('/');
}

/** Reads a text file, or standard input if `path` is `-`. Throws CliError. */
export async function readText(io: Workspace, path: string): Promise<string> {
  try {
    return decodeText(path === '-' ? await io.readStdin() : bytesOfFile(resolve(io.cwd, path)));
  } catch (error) {
    throw fileError('read', path === '-' ? 'standard input' : path, error);
  }
}

/**
 * Removes a file and ignores any failure, because the caller has a more important error to report.
 */
function discard(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    return;
  }
}

/**
 * Creates a directory and its parents. Node's recursive mkdir hangs if the parent cannot contain
 * new directories, as in /proc.
 */
export function makeFolders(absolute: string): void {
  try {
    mkdirSync(absolute);
  } catch (error) {
    const code = codeOf(error);
    if (code === 'EEXIST' && statSync(absolute).isDirectory()) return;
    const parent = dirname(absolute);
    if (code !== 'ENOENT' || parent === absolute || existsSync(parent)) throw error;
    makeFolders(parent);
    mkdirSync(absolute);
  }
}

/** Returns the temporary file through which `writeText` writes `path`. */
export const partialPathOf = (path: string): string => `${path}.linlab-part`;

function replaceFile(path: string, text: string, mode: number | undefined): void {
  const partial = partialPathOf(path);
  try {
    // A file that a killed process left behind would keep its own mode.
    discard(partial);
    writeFileSync(partial, text, { mode, flag: 'wx' });
    renameSync(partial, path);
  } catch (error) {
    discard(partial);
    throw error;
  }
}

/**
 * Writes a file atomically and creates its parent directories. Without `mode`, an existing file
 * gains no permissions. A symbolic link, a device or a pipe stays what it is. Throws CliError.
 */
export function writeText(io: Workspace, path: string, text: string, mode?: number): void {
  const absolute = resolve(io.cwd, path);
  try {
    makeFolders(dirname(absolute));
    const existing = statSync(absolute, { throwIfNoEntry: false });
    if (existing === undefined) replaceFile(absolute, text, mode);
    else if (existing.isFile())
      replaceFile(realpathSync(absolute), text, mode ?? existing.mode & 0o777);
    else writeFileSync(absolute, text);
  } catch (error) {
    throw fileError('write', displayPath(io, absolute), error);
  }
}

/**
 * Creates a directory and its parents. Call this before long-running work to detect a bad output
 * path early. Throws CliError.
 */
export function makeFolder(io: Workspace, path: string): void {
  try {
    makeFolders(resolve(io.cwd, path));
  } catch (error) {
    throw fileError('create directory', path, error);
  }
  try {
    accessSync(resolve(io.cwd, path), constants.W_OK);
  } catch (error) {
    throw fileError('write to', path, error);
  }
}

/**
 * Reduces text to letters, digits, dots and dashes, which are safe in every file system and shell.
 */
export function fileNameFor(text: string): string {
  return text.replace(/[^A-Za-z0-9.]+/g, '-').replace(/^[-.]+|-+$/g, '') || 'unnamed';
}

/** Returns a file name with a 1-based sequence prefix, such as `01-stale-read`. */
export function numberedName(text: string, index: number): string {
  return `${String(index + 1).padStart(2, '0')}-${fileNameFor(text)}`;
}

/** Returns the first of `STEM.json`, `STEM-2.json` and so on that `isFree` accepts. */
export function firstFreePath(stem: string, isFree: (path: string) => boolean): string {
  for (let number = 1; ; number++) {
    const path = `${stem}${number === 1 ? '' : `-${String(number)}`}.json`;
    if (isFree(path)) return path;
  }
}

/** Whether two paths resolve to the same existing file, following symbolic links. */
export function isSameFile(io: Workspace, left: string, right: string): boolean {
  try {
    return realpathSync(resolve(io.cwd, left)) === realpathSync(resolve(io.cwd, right));
  } catch {
    return false;
  }
}

/** Whether `path` is a directory. Throws CliError if the path does not exist. */
export function isFolder(io: Workspace, path: string): boolean {
  try {
    return statSync(resolve(io.cwd, path)).isDirectory();
  } catch (error) {
    throw fileError('read', path, error);
  }
}
