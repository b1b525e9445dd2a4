// Opens, reads, writes and syncs simulated files.

import fs from 'node:fs';
import { FILE_TYPE } from '../process/power/tree.ts';
import type { OpenFile } from './disk.ts';
import { isDirectory } from './disk.ts';
import { fileError } from './errors.ts';
import type { Caller, Options, Path } from './file-paths.ts';
import { create, locate, optionsOf, textOf, afterChange } from './file-paths.ts';

const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_DSYNC = 0, O_SYNC } = fs.constants;

/** Simulated descriptors are far above the real ones. */
export const FIRST_DESCRIPTOR = 100_000;

const ZEROS = Buffer.alloc(2 ** 16);

export function fileOf({ files }: Caller, descriptor: number, syscall: string): OpenFile {
  const file = files.get(descriptor);
  if (file === undefined) throw fileError('EBADF', syscall);
  return file;
}

function parseFlags(flags: string | number | null = 'r'): number {
  if (typeof flags === 'number') return flags;
  const has = (letter: string, bits: number): number =>
    flags?.includes(letter) === true ? bits : 0;
  const access = has('+', O_RDWR) || has('w', O_WRONLY) || has('a', O_WRONLY);
  return (
    access |
    has('w', O_CREAT | O_TRUNC) |
    has('a', O_CREAT | O_APPEND) |
    has('x', O_EXCL) |
    has('s', O_SYNC)
  );
}

export const bytesOf = (data: string | ArrayBufferView, encoding?: unknown): Buffer =>
  ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding);

const positionOf = (position: unknown): number | null =>
  (typeof position === 'number' || typeof position === 'bigint') && position >= 0
    ? Number(position)
    : null;

/** Returns the bytes and the file position that the arguments of `read` or `write` select. */
export function rangeOf(
  data: string | ArrayBufferView,
  args: readonly unknown[],
): [Buffer, number | null] {
  if (typeof data === 'string') return [bytesOf(data, args[1]), positionOf(args[0])];
  const [first, second, third] = args;
  const { offset, length, position } =
    typeof first === 'object' && first !== null
      ? optionsOf(first as Options)
      : { offset: first, length: second, position: third };
  const from = Number(offset ?? 0);
  return [
    bytesOf(data).subarray(from, typeof length === 'number' ? from + length : undefined),
    positionOf(position),
  ];
}

function isAllZeros(bytes: Buffer): boolean {
  for (let at = 0; at < bytes.length; at += ZEROS.length) {
    const part = bytes.subarray(at, at + ZEROS.length);
    if (!part.equals(ZEROS.subarray(0, part.length))) return false;
  }
  return true;
}

function store({ disk, inode }: OpenFile, syscall: string): void {
  if (disk.failing !== 'fsync') return disk.tree.sync(inode);
  inode.content.failSync();
  throw fileError('EIO', syscall);
}

export function write(
  caller: Caller,
  descriptor: number,
  bytes: Buffer,
  position: number | null,
): number {
  if (descriptor === 1 || descriptor === 2) {
    caller.print(descriptor, bytes.toString());
    return bytes.length;
  }
  const file = fileOf(caller, descriptor, 'write');
  const { disk, inode, flags } = file;
  if ((flags & (O_WRONLY | O_RDWR)) === 0) throw fileError('EBADF', 'write');
  if (disk.failing === 'write') throw fileError('EIO', 'write');
  if (disk !== caller.machine.disk)
    caller.machine.calls?.unobserved.add("disk faults for files outside the node's `dir`");
  const at = (flags & O_APPEND) === 0 ? (position ?? file.position) : inode.content.size;
  const grows = at + bytes.length > inode.content.size;
  if (grows) disk.requireSpace('write');
  // A preallocated log would otherwise fill the memory with pages of zeros.
  if (at >= inode.content.size && isAllZeros(bytes)) inode.content.size = at + bytes.length;
  else inode.content.write(at, bytes);
  inode.modifiedMs = inode.changedMs = Date.now();
  if (position === null) file.position = at + bytes.length;
  if ((flags & (O_SYNC | O_DSYNC)) !== 0) store(file, 'write');
  afterChange(caller, 'write');
  return bytes.length;
}

