// Keeps the recent past of the state. A copy of a contested state would only repeat its source's
// digest. A peer that starts from an earlier snapshot and executes the log is an independent
// witness, whose digest settles the dispute.

import type { Command } from '../protocol/command.ts';
import type { Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { Replica } from './replica.ts';
import { isContested, isServing, retainedUnits } from './replica.ts';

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

/** Returns the first slot whose command a lagging peer can get. */
export function firstSharedSlot(replica: Replica): Slot {
  const { log, baseline } = replica;
  if (baseline === null || !isContested(replica)) return log.base;
  return slotAt(Math.min(log.base, baseline.snapshot.header.slot));
}

/** Returns the decided command of a slot from the log or the baseline. */
export const retainedCommand = ({ log, baseline }: Replica, slot: Slot): Command | undefined =>
  log.decided.get(slot) ?? baseline?.commands[slot - baseline.snapshot.header.slot];

/** Returns whether this is a non-voter that knows of a dispute. No comparison shows its side. */
const isBystander = (replica: Replica): boolean =>
  [...replica.exchange.peerProvenance.values()].some(({ standing }) => standing === 'contested') &&
  !isServing(replica);

/**
 * Returns the snapshots that a peer may get, in order of preference. `active` is in transfer. A
 * contested replica shares only confirmed snapshots, however long the peer has to wait.
 */
export function sharedSnapshots(replica: Replica, active: Snapshot | null): Snapshot[] {
  const { isDiverged, snapshot, baseline, agreedUpTo } = replica;
  if (isDiverged) return [];
  if (!isContested(replica) && !isBystander(replica))
    return [active, snapshot].filter((each) => each !== null);
  return [active, snapshot, baseline?.snapshot ?? null].filter(
    (each): each is Snapshot => each !== null && each.header.slot <= agreedUpTo,
  );
}
