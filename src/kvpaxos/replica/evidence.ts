// The durable evidence for and against a replica's state, and the rules for changing it.

import type { Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { DiskContents, Evidence } from '../protocol/record.ts';
import type { Replica } from './replica.ts';

const later = (slot: Slot, other: Slot | null): Slot => slotAt(Math.max(slot, other ?? 0));

export function contestState(replica: Replica, slot: Slot): void {
  replica.contestedSlot = later(slot, replica.contestedSlot);
}

export function disputeState(replica: Replica, slot: Slot): void {
  replica.disputedSlot = later(slot, replica.disputedSlot);
}

/** Records that the state was right at `slot`, and so were its earlier snapshots. */
export function confirmUpTo(replica: Replica, slot: Slot): void {
  replica.agreedUpTo = later(slot, replica.agreedUpTo);
}

const confirmedOnDisk = ({ agreedUpTo, snapshot }: Replica): Slot =>
  slotAt(Math.min(agreedUpTo, snapshot?.header.slot ?? 0));

/** Records that the state has changed without a command. The saved snapshot is not affected. */
export function revokeConfirmation(replica: Replica): void {
  replica.agreedUpTo = confirmedOnDisk(replica);
}

export function endDispute(replica: Replica, slot: Slot): void {
  confirmUpTo(replica, slot);
  replica.disputedSlot = null;
  replica.isDiverged = false;
  if (slot < (replica.contestedSlot ?? 0)) return;
  replica.contestedSlot = null;
  replica.recomputation.atMs = null;
}

export const evidenceOf = (replica: Replica): Evidence => ({
  contestedSlot: replica.contestedSlot ?? undefined,
  disputedSlot: replica.disputedSlot ?? undefined,
  isDiverged: replica.isDiverged,
  agreedUpTo: confirmedOnDisk(replica),
});

export const sameEvidence = (left: Evidence, right: Evidence): boolean =>
  left.contestedSlot === right.contestedSlot &&
  left.disputedSlot === right.disputedSlot &&
  left.isDiverged === right.isDiverged &&
  left.agreedUpTo === right.agreedUpTo;

export function restoreEvidence(replica: Replica, disk: DiskContents): void {
  replica.contestedSlot = disk.contestedSlot ?? null;
  replica.disputedSlot = disk.disputedSlot ?? null;
  replica.isDiverged = disk.isDiverged === true;
  // The replica executes the slots after its snapshot again, perhaps with another result.
  replica.agreedUpTo = slotAt(Math.min(disk.agreedUpTo ?? 0, disk.snapshot?.header.slot ?? 0));
}
