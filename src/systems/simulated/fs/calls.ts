// The functions of Node's native `fs` binding, on simulated disks.

import fs from 'node:fs';
import { bindingOf } from '../runtime/bindings.ts';
import { isDirectory, tryOr } from './disk.ts';
import { fileError, requireInteger } from '../runtime/errors.ts';
import {
  bytesOf,
  close,
  fileOf,
  open,
  read,
  readRest,
  readv,
  syncAs,
  truncate,
  withFile,
  write,
  writev,
} from './contents.ts';
import { ENTRY_CALLS } from './entries.ts';
import type { Caller, Path } from './paths.ts';
import { encode, existing, notifyWatchers, textOf } from './paths.ts';
import type { Setter } from './stats.ts';
import { setMode, setOwner, setTimes, statfs, statsOf } from './stats.ts';
import { hasPermission, requireOwner } from './permissions.ts';

const statAs =
  (syscall: 'stat' | 'lstat') =>
  (caller: Caller, path: Path, isBig: unknown, _: unknown, throwsIfMissing: unknown) => {
    try {
      return statsOf(caller, existing(caller, path, syscall, syscall === 'stat').inode, isBig);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const isMissing = code === 'ENOENT' || (code === 'ENOTDIR' && syscall === 'stat');
      if (throwsIfMissing === false && isMissing) return undefined;
      throw error;
    }
  };

const setAs =
  (syscall: string, set: Setter) =>
  (caller: Caller, file: Path | number, first: number, second: number): void => {
    const { disk, inode } =
      typeof file === 'number'
        ? fileOf(caller, file, syscall)
        : existing(caller, file, syscall, !syscall.startsWith('l'));
    requireOwner(caller, disk, inode, syscall);
    set(caller, inode, first, second);
    inode.changedMs = Date.now();
    disk.tree.touch(inode);
    notifyWatchers(caller, inode);
  };

const onRange =
  (transfer: typeof read) =>
  (
    caller: Caller,
    descriptor: number,
    data: ArrayBufferView,
    offset: number,
    length: number,
    position: unknown,
  ): number =>
    transfer(caller, descriptor, bytesOf(data).subarray(offset, offset + length), position);

const DESCRIPTOR_CALLS = {
  close,
  read: onRange(read),
  readBuffers: readv,
  writeBuffer: onRange(write),
  writeBuffers: writev,
  writeString: (
    caller: Caller,
    descriptor: number,
    text: string,
    position: unknown,
    encoding: unknown,
  ) => write(caller, descriptor, bytesOf(text, encoding), position),
  fsync: syncAs('fsync'),
  fdatasync: syncAs('fdatasync'),
  ftruncate: truncate,
  fchmod: setAs('fchmod', setMode),
  fchown: setAs('fchown', setOwner),
  futimes: setAs('futime', setTimes),
  fstat(caller: Caller, descriptor: number, isBig: unknown): object {
    const inode =
      descriptor <= 2
        ? caller.machine.disk.tree.createInode(fs.constants.S_IFIFO | 0o600, 0, 0)
        : fileOf(caller, descriptor, 'fstat').inode;
    return statsOf(caller, inode, isBig);
  },
} as const;

export const FILE_CALLS = {
  ...ENTRY_CALLS,
  ...DESCRIPTOR_CALLS,
  open,
  stat: statAs('stat'),
  lstat: statAs('lstat'),
  chmod: setAs('chmod', setMode),
  chown: setAs('chown', setOwner),
  lchown: setAs('lchown', setOwner),
  utimes: setAs('utime', setTimes),
  lutimes: setAs('lutime', setTimes),
  statfs: (caller: Caller, path: Path, isBig: unknown) =>
    statfs(
      caller,
      path,
      isBig,
      bindingOf<{ statFsValues: Float64Array }>('fs').statFsValues.length > 7,
    ),
  realpath: (caller: Caller, path: Path, encoding: unknown) =>
    encode(existing(caller, path, 'realpath').path, encoding),
  existsSync: (caller: Caller, path: Path) =>
    tryOr(null, () => existing(caller, path, '')) !== null,
  // Some versions of Node.js pass another argument before the path.
  internalModuleStat: (caller: Caller, ...args: Path[]) =>
    tryOr(-2, () => Number(isDirectory(existing(caller, args.at(-1) ?? '', '').inode))),
  access(caller: Caller, path: Path, mode: number): void {
    const { disk, inode } = existing(caller, path, 'access');
    const isExecutable = isDirectory(inode) || (inode.mode & 0o111) !== 0;
    if (
      ((mode & fs.constants.X_OK) !== 0 && !isExecutable) ||
      !hasPermission(caller, disk, inode, mode | 0)
    )
      throw fileError('EACCES', 'access', textOf(path));
  },
  readFileUtf8: (caller: Caller, file: Path | number, flags: number) =>
    withFile(caller, file, flags, (descriptor) => readRest(caller, descriptor).toString()),
  writeFileUtf8: (caller: Caller, file: Path | number, text: string, flags: number, mode: number) =>
    void withFile(
      caller,
      file,
      flags,
      (descriptor) => text && write(caller, descriptor, Buffer.from(text)),
      mode,
    ),
} as const;

/** Makes the checks that Node.js leaves to its native code. */
export function checkArguments(name: string, args: readonly unknown[]): void {
  if (name in DESCRIPTOR_CALLS) requireInteger('fd', args[0], 2 ** 31 - 1);
  if (name === 'access') requireInteger('mode', args[1] ?? 0, 7);
  if (name === 'copyFile') requireInteger('mode', args[2] ?? 0, 7);
}
