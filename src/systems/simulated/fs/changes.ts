// Finds the calls that a slow disk delays, before they take effect.

import { posix } from 'node:path';
import { FILE_CONSTANTS } from '../runtime/linux.ts';
import type { Disk, Place } from './disk.ts';
import { tryOr } from './disk.ts';
import type { Caller, Path } from './paths.ts';
import { locate, textOf } from './paths.ts';

/** The names of functions in `node:fs` and in its binding, by the arguments that name the changed files. */
const CHANGES_FIRST =
  /^(?:(?:write|append)\w*|f(?:data)?sync|f?truncate|[fl]?(?:chmod|chown|utimes)|mkdtemp|unlink|rm(?:dir|Sync)?)$/;
const CHANGES_SECOND = /^(?:copyFile|link|symlink)$/;

const placeOf = (caller: Caller, path: unknown): Place | null =>
  tryOr(null, () => locate(caller, path as Path, ''));

/** A path that does not exist belongs to the disk of its nearest ancestor. */
function diskOf(caller: Caller, file: unknown): Disk[] {
  if (typeof file === 'number') return [caller.main.files.get(file)?.disk ?? []].flat();
  const place = placeOf(caller, file);
  if (place !== null) return [place.disk];
  const path = tryOr('.', () => textOf(file as Path));
  return posix.dirname(path) === path ? [] : diskOf(caller, posix.dirname(path));
}

function changedFiles(caller: Caller, name: string, args: readonly unknown[]): readonly unknown[] {
  const [first, second] = args;
  const isNew = (): boolean => placeOf(caller, first)?.inode === undefined;
  const hasFlag = (bit: number, letters: RegExp): boolean =>
    typeof second === 'string' ? letters.test(second) : (Number(second) & bit) !== 0;
  if (CHANGES_FIRST.test(name)) return [first];
  if (CHANGES_SECOND.test(name)) return [second];
  if (name === 'rename') return [first, second];
  if (name === 'mkdir') return isNew() ? [first] : [];
  if (name !== 'open' && name !== 'openFileHandle') return [];
  const creates = hasFlag(FILE_CONSTANTS.O_CREAT, /[wa]/) && isNew();
  return creates || hasFlag(FILE_CONSTANTS.O_TRUNC, /w/) ? [first] : [];
}

export const hasHadSlowDisk = ({ environment }: Caller): boolean =>
  environment.machines.some(({ slowDisk }) => slowDisk !== undefined);

/** Returns the disks that a call is about to change or sync. */
export const disksChangedBy = (caller: Caller, name: string, args: readonly unknown[]): Disk[] =>
  changedFiles(caller, name, args).flatMap((file) => diskOf(caller, file));

/** A crash can undo the calls of a blocked process only if they alone have changed its disk, and no other. */
function noteEntanglement({ environment, machine }: Caller, disks: readonly Disk[]): void {
  for (const other of environment.machines) {
    const isOwn = other === machine;
    if (disks.some((disk) => (disk === other.disk) !== isOwn))
      other.slowDisk?.blockage?.keepChanges();
  }
}

/**
 * Call this before a call that may change `disks`, and call the result if it does. That blocks the
 * process if its disk is slow, unless the call is asynchronous and has therefore waited already.
 */
export function prepareChange(caller: Caller, disks: readonly Disk[]): () => void {
  const { disk, slowDisk } = caller.machine;
  const isSynchronous = caller.callerStack === undefined;
  const blocks = slowDisk?.isActive === true && isSynchronous && disks.includes(disk);
  const block = blocks ? caller.prepareBlock(slowDisk) : null;
  return () => {
    block?.();
    noteEntanglement(caller, disks);
  };
}

/** Makes an asynchronous call now, or after the delay of a slow disk. */
export function whenDiskAllows(
  caller: Caller,
  name: string,
  args: readonly unknown[],
  call: () => void,
): void {
  const { disk, slowDisk } = caller.machine;
  if (slowDisk?.isActive !== true || !disksChangedBy(caller, name, args).includes(disk))
    return call();
  slowDisk.delay((ms, run) => caller.after(ms, run), call);
}

/** A system call that has begun keeps its file, even if the program closes the descriptor meanwhile. */
export function holdingFile({ main }: Caller, descriptor: unknown): <T>(action: () => T) => T {
  const file = main.files.get(descriptor as number);
  return (action) => {
    if (file === undefined || main.files.has(descriptor as number)) return action();
    main.files.set(descriptor as number, file);
    try {
      return action();
    } finally {
      main.files.delete(descriptor as number);
    }
  };
}
