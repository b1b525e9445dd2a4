// How much travels and waits at once, so that no message outgrows what a host carries and nobody's
// memory depends on how long somebody else is away. Sizes are of what clients write, in UTF-16 code
// units: their encoding takes at most three bytes for each. Small clusters never come near them.

import { commitIn, commitUnits } from '../kv/commit.ts';
import type { KvOperation } from '../kv/operation.ts';
import { unitsIn } from '../kv/operation-texts.ts';
import type { Command } from './command.ts';
import type { ClientMessage } from './message.ts';
import type { RecoveredRecord } from './record.ts';
import type { Settings } from './settings.ts';

/** Commands in one message, or entries in one part of a snapshot, end when they have reached this. */
export const BATCH_UNITS = 1 << 20;

/** A leader takes no more requests while what it has proposed and not decided weighs this much. */
export const IN_FLIGHT_UNITS = 1 << 23;

/**
 * An acceptor that misses decisions takes no more proposals while what it holds beyond them weighs
 * this much, and one that would report more than this to a candidate that misses decisions sends those
 * first. Room for all that a leader has in flight, the last request included.
 */
export const HELD_UNITS = 11 << 20;

/** A snapshot is due once what was executed since the last one weighs this much: the log is in memory, too. */
export const LOG_UNITS = 1 << 28;

/** What is kept of the log below a snapshot, for who is a little behind, weighs no more than this. */
export const KEPT_UNITS = 1 << 23;

/** One of these bounds under settings that make all of them smaller, so that short runs meet them. */
export function scaled(units: number, { batchUnits }: Settings): number {
  return batchUnits === undefined ? units : (units / BATCH_UNITS) * batchUnits;
}

/** For what every command and its report take besides: 96 bytes and less. */
export const COMMAND_UNITS = 32;

/** How long the keys and texts of an operation are. */
export function operationUnits(operation: KvOperation): number {
  const commit = commitIn(operation);
  return commit === null ? operation.key.length + unitsIn(operation) : commitUnits(commit);
}

/** What a client's message brings. */
export function unitsAsked(message: ClientMessage): number {
  return COMMAND_UNITS + (message.kind === 'request' ? operationUnits(message.operation) : 0);
}

/** What a command weighs; one that is lost weighs nothing. */
export function unitsOf(command: Command | null): number {
  if (command === null) return 0;
  return COMMAND_UNITS + (command.kind === 'request' ? operationUnits(command.operation) : 0);
}

/** What the commands of records weigh together. */
export function weightOf(records: readonly RecoveredRecord[]): number {
  return records.reduce((sum, one) => sum + ('command' in one ? unitsOf(one.command) : 0), 0);
}

/** Items in order, in batches that end when they have reached `unitsMax`: each has one or more. */
export function batchesOf<Item extends { readonly command: Command | null }>(
  items: readonly Item[],
  unitsMax = BATCH_UNITS,
): Item[][] {
  // As most are; arrays that grow begin with room for seventeen.
  if (items.length === 1) return [items.slice()];
  const batches: Item[][] = [];
  let units = unitsMax;
  for (const item of items) {
    if (units >= unitsMax) {
      batches.push([]);
      units = 0;
    }
    batches.at(-1)?.push(item);
    units += unitsOf(item.command);
  }
  return batches;
}
