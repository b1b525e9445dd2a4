// A Unix socket on which the holder of a directory lock listens. Any process on the same kernel
// that can access the directory can connect to check that the holder is alive. Unlike a process ID,
// this works across containers.

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { connect, createServer } from 'node:net';
import { join, resolve as resolvePath } from 'node:path';
import { hasProc, isWindows } from '../../../platform/host.ts';
import { HOLDER_SOCKET } from './names.ts';

/** The longest path that fits in a Unix socket address on macOS. Linux allows 107 bytes. */
const PATH_BYTES_MAX = 103;

/**
 * Calls `use` with a path that fits in a socket address. A long path is shortened through
 * `/proc/self/fd` or a symbolic link. Windows has named pipes instead, outside the file system.
 */
async function withShortPath<Result>(
  directory: string,
  name: string,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  if (isWindows) return use(`\\\\.\\pipe\\kvpaxos-${name}`);
  const path = join(directory, name);
  if (Buffer.byteLength(path) <= PATH_BYTES_MAX) return use(path);
  if (!hasProc) {
    const link = `/tmp/kvpaxos-${randomBytes(8).toString('hex')}`;
    fs.symlinkSync(resolvePath(directory), link);
    return use(join(link, name)).finally(() => fs.unlinkSync(link));
  }
  const fd = fs.openSync(directory, 'r');
  try {
    return await use(`/proc/self/fd/${String(fd)}/${name}`);
  } finally {
    fs.closeSync(fd);
  }
}

export interface HolderSocket {
  /** Name of the socket file, or null if the file system does not support sockets. */
  readonly name: string | null;
  readonly close: () => void;
}

/** Creates a socket in `directory` and listens until `close` is called or the process exits. */
export async function openHolderSocket(directory: string): Promise<HolderSocket> {
  const name = `holder-${randomBytes(4).toString('hex')}.socket`;
  const server = createServer((socket) => socket.destroy()).unref();
  const isListening = await withShortPath(
    directory,
    name,
    (path) =>
      new Promise<boolean>((resolve) => {
        server.once('error', () => resolve(false));
        server.listen(path, () => resolve(true));
      }),
  );
  const close = (): void => {
    server.close();
    fs.rmSync(join(directory, name), { force: true });
  };
  return { name: isListening ? name : null, close };
}

/** Whether a process is listening on the named socket. */
export async function isListening(directory: string, name: string): Promise<boolean> {
  if (!HOLDER_SOCKET.test(name)) return false;
  return withShortPath(
    directory,
    name,
    (path) =>
      new Promise((resolve) => {
        const socket = connect(path);
        const end = (isAlive: boolean) => (): void => {
          socket.destroy();
          resolve(isAlive);
        };
        socket.once('connect', end(true));
        // Only these two errors prove that the holder is dead. A paused holder accepts no
        // connections, which can cause other errors.
        socket.once('error', (error: NodeJS.ErrnoException) => {
          end(error.code !== 'ECONNREFUSED' && error.code !== 'ENOENT')();
        });
      }),
  );
}

/** Deletes the socket file left by a dead lock holder. */
export function removeSocket(directory: string, name: string): void {
  if (HOLDER_SOCKET.test(name)) fs.rmSync(join(directory, name), { force: true });
}
