// The base of listings and watches: a sequence of results that the caller pulls one at a time, each
// obtained through queries.

import type { ReplicaId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import type { Calls } from './calls.ts';
import type { ClientHost, ClientOptions } from './host.ts';
import type { Cancel } from './queries.ts';

export type StreamResult<Value> =
  | { readonly kind: 'ok'; readonly value: Value }
  | { readonly kind: 'fail'; readonly reason: string };

export type OnResult<Value> = (result: StreamResult<Value>) => void;

export interface StreamContext {
  readonly host: ClientHost;
  readonly options: ClientOptions;
  readonly calls: Calls;
  /** The streams that are waiting for a result. */
  readonly active: Set<Pick<Stream<never>, 'abort'>>;
}

export abstract class Stream<Value> {
  protected readonly context: StreamContext;
  /** Cancels the query or wait in progress. */
  protected cancel: Cancel = () => undefined;
  #onResult: OnResult<Value> | null = null;
  #retries = 0;

  constructor(context: StreamContext) {
    this.context = context;
  }

  /** Starts obtaining the next result, which is later passed to `finish`. */
  protected abstract fetch(): void;

  /** Requests the next result. Call it again only after a successful result. */
  next(onResult: OnResult<Value>): void {
    this.#onResult = onResult;
    this.context.active.add(this);
    this.fetch();
  }

  /** Ends the stream and releases its resources. A pending `next` fails with `reason`. */
  abort(reason: string): void {
    this.cancel();
    this.finish({ kind: 'fail', reason });
  }

  protected finish(result: StreamResult<Value>): void {
    const onResult = this.#onResult;
    this.#onResult = null;
    this.context.active.delete(this);
    onResult?.(result);
  }

  protected backOff(resume: () => void): void {
    const { calls, options } = this.context;
    this.cancel = calls.queries.wait(2 * options.timing.redirectMs, resume);
  }

  /** Retries at once, but backs off after as many attempts as there are connected replicas. */
  protected retrySoon(retry: () => void): void {
    const { disconnected, replicas } = this.context.calls.session;
    if (++this.#retries < replicas - disconnected.size) return retry();
    this.#retries = 0;
    this.backOff(retry);
  }

  /** Returns the next connected replica, or simply the next replica if none is connected. */
  protected replicaAfter(previous: ReplicaId): ReplicaId {
    const { disconnected, replicas } = this.context.calls.session;
    for (let offset = 1; offset <= replicas; offset++) {
      const replica = replicaId((previous + offset) % replicas);
      if (!disconnected.has(replica)) return replica;
    }
    return replicaId((previous + 1) % replicas);
  }
}
