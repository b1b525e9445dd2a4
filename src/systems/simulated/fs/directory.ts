// Implements `fs.Dir`, whose native binding cannot be replaced.

import fs from 'node:fs';
import type { ErrorCode } from '../runtime/errors.ts';
import { argumentError, codedError, fileError, requireInteger } from '../runtime/errors.ts';

type Done = (error: unknown, result?: unknown) => void;

/** Lists the directory at once. POSIX leaves open whether later changes are visible. */
export function openDirectory(
  later: (action: () => unknown) => Promise<unknown>,
  path: fs.PathLike,
  options?: fs.OpenDirOptions | BufferEncoding,
): object {
  const { bufferSize = 1 } = Object(options) as fs.OpenDirOptions;
  requireInteger('options.bufferSize', bufferSize, 2 ** 32 - 1, 1);
  let entries: unknown[] | null;
  try {
    const settings = typeof options === 'string' ? { encoding: options } : options;
    entries = fs.readdirSync(path, { ...settings, withFileTypes: true });
  } catch (error) {
    const { code, errno } = error as NodeJS.ErrnoException;
    throw errno === undefined ? error : fileError(code as ErrorCode, 'opendir', String(path));
  }
  const take = (): unknown => {
    if (entries === null) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return entries.shift() ?? null;
  };
  const dispose = (): void => void (entries = null);
  const finish = (): void => {
    take();
    dispose();
  };
  let queue: Promise<unknown> = Promise.resolve();
  let pendingCalls = 0;
  const inOrder = (action: () => unknown) => (done?: Done) => {
    if (done !== undefined && typeof done !== 'function')
      throw argumentError('callback', 'function', done);
    const start = (): Promise<unknown> =>
      later(() => {
        pendingCalls--;
        return action();
      });
    pendingCalls++;
    queue = queue.then(start, start);
    return done === undefined ? queue : void queue.then((result) => done(null, result), done);
  };
  const atOnce = (action: () => unknown) => () => {
    if (pendingCalls === 0) return action();
    throw codedError(
      'ERR_DIR_CONCURRENT_OPERATION',
      'An asynchronous call on the directory is pending',
    );
  };
  const read = inOrder(take);
  const readSync = atOnce(take);
  const close = inOrder(finish);
  const closeSync = atOnce(finish);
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
