// Implements `FileLayer` with `node:fs`. It uses the callback API, which has less overhead than
// `FileHandle`, because every request waits for a write and a sync.

import * as fs from 'node:fs';
import { dirname, resolve, toNamespacedPath } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isLinux, isWindows } from '../../../platform/host.ts';
import { isOutOfDescriptors } from '../descriptors.ts';
import type { FileLayer, OpenFile, FileContents } from './layer.ts';
import { withSyncedWrites } from './layer.ts';
import { PRIVATE_DIRECTORY, PRIVATE_FILE } from './modes.ts';
import { readWholeFile } from './read-whole.ts';

type Callback<Result> = (error: NodeJS.ErrnoException | null, result: Result) => void;

function fromCallback<Result = void>(start: (done: Callback<Result>) => void): Promise<Result> {
  return new Promise((resolve, reject) => {
    start((error, result) => {
      if (error === null) resolve(result);
      else reject(error);
    });
  });
}

const codeOf = (error: unknown): unknown =>
  error instanceof Error && 'code' in error ? error.code : undefined;

function wrapFd(fd: number): OpenFile {
  return {
    async write(bytes, position) {
      for (let offset = 0; offset < bytes.length;) {
        const from = offset;
        offset += await fromCallback<number>((done) => {
          fs.write(fd, bytes, from, bytes.length - from, position + from, done);
        });
      }
    },
    datasync: () => fromCallback((done) => fs.fdatasync(fd, (error) => done(error))),
    close: () => fromCallback((done) => fs.close(fd, (error) => done(error ?? null))),
  };
}

async function readFile(fd: number): Promise<FileContents> {
  const { size } = await fromCallback<fs.Stats>((done) => {
    fs.fstat(fd, done);
  });
  return readWholeFile(size, (into, position) =>
    fromCallback((done) => {
      fs.read(fd, into, 0, into.length, position, done);
    }),
  );
}

const DESCRIPTOR_RETRY_MS = 10;

/**
 * Opens a file, and waits for a free descriptor if there is none. ZeroMQ accepts connections before
 * the replica can refuse them, so a burst of clients can briefly take all descriptors.
 */
async function openFd(path: string, flags: string | number): Promise<number> {
  for (;;) {
    try {
      return await fromCallback<number>((done) => fs.open(path, flags, PRIVATE_FILE, done));
    } catch (error) {
      if (!isOutOfDescriptors(error)) throw error;
      await setTimeout(DESCRIPTOR_RETRY_MS);
    }
  }
}

/**
 * Opens a file so that every write is synced. On Linux, `O_DSYNC` is equivalent to calling
 * fdatasync after each write (open(2)), and avoids a second call that a busy event loop could
 * delay. On other platforms the flag is weaker than Node's fdatasync, so writes are synced
 * explicitly.
 */
async function openSynced(path: string): Promise<OpenFile> {
  const { O_DSYNC, O_RDWR } = fs.constants;
  if (!isLinux) return withSyncedWrites(wrapFd(await openFd(path, 'r+')));
  return wrapFd(await openFd(path, O_RDWR | O_DSYNC));
}

async function withFd<Result>(
  path: string,
  use: (fd: number) => Promise<Result>,
  flags = 'r',
): Promise<Result> {
  const fd = await openFd(path, flags);
  try {
    return await use(fd);
  } finally {
    fs.closeSync(fd);
  }
}

/**
 * Windows syncs a directory only through a handle with write access, which it may refuse. The entries
 * then depend on the journal of NTFS, which the next sync of a file flushes.
 */
async function syncDirectory(directory: string): Promise<void> {
  const sync = (fd: number): Promise<void> =>
    fromCallback((done) => fs.fsync(fd, (error) => done(error)));
  if (!isWindows) return withFd(directory, sync);
  await withFd(directory, sync, 'r+').catch((error: unknown) => {
    if (codeOf(error) !== 'EPERM' && codeOf(error) !== 'EISDIR') throw error;
  });
}

export const NODE_LAYER: FileLayer = {
  async list(directory) {
    try {
      return await fs.promises.readdir(directory);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return null;
      throw error;
    }
  },
  async makeDirectory(directory) {
    const first = await fs.promises.mkdir(directory, { recursive: true, mode: PRIVATE_DIRECTORY });
    if (first === undefined) return;
    // Sync the parent of each new directory to make its entry durable.
    for (
      let current = resolve(directory);
      toNamespacedPath(current).length >= toNamespacedPath(resolve(first)).length;
      current = dirname(current)
    ) {
      await this.syncDirectory(dirname(current));
    }
  },
  syncDirectory,
  create: async (path) => wrapFd(await openFd(path, 'w')),
  open: async (path) => wrapFd(await openFd(path, 'r+')),
  openSynced,
  read: (path) => withFd(path, readFile),
  rename: (from, to) => fs.promises.rename(from, to),
  remove: (path) => fs.promises.rm(path, { force: true }),
};
