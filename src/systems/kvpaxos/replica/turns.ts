// Requests of a session are executed in order, on every replica alike. What reaches a leader before its
// turn, as most do after another one was lost on the way or to a leader that is gone, would be executed
// in vain: the leader holds it until what comes before it is proposed. After Ongaro, Consensus (2014),
// 6.3, where only one request of a client is under way.

import type { SessionId } from '../protocol/ids.ts';
import type { Step } from './outbox.ts';
import { mark, reply } from './outbox.ts';
import type { Replica, RequestMessage } from './replica.ts';

/** Names a place in a session; no session has as many open ones. */
const placeKey = (session: SessionId, sequence: number): number =>
  session * 0x1_0000 + (sequence & 0xffff);

/** The last place of a session that is executed or proposed; null where this replica knows nothing of it. */
function lastPlace({ sessions, turns }: Replica, session: SessionId): number | null {
  const state = sessions.sessions.get(session);
  return state === undefined ? null : Math.max(state.last, turns.get(session) ?? 0);
}

/** Whether a leader keeps a request for later. */
export function holdsBack(step: Step, message: RequestMessage): boolean {
  const { replica, nowMs } = step;
  const { early, settings } = replica;
  const { client, request, session, sequence } = message;
  const last = lastPlace(replica, session);
  if (last === null || sequence <= last + 1) return false;
  if (replica.rules.holdsEarly?.(last, sequence) === false) return false;
  const key = placeKey(session, sequence);
  if (early.size >= settings.pendingMax && !early.has(key)) {
    mark(step, 'refused-busy');
    reply(step, { kind: 'busy', client, request });
    return true;
  }
  early.delete(key);
  early.set(key, { message, sinceMs: nowMs });
  return true;
}

/** The request that waited for this one to be proposed or executed, if there is one. It waits no more. */
export function takeNext(
  { early }: Replica,
  session: SessionId,
  sequence: number,
): RequestMessage | null {
  if (early.size === 0) return null;
  const key = placeKey(session, sequence + 1);
  const next = early.get(key);
  early.delete(key);
  return next?.message ?? null;
}

/** A place of a session is executed: from now on the session itself knows. */
export function endTurn({ turns }: Replica, session: SessionId, sequence: number): void {
  if (turns.get(session) === sequence) turns.delete(session);
}

/** Lets clients ask again whose turn does not come: all of them, or those who have waited for so long. */
export function dropEarly(step: Step, afterMs = 0): void {
  const { replica, nowMs } = step;
  for (const [key, { message, sinceMs }] of replica.early) {
    if (nowMs - sinceMs < afterMs) return;
    replica.early.delete(key);
    reply(step, { kind: 'busy', client: message.client, request: message.request });
  }
}
