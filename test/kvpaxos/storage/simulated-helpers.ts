// Helpers that write to a simulated disk, crash it and corrupt it.

import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { DiskWrite, Recovery } from '../../../src/kvpaxos/storage/disk.ts';
import { SECTOR } from '../../../src/kvpaxos/storage/sectors.ts';
import type { CrashOutcome, SimulatedDisk } from '../../../src/kvpaxos/storage/simulated.ts';
import {
  complete,
  crash,
  formattedDisk,
  recover,
  submitWrite,
} from '../../../src/kvpaxos/storage/simulated.ts';
import type { SectorFault } from '../../../src/kvpaxos/storage/simulated-contents.ts';
import { IDENTITY, snapshotOf } from './arbitrary.ts';

export const LOST: CrashOutcome = { kind: 'lost' };
export const KEPT: CrashOutcome = { kind: 'kept' };

export const newDisk = (): SimulatedDisk =>
  formattedDisk({ records: [IDENTITY], snapshot: snapshotOf(1) });
export const persist = (upTo: number, ...records: readonly DurableRecord[]): DiskWrite => ({
  kind: 'persist',
  records,
  upTo,
});

export function crashAndRecover(
  disk: SimulatedDisk,
  outcomeOf: (ticket: number) => CrashOutcome = () => LOST,
): Recovery {
  crash(disk, ({ ticket }) => outcomeOf(ticket));
  return recover(disk);
}

/** Submits and syncs each write in order. */
export function syncWrites(
  writes: readonly DiskWrite[],
  disk: SimulatedDisk = newDisk(),
): SimulatedDisk {
  for (const write of writes) complete(disk, submitWrite(disk, write));
  return disk;
}

export const SECTOR_FAULTS: readonly SectorFault[] = [
  { kind: 'zero' },
  { kind: 'lose' },
  { kind: 'flip', bit: 0 },
  { kind: 'flip', bit: 8 * 20 + 3 },
  // This bit is inside the first record.
  { kind: 'flip', bit: 8 * 75 + 2 },
  { kind: 'flip', bit: 8 * SECTOR - 1 },
];
