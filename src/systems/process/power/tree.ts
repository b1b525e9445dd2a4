// The directory tree of the simulated disk. Directory changes become durable in order, at the
// latest when any file is synced. This matches ext4 and XFS, which commit their whole journal at
// once.

import type { DiskLoss } from '../../../lab/faults/fault.ts';
import type { Unsynced } from '../../../lab/faults/disk-loss.ts';
import type { RandomInt } from './content.ts';
import { FileContent } from './content.ts';

/** The file type bits from <sys/stat.h>. */
export const FILE_TYPE = {
  mask: 0o170000,
  directory: 0o040000,
  file: 0o100000,
  link: 0o120000,
} as const;

export interface Inode {
  /**
   * The inode number. It is reassigned after a power failure, so that handles opened earlier can no
   * longer modify the file.
   */
  id: number;
  mode: number;
  uid: number;
  gid: number;
  links: number;
  /** The kernel's reference count. Lookups increment it, and FUSE_FORGET decrements it. */
  lookups: number;
  accessedMs: number;
  modifiedMs: number;
  changedMs: number;
  content: FileContent;
  /** Extended attributes. Like modes and owners, they are durable at once. */
  xattrs?: Map<string, Buffer>;
  /** The directory's entries. Empty for other file types. */
  readonly entries: Map<string, Inode>;
  parent: Inode | null;
}

export const ROOT_ID = 1;

export class InodeTree {
  readonly root: Inode;
  readonly #inodes = new Map<number, Inode>();
  #count = 0;
  /** The undo log of metadata changes that are not yet durable, oldest first. */
  #undo: (() => void)[] = [];

  constructor() {
    this.root = this.createInode(FILE_TYPE.directory | 0o755, 0, 0);
    this.root.links = 2;
  }

  get(id: number): Inode | undefined {
    return this.#inodes.get(id);
  }

  /** Returns the number of pages allocated by all files. */
  countPages(): number {
    return [...this.#inodes.values()].reduce((sum, { content }) => sum + content.pages, 0);
  }

  createInode(mode: number, uid: number, gid: number): Inode {
    const [id, nowMs] = [++this.#count, Date.now()];
    const times = { accessedMs: nowMs, modifiedMs: nowMs, changedMs: nowMs };
    const content = new FileContent();
    const treeFields = { entries: new Map<string, Inode>(), parent: null };
    const inode = { id, mode, uid, gid, links: 0, lookups: 0, ...times, content, ...treeFields };
    this.#inodes.set(id, inode);
    return inode;
  }

  /** Points a directory entry at an inode, or removes the entry if `inode` is null. */
  setEntry(directory: Inode, name: string, inode: Inode | null): void {
    const previous = directory.entries.get(name) ?? null;
    replaceEntry(directory, name, inode);
    this.#undo.push(() => replaceEntry(directory, name, previous));
    if (previous !== null) this.#dropUnused(previous);
  }

  /** Renames an entry atomically: a power failure keeps either the whole change or none of it. */
  move(from: Inode, name: string, to: Inode, newName: string): void {
    const moved = from.entries.get(name);
    if (moved === undefined) return;
    const previous = to.entries.get(newName) ?? null;
    replaceEntry(from, name, null);
    replaceEntry(to, newName, moved);
    this.#undo.push(() => {
      replaceEntry(to, newName, previous);
      replaceEntry(from, name, moved);
    });
    if (previous !== null) this.#dropUnused(previous);
  }

  /** Swaps two entries atomically. */
  exchange(from: Inode, name: string, to: Inode, otherName: string): void {
    const swap = (): void => {
      const first = from.entries.get(name) ?? null;
      replaceEntry(from, name, to.entries.get(otherName) ?? null);
      replaceEntry(to, otherName, first);
    };
    swap();
    this.#undo.push(swap);
  }

  resize(inode: Inode, size: number): void {
    const previous = inode.content;
    if (size >= previous.size) {
      previous.size = size;
      return;
    }
    inode.content = previous.truncatedCopy(size);
    this.#undo.push(() => (inode.content = previous));
  }

  sync(inode: Inode): void {
    inode.content.sync();
    this.#undo = [];
  }

  forget(inode: Inode, times: number): void {
    inode.lookups -= times;
    this.#dropUnused(inode);
  }

  #dropUnused({ id, links, lookups }: Inode): void {
    if (links === 0 && lookups <= 0) this.#inodes.delete(id);
  }

  #fileContents(): FileContent[] {
    return [...this.#inodes.values()]
      .filter(({ mode, links }) => links > 0 && (mode & FILE_TYPE.mask) === FILE_TYPE.file)
      .map(({ content }) => content);
  }

  unsynced(): Unsynced {
    const files = this.#fileContents().flatMap((content) => {
      const { 0: first, length: sectors } = content.unsyncedSectors();
      return first === undefined ? [] : { sectors, overwrites: !content.isAppended(first) };
    });
    return { changes: this.#undo.length, files };
  }

  /** Simulates a power failure with exactly this loss. */
  lose({ changes = 0, sectors: [from, to] = [0, 0] }: DiskLoss): void {
    let count = 0;
    for (const content of this.#fileContents())
      content.loseSectors(content.unsyncedSectors().filter(() => ++count > from && count <= to));
    this.#recover(Math.max(0, this.#undo.length - changes), (content) => content.loseSectors([]));
  }

  /** With `keepsEntries`, the journal was committed just in time, so only file contents can be lost. */
  cutPower(randomInt: RandomInt, keepsEntries = false): void {
    if (keepsEntries) this.#undo = [];
    const losesAll = randomInt(2) === 0;
    const kept = losesAll ? 0 : randomInt(this.#undo.length + 1);
    this.#recover(kept, (content) => content.cutPower(randomInt, losesAll));
  }

  /** Keeps the oldest `kept` metadata changes, and calls `damage` for each file that then exists. */
  #recover(kept: number, damage: (content: FileContent) => void): void {
    for (const undo of this.#undo.splice(kept).reverse()) undo();
    this.#undo = [];
    this.#inodes.clear();
    this.#inodes.set(ROOT_ID, this.root);
    const seen = new Set<Inode>();
    const visit = ({ entries }: Inode): void => {
      for (const inode of entries.values()) {
        if (seen.has(inode)) continue;
        seen.add(inode);
        inode.id = ++this.#count;
        inode.lookups = 0;
        damage(inode.content);
        this.#inodes.set(inode.id, inode);
        visit(inode);
      }
    };
    visit(this.root);
  }
}

/**
 * Sets or removes a directory entry and updates the link counts. A directory has two links, plus
 * one per subdirectory.
 */
function replaceEntry(directory: Inode, name: string, inode: Inode | null): void {
  const previous = directory.entries.get(name);
  const nowMs = Date.now();
  if (previous !== undefined) {
    const isDirectory = (previous.mode & FILE_TYPE.mask) === FILE_TYPE.directory;
    previous.links -= isDirectory ? 2 : 1;
    if (isDirectory) directory.links--;
    previous.changedMs = nowMs;
    directory.entries.delete(name);
  }
  if (inode !== null) {
    const isDirectory = (inode.mode & FILE_TYPE.mask) === FILE_TYPE.directory;
    inode.links += isDirectory ? 2 : 1;
    if (isDirectory) {
      directory.links++;
      inode.parent = directory;
    }
    inode.changedMs = nowMs;
    directory.entries.set(name, inode);
  }
  directory.modifiedMs = directory.changedMs = nowMs;
}
