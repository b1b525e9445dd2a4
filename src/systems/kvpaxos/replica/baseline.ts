// Keeps the recent past of the state. A copy of a contested state would only repeat its source's
// digest. A peer that starts from an earlier snapshot and executes the log is an independent
// witness, whose digest settles the dispute.

import type { Command } from '../protocol/command.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { Step } from './outbox.ts';
import type { Baseline, Replica } from './replica.ts';
import { isContested, retainedUnits } from './replica.ts';

/**
 * Moves the baseline forward by one comparison. It stays one behind, because peers report a mismatch
 * only afterward.
 */
export function advanceBaseline(replica: Replica): void {
  const { snapshot } = replica;
  if (snapshot === null || isContested(replica)) return;
  const baseline = (replica.baseline ??= { snapshot, next: snapshot, commands: [], units: 0 });
  const count = baseline.next.header.slot - baseline.snapshot.header.slot;
  for (const command of baseline.commands.splice(0, count)) baseline.units -= commandUnits(command);
  baseline.snapshot = baseline.next;
  baseline.next = snapshot;
}

/** Keeps the commands below `base` before they are compacted, or drops a baseline that is too large. */
export function extendBaseline(replica: Replica, base: Slot): void {
  const { baseline, log } = replica;
  if (baseline === null) return;
  const { snapshot, commands } = baseline;
  const unitsMax = retainedUnits(replica);
  for (
    let slot = slotAt(snapshot.header.slot + commands.length);
    slot < base;
    slot = nextSlot(slot)
  ) {
    const command = log.decided.get(slot) ?? null;
    baseline.units += commandUnits(command);
    if (command === null || baseline.units > unitsMax) {
      replica.baseline = null;
      return;
    }
    commands.push(command);
  }
}

const baselineInUse = (replica: Replica): Baseline | null =>
  isContested(replica) ? replica.baseline : null;

/** Returns the first slot whose command a lagging peer can get. */
export const firstSharedSlot = (replica: Replica): Slot =>
  slotAt(Math.min(replica.log.base, baselineInUse(replica)?.snapshot.header.slot ?? Infinity));

/** Returns the decided command of a slot from the log or the baseline. */
export const retainedCommand = ({ log, baseline }: Replica, slot: Slot): Command | undefined =>
  log.decided.get(slot) ?? baseline?.commands[slot - baseline.snapshot.header.slot];

/** Returns the snapshots that a peer may get, in order of preference. `active` is in transfer. */
export function sharedSnapshots(replica: Replica, active: Snapshot | null): Snapshot[] {
  const { dispute, isDiverged, snapshot } = replica;
  if (isDiverged) return [];
  const earlier = baselineInUse(replica)?.snapshot ?? null;
  const lastSlot = Math.min(dispute?.agreedUpTo ?? Infinity, earlier?.header.slot ?? Infinity);
  return [active, snapshot, earlier].filter(
    (each): each is Snapshot => each !== null && each.header.slot <= lastSlot,
  );
}

/** In this time, a lagging peer sees three comparisons and can query their participants. */
export const WITHHOLD_MS = 3000;

/**
 * Returns whether a peer must still wait for a contested snapshot, because another voter may have a
 * baseline. If the peer gets no further, nothing can break the tie. The state that has been serving
 * clients then prevails, so that one wrong follower cannot keep the others from forming a majority.
 */
export function withholdsSnapshot(
  { replica, nowMs }: Step,
  { header }: Snapshot,
  to: ReplicaId,
  fromSlot: Slot,
): boolean {
  const { contestedSlot, dispute, baseline, snapshotWaits } = replica;
  if (contestedSlot === null || baseline !== null) return false;
  if (header.slot <= (dispute ?? replica).agreedUpTo) return false;
  const wait = snapshotWaits.get(to);
  if (wait !== undefined && fromSlot <= wait.fromSlot) return nowMs - wait.sinceMs < WITHHOLD_MS;
  snapshotWaits.set(to, { fromSlot, sinceMs: nowMs });
  return true;
}
