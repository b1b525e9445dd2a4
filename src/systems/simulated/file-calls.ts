// The system calls on simulated files and directories, in the form of Node's synchronous functions.

import fs from 'node:fs';
import { posix } from 'node:path';
import type { Inode } from '../process/power/tree.ts';
import { FILE_TYPE } from '../process/power/tree.ts';
import { isDirectory, tryOr, typeOf } from './disk.ts';
import { fileError } from './errors.ts';
import {
  fileOf,
  open,
  rangeOf,
  read,
  readFile,
  sync,
  truncate,
  withFile,
  write,
  writeFileWith,
  readv,
  writev,
} from './file-contents.ts';
import type { Caller, Existing, Options, Path } from './file-paths.ts';
import { create, existing, locate, optionsOf, textOf, afterChange } from './file-paths.ts';
import { refuse } from './process.ts';

const PAGE = 4096;
const DISK_BLOCKS = 2 ** 24;

function statsOf(inode: Inode, options?: Options): fs.Stats {
  if (optionsOf(options).bigint === true) refuse('file statistics with `bigint`');
  const { id, mode, links, content, accessedMs, modifiedMs, changedMs } = inode;
  const size = isDirectory(inode) ? PAGE : content.size;
  const times = { atime: accessedMs, mtime: modifiedMs, ctime: changedMs, birthtime: accessedMs };
  const fields: Record<string, unknown> = {
    dev: 1,
    ino: id,
    mode,
    nlink: links,
    uid: 0,
    gid: 0,
    rdev: 0,
    size,
    blksize: PAGE,
    blocks: Math.ceil(size / 512),
  };
  for (const [name, ms] of Object.entries(times))
    Object.assign(fields, { [`${name}Ms`]: ms, [name]: new Date(ms) });
  return Object.create(fs.Stats.prototype, Object.getOwnPropertyDescriptors(fields)) as fs.Stats;
}

const statAt = (follows: boolean) => (caller: Caller, path: Path, options?: Options) => {
  const find = (): Existing => existing(caller, path, follows ? 'stat' : 'lstat', follows);
  const place = optionsOf(options).throwIfNoEntry === false ? tryOr(undefined, find) : find();
  return place && statsOf(place.inode, options);
};

function mkdir(caller: Caller, path: Path, options?: Options): string | undefined {
  if (optionsOf(options).recursive !== true) {
    create(caller, path, 'mkdir', FILE_TYPE.directory | 0o755);
    return void afterChange(caller, 'mkdir');
  }
  const absolute = posix.resolve(caller.cwd, textOf(path));
  const found = tryOr(undefined, () => existing(caller, path, 'mkdir'));
  if (found !== undefined && isDirectory(found.inode)) return undefined;
  const first = found === undefined ? mkdir(caller, posix.dirname(absolute), options) : undefined;
  mkdir(caller, path);
  return first ?? absolute;
}

function readdir(caller: Caller, path: Path, options?: Options): (string | fs.Dirent)[] {
  const { withFileTypes, recursive } = optionsOf(options);
  const { disk, inode } = existing(caller, path, 'scandir');
  if (!isDirectory(inode)) throw fileError('ENOTDIR', 'scandir', textOf(path));
  return disk.list(inode).flatMap((name) => {
    const child = inode.entries.get(name) as Inode;
    const tests = [
      'File',
      'Directory',
      'SymbolicLink',
      'BlockDevice',
      'CharacterDevice',
      'FIFO',
      'Socket',
    ].map((kind, nth) => [
      `is${kind}`,
      { value: () => typeOf(child) === [FILE_TYPE.file, FILE_TYPE.directory, FILE_TYPE.link][nth] },
    ]);
    const fields = Object.getOwnPropertyDescriptors({
      name,
      parentPath: textOf(path),
      path: textOf(path),
    });
    const entry =
      withFileTypes === true
        ? (Object.create(fs.Dirent.prototype, {
            ...fields,
            ...Object.fromEntries(tests),
          }) as fs.Dirent)
        : name;
    const nested =
      recursive === true && isDirectory(child)
        ? readdir(caller, posix.join(textOf(path), name), options)
        : [];
    return [
      entry,
      ...nested.map((inner) => (typeof inner === 'string' ? posix.join(name, inner) : inner)),
    ];
  });
}

function remove(caller: Caller, { disk, directory, name, inode }: Existing): void {
  // A data directory is a mount point, so removing it only empties it.
  if (inode !== disk.tree.root) disk.tree.setEntry(directory, name, null);
  else for (const child of disk.list(inode)) disk.tree.setEntry(inode, child, null);
  afterChange(caller, 'unlink');
}

function rm(caller: Caller, path: Path, options?: Options): void {
  const { force, recursive } = optionsOf(options);
  const find = (): Existing => existing(caller, path, 'lstat', false);
  const place = force === true ? tryOr(undefined, find) : find();
  if (place === undefined) return;
  if (isDirectory(place.inode) && recursive !== true)
    throw Object.assign(fileError('EISDIR', 'rm', textOf(path)), { code: 'ERR_FS_EISDIR' });
  remove(caller, place);
}

function rename(caller: Caller, from: Path, to: Path): void {
  const [source, target] = [
    existing(caller, from, 'rename', false),
    locate(caller, to, 'rename', false),
  ];
  const fail = (code: Parameters<typeof fileError>[0]): never => {
    throw fileError(code, 'rename', textOf(from));
  };
  if (source.inode === target.inode) return;
  if (source.disk !== target.disk) fail('EXDEV');
  if (target.inode !== undefined && isDirectory(source.inode) !== isDirectory(target.inode))
    fail(isDirectory(source.inode) ? 'ENOTDIR' : 'EISDIR');
  if (target.inode !== undefined && target.disk.list(target.inode).length > 0) fail('ENOTEMPTY');
  source.disk.tree.move(source.directory, source.name, target.directory, target.name);
  afterChange(caller, 'rename');
}

