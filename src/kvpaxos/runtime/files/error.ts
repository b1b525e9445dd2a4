// Errors about a replica's data directory. Each message includes a remedy for the operator.

export type FilesErrorCode =
  /** The directory has never been formatted. */
  | 'not-formatted'
  /** The directory already contains replica data, which formatting would destroy. */
  | 'formatted'
  /** The directory belongs to another replica or another cluster. */
  | 'foreign'
  /** Another process is using the directory. */
  | 'locked'
  /** The data was written by a newer version of kvpaxos. */
  | 'newer-disk'
  /** A system call failed (`no-space` or `io`). `cause` contains the original error. */
  | 'no-space'
  | 'io';

export class FilesError extends Error {
  override readonly name = 'FilesError';
  readonly code: FilesErrorCode;
  /** The file or directory that caused the error. */
  readonly path: string;

  constructor(code: FilesErrorCode, path: string, message: string, cause?: unknown) {
    super(`${path}: ${message}`, { cause });
    this.code = code;
    this.path = path;
  }
}

/** Wraps an error in a `FilesError` that names the failed action and suggests a remedy. */
export function toFilesError(path: string, action: string, cause: unknown): FilesError {
  if (cause instanceof FilesError) return cause;
  const causeMessage = cause instanceof Error ? cause.message : String(cause);
  const code = cause instanceof Error && 'code' in cause ? cause.code : null;
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    const advice = 'free some disk space, then restart the replica';
    return new FilesError(
      'no-space',
      path,
      `${action}: no space left on the device; ${advice}`,
      cause,
    );
  }
  if (cause instanceof Error && code === 'newer-disk') {
    const advice = 'use the version of kvpaxos that wrote this directory';
    return new FilesError('newer-disk', path, `${action}: ${causeMessage}; ${advice}`, cause);
  }
  const advice = 'check the disk and the permissions, then restart the replica';
  return new FilesError('io', path, `${action}: ${causeMessage}; ${advice}`, cause);
}
