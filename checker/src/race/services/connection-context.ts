import type { Host, Origin, ServiceLimit } from './host.ts';
import type { ServerSettings } from './options.ts';
import type { LockInspector, Received, Request, Response } from '../../wire/protocol.ts';

/** The server of a connection. */
export interface ConnectionContext {
  readonly host: Host;
  readonly settings: ServerSettings;
  readonly inspector: LockInspector | null;
  readonly limits: Set<ServiceLimit['code']>;
  readonly otherRequests: number;
  /** Whether a notification that arrives now may have been caused by a scheduled request. */
  readonly expectsNotifications: boolean;
  /** Signals that the server received a request, or answered it. */
  noteActivity(request?: Request, response?: Received<Response>): void;
  /** Resolves once the request that `origin` is about to cancel has reached the server. */
  prepareCancel(sessionId: number, origin: Origin): Promise<void>;
  /** Ends the race because of an error from the codec. */
  refuse(error: unknown): void;
}
