// Enumerates the states in which a power loss can leave a disk. A disk writes each sector atomically,
// and in any order. The file system keeps a prefix of appended data, and of directory changes.

import type { DiskLoss, DiskModel } from './fault.ts';

/** The data on a node's disk that a power loss could destroy. */
export interface Unsynced {
  /** The number of directory changes and truncations. */
  readonly changes: number;
  /** The files with unsynced sectors, oldest first. `overwrites` is false if a file has only grown. */
  readonly files: readonly { readonly sectors: number; readonly overwrites: boolean }[];
}

export type TornState = DiskLoss & Pick<DiskModel, 'zeros'>;

/** A write of up to 4 KiB is cut at every sector. A longer one is cut at this many, evenly spaced. */
const CUTS_MAX = 8;

/** Returns numbers from 1 to `last`, including both. */
function cutsUpTo(last: number): number[] {
  const length = Math.max(0, Math.min(last, CUTS_MAX));
  const step = (last - 1) / Math.max(1, length - 1);
  return Array.from({ length }, (_, index) => 1 + Math.round(index * step));
}

/** The loss of all contents comes first. */
function sectorLossesOf({ files }: Unsynced): DiskLoss[] {
  let total = 0;
  const ranges = files.flatMap(({ sectors, overwrites }): (readonly [number, number])[] => {
    const from = total;
    const to = (total += sectors);
    const cuts = cutsUpTo(sectors - 1).map((cut) => from + cut);
    const holes = cuts.filter((cut) => cut + 1 < to).map((cut) => [cut, cut + 1] as const);
    return [
      ...(files.length > 1 ? [from, ...cuts] : cuts).map((cut) => [cut, to] as const),
      ...(overwrites ? [...cuts.map((cut) => [from, cut] as const), ...holes] : []),
    ];
  });
  return total === 0 ? [] : [[0, total] as const, ...ranges].map((sectors) => ({ sectors }));
}

function lossesOf(unsynced: Unsynced): TornState[] {
  const losses = sectorLossesOf(unsynced);
  const undone = cutsUpTo(unsynced.changes).flatMap((changes) =>
    [{}, ...losses.slice(0, 1)].map((loss) => ({ changes, ...loss })),
  );
  // A tail of zeros may follow a whole record, or a part of one.
  const { files } = unsynced;
  const hasAppend = files.some(({ overwrites }) => !overwrites);
  const zeroed = hasAppend ? losses.slice(0, files.length === 1 ? 2 : 1) : [];
  return [...losses, ...zeroed.map((loss) => ({ ...loss, zeros: true as const })), ...undone];
}

/** Calls of the same shape permit the same kinds of damage. */
function shapeOf({ changes, files }: Unsynced): string {
  const kinds = files.map(({ sectors, overwrites }) => [sectors > 1, overwrites].join());
  return [Math.min(2, changes), files.length > 1, ...new Set(kinds.sort())].join(' ');
}

/**
 * Lists the losses to try at one call site, given the disk's state after each of its calls.
 * `occurrence` is the index of the first call that permits this kind of damage.
 */
export function tornStatesOf(
  states: readonly Unsynced[],
): { readonly occurrence: number; readonly lost: TornState }[] {
  const shapes = new Set<string>();
  return states.flatMap((unsynced, occurrence) => {
    if (shapes.has(shapeOf(unsynced))) return [];
    shapes.add(shapeOf(unsynced));
    return lossesOf(unsynced).map((lost) => ({ occurrence, lost }));
  });
}

/** Returns whether the programs wrote to files, but never had two unsynced sectors in one. */
export function isTooSmallToTear(
  calls: readonly { readonly unsynced?: readonly Unsynced[] }[],
): boolean {
  const files = calls.flatMap(({ unsynced = [] }) => unsynced.flatMap((state) => state.files));
  return files.length > 0 && files.every(({ sectors }) => sectors === 1);
}

/** Returns a clause such as `unsynced sectors 2 to 3 are lost`. */
export function describeDiskLoss({ changes = 0, sectors: [from, to] = [0, 0] }: DiskLoss): string {
  const count = Math.max(0, to - from);
  const parts = [
    count === 1 && `unsynced sector ${String(to)}`,
    count > 1 && `unsynced sectors ${String(from + 1)} to ${String(to)}`,
    changes === 1 && 'the last directory change',
    changes > 1 && `the last ${String(changes)} directory changes`,
  ].filter(Boolean);
  const effect = from > 0 && count > 0 ? ', which leaves a partial write' : '';
  return `${parts.join(' and ') || 'nothing'} ${count + changes > 1 ? 'are' : 'is'} lost${effect}`;
}
