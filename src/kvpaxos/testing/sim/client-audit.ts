// Checks that a client enforces the request limits exactly, follows redirects and acknowledges the
// responses it receives. The linearizability checker cannot find these bugs, because a failed
// operation is always linearizable.

import type { Session, SessionInput } from '../../client/session.ts';
import type { KvOperation } from '../../kv/operation.ts';
import { isTooLong } from '../../replica/audit/responses.ts';
import type { ClientEffect } from '../client-step.ts';

/**
 * Deliberately duplicates the client's limits, so that a mistake in the client's own check is
 * detected.
 */
const LIMITS = { keyUnitsMax: 1 << 16, valueUnitsMax: 1 << 20, comparedMax: 64, ttlMsMax: 2 ** 45 };

function exceedsLimits(operation: KvOperation): boolean {
  const { ttlMs = 1, if: conditions = {} } = operation.kind === 'commit' ? operation : {};
  const isTtlValid = Number.isInteger(ttlMs) && ttlMs >= 1 && ttlMs <= LIMITS.ttlMsMax;
  const hasTooManyConditions = Object.keys(conditions).length > LIMITS.comparedMax;
  return !isTtlValid || hasTooManyConditions || isTooLong(operation, LIMITS);
}

/**
 * Checks one client step. Returns null if the step is correct. Otherwise returns a phrase to append
 * to the client's name, such as `acknowledges write 3 before receiving its response`.
 */
export function auditClientStep(
  { inFlight, isOver, acknowledged, lastSequence }: Session,
  input: SessionInput,
  effects: readonly ClientEffect[],
): string | null {
  if (input.kind === 'invoke') {
    const isRejected = effects[0]?.kind === 'complete';
    if (isRejected === exceedsLimits(input.operation)) return null;
    return isRejected
      ? `rejects its ${input.operation.kind}, although the operation is within all limits`
      : `does not reject its ${input.operation.kind}, although the operation exceeds a limit`;
  }
  // The store discards acknowledged results, so a retry could never retrieve a result that was
  // acknowledged too early.
  for (const { sequence } of inFlight.values()) {
    if (sequence === null || sequence > acknowledged) continue;
    return `acknowledges write ${String(sequence)} before receiving its response`;
  }
  // An idle client must have acknowledged every response. The server limits unacknowledged writes,
  // so a client that falls behind is eventually unable to write.
  if (inFlight.size === 0 && !isOver && acknowledged !== lastSequence) {
    return `has received responses to ${String(lastSequence)} writes, but acknowledges ${String(acknowledged)}`;
  }
  if (input.kind !== 'message' || input.message.kind !== 'redirect') return null;
  const isIgnored =
    effects.length === 0 && inFlight.get(input.message.request)?.sentTo === input.from;
  return isIgnored ? `ignores a redirect from r${String(input.from)} and keeps waiting` : null;
}