export function read(
  caller: Caller,
  descriptor: number,
  target: Buffer,
  position: number | null,
): number {
  if (descriptor === 0) return 0;
  const file = fileOf(caller, descriptor, 'read');
  if (isDirectory(file.inode)) throw fileError('EISDIR', 'read');
  if ((file.flags & O_WRONLY) !== 0) throw fileError('EBADF', 'read');
  const count = file.inode.content.read(position ?? file.position, target.length).copy(target);
  if (position === null) file.position += count;
  return count;
}

export function readv(
  caller: Caller,
  descriptor: number,
  buffers: readonly ArrayBufferView[],
  position?: unknown,
): number {
  const start = positionOf(position);
  return buffers.reduce(
    (done, buffer) =>
      done + read(caller, descriptor, bytesOf(buffer), start === null ? null : start + done),
    0,
  );
}

/** This is one system call, so a crash cannot separate the buffers. */
export const writev: typeof readv = (caller, descriptor, buffers, position) =>
  write(
    caller,
    descriptor,
    Buffer.concat(buffers.map((buffer) => bytesOf(buffer))),
    positionOf(position),
  );

export function open(
  caller: Caller,
  path: Path,
  flagNames?: string | number | null,
  mode?: unknown,
): number {
  const flags = parseFlags(flagNames);
  const place = locate(caller, path, 'open');
  const [{ disk }, shown] = [place, textOf(path)];
  if (place.inode === undefined && (flags & O_CREAT) === 0)
    throw fileError('ENOENT', 'open', shown);
  if (place.inode !== undefined && (flags & O_EXCL) !== 0) throw fileError('EEXIST', 'open', shown);
  const inode =
    place.inode ??
    create(
      caller,
      place.path,
      'open',
      FILE_TYPE.file | ((typeof mode === 'number' ? mode : 0o666) & 0o755),
    );
  if (isDirectory(inode) && (flags & (O_WRONLY | O_RDWR)) !== 0)
    throw fileError('EISDIR', 'open', shown);
  disk.load(inode);
  if ((flags & O_TRUNC) !== 0) disk.tree.resize(inode, 0);
  const descriptor = FIRST_DESCRIPTOR + caller.openedFiles++;
  caller.files.set(descriptor, { disk, inode, flags, position: 0 });
  if (place.inode === undefined || (flags & O_TRUNC) !== 0) afterChange(caller, 'open');
  return descriptor;
}

export function withFile<T>(
  caller: Caller,
  file: Path | number,
  flags: unknown,
  use: (descriptor: number) => T,
  mode?: unknown,
): T {
  if (typeof file === 'number') return use(file);
  const descriptor = open(caller, file, flags as string, mode);
  try {
    return use(descriptor);
  } finally {
    caller.files.delete(descriptor);
  }
}

export function sync(caller: Caller, descriptor: number): void {
  if (descriptor === 1 || descriptor === 2) return;
  store(fileOf(caller, descriptor, 'fsync'), 'fsync');
  afterChange(caller, 'fsync');
}

export function truncate(caller: Caller, descriptor: number, size = 0): void {
  const { disk, inode } = fileOf(caller, descriptor, 'ftruncate');
  disk.tree.resize(inode, size);
  afterChange(caller, 'truncate');
}

export function readFile(caller: Caller, file: Path | number, options?: Options): Buffer | string {
  const { encoding, flag } = optionsOf(options);
  const bytes = withFile(caller, file, flag, (descriptor) => {
    const { inode, position } =
      descriptor === 0 ? { inode: null, position: 0 } : fileOf(caller, descriptor, 'read');
    const target = Buffer.alloc(Math.max(0, (inode?.content.size ?? 0) - position));
    read(caller, descriptor, target, null);
    return target;
  });
  return typeof encoding === 'string' ? bytes.toString(encoding as BufferEncoding) : bytes;
}

export const writeFileWith =
  (defaultFlag: string) =>
  (
    caller: Caller,
    file: Path | number,
    data: string | ArrayBufferView,
    options?: Options,
  ): void => {
    const { encoding, flag = defaultFlag, mode, flush } = optionsOf(options);
    const bytes = bytesOf(data, encoding);
    const fill = (descriptor: number): void => {
      write(caller, descriptor, bytes, null);
      if (flush === true) sync(caller, descriptor);
    };
    withFile(caller, file, flag, fill, mode);
  };
