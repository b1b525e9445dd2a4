// Finds and creates the entries that the paths in file system calls refer to.

import type fs from 'node:fs';
import { isUtf8 } from 'node:buffer';
import process from 'node:process';
import type { SystemCall } from '../../../lab/faults/fault.ts';
import type { Inode } from '../../server/disk/tree.ts';
import { FILE_TYPE } from '../../server/disk/tree.ts';
import type { Place } from './disk.ts';
import { isDirectory, typeOf } from './disk.ts';
import { fileError } from '../runtime/errors.ts';
import { toPath, toRealPath, toSimulatedPath } from './host-paths.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import { PERMISSION, requireChangeableEntry, requirePermission, userId } from './permissions.ts';

export type Path = fs.PathLike;
export type Caller = SimulatedProcess;
export type Existing = Place & { readonly inode: Inode };

export const optionsOf = (options: unknown): Readonly<Record<string, unknown>> =>
  typeof options === 'string' ? { encoding: options } : Object(options);

export function textOf(path: Path): string {
  if (typeof path === 'string') return toSimulatedPath(path);
  if (path instanceof URL) return toPath(path);
  return isUtf8(path)
    ? textOf(Buffer.from(path).toString())
    : refuse('a file name that is not UTF-8');
}

/** A trailing slash requires a directory. */
export const hasSlash = (path: Path): boolean => textOf(path).endsWith('/');

export const encode = (name: string, encoding: unknown): string | Buffer =>
  encoding === 'buffer'
    ? Buffer.from(name)
    : Buffer.from(name).toString((encoding || 'utf8') as BufferEncoding);

export const isInRemovedDir = ({ main, machine }: Caller, { disk }: Place): boolean =>
  main.hasRemovedDir && disk === machine.disk;

export function locate(caller: Caller, path: Path, syscall: string, follows = true): Place {
  const text = textOf(path);
  const { cwd, environment } = caller;
  if (text === '') throw fileError('ENOENT', syscall, text);
  const place = environment.sharedDisk.locate(
    text.startsWith('/') ? text : `${toSimulatedPath(cwd)}/${text}`,
    syscall,
    text,
    follows,
  );
  for (let above: Inode | null = place.directory; above !== null; above = above.parent)
    requirePermission(caller, place, above, PERMISSION.search);
  if (!isInRemovedDir(caller, place)) return place;
  if (place.inode !== place.disk.tree.root) throw fileError('ENOENT', syscall, text);
  return { ...place, inode: undefined };
}

export function existing(caller: Caller, path: Path, syscall: string, follows = true): Existing {
  const place = locate(caller, path, syscall, follows || hasSlash(path));
  if (place.inode === undefined) throw fileError('ENOENT', syscall, textOf(path));
  if (hasSlash(path) && !isDirectory(place.inode))
    throw fileError('ENOTDIR', syscall, textOf(path));
  return place as Existing;
}

export function create(
  caller: Caller,
  path: Path,
  syscall: string,
  mode: number,
  linked?: Inode,
): Inode {
  const place = locate(caller, path, syscall, false);
  const { disk, directory, name, inode: previous } = place;
  if (previous !== undefined) throw fileError('EEXIST', syscall, textOf(path));
  if (hasSlash(path) && (mode & FILE_TYPE.mask) !== FILE_TYPE.directory)
    throw fileError('ENOENT', syscall, textOf(path));
  if (linked !== undefined && isDirectory(linked)) throw fileError('EPERM', syscall, textOf(path));
  if (isInRemovedDir(caller, place)) {
    if ((mode & FILE_TYPE.mask) !== FILE_TYPE.directory) refuse('a file in the place of its `dir`');
    caller.main.hasRemovedDir = false;
    return Object.assign(disk.tree.root, { mode });
  }
  requireChangeableEntry(caller, place);
  disk.requireSpace(syscall, textOf(path));
  const inode = linked ?? disk.tree.createInode(mode, userId(), process.getgid?.() ?? 0);
  disk.tree.setEntry(directory, name, inode);
  if (typeOf(inode) === FILE_TYPE.file || typeOf(inode) === FILE_TYPE.link)
    noteFileChange(caller, place);
  return inode;
}

/** Call it when a program changes the file at a place, or opens it for that. */
export function noteFileChange({ machine }: Caller, { disk, path }: Place): void {
  if (disk !== machine.disk) machine.calls?.outsideFiles.add(toRealPath(path));
}

export function notifyWatchers(caller: Caller, modified?: Inode): void {
  caller.blockage?.noteChange();
  caller.perform(() => {
    for (const onChange of caller.environment.sharedDisk.watchers) onChange(modified);
  });
}

/** Reports a change to a disk. Throws if the process has died at that point, so that no further step follows. */
export function afterChange(
  caller: Caller,
  call: SystemCall,
  { name = '', inode: modified }: Partial<Pick<Place, 'name' | 'inode'>> = {},
  data?: Buffer,
): void {
  const label = call === 'open' && modified !== undefined ? 'open and truncate' : call;
  const { recorder, decoder } = caller.environment;
  if (recorder !== undefined) {
    const content = data === undefined ? '' : decoder.describeRecord(data, name);
    caller.perform(() => recorder.local(caller, 'file', label, `${name} ${content}`));
  }
  notifyWatchers(caller, modified);
  caller.afterCall(call);
  if (caller.isDead) throw new Error('the process has exited');
}
