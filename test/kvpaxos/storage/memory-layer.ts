// An in-memory file layer that simulates power failures, which can lose unsynced sectors and
// directory changes.

import { basename } from 'node:path';
import type { FileLayer, OpenFile } from '../../../src/kvpaxos/runtime/files/layer.ts';
import { withSyncedWrites } from '../../../src/kvpaxos/runtime/files/layer.ts';
import { SECTOR } from '../../../src/kvpaxos/storage/sectors.ts';

interface MemoryFile {
  bytes: Uint8Array;
  synced: Uint8Array;
}

type Directory = Map<string, MemoryFile>;
type DirectoryChange = (names: Directory) => void;

/** Returns a random integer from 0 up to, but excluding, `below`. */
export type RandomInt = (below: number) => number;

export interface MemoryLayer extends FileLayer {
  /**
   * Simulates a power failure. `random` selects the unsynced data that survives. With null, none
   * survives.
   */
  readonly cutPower: (random: RandomInt | null) => void;
  readonly names: () => readonly string[];
}

function growTo(bytes: Uint8Array, size: number): Uint8Array {
  if (size <= bytes.length) return bytes;
  const larger = new Uint8Array(size);
  larger.set(bytes);
  return larger;
}

/**
 * Returns a file's contents after a power failure. Each sector holds either its synced or its
 * latest data.
 */
function survivingBytes({ bytes, synced }: MemoryFile, random: RandomInt | null): Uint8Array {
  if (random === null) return synced.slice();
  const result = growTo(synced, bytes.length).slice();
  for (let at = 0; at < bytes.length; at += SECTOR) {
    if (random(2) === 0) result.set(bytes.subarray(at, at + SECTOR), at);
  }
  return result;
}

export function memoryLayer(): MemoryLayer {
  let names: Directory = new Map();
  let synced: Directory = new Map();
  let changes: DirectoryChange[] = [];
  const change = (apply: DirectoryChange): void => {
    apply(names);
    changes.push(apply);
  };
  const getFile = (path: string): MemoryFile => {
    const file = names.get(basename(path));
    if (file === undefined) throw new Error(`no file ${path}`);
    return file;
  };
  const openHandle = (file: MemoryFile): OpenFile => ({
    write: (bytes, position) => {
      file.bytes = growTo(file.bytes, position + bytes.length);
      file.bytes.set(bytes, position);
      return Promise.resolve();
    },
    datasync: () => {
      file.synced = file.bytes.slice();
      return Promise.resolve();
    },
    close: () => Promise.resolve(),
  });
  return {
    names: () => [...names.keys()].sort(),
    cutPower: (random) => {
      // Directory changes reach the disk in order, so a prefix of them survives.
      const survivingCount = random === null ? 0 : random(changes.length + 1);
      for (const apply of changes.slice(0, survivingCount)) apply(synced);
      for (const file of synced.values()) {
        const bytes = survivingBytes(file, random);
        file.bytes = bytes;
        file.synced = bytes.slice();
      }
      names = new Map(synced);
      changes = [];
    },
    list: () => Promise.resolve([...names.keys()]),
    makeDirectory: () => Promise.resolve(),
    syncDirectory: () => {
      synced = new Map(names);
      changes = [];
      return Promise.resolve();
    },
    create: (path) => {
      const file: MemoryFile = { bytes: new Uint8Array(0), synced: new Uint8Array(0) };
      change((map) => map.set(basename(path), file));
      return Promise.resolve(openHandle(file));
    },
    open: (path) => Promise.resolve(openHandle(getFile(path))),
    openSynced: (path) => Promise.resolve(withSyncedWrites(openHandle(getFile(path)))),
    read: (path) => Promise.resolve({ bytes: getFile(path).bytes.slice(), unreadable: new Set() }),
    rename: (from, to) => {
      change((map) => {
        const file = map.get(basename(from));
        map.delete(basename(from));
        if (file !== undefined) map.set(basename(to), file);
      });
      return Promise.resolve();
    },
    remove: (path) => {
      change((map) => map.delete(basename(path)));
      return Promise.resolve();
    },
  };
}
