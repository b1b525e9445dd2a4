// Finds and creates the entries that the paths in file system calls refer to.

import type fs from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SystemCall } from '../../lab/faults/fault.ts';
import type { Inode } from '../process/power/tree.ts';
import type { Place } from './disk.ts';
import { fileError } from './errors.ts';
import type { SimulatedProcess } from './process.ts';

export type Path = fs.PathLike;
export type Caller = SimulatedProcess;
export type Options = { readonly [name: string]: unknown } | string | number | null | undefined;
export type Existing = Place & { readonly inode: Inode };

export const optionsOf = (options: Options): Readonly<Record<string, unknown>> =>
  typeof options === 'object'
    ? (options ?? {})
    : typeof options === 'string'
      ? { encoding: options }
      : {};

export const textOf = (path: Path): string =>
  path instanceof URL ? fileURLToPath(path) : path.toString();

export function locate(
  { cwd, environment }: Caller,
  path: Path,
  syscall: string,
  follows = true,
): Place {
  const text = textOf(path);
  if (text === '') throw fileError('ENOENT', syscall, text);
  return environment.sharedDisk.locate(posix.resolve(cwd, text), syscall, text, follows);
}

export function existing(caller: Caller, path: Path, syscall: string, follows = true): Existing {
  const place = locate(caller, path, syscall, follows);
  if (place.inode === undefined) throw fileError('ENOENT', syscall, textOf(path));
  return place as Existing;
}

export function create(
  caller: Caller,
  path: Path,
  syscall: string,
  mode: number,
  linked?: Inode,
): Inode {
  const { disk, directory, name, inode: previous } = locate(caller, path, syscall, false);
  if (previous !== undefined) throw fileError('EEXIST', syscall, textOf(path));
  disk.requireSpace(syscall, textOf(path));
  const inode = linked ?? disk.tree.createInode(mode, 0, 0);
  disk.tree.setEntry(directory, name, inode);
  return inode;
}

/** Reports a change to a disk. Throws if the process has died at that point, so that no further step follows. */
export function afterChange(caller: Caller, call: SystemCall): void {
  caller.afterCall(call);
  if (caller.isDead) throw new Error('the process has exited');
}
