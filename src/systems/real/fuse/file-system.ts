// An in-memory FUSE file system that loses unsynced data in a power failure, as a real disk does.
// Its root contains the node's data directory and a control file through which linlab injects
// faults.

import {
  encodeFuseResponse,
  OPCODE,
  SET,
  encodeAttrOut,
  encodeEntryOut,
  MAJOR,
  MINOR,
  encodeDirent,
  readNames,
  EMPTY_BODY,
  readUint64,
  packIntegers,
  ErrnoError,
} from './fuse-protocol.ts';
import type { FuseRequest } from './fuse-protocol.ts';
import type { RandomInt } from '../../server/disk/content.ts';
import { FileContent } from '../../server/disk/content.ts';
import { Delays } from '../../server/disk/delays.ts';
import type { Inode, PowerCut } from '../../server/disk/tree.ts';
import { FILE_TYPE, InodeTree } from '../../server/disk/tree.ts';
import { handleXattr } from './xattrs.ts';

/**
 * The control file in the root of each disk. It accepts `cut SEED OPTIONS`, `fill`, `fail CALL`, `free`,
 * `slow FAULT MS`, `end-slow FAULT`, `sync`, `assert-noticed` and `losses`, after which it contains a `LossReport` as JSON.
 * `end-slow` takes effect, but fails, if the fault has delayed nothing.
 */
export const CONTROL_FILE = 'orders';

/** The maximum size of one read or write request, in bytes. */
export const WRITE_MAX = 2 ** 17;

const PAGE = 4096;
const NAME_MAX = 255;

/** The FUSE_INIT flags FUSE_ASYNC_READ and FUSE_BIG_WRITES. */
const INIT_FLAGS = 1 | (1 << 5);

/** The flag FUSE_FSYNC_FDATASYNC. */
const DATA_ONLY = 1;

/** Flags of renameat2(2). */
const NO_REPLACE = 1;
const EXCHANGE = 2;

/** Flags of fallocate(2). */
const KEEP_SIZE = 1;
const PUNCH_HOLE = 2;
const ZERO_RANGE = 16;

export class MemoryFileSystem {
  /** The caller of `handle` applies these. */
  readonly delays = new Delays<string>();
  readonly #tree = new InodeTree();
  readonly #pagesMax: number;
  readonly #createRandom: (seed: number) => RandomInt;
  readonly #controlFile: Inode;
  /** The entries of each open directory at the time it was opened, keyed by file handle. */
  readonly #openDirectories = new Map<number, [string, Inode][]>();
  #handles = 0;
  #isFull = false;
  /** The system call that fails with EIO. */
  #failing: string | undefined;
  #wasFullNoticed = false;
  /**
   * An upper bound on the number of allocated pages. Pages are recounted only when this bound
   * exceeds the capacity.
   */
  #pagesUpperBound = 0;

  /**
   * `bytes` is the capacity. `createRandom` creates the seeded generator that decides which data
   * survives a power failure.
   */
  constructor(bytes: number, createRandom: (seed: number) => RandomInt) {
    this.#pagesMax = Math.floor(bytes / PAGE);
    this.#createRandom = createRandom;
    this.#controlFile = this.#tree.createInode(FILE_TYPE.file | 0o600, 0, 0);
    this.#tree.setEntry(this.#tree.root, CONTROL_FILE, this.#controlFile);
    this.#tree.sync(this.#controlFile);
  }

  /** Handles one FUSE request. Returns the response, or null if the kernel expects none. */
  handle(request: FuseRequest): Buffer | null {
    try {
      const body = this.#dispatch(request);
      return body && encodeFuseResponse(request, 0, body);
    } catch (error) {
      if (error instanceof ErrnoError) return encodeFuseResponse(request, error.errno, EMPTY_BODY);
      throw error;
    }
  }

