// Checks that retried requests receive their cached results.

import type { ClientMessage } from '../../protocol/message.ts';
import type { Effect, Input } from '../io.ts';
import type { InvariantResult, Invariants } from './tracking.ts';

type Request = ClientMessage & { readonly kind: 'request' };

export function onRequest({ earlyWarning }: Invariants, { session, acknowledged }: Request): void {
  const previous = earlyWarning?.acknowledged.get(session) ?? 0;
  if (acknowledged > previous) earlyWarning?.acknowledged.set(session, acknowledged);
}

/**
 * Checks that a retry of an executed request gets a response, unless the client has already
 * acknowledged the result.
 */
export function checkRetryResponse(
  { earlyWarning }: Invariants,
  input: Input,
  effects: readonly Effect[],
): InvariantResult {
  if (earlyWarning === null || input.kind !== 'client' || input.message.kind !== 'request')
    return null;
  const { client, request, session, sequence } = input.message;
  if (sequence <= (earlyWarning.acknowledged.get(session) ?? 0)) return null;
  const isDuplicate = effects.some(
    (effect) => effect.kind === 'mark' && effect.mark === 'duplicate-answered',
  );
  const hasReply = effects.some(({ kind }) => kind === 'reply');
  if (!isDuplicate || hasReply) return null;
  const detail = `has lost the result of request ${String(request)} of client ${String(client)} and cannot respond to its retry`;
  return { id: 'result-kept', detail };
}
