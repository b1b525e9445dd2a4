// The storage quota. The leader refuses writes that would grow the store beyond it, and still accepts
// reads, deletes and writes that need no more space.

import type { KvStore } from '../kv/apply.ts';
import { valueOf } from '../kv/apply.ts';
import type { KvOperation } from '../kv/operation.ts';
import { operationDescriptor } from '../kv/operations.ts';
import { valuesWrittenBy } from '../kv/operation-arguments.ts';
import { COMMAND_UNITS, commandUnits, operationUnits } from '../protocol/limits.ts';
import type { Step } from './outbox.ts';
import type { Replica } from './replica.ts';

/** The memory that a key needs in the map, the index and the latest snapshot, apart from its text. */
const KEY_BYTES = 256;
/** A JavaScript string takes up to two bytes per UTF-16 code unit. */
export const UNIT_BYTES = 2;

export const storeBytes = ({ values, units }: KvStore): number =>
  values.size * KEY_BYTES + units * UNIT_BYTES;

/** Returns the number of bytes by which the operation grows the store if it succeeds. */
function growthOf(store: KvStore, operation: KvOperation): number {
  const bytesOf = (key: string, value: string | null | undefined): number =>
    typeof value === 'string' ? KEY_BYTES + (key.length + value.length) * UNIT_BYTES : 0;
  const growthBy = (key: string, value: string | null | undefined): number =>
    bytesOf(key, value) - bytesOf(key, valueOf(store, key));
  if (operation.kind === 'commit')
    return Object.entries(operation.set).reduce(
      (sum, [key, value]) => sum + growthBy(key, value),
      0,
    );
  const { key } = operation;
  // A compare-and-set that writes the value that it expects needs no space.
  if (operation.kind === 'cas' && operation.from === operation.to) return 0;
  const [value] = valuesWrittenBy(operation);
  const isAppended = operationDescriptor(operation).grows === true && store.values.has(key);
  return isAppended ? (value?.length ?? 0) * UNIT_BYTES : growthBy(key, value);
}

/** Returns whether the store has room even if each of so many code units were a new key. */
const surelyFits = ({ store, capacity }: Replica, units: number): boolean =>
  storeBytes(store) + units * (KEY_BYTES + UNIT_BYTES) <= capacity.quotaBytes;

/** Returns the reason why the leader must refuse a write, or null. */
export function quotaError(replica: Replica, operation: KvOperation): string | null {
  if (surelyFits(replica, COMMAND_UNITS + operationUnits(operation))) return null;
  const { store, capacity } = replica;
  const { quotaBytes } = capacity;
  const growth = growthOf(store, operation);
  const usedBytes = storeBytes(store);
  if (growth <= 0 || usedBytes + growth <= quotaBytes) return null;
  return `the write would exceed the storage quota: ${String(usedBytes)} of ${String(quotaBytes)} bytes are in use; delete keys or raise the quota`;
}

/** Returns whether a write must wait, because undecided writes may use up the room that it needs. */
export function isRoomReserved({ replica, gathered = [] }: Step, operation: KvOperation): boolean {
  const { store, capacity, acceptor, role } = replica;
  if (capacity.quotaBytes === Infinity || role.kind !== 'leader') return false;
  let units = acceptor.openUnits + COMMAND_UNITS + operationUnits(operation);
  for (const { command } of gathered) units += commandUnits(command);
  if (surelyFits(replica, units)) return false;
  const growth = growthOf(store, operation);
  if (growth <= 0) return false;
  let room = capacity.quotaBytes - storeBytes(store) - growth;
  for (const { entry } of role.proposals.values()) {
    const { command } = entry;
    if (command.kind === 'request') room -= Math.max(0, growthOf(store, command.operation));
  }
  return room < 0;
}
