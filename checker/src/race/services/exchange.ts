/** A request of the application on its way to the server. */

import { realNow } from '../engine/real-calls.ts';
import type { World } from '../engine/world.ts';
import type { ConnectionContext } from './connection-context.ts';
import type { WatchedSession } from './data/store.ts';
import type { Origin } from './host.ts';
import type { Party } from '../../wire/sender.ts';
import type { Received, Request, Response } from '../../wire/protocol.ts';

export interface Exchange {
  readonly request: Received<Request>;
  readonly origin: Origin;
  /** It differs from the origin's if the driver may have batched the requests of several parties. */
  readonly party: Party;
  readonly notes: string[];
}

export interface SentRequest extends Exchange {
  readonly sinceMs: number;
  readonly virtualMs: number;
  isBlocked: boolean;
  /** Whether its timeout has passed in virtual time, so that the response is awaited. */
  hasTimedOut: boolean;
}

export const toSentRequest = (exchange: Exchange, world: World | null): SentRequest => ({
  sinceMs: realNow(),
  virtualMs: world?.nowMs ?? 0,
  isBlocked: false,
  hasTimedOut: false,
  ...exchange,
});

export const isScheduled = ({ request, origin }: Exchange): boolean =>
  request.kind === 'scheduled' && origin.party !== 'other';

/** Stands for a response that a fault has dropped. `response` is null if the request was never sent. */
export const asLost = (response: Response | null): Response => ({
  describe: () =>
    `connection lost ${response === null ? 'before' : 'after'} the server executed the request`,
  isRejection: response === null || response.isRejection === true,
});

/** Calls `send`, and lets the service's store ask the server what the request wrote. */
export function sendWatched<T>(
  { host: { gate, world }, settings }: ConnectionContext,
  exchange: Exchange,
  session: Omit<WatchedSession, 'hasWaited'>,
  send: () => Promise<T>,
): Promise<T> {
  const { content } = exchange.request;
  const watch =
    world && content && isScheduled(exchange) && gate.watchWrites(world, settings.name, content);
  if (!watch) return send();
  let response: T;
  const hasWaited = (): boolean => exchange.notes.length > 0;
  return watch({ ...session, hasWaited }, async () => (response = await send())).then(
    () => response,
  );
}

/** Adds a timer for the timeout of a blocking command. Returns a function that removes it. */
export function scheduleTimeout(
  world: World,
  sent: SentRequest,
  onTimeout: () => void,
): (() => void) | null {
  const { blocking, label } = sent.request;
  if (blocking === undefined) return null;
  const timer = sent.origin.run(() =>
    world.add({
      kind: 'timer',
      label: 'blocking',
      dueMs: world.nowMs + blocking.timeoutMs,
      tell: () => `${label.toUpperCase()} times out after ${blocking.timeoutMs} ms`,
      fire: () => {
        sent.hasTimedOut = true;
        onTimeout();
      },
    }),
  );
  return () => void world.remove(timer);
}
