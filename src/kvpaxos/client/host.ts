// The interface between the client library and its environment. The library performs no I/O, so the
// live client and the simulator run the same code.

import type { ClientId, ReplicaId } from '../protocol/ids.ts';
import type { SizeLimits } from '../protocol/limits.ts';
import type { ClientMessage } from '../protocol/message.ts';
import type { QueryText } from '../protocol/queries.ts';
import type { Settings } from '../protocol/settings.ts';
import type { SessionRules } from './outcome.ts';
import type { SessionTimer } from './session.ts';
import type { SessionTiming } from './timing.ts';

/** `retry` and `deadline` timers are identified by a request ID, and `query` timers by a query ID. */
export type ClientTimer = SessionTimer | 'query';

/** No method may call back into the client before it returns. */
export interface ClientHost {
  /** Returns monotonic time in milliseconds. */
  nowMs(): number;
  /** Returns an ID that no other active client or earlier session uses. */
  newClientId(): ClientId;
  /** Returns a request ID that is greater than all earlier ones. The first is at least 1. */
  newRequestId(): number;
  /** Sends a message, which may be lost, delayed, duplicated or reordered. */
  send(to: ReplicaId, message: ClientMessage): void;
  /** Sends a query like a message. The client waits `timeoutMs` for its answer. */
  query(to: ReplicaId, question: QueryText, timeoutMs: number): void;
  /** Calls `onTimer` once after `afterMs`. Replaces a pending timer with the same name and ID. */
  setTimer(timer: ClientTimer, id: number, afterMs: number): void;
  cancelTimer(timer: ClientTimer, id: number): void;
}

/** A replica's description of the cluster, which a client obtains on each new connection. */
export interface Hello {
  readonly replica: number;
  readonly replicas: readonly { readonly id: number; readonly client: string }[];
  readonly settings?: Pick<Settings, 'sessionTtlMs' | 'pipelineMax'> & Partial<SizeLimits>;
}

export interface ClientOptions {
  /** Number of replicas in the cluster when the client connected. */
  readonly replicas: number;
  /** ID of the replica to contact first. */
  readonly firstReplica: number;
  readonly timing: SessionTiming;
  readonly rules?: SessionRules;
  /** The cluster's settings, as far as the client knows them. Default: `DEFAULT_SETTINGS`. */
  readonly settings?: Partial<Settings>;
}
