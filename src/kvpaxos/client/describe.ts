// Converts a client session to plain data for display when a user steps through a run. The data
// never affects the run.

import type { KvOperation } from '../kv/operation.ts';
import type { Session } from './session.ts';

/** A request that has not received a response yet. */
export interface RequestState {
  readonly request: number;
  /** The requested operation, or null for the session registration. */
  readonly operation: KvOperation | null;
  /**
   * The write's sequence number in its session. Null for reads and for writes that have not been
   * sent.
   */
  readonly sequence: number | null;
  /** The replica that the request was last sent to, or null if the request has not been sent. */
  readonly sentTo: number | null;
  /** True while the request backs off after a redirect or a busy response. */
  readonly waits: boolean;
}

export interface SessionState {
  /** The replica that receives the next request. */
  readonly target: number;
  /**
   * The session ID, which is the log slot of the registration. Null until the session is
   * registered.
   */
  readonly session: number | null;
  /**
   * The highest sequence number assigned to a write so far. The next field, `acknowledged`, is the
   * number up to which all writes have received a response.
   */
  readonly lastSequence: number;
  readonly acknowledged: number;
  readonly requests: readonly RequestState[];
  readonly isOver: boolean;
}

/** Returns a copy of the session's state. Later steps do not modify the copy. */
export function describeSession(session: Session): SessionState {
  const { target, session: sessionId, lastSequence, acknowledged, isOver } = session;
  const requests = Array.from(session.inFlight.values(), (pending) => {
    const { request, operation, sequence, sentTo, waits } = pending;
    return { request, operation, sequence, sentTo, waits };
  });
  return { target, session: sessionId, lastSequence, acknowledged, requests, isOver };
}
