// A client sends just what is within the limits, goes where it is sent, and acknowledges what it is told.
// The checker sees none of that: an operation that fails is always linearizable.

import type { Session, SessionEffect, SessionInput } from '../../client/session.ts';
import { commitIn } from '../../kv/commit.ts';
import type { KvOperation } from '../../kv/operation.ts';
import { isTooLong } from '../../replica/audit/answers.ts';

/** They stand here once more, so that a mistake in the client's own check shows. */
const LIMITS = { keyUnitsMax: 1 << 16, valueUnitsMax: 1 << 20, comparedMax: 64, ttlMsMax: 2 ** 45 };

function isBeyondLimits(operation: KvOperation): boolean {
  const { ttlMs = 1, if: compared = {} } = commitIn(operation) ?? {};
  const mayEnd = Number.isInteger(ttlMs) && ttlMs >= 1 && ttlMs <= LIMITS.ttlMsMax;
  const isTooWide = Object.keys(compared).length > LIMITS.comparedMax;
  return !mayEnd || isTooWide || isTooLong(operation, LIMITS);
}

/** What a client has left undone in a step, in words that go on after its name; null for nothing. */
export function leftUndone(
  { inFlight, isOver, acknowledged, lastSequence }: Session,
  input: SessionInput,
  effects: readonly SessionEffect[],
): string | null {
  if (input.kind === 'invoke') {
    const isRefused = effects[0]?.kind === 'complete';
    if (isRefused === isBeyondLimits(input.operation)) return null;
    return isRefused
      ? `does not send its ${input.operation.kind}, which is within all limits`
      : `does not refuse its ${input.operation.kind}, which is beyond a limit`;
  }
  // The store forgets the results that are acknowledged: to ask for one again would be in vain.
  for (const { sequence } of inFlight.values()) {
    if (sequence === null || sequence > acknowledged) continue;
    return `acknowledges write ${String(sequence)}, whose answer it does not have`;
  }
  // Once it is a window behind, it writes no more.
  if (inFlight.size === 0 && !isOver && acknowledged !== lastSequence) {
    return `has the answers to ${String(lastSequence)} writes, and acknowledges ${String(acknowledged)}`;
  }
  if (input.kind !== 'message' || input.message.kind !== 'redirect') return null;
  const isIgnored =
    effects.length === 0 && inFlight.get(input.message.request)?.sentTo === input.from;
  return isIgnored ? `is sent elsewhere by r${String(input.from)}, and goes on waiting` : null;
}
