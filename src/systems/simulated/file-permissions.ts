// A simulated program has the access of root. If its real user is another one, a call that would fail
// for that user is refused or noted.

import type { Inode } from '../process/power/tree.ts';
import type { Place } from './disk.ts';
import type { SimulatedProcess } from './process.ts';
import { refuse } from './process.ts';

export const PERMISSION = { search: 1, write: 2, read: 4 } as const;

export const userId = (): number => process.geteuid?.() ?? 0;

/** `inode` is the file at the place, or one of the directories above it. */
export function requirePermission(
  { environment, machine }: SimulatedProcess,
  { disk, path }: Place,
  inode: Inode,
  bits: number,
): void {
  const ownerMay = ((inode.mode >> 6) & bits) === bits;
  if ((ownerMay && (inode.mode & bits) === bits) || userId() === 0) return;
  if (!ownerMay) refuse(`an access that the file permissions deny (${path})`);
  // A program may be written for a machine on which it owns a directory such as /data.
  if (disk === environment.sharedDisk && inode.uid !== userId())
    machine.calls?.unobserved.add("the permissions of other users' files");
}

export const requireChangeableEntry = (caller: SimulatedProcess, place: Place): void =>
  requirePermission(caller, place, place.directory, PERMISSION.write);
