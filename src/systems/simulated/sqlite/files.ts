// SQLite's native code needs real files, so it works on a temporary copy of each open database. The
// simulated disk receives the changes of every commit, and is all that survives a process.

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../../../platform/watchdog.ts';
import type { FileContent } from '../../server/disk/content.ts';
import { FILE_TYPE } from '../../server/disk/tree.ts';
import { hasHadSlowDisk, prepareChange } from '../fs/changes.ts';
import type { Place } from '../fs/disk.ts';
import { isDirectory, tryOr } from '../fs/disk.ts';
import { locate, noteFileChange } from '../fs/paths.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import type { World } from '../world.ts';
import { outside } from '../world.ts';
import { PERMISSION, requirePermission, userId } from '../fs/permissions.ts';

/** SQLite rebuilds the `-shm` file from the write-ahead log. */
const SUFFIXES = ['', '-wal', '-journal'] as const;
type Suffix = (typeof SUFFIXES)[number];

/** The values of `PRAGMA synchronous`. */
export const SYNCHRONOUS = { off: 0, normal: 1, full: 2 } as const;

const WAL_HEADER_BYTES = 32;
const PAGE = 4096;
const EMPTY = Buffer.alloc(0);

/** SQLite's syncs take no time in this directory, but containers often make it small. */
const RAM_DISK = '/dev/shm';
const RAM_DISK_BYTES_MIN = 2 ** 30;

/** A connection that has a working copy open. */
export interface Holder {
  readonly process: SimulatedProcess;
  readonly library: object;
  /** Closes the native connection without changing the simulated disk. */
  discard(): void;
}

let root: string | null = null;

/** The directory is deleted even if linlab is killed during a run. */
function createRoot(): string {
  const createIn = (parent: string): string => fs.mkdtempSync(join(parent, 'linlab-sqlite-'));
  const inMemory = tryOr(null, () => {
    const { bavail, bsize } = fs.statfsSync(RAM_DISK);
    return bavail * bsize < RAM_DISK_BYTES_MIN ? null : createIn(RAM_DISK);
  });
  const directory = fs.realpathSync(inMemory ?? createIn(tmpdir()));
  void new Watchdog(directory);
  return directory;
}

const workspaces = new WeakMap<World, { directory: string; copies: Map<string, WorkingCopy> }>();

/** Returns the working copy of a database. Returns null if no file can be opened at the path. */
export function workingCopyAt(process: SimulatedProcess, path: string): WorkingCopy | null {
  const place = tryOr(null, () => locate(process, path, 'open'));
  if (place === null || (place.inode !== undefined && isDirectory(place.inode))) return null;
  const { world } = process;
  const { directory, copies } = workspaces.get(world) ?? {
    directory: onRealDisk(() => fs.mkdtempSync(join((root ??= createRoot()), 'run-'))),
    copies: new Map<string, WorkingCopy>(),
  };
  if (!workspaces.has(world))
    world.cleanups.push(() => {
      for (const { holders } of copies.values()) for (const holder of holders) holder.discard();
      fs.rmSync(directory, { recursive: true, force: true });
    });
  workspaces.set(world, { directory, copies });
  const copy =
    copies.get(place.path) ?? new WorkingCopy(place.path, join(directory, String(copies.size)));
  copies.set(place.path, copy);
  return copy;
}

/** A failure of the real disk must not look like a bug of the program. */
function onRealDisk<T>(action: () => T): T {
  try {
    return outside(action);
  } catch (error) {
    return refuse(`SQLite without a usable temporary directory (${String(error)})`);
  }
}

function writeChangedPages(content: FileContent, before: Buffer, after: Buffer): void {
  const isAppended = after.subarray(0, before.length).equals(before);
  if (isAppended) return content.write(before.length, after.subarray(before.length));
  for (let at = 0; at < after.length; at += PAGE) {
    const page = after.subarray(at, at + PAGE);
    if (!page.equals(before.subarray(at, at + PAGE))) content.write(at, page);
  }
}

export class WorkingCopy {
  readonly path: string;
  readonly realPath: string;
  readonly holders = new Set<Holder>();
  /** The contents of the simulated files. */
  readonly #images = new Map<Suffix, Buffer | undefined>();
  #stamp: unknown[] = [];

  constructor(path: string, realPath: string) {
    this.path = path;
    this.realPath = realPath;
  }

