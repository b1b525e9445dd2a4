// Derives a log's compaction point from the records that a rewrite keeps, because the `rewrite`
// effect does not state it.

import type { Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { RecoveredRecord } from '../protocol/record.ts';

/**
 * Returns the first slot that the log still covers after a rewrite with these records. By the
 * contract of `rewrite`, this is at most the slot of the newest durable snapshot and at most the
 * slot of any retained acceptance.
 */
export function compactionSlotAfter(
  before: Slot,
  snapshotSlot: Slot,
  records: readonly RecoveredRecord[],
): Slot {
  let slot: number = snapshotSlot;
  for (const record of records) if ('slot' in record && record.slot < slot) slot = record.slot;
  return slotAt(Math.max(before, slot));
}
