// The writes during which an operator's actions must complete, on simulated and live hosts.

import type { KvOperation } from '../kv/operation.ts';
import { BATCH_UNITS, COMMAND_UNITS, operationUnits, scaleLimit } from '../protocol/limits.ts';
import type { Settings } from '../protocol/settings.ts';
import { catchUpBatch } from '../replica/send-catch-up.ts';

/** Unlike a put, a delete succeeds even if the store is full. */
export const LOAD_OPERATION: KvOperation = { kind: 'delete', key: 'q' };

/** Each writer completes this many writes before the operator acts, so that slow replicas lag. */
export const WARM_UP_WRITES = 6;

/**
 * Returns how many of the writers the settings allow. A write takes at least one round trip, and
 * catching up takes one per message. A replica can therefore catch up twice as fast as they write.
 */
export function sustainableWriters(writers: number, settings: Settings): number {
  const commandUnits = COMMAND_UNITS + operationUnits(LOAD_OPERATION);
  const perMessage = Math.min(
    catchUpBatch(settings),
    scaleLimit(BATCH_UNITS, settings) / commandUnits,
  );
  return Math.min(writers, settings.pipelineMax, settings.pendingMax, Math.floor(perMessage / 2));
}
