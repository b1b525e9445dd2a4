// Runs the I/O-free client library with real timers, random client IDs and promises.

import type { Call } from '../../client/calls.ts';
import { ClientCore } from '../../client/client.ts';
import type { ClientHost, ClientOptions, ClientTimer } from '../../client/host.ts';
import type { OperationOutcome } from '../../client/outcome.ts';
import type { Stream } from '../../client/stream.ts';
import type { KvOperation } from '../../kv/operation.ts';
import { CLIENT_ID_MAX, clientId } from '../../protocol/ids.ts';
import type { ReadMode } from '../../protocol/message.ts';
import type { ClusterConnection } from './cluster.ts';
import { KvError } from './kv-error.ts';
import { RequestTimeouts } from './timeouts.ts';

export type LiveClientOptions = ClientOptions &
  Pick<ClientHost, 'send'> &
  Partial<Pick<ClientHost, 'query'>>;

const CLOSED = 'the client is closed';

export class LiveClient {
  readonly core: ClientCore;
  readonly #timers: Readonly<Record<ClientTimer, RequestTimeouts>>;
  #isClosed = false;

  constructor({ send, query = () => undefined, ...options }: LiveClientOptions) {
    const timeouts = (timer: ClientTimer): RequestTimeouts =>
      new RequestTimeouts((id) => this.core.onTimer(timer, id));
    const timers = {
      retry: timeouts('retry'),
      deadline: timeouts('deadline'),
      query: timeouts('query'),
    };
    let lastRequest = 0;
    const host: ClientHost = {
      nowMs: () => performance.now(),
      newClientId: () => clientId(1 + Math.floor(Math.random() * CLIENT_ID_MAX)),
      newRequestId: () => ++lastRequest,
      send,
      query,
      setTimer: (timer, id, afterMs) => timers[timer].set(id, afterMs),
      cancelTimer: (timer, id) => timers[timer].cancel(id),
    };
    this.#timers = timers;
    this.core = new ClientCore(host, options);
  }

  /**
   * Executes an operation. Never rejects: the outcome states whether the operation succeeded,
   * failed or is indeterminate.
   */
  invoke(operation: KvOperation): Promise<OperationOutcome> {
    return new Promise((settle) => this.begin(operation, 'leader', undefined, settle));
  }

  /** The callback form of `invoke`, for callers that create their own promise. */
  begin(
    operation: KvOperation,
    read: ReadMode,
    signal: AbortSignal | undefined,
    settle: (outcome: OperationOutcome) => void,
  ): void {
    if (this.#isClosed) return settle({ kind: 'fail', reason: CLOSED });
    if (signal === undefined) return void this.core.begin(operation, read, settle);
    if (signal.aborted)
      return settle({ kind: 'fail', reason: 'aborted before the request was sent' });
    const onAbort = (): void => this.core.abort(call);
    signal.addEventListener('abort', onAbort);
    const call: Call = this.core.begin(operation, read, (outcome) => {
      signal.removeEventListener('abort', onAbort);
      settle(outcome);
    });
  }

  /** Returns the next result of a listing or watch. Rejects with a `KvError` with code `fail`. */
  next<Value>(stream: Stream<Value>, signal?: AbortSignal): Promise<Value> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => reject(new KvError('fail', reason, signal?.reason));
      if (this.#isClosed) return fail(CLOSED);
      if (signal?.aborted === true) return fail('aborted');
      const onAbort = (): void => stream.abort('aborted');
      signal?.addEventListener('abort', onAbort);
      stream.next((result) => {
        signal?.removeEventListener('abort', onAbort);
        if (result.kind === 'ok') resolve(result.value);
        else fail(result.reason);
      });
    });
  }

  /** Abandons all operations. Those in flight become indeterminate, and unsent operations fail. */
  close(): void {
    this.#isClosed = true;
    this.core.abortAll('the client was closed');
    for (const timeouts of Object.values(this.#timers)) timeouts.cancelAll();
  }
}

/** The retry interval is longer than an election, so that a retry usually finds a leader. */
const RETRY_MS = 400;
const REDIRECT_MS = 25;

/** Options that the lab overrides to test a variant of the client. */
export type ClientOverrides = Partial<Pick<ClientOptions, 'timing' | 'rules' | 'firstReplica'>>;

/** Creates a client that takes over the handlers of a cluster connection. */
export function liveClientOver(
  connection: ClusterConnection,
  timeoutMs: number,
  overrides: ClientOverrides = {},
): LiveClient {
  const { replicas, replica, settings } = connection.hello;
  const client: LiveClient = new LiveClient({
    replicas: replicas.length,
    firstReplica: replica,
    timing: { retryMs: RETRY_MS, redirectMs: REDIRECT_MS, deadlineMs: timeoutMs },
    settings,
    ...overrides,
    send: (to, message) => connection.send(to, message),
    query: (to, question, queryTimeoutMs) => {
      if (connection.isClosed) return;
      void connection.query(to, question, queryTimeoutMs).then((answer) => {
        if (connection.isClosed) client.close();
        else client.core.onAnswer(to, question, answer);
      });
    },
  });
  connection.setHandlers(
    (from, reply) => client.core.onReply(from, reply),
    (id, isUp) => client.core.onLink(id, isUp),
    (reason) => client.core.abortAll(reason),
    (hello) => client.core.onHello(hello),
  );
  return client;
}