  #dispatch(request: FuseRequest): Buffer | null {
    const { opcode, body } = request;
    switch (opcode) {
      case OPCODE.init:
        return packIntegers(
          ...[MAJOR, MINOR, body.readUInt32LE(8), body.readUInt32LE(12) & INIT_FLAGS],
          ...[0, WRITE_MAX, 1, 0, 0n, 0n, 0n, 0n],
        );
      case OPCODE.forget:
        this.#forget(request.inode, readUint64(body, 0));
        return null;
      case OPCODE.batchForget:
        for (let at = 8; at + 16 <= body.length; at += 16) {
          this.#forget(readUint64(body, at), readUint64(body, at + 8));
        }
        return null;
      case OPCODE.interrupt:
        return null;
      case OPCODE.statfs: {
        const free = BigInt(this.#noticeFull() ? 0 : this.#pagesMax - this.#tree.countPages());
        const files = BigInt(2 ** 20);
        const spare = [0, 0, 0, 0, 0, 0, 0];
        return packIntegers(
          BigInt(this.#pagesMax),
          free,
          free,
          files,
          files,
          PAGE,
          NAME_MAX,
          PAGE,
          ...spare,
        );
      }
      case OPCODE.flush:
        // The kernel treats this as success, and sends no further flushes.
        throw new ErrnoError('ENOSYS');
      case OPCODE.release:
        return EMPTY_BODY;
      case OPCODE.releasedir:
        this.#openDirectories.delete(readUint64(body, 0));
        return EMPTY_BODY;
      default:
        return this.#handleInodeRequest(this.#inode(request.inode), request);
    }
  }

  #inode(id: number): Inode {
    const inode = this.#tree.get(id);
    // The caller opened this file before the last power failure.
    if (inode === undefined) throw new ErrnoError('ESTALE');
    return inode;
  }