  #placeOf(process: SimulatedProcess, suffix: Suffix): Place {
    return locate(process, this.path + suffix, 'open');
  }

  /** The values differ after anything else has changed the simulated files. */
  #takeStamp(process: SimulatedProcess): unknown[] {
    return SUFFIXES.flatMap((suffix) => {
      const inode = tryOr(undefined, () => this.#placeOf(process, suffix).inode);
      return [inode?.id, inode?.content, inode?.content.size, inode?.modifiedMs];
    });
  }

  /** Discards the connections of dead processes, and all of them if the copy is out of date. */
  prune(process: SimulatedProcess): void {
    const isStale = this.#takeStamp(process).some((value, at) => value !== this.#stamp[at]);
    for (const holder of this.holders) if (isStale || holder.process.isDead) holder.discard();
  }

  /** Copies the simulated files, unless a connection has the copy open. */
  load(process: SimulatedProcess): void {
    this.prune(process);
    if (this.holders.size > 0) return;
    for (const suffix of SUFFIXES) {
      const { disk, inode } = this.#placeOf(process, suffix);
      if (inode !== undefined) disk.load(inode);
      const bytes = inode?.content.read(0, Infinity);
      const file = this.realPath + suffix;
      this.#images.set(suffix, bytes);
      onRealDisk(() => {
        fs.rmSync(file, { force: true });
        if (bytes !== undefined) fs.writeFileSync(file, bytes);
      });
    }
    this.#stamp = this.#takeStamp(process);
  }

  /**
   * Writes SQLite's changes to the simulated disk, and syncs what SQLite would have synced. Returns
   * the last system call, or null if nothing has changed.
   */
  store(
    process: SimulatedProcess,
    synchronous: number,
    isCheckpoint: boolean,
  ): 'write' | 'fsync' | null {
    const disks = hasHadSlowDisk(process) ? [this.#placeOf(process, '').disk] : [];
    const confirmChange = prepareChange(process, disks);
    const call = this.#storeFiles(process, synchronous, isCheckpoint);
    if (call !== null) confirmChange();
    return call;
  }

  #storeFiles(
    process: SimulatedProcess,
    synchronous: number,
    isCheckpoint: boolean,
  ): 'write' | 'fsync' | null {
    const changed = SUFFIXES.filter((suffix) => this.#storeFile(process, suffix, synchronous));
    if (changed.length === 0 && !isCheckpoint) return null;
    this.#stamp = this.#takeStamp(process);
    const place = this.#placeOf(process, '');
    const { disk } = place;
    noteFileChange(process, place);
    const unobserved = process.machine.calls?.unobserved;
    unobserved?.add('a crash inside a SQLite commit, or a power loss that restores its journal');
    if (disk.isFull || disk.failing !== null)
      unobserved?.add('a full or failing disk for SQLite databases');
    const log = this.#images.get('-wal');
    const onlyLogs = log !== undefined && !isCheckpoint && !changed.includes('');
    // The first read creates an empty log.
    if (onlyLogs && log.length === 0) return null;
    if (synchronous < (onlyLogs ? SYNCHRONOUS.full : SYNCHRONOUS.normal)) return 'write';
    for (const suffix of onlyLogs ? changed : SUFFIXES) {
      const { inode } = this.#placeOf(process, suffix);
      if (inode !== undefined) disk.tree.sync(inode);
    }
    disk.tree.commit();
    return 'fsync';
  }

  /** Returns whether the file has changed. */
  #storeFile(process: SimulatedProcess, suffix: Suffix, synchronous: number): boolean {
    const before = this.#images.get(suffix);
    const file = this.realPath + suffix;
    const after = onRealDisk(() => (fs.existsSync(file) ? fs.readFileSync(file) : undefined));
    if (after === undefined ? before === undefined : before?.equals(after) === true) return false;
    this.#images.set(suffix, after);
    const { disk, directory, name, inode: existing } = this.#placeOf(process, suffix);
    if (after === undefined) {
      disk.tree.setEntry(directory, name, null);
      return true;
    }
    requirePermission(
      process,
      this.#placeOf(process, suffix),
      existing ?? directory,
      PERMISSION.write,
    );
    const inode = existing ?? disk.tree.createInode(FILE_TYPE.file | 0o644, userId(), 0);
    if (existing === undefined) disk.tree.setEntry(directory, name, inode);
    const header = after.subarray(0, WAL_HEADER_BYTES);
    const startsLog = suffix === '-wal' && !header.equals(inode.content.read(0, header.length));
    // SQLite syncs a new header first. Recovery would otherwise apply a part of the previous log.
    if (startsLog && synchronous > SYNCHRONOUS.off) {
      inode.content.write(0, header);
      disk.tree.sync(inode);
    }
    writeChangedPages(inode.content, before ?? EMPTY, after);
    disk.tree.resize(inode, after.length);
    inode.modifiedMs = inode.changedMs = Date.now();
    return true;
  }
}
