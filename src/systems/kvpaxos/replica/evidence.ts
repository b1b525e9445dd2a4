// The durable evidence for and against a replica's state, and the rules for changing it.

import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { DiskContents, Evidence } from '../protocol/record.ts';
import type { Step } from './outbox.ts';
import type { Replica } from './replica.ts';
import { isContested } from './replica.ts';

const later = (slot: Slot, other: Slot | null): Slot => slotAt(Math.max(slot, other ?? 0));

export const contestedUpTo = ({ contestedSlot, disputedSlot }: Replica): Slot =>
  later(contestedSlot ?? slotAt(0), disputedSlot);

export function contestState(replica: Replica, slot: Slot): void {
  replica.contestedSlot = later(slot, replica.contestedSlot);
}

export function disputeState(replica: Replica, slot: Slot): void {
  replica.disputedSlot = later(slot, replica.disputedSlot);
}

/** Records that the state was right at `slot`, and so were its earlier snapshots. */
export function confirmUpTo(replica: Replica, slot: Slot): void {
  replica.agreedUpTo = later(slot, replica.agreedUpTo);
  if (replica.copy !== null && replica.copy.slot <= slot) replica.copy = null;
}

export function endDispute(replica: Replica, slot: Slot): void {
  confirmUpTo(replica, slot);
  replica.disputedSlot = null;
  replica.isDiverged = false;
  if (slot >= (replica.contestedSlot ?? 0)) replica.contestedSlot = null;
}

/** Records that the state now derives from a peer's snapshot. The initial state needs no witness. */
export function recordCopy({ replica, nowMs }: Step, source: ReplicaId, slot: Slot): void {
  replica.copy = slot === 0 ? null : { source, slot };
  replica.exchange.copyCheckedAtMs = nowMs;
}

/** Omits `agreedUpTo` unless the state is contested, because each change costs a disk write. */
export const evidenceOf = (replica: Replica): Evidence => ({
  contestedSlot: replica.contestedSlot ?? undefined,
  disputedSlot: replica.disputedSlot ?? undefined,
  isDiverged: replica.isDiverged,
  agreedUpTo: isContested(replica) ? replica.agreedUpTo : undefined,
  copy: replica.copy ?? undefined,
});

export const sameEvidence = (left: Evidence, right: Evidence): boolean =>
  left.contestedSlot === right.contestedSlot &&
  left.disputedSlot === right.disputedSlot &&
  left.isDiverged === right.isDiverged &&
  left.agreedUpTo === right.agreedUpTo &&
  left.copy === right.copy;

export function restoreEvidence({ replica, nowMs }: Step, disk: DiskContents): void {
  replica.contestedSlot = disk.contestedSlot ?? null;
  replica.disputedSlot = disk.disputedSlot ?? null;
  replica.isDiverged = disk.isDiverged === true;
  // The replica executes the slots after its snapshot again, perhaps with another result.
  replica.agreedUpTo = slotAt(Math.min(disk.agreedUpTo ?? 0, disk.snapshot?.header.slot ?? 0));
  replica.copy = disk.copy ?? null;
  replica.exchange.copyCheckedAtMs = nowMs;
}
