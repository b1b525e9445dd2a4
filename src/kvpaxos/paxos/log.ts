// The learner's log, which tracks the decided and applied slots. Slots may be decided in any order
// but are applied in slot order. Slots below `base` have been compacted into a snapshot.

import { assert } from '../../base/assert.ts';
import { deleteBelow } from '../../base/dense-map.ts';
import type { Command } from '../protocol/command.ts';
import { sameCommand } from '../protocol/command.ts';
import type { Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';

export interface Log {
  readonly decided: Map<Slot, Command>;
  /** The first slot that has not been compacted. */
  base: Slot;
  /** The lowest slot that this replica does not know to be decided. */
  firstUndecided: Slot;
  /** The slot that will be executed next. */
  nextToApply: Slot;
}

export function newLog(): Log {
  const first = slotAt(0);
  return { decided: new Map(), base: first, firstUndecided: first, nextToApply: first };
}

/** Records a decision. Returns false if the slot was already decided or compacted. */
export function decide(log: Log, slot: Slot, command: Command): boolean {
  if (slot < log.base || log.decided.has(slot)) return false;
  log.decided.set(slot, command);
  while (log.decided.has(log.firstUndecided)) log.firstUndecided = nextSlot(log.firstUndecided);
  return true;
}

/** Returns whether a different command is already decided for `slot`. */
export function contradicts(log: Log, slot: Slot, command: Command): boolean {
  const known = log.decided.get(slot);
  return known !== undefined && !sameCommand(known, command);
}

/**
 * Returns consecutive decided commands starting at `fromSlot`. Stops after `limit` commands or when
 * their total size reaches `unitsMax`.
 */
export function decidedFrom(log: Log, fromSlot: Slot, limit: number, unitsMax: number): Command[] {
  const commands: Command[] = [];
  let units = 0;
  for (let slot = fromSlot; commands.length < limit && units < unitsMax; slot = nextSlot(slot)) {
    const command = log.decided.get(slot);
    if (command === undefined) break;
    commands.push(command);
    units += commandUnits(command);
  }
  return commands;
}

/**
 * Returns the command at `slot`, which must be decided, and advances `nextToApply` past the slot.
 */
export function takeForApply(log: Log, slot: Slot): Command {
  const command = log.decided.get(slot);
  assert(command !== undefined, () => `slot ${String(slot)} is applied before it is decided`);
  assert(slot >= log.nextToApply, () => `slot ${String(slot)} is applied twice`);
  log.nextToApply = nextSlot(slot);
  return command;
}

/** Discards the slots below `base`, which must all be applied. */
export function discardDecidedBelow(log: Log, base: Slot): void {
  deleteBelow(log.decided, base);
  if (base > log.base) log.base = base;
}

/** Advances the log to a snapshot that covers all slots below `slot`. */
export function advanceLogTo(log: Log, slot: Slot): void {
  deleteBelow(log.decided, slot);
  log.base = slot > log.base ? slot : log.base;
  if (log.nextToApply < slot) log.nextToApply = slot;
  if (log.firstUndecided < slot) log.firstUndecided = slot;
  while (log.decided.has(log.firstUndecided)) log.firstUndecided = nextSlot(log.firstUndecided);
}
