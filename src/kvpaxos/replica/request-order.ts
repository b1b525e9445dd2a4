// Buffers out-of-order requests at the leader. Replicas execute a session's requests in sequence
// order and skip a request that comes too early, which is common after message loss or a leader
// change. The leader therefore holds each request until its predecessor is proposed. This extends
// Ongaro, Consensus (2014), 6.3, where a client has only one request in flight.

import type { SessionId } from '../protocol/ids.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, reply } from './outbox.ts';
import type { Replica, RequestMessage } from './replica.ts';
import { CLIENT_SHARES, SMALL_REQUEST_UNITS } from '../protocol/client-memory.ts';
import { clientMessageUnits } from '../protocol/limits.ts';
import { UNIT_BYTES } from './quota.ts';

/**
 * Returns the map key of a buffered request. The low 16 bits of the sequence number suffice,
 * because no session has 65,536 requests in flight. Only 37 bits of the session ID fit beside them
 * in a safe integer. If two sessions ever share a key, one client has to retry its request.
 */
const sequenceKey = (session: SessionId, sequence: number): number =>
  (session % 2 ** 37) * 0x1_0000 + (sequence & 0xffff);

/**
 * Returns the session's last executed or proposed sequence number, or null if the session is
 * unknown.
 */
function lastSequence({ sessions, proposedSequences }: Replica, session: SessionId): number | null {
  const state = sessions.sessions.get(session);
  return state === undefined ? null : Math.max(state.last, proposedSequences.get(session) ?? 0);
}

function hasRoomFor(
  { outOfOrder, settings, capacity }: Replica,
  key: number,
  message: RequestMessage,
): boolean {
  if (outOfOrder.size >= settings.pendingMax && !outOfOrder.has(key)) return false;
  let units = clientMessageUnits(message);
  if (units <= SMALL_REQUEST_UNITS) return true;
  for (const buffered of outOfOrder.values()) units += clientMessageUnits(buffered.message);
  return units * UNIT_BYTES <= CLIENT_SHARES.earlyWrites * capacity.clientBytes;
}

/**
 * Buffers an out-of-order request, or responds `busy` if the buffer is full. Returns false if the
 * request should be processed now.
 */
export function bufferIfOutOfOrder(step: Step, message: RequestMessage): boolean {
  const { replica, nowMs } = step;
  const { outOfOrder } = replica;
  const { client, request, session, sequence } = message;
  const last = lastSequence(replica, session);
  if (last === null || sequence <= last + 1) return false;
  if (replica.rules.holdsEarly?.(last, sequence) === false) return false;
  const key = sequenceKey(session, sequence);
  if (!hasRoomFor(replica, key, message)) {
    recordCoverage(step, 'refused-busy');
    reply(step, { kind: 'busy', client, request });
    return true;
  }
  outOfOrder.delete(key);
  outOfOrder.set(key, { message, sinceMs: nowMs });
  return true;
}

/**
 * Removes and returns the buffered request that directly follows `sequence`, or returns null if
 * there is none.
 */
export function takeNextBuffered(
  { outOfOrder }: Replica,
  session: SessionId,
  sequence: number,
): RequestMessage | null {
  if (outOfOrder.size === 0) return null;
  const key = sequenceKey(session, sequence + 1);
  const next = outOfOrder.get(key);
  outOfOrder.delete(key);
  return next?.message ?? null;
}

/**
 * Stops tracking a proposed sequence number once it is executed, because the session state now
 * records it.
 */
export function clearProposedSequence(
  { proposedSequences }: Replica,
  session: SessionId,
  sequence: number,
): void {
  if (proposedSequences.get(session) === sequence) proposedSequences.delete(session);
}

/**
 * Drops the requests that have been buffered for at least `afterMs` and responds `busy`, so that
 * their clients retry.
 */
export function dropBufferedRequests(step: Step, afterMs = 0): void {
  const { replica, nowMs } = step;
  for (const [key, { message, sinceMs }] of replica.outOfOrder) {
    if (nowMs - sinceMs < afterMs) return;
    replica.outOfOrder.delete(key);
    reply(step, { kind: 'busy', client: message.client, request: message.request });
  }
}