function setTimes(inode: Inode, ...times: (Date | number | string)[]): void {
  const [accessedMs = 0, modifiedMs = 0] = times.map((time) =>
    time instanceof Date ? time.getTime() : 1000 * Number(time),
  );
  Object.assign(inode, { accessedMs, modifiedMs });
}

const setMode = (inode: Inode, mode: number | string): void =>
  void (inode.mode = typeOf(inode) | (typeof mode === 'string' ? parseInt(mode, 8) : mode));

/** Each function has the parameters and the result of the `fs` function with the suffix `Sync`. */
export const FILE_CALLS = {
  open,
  readFile,
  mkdir,
  readdir,
  rm,
  rename,
  fsync: sync,
  fdatasync: sync,
  ftruncate: truncate,
  stat: statAt(true),
  lstat: statAt(false),
  readv,
  writev,
  writeFile: writeFileWith('w'),
  appendFile: writeFileWith('a'),
  close: (caller: Caller, descriptor: number) =>
    void (descriptor > 2 && fileOf(caller, descriptor, 'close') && caller.files.delete(descriptor)),
  read: (caller: Caller, descriptor: number, data: ArrayBufferView, ...args: unknown[]) =>
    read(caller, descriptor, ...rangeOf(data, args)),
  write: (caller: Caller, descriptor: number, data: string | ArrayBufferView, ...args: unknown[]) =>
    write(caller, descriptor, ...rangeOf(data, args)),
  fstat: (caller: Caller, descriptor: number, options?: Options) =>
    statsOf(
      descriptor <= 2
        ? caller.machine.disk.tree.createInode(0o10600, 0, 0)
        : fileOf(caller, descriptor, 'fstat').inode,
      options,
    ),
  access: (caller: Caller, path: Path) => void existing(caller, path, 'access'),
  realpath: (caller: Caller, path: Path) => existing(caller, path, 'realpath').path,
  truncate: (caller: Caller, path: Path, size?: number) =>
    withFile(caller, path, 'r+', (descriptor) => truncate(caller, descriptor, size)),
  copyFile: (caller: Caller, from: Path, to: Path, mode = 0) =>
    writeFileWith((mode & fs.constants.COPYFILE_EXCL) === 0 ? 'w' : 'wx')(
      caller,
      to,
      readFile(caller, from),
    ),
  symlink(caller: Caller, target: Path, path: Path): void {
    const { content } = create(caller, path, 'symlink', FILE_TYPE.link | 0o777);
    content.write(0, Buffer.from(textOf(target)));
    // The target is metadata, so it is durable as soon as the entry is.
    content.sync();
    afterChange(caller, 'link');
  },
  link(caller: Caller, from: Path, to: Path): void {
    const { disk, inode } = existing(caller, from, 'link', false);
    if (disk !== locate(caller, to, 'link', false).disk)
      throw fileError('EXDEV', 'link', textOf(from));
    create(caller, to, 'link', 0, inode);
    afterChange(caller, 'link');
  },
  readlink(caller: Caller, path: Path): string {
    const { inode } = existing(caller, path, 'readlink', false);
    if (typeOf(inode) !== FILE_TYPE.link) throw fileError('EINVAL', 'readlink', textOf(path));
    return inode.content.read(0, Infinity).toString();
  },
  unlink(caller: Caller, path: Path): void {
    const place = existing(caller, path, 'unlink', false);
    if (isDirectory(place.inode)) throw fileError('EISDIR', 'unlink', textOf(path));
    remove(caller, place);
  },
  rmdir(caller: Caller, path: Path, options?: Options): void {
    const place = existing(caller, path, 'rmdir', false);
    if (!isDirectory(place.inode)) throw fileError('ENOTDIR', 'rmdir', textOf(path));
    if (optionsOf(options).recursive !== true && place.disk.list(place.inode).length > 0)
      throw fileError('ENOTEMPTY', 'rmdir', textOf(path));
    remove(caller, place);
  },
  mkdtemp(caller: Caller, prefix: Path): string {
    const path = textOf(prefix) + caller.random().toString(36).padEnd(8, '0').slice(2, 8);
    mkdir(caller, path);
    return path;
  },
  statfs(caller: Caller, path: Path): object {
    const { disk } = existing(caller, path, 'statfs');
    disk.wasFullNoticed ||= disk.isFull;
    const free = disk.isFull ? 0 : DISK_BLOCKS / 2;
    return {
      type: 0xef53,
      bsize: PAGE,
      blocks: DISK_BLOCKS,
      bfree: free,
      bavail: free,
      files: DISK_BLOCKS,
      ffree: free,
    };
  },
  chmod: (caller: Caller, path: Path, mode: number | string) =>
    setMode(existing(caller, path, 'chmod').inode, mode),
  fchmod: (caller: Caller, descriptor: number, mode: number | string) =>
    setMode(fileOf(caller, descriptor, 'fchmod').inode, mode),
  utimes: (caller: Caller, path: Path, ...times: Date[]) =>
    setTimes(existing(caller, path, 'utime').inode, ...times),
  futimes: (caller: Caller, descriptor: number, ...times: Date[]) =>
    setTimes(fileOf(caller, descriptor, 'futime').inode, ...times),
  chown: (caller: Caller, path: Path) => void existing(caller, path, 'chown'),
  fchown: (caller: Caller, descriptor: number) => void fileOf(caller, descriptor, 'fchown'),
} as const;
