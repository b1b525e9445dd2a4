/**
 * Tells the messages that Redis sends on its own from responses. RESP3 gives them a type of their own.
 * RESP2 sends them as lists, but only to a subscriber, which may run no command that returns data.
 */

import { UNUSED_NAME } from './protocol.ts';
import type { RedisRequest } from './redis-commands.ts';

const SUBSCRIPTION = /^([ps]?)(un)?subscribe$/;
const MESSAGE = /^[ps]?message$/;
/** These requests examine a connection whose state is unknown. No response to them starts with data. */
const PROBES: ReadonlySet<string> = new Set([UNUSED_NAME, 'client', 'ping']);

export class Subscriptions {
  /** Whether the RESP2 connection has channels or patterns, and shard channels. Redis counts them apart. */
  #active = { plain: false, shard: false };
  /** A request is confirmed once for each of its channels, and only the first is its response. */
  #dueConfirmations = 0;

  /** Takes each frame from the server, with its type byte and the request that awaits a response. */
  isPush(type: string, value: unknown, request: RedisRequest | null): boolean {
    const isData = type !== '>' && type !== '*';
    // A RESP2 subscriber receives only lists and errors.
    if (isData && type !== '-') this.#active = { plain: false, shard: false };
    if (isData || !Array.isArray(value) || (type === '*' && !this.#expectsPushes(request)))
      return false;
    const [kind, , count] = value.map(String);
    const [isConfirmation, prefix] = SUBSCRIPTION.exec(kind ?? '') ?? [];
    if (isConfirmation === undefined) {
      const isMessage = type === '>' || MESSAGE.test(kind ?? '');
      // The connection has subscribed before it was intercepted.
      const isSign = isMessage || (request?.name === 'ping' && kind === 'pong');
      if (type === '*' && isSign && !this.#isSubscriber)
        this.#active[kind === 'smessage' ? 'shard' : 'plain'] = true;
      return isMessage;
    }
    if (type === '*') this.#active[prefix === 's' ? 'shard' : 'plain'] = count !== '0';
    const isResponse = this.#dueConfirmations === 0 && kind === request?.name;
    const due = isResponse ? (request?.argumentCount ?? 0) : this.#dueConfirmations;
    this.#dueConfirmations = Math.max(0, due - 1);
    return !isResponse;
  }

  get #isSubscriber(): boolean {
    return this.#active.plain || this.#active.shard;
  }

  #expectsPushes(request: RedisRequest | null): boolean {
    if (request === null || this.#isSubscriber || this.#dueConfirmations > 0) return true;
    return PROBES.has(request.name) || SUBSCRIPTION.test(request.name);
  }
}
