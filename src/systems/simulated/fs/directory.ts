// Implements `fs.Dir`, whose native binding cannot be replaced.

import fs from 'node:fs';
import type { ErrorCode } from '../runtime/errors.ts';
import { codedError, fileError } from '../runtime/errors.ts';

type Done = (error: unknown, result?: unknown) => void;

/** Lists the directory at once. POSIX leaves open whether later changes are visible. */
export function openDirectory(
  later: (action: () => unknown) => Promise<unknown>,
  path: fs.PathLike,
  options?: fs.OpenDirOptions | BufferEncoding,
): object {
  let entries: unknown[] | null;
  try {
    const settings = typeof options === 'string' ? { encoding: options } : options;
    entries = fs.readdirSync(path, { ...settings, withFileTypes: true });
  } catch (error) {
    const { code, errno } = error as NodeJS.ErrnoException;
    throw errno === undefined ? error : fileError(code as ErrorCode, 'opendir', String(path));
  }
  const readSync = (): unknown => {
    if (entries === null) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return entries.shift() ?? null;
  };
  const dispose = (): void => void (entries = null);
  const closeSync = (): void => {
    readSync();
    dispose();
  };
  let queue: Promise<unknown> = Promise.resolve();
  const inOrder = (action: () => unknown) => (done?: Done) => {
    const start = (): Promise<unknown> => later(action);
    queue = queue.then(start, start);
    return done === undefined ? queue : void queue.then((result) => done(null, result), done);
  };
  const read = inOrder(readSync);
  const close = inOrder(closeSync);
  async function* iterate(): AsyncGenerator {
    try {
      for (let entry = await read(); entry !== null; entry = await read()) yield entry;
    } finally {
      await close();
    }
  }
  const members = {
    ...{ path, read, readSync, close, closeSync, entries: iterate },
    [Symbol.asyncIterator]: iterate,
    [Symbol.dispose]: dispose,
    [Symbol.asyncDispose]: inOrder(dispose),
  };
  return Object.setPrototypeOf(members, fs.Dir.prototype) as object;
}