  #forget(id: number, times: number): void {
    const inode = this.#tree.get(id);
    if (inode !== undefined) this.#tree.forget(inode, times);
  }

  #handleInodeRequest(inode: Inode, request: FuseRequest): Buffer {
    const { opcode, body } = request;
    switch (opcode) {
      case OPCODE.getattr:
        return encodeAttrOut(inode);
      case OPCODE.setattr:
        this.#setAttributes(inode, body);
        return encodeAttrOut(inode);
      case OPCODE.readlink:
        return inode.content.read(0, inode.content.size);
      case OPCODE.open:
        return packIntegers(0n, 0, 0);
      case OPCODE.read:
        return inode.content.read(readUint64(body, 8), body.readUInt32LE(16));
      case OPCODE.write:
        return this.#write(
          inode,
          readUint64(body, 8),
          body.subarray(40, 40 + body.readUInt32LE(16)),
        );
      case OPCODE.fallocate:
        this.#tree.touch(inode);
        this.#allocate(inode, readUint64(body, 8), readUint64(body, 16), body.readUInt32LE(24));
        return EMPTY_BODY;
      case OPCODE.setxattr:
      case OPCODE.removexattr:
        this.#tree.touch(inode);
        return handleXattr((inode.xattrs ??= new Map()), request);
      case OPCODE.getxattr:
      case OPCODE.listxattr:
        return handleXattr((inode.xattrs ??= new Map()), request);
      case OPCODE.fsync:
      case OPCODE.fsyncdir:
        if (this.#failing === 'fsync') {
          inode.content.failSync();
          throw new ErrnoError('EIO');
        }
        this.#tree.sync(inode, (body.readUInt32LE(8) & DATA_ONLY) !== 0);
        return EMPTY_BODY;
      case OPCODE.opendir: {
        const dotEntries: [string, Inode][] = [
          ['.', inode],
          ['..', inode.parent ?? inode],
        ];
        this.#openDirectories.set(++this.#handles, [...dotEntries, ...inode.entries]);
        return packIntegers(BigInt(this.#handles), 0, 0);
      }
      case OPCODE.readdir:
        return this.#list(readUint64(body, 0), readUint64(body, 8), body.readUInt32LE(16));
      default:
        return this.#handleDirectoryRequest(inode, request);
    }
  }

  #handleDirectoryRequest(directory: Inode, request: FuseRequest): Buffer {
    const { opcode, body } = request;
    switch (opcode) {
      case OPCODE.lookup:
        return encodeEntryOut(this.#lookUp(directory, readNames(body, 0)[0]));
      case OPCODE.mknod:
        return encodeEntryOut(
          this.#create(directory, request, body.readUInt32LE(0), readNames(body, 16)[0]),
        );
      case OPCODE.mkdir: {
        const mode = FILE_TYPE.directory | body.readUInt32LE(0);
        return encodeEntryOut(this.#create(directory, request, mode, readNames(body, 8)[0]));
      }
      case OPCODE.create: {
        const newInode = this.#create(
          directory,
          request,
          body.readUInt32LE(4),
          readNames(body, 16)[0],
        );
        return Buffer.concat([encodeEntryOut(newInode), packIntegers(0n, 0, 0)]);
      }
      case OPCODE.tmpfile: {
        if (this.#noticeFull()) throw new ErrnoError('ENOSPC');
        const file = this.#tree.createInode(body.readUInt32LE(4), request.uid, request.gid);
        file.lookups++;
        // Report one link, because the kernel decrements the link count of a new O_TMPFILE file.
        return Buffer.concat([encodeEntryOut({ ...file, links: 1 }), packIntegers(0n, 0, 0)]);
      }
      case OPCODE.symlink: {
        const [name, target = ''] = readNames(body, 0);
        const link = this.#create(directory, request, FILE_TYPE.link | 0o777, name);
        link.content.write(0, Buffer.from(target, 'latin1'));
        // A symbolic link's target is metadata, so it is durable as soon as its directory entry is.
        link.content.sync();
        return encodeEntryOut(link);
      }
      case OPCODE.link: {
        const inode = this.#inode(readUint64(body, 0));
        this.#addEntry(directory, readNames(body, 8)[0], inode);
        return encodeEntryOut(inode);
      }
      case OPCODE.unlink:
      case OPCODE.rmdir: {
        const [name = ''] = readNames(body, 0);
        if (this.#lookUp(directory, name).entries.size > 0) throw new ErrnoError('ENOTEMPTY');
        this.#tree.setEntry(directory, name, null);
        return EMPTY_BODY;
      }
      case OPCODE.rename:
        this.#rename(directory, readUint64(body, 0), readNames(body, 8), 0);
        return EMPTY_BODY;
      case OPCODE.rename2:
        this.#rename(directory, readUint64(body, 0), readNames(body, 16), body.readUInt32LE(8));
        return EMPTY_BODY;
      default:
        throw new ErrnoError('ENOSYS');
    }
  }

  #lookUp(directory: Inode, name = ''): Inode {
    this.#tree.noteLookup(directory, name);
    const inode = directory.entries.get(name);
    if (inode === undefined) throw new ErrnoError('ENOENT');
    return inode;
  }

  #create(
    directory: Inode,
    { uid, gid }: FuseRequest,
    mode: number,
    name: string | undefined,
  ): Inode {
    const newInode = this.#tree.createInode(mode, uid, gid);
    this.#addEntry(directory, name, newInode);
    return newInode;
  }

  #addEntry(directory: Inode, name = '', inode: Inode): void {
    if (directory.entries.has(name)) throw new ErrnoError('EEXIST');
    if (Buffer.byteLength(name, 'latin1') > NAME_MAX) throw new ErrnoError('ENAMETOOLONG');
    if (this.#noticeFull()) throw new ErrnoError('ENOSPC');
    this.#tree.setEntry(directory, name, inode);
  }

  #rename(from: Inode, toId: number, [name = '', newName = '']: string[], flags: number): void {
    if ((flags & ~(NO_REPLACE | EXCHANGE)) !== 0) throw new ErrnoError('EINVAL');
    const to = this.#inode(toId);
    this.#lookUp(from, name);
    if (flags === EXCHANGE) return this.#tree.exchange(from, name, to, newName);
    const replaced = to.entries.get(newName);
    if (replaced !== undefined && flags === NO_REPLACE) throw new ErrnoError('EEXIST');
    if (replaced !== undefined && replaced.entries.size > 0) throw new ErrnoError('ENOTEMPTY');
    this.#tree.move(from, name, to, newName);
  }

  #setAttributes(inode: Inode, body: Buffer): void {
    const valid = body.readUInt32LE(0);
    const nowMs = Date.now();
    const timeAt = (secondsOffset: number, nanosOffset: number): number =>
      readUint64(body, secondsOffset) * 1000 + body.readUInt32LE(nanosOffset) / 1e6;
    if (valid & SET.size && inode !== this.#controlFile)
      this.#tree.resize(inode, readUint64(body, 16));
    if (valid & SET.mode) inode.mode = body.readUInt32LE(68);
    if (valid & SET.uid) inode.uid = body.readUInt32LE(76);
    if (valid & SET.gid) inode.gid = body.readUInt32LE(80);
    if (valid & SET.atime) inode.accessedMs = valid & SET.now ? nowMs : timeAt(32, 56);
    if (valid & (SET.mtime | SET.size)) {
      inode.modifiedMs = valid & SET.mtime && !(valid & SET.now) ? timeAt(40, 60) : nowMs;
    }
    inode.changedMs = nowMs;
    this.#tree.touch(inode);
  }

  #write(inode: Inode, offset: number, bytes: Buffer): Buffer {
    if (inode === this.#controlFile) this.#runCommand(bytes.toString('latin1').trim());
    else if (this.#failing === 'write') throw new ErrnoError('EIO');
    else {
      // On a full disk, reject every write that grows a file, even if it fits in the file's last
      // page. Otherwise, short appends would rarely fail.
      const grows = offset + bytes.length > Math.max(inode.content.size, inode.content.reservedEnd);
      if (grows && this.#noticeFull()) throw new ErrnoError('ENOSPC');
      if (!this.#hasSpace(inode.content.countMissingPages(offset, bytes.length)))
        throw new ErrnoError('ENOSPC');
      inode.content.write(offset, bytes);
      inode.modifiedMs = inode.changedMs = Date.now();
    }
    return packIntegers(bytes.length, 0);
  }

  /** Returns whether the disk is full, and records that a program has observed the full disk. */
  #noticeFull(): boolean {
    this.#wasFullNoticed = this.#isFull;
    return this.#isFull;
  }

  #hasSpace(pages: number): boolean {
    if (pages === 0) return true;
    if (this.#noticeFull()) return false;
    this.#pagesUpperBound += pages;
    if (this.#pagesUpperBound > this.#pagesMax)
      this.#pagesUpperBound = this.#tree.countPages() + pages;
    return this.#pagesUpperBound <= this.#pagesMax;
  }

  #allocate(inode: Inode, offset: number, length: number, mode: number): void {
    if ((mode & ~(KEEP_SIZE | PUNCH_HOLE | ZERO_RANGE)) !== 0) throw new ErrnoError('EOPNOTSUPP');
    const { content } = inode;
    if (!(mode & PUNCH_HOLE)) {
      const fits =
        length <= this.#pagesMax * PAGE &&
        this.#hasSpace(content.countMissingPages(offset, length));
      if (!fits) throw new ErrnoError('ENOSPC');
      content.reserve(offset, length);
    }
    if (mode & (PUNCH_HOLE | ZERO_RANGE)) content.zero(offset, length);
    if (!(mode & KEEP_SIZE) && offset + length > content.size)
      this.#tree.resize(inode, offset + length);
  }

  #list(handle: number, from: number, bytesMax: number): Buffer {
    const entries: Buffer[] = [];
    let size = 0;
    for (const [nth, [name, inode]] of (this.#openDirectories.get(handle) ?? []).entries()) {
      if (nth < from) continue;
      const entry = encodeDirent(name, inode, nth + 1);
      size += entry.length;
      if (size > bytesMax) break;
      entries.push(entry);
    }
    return Buffer.concat(entries);
  }

  #publishLosses(): void {
    const losses = this.#tree.losses?.describe() ?? null;
    const content = (this.#controlFile.content = new FileContent());
    content.write(0, Buffer.from(JSON.stringify(losses), 'latin1'));
    content.sync();
  }

  #runCommand(line: string): void {
    const [command, argument = '', options = '{}'] = line.split(' ');
    if (command === 'cut')
      this.#tree.cutPower(this.#createRandom(Number(argument)), JSON.parse(options) as PowerCut);
    else if (command === 'losses') this.#publishLosses();
    else if (command === 'fill') this.#isFull = true;
    else if (command === 'fail') this.#failing = argument;
    else if (command === 'slow') this.delays.begin(argument, Number(options));
    else if (command === 'end-slow') {
      if (!this.delays.end(argument)) throw new ErrnoError('EINVAL');
    } else if (command === 'sync') this.#tree.commit();
    else if (command === 'free') {
      this.#isFull = false;
      this.#wasFullNoticed = false;
      this.#failing = undefined;
    } else if (command !== 'assert-noticed' || !this.#wasFullNoticed)
      throw new ErrnoError('EINVAL');
  }
}
