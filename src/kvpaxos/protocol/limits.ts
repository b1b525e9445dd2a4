// Size limits that keep messages within the transport's maximum and keep a replica's memory bounded
// while a peer is down. Sizes count client data in UTF-16 code units, each of which encodes to at
// most three bytes. Small clusters stay far below these limits.

import { commitUnits } from '../kv/commit.ts';
import type { Commit, KvOperation } from '../kv/operation.ts';
import { argumentUnits } from '../kv/operation-arguments.ts';
import type { Command } from './command.ts';
import type { ClientMessage } from './message.ts';
import type { RecoveredRecord } from './record.ts';
import type { Settings } from './settings.ts';
import { DEFAULT_SETTINGS } from './settings.ts';

/** A batch of commands or a snapshot chunk is closed when it reaches this size. */
export const BATCH_UNITS = 1 << 20;

/** A leader stops accepting requests while its undecided proposals reach this size. */
export const IN_FLIGHT_UNITS = 1 << 23;

/**
 * Limits the data that an acceptor holds for slots that it does not know to be decided. At this
 * limit, a lagging acceptor accepts no more proposals until it catches up. If a promise to a
 * lagging candidate would exceed the limit, the acceptor sends the missing decisions first. The
 * limit leaves room for all of a leader's in-flight proposals.
 */
export const HELD_UNITS = 11 << 20;

/**
 * A snapshot is due when the commands executed since the last snapshot reach this size. This bounds
 * the in-memory log.
 */
export const LOG_UNITS = 1 << 28;

/**
 * The maximum total size of the commands that are kept although a snapshot covers them. They let a
 * slightly lagging replica catch up without a snapshot transfer.
 */
export const RETAINED_LOG_UNITS = 1 << 23;

export type SizeLimits = Pick<Settings, 'keyUnitsMax' | 'valueUnitsMax'>;

/** A promise with a `cas` of a key and two values of this length still fits the transport. */
const SENDABLE_UNITS_MAX = 1 << 24;

/**
 * Returns the longest key and value that may travel to replicas with any of these settings. They
 * are never below the defaults, because a lower limit is the leader's to enforce.
 */
export function sendableSizes(
  ...settings: readonly (Partial<SizeLimits> | undefined)[]
): SizeLimits {
  const highest = (name: keyof SizeLimits): number =>
    Math.min(
      SENDABLE_UNITS_MAX,
      Math.max(DEFAULT_SETTINGS[name], ...settings.map((each) => each?.[name] ?? 0)),
    );
  return { keyUnitsMax: highest('keyUnitsMax'), valueUnitsMax: highest('valueUnitsMax') };
}

/**
 * Scales a limit in proportion to the `batchUnits` setting, so that short test runs can reach the
 * limit.
 */
export function scaleLimit(units: number, { batchUnits }: Pick<Settings, 'batchUnits'>): number {
  return batchUnits === undefined ? units : (units / BATCH_UNITS) * batchUnits;
}

/**
 * The fixed overhead counted for each command. It covers up to 96 bytes of metadata, including the
 * slot and ballot in a promise.
 */
export const COMMAND_UNITS = 32;

/**
 * Each key of a commit takes as much memory as a command, however short it is. The overhead is not
 * counted for small commits, and is capped so that any command fits between `IN_FLIGHT_UNITS` and
 * `HELD_UNITS`.
 */
const keyOverhead = (keys: number): number =>
  keys <= 8 ? 0 : Math.min(keys * COMMAND_UNITS, 1.75 * BATCH_UNITS);

/** A replica needs the size of each command many times, and a commit may have thousands of keys. */
const largeCommitUnits = new WeakMap<Commit, number>();

/** Returns the total size of an operation's keys and arguments. */
export function operationUnits(operation: KvOperation): number {
  if (operation.kind !== 'commit') return operation.key.length + argumentUnits(operation);
  const known = largeCommitUnits.get(operation);
  if (known !== undefined) return known;
  const overhead = keyOverhead(
    Object.keys(operation.if).length + Object.keys(operation.set).length,
  );
  const units = commitUnits(operation) + overhead;
  if (overhead > 0) largeCommitUnits.set(operation, units);
  return units;
}

/** Returns the size of a client message, including the fixed overhead. */
export function clientMessageUnits(message: ClientMessage): number {
  if (message.kind === 'read') return COMMAND_UNITS + message.key.length;
  return COMMAND_UNITS + (message.kind === 'request' ? operationUnits(message.operation) : 0);
}

/** Returns the size of a command. A command lost to disk corruption (null) has size 0. */
export function commandUnits(command: Command | null): number {
  if (command === null) return 0;
  return COMMAND_UNITS + (command.kind === 'request' ? operationUnits(command.operation) : 0);
}

/** Returns the total size of the commands in the records. */
export function recordUnits(records: readonly RecoveredRecord[]): number {
  return records.reduce(
    (sum, record) => sum + ('command' in record ? commandUnits(record.command) : 0),
    0,
  );
}

/**
 * Splits items into non-empty batches, in order. A batch is closed when its size reaches
 * `unitsMax`.
 */
export function splitIntoBatches<Item extends { readonly command: Command | null }>(
  items: readonly Item[],
  unitsMax = BATCH_UNITS,
): Item[][] {
  // A single item is the common case. Avoid `push`, for which V8 allocates space for 17 elements.
  if (items.length === 1) return [items.slice()];
  const batches: Item[][] = [];
  let units = unitsMax;
  for (const item of items) {
    if (units >= unitsMax) {
      batches.push([]);
      units = 0;
    }
    batches.at(-1)?.push(item);
    units += commandUnits(item.command);
  }
  return batches;
}
