import { SETUP_OWNER } from '../engine/world.ts';
import type { FailedRun } from '../oracle/check-run.ts';

/**
 * Returns whether the skipped time of a failure also passed for its services. That holds for a Redis
 * key that expired in virtual time, and for the object's own intervals over files whose times nobody read.
 */
export function usesOneClock(
  { run: { trace, hasExpiredKey }, fault }: FailedRun,
  hasOnlyFiles: boolean,
): boolean {
  if (!hasOnlyFiles) return hasExpiredKey;
  return (
    fault.kind !== 'invariant' &&
    trace.every(({ turn: { kind, label, owner } }) =>
      kind === 'timer' ? owner === SETUP_OWNER : !label.endsWith('stat?'),
    )
  );
}
