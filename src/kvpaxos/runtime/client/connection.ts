// A client's connection to one replica. It carries binary protocol messages, and queries such as
// `status` with their JSON responses.

import { Context, Dealer } from 'zeromq';
import { DecodeError } from '../../../base/bytes.ts';
import type { ClientMessage, ClientReply } from '../../protocol/message.ts';
import { ANY_CLUSTER, decodeFrame, encodeFrame, NO_REPLICA } from '../frame.ts';
import { FrameQueue } from '../frame-queue.ts';
import { curveClientOptions, parseKeyedEndpoint, newKeyPair } from '../keys.ts';
import { decodeParts, encodePart } from '../frame-parts.ts';
import { isReply } from '../../replica/inputs.ts';
import { receiveAll } from '../receive-loop.ts';
import { connectWithRetry, reconnect, reconnectLater, REPLICA_IS_FULL } from '../reconnecting.ts';
import { StallDetector } from '../stall-detection.ts';
import {
  isIpv6,
  MESSAGE_BYTES_MAX,
  RECEIVE_FRAMES_MAX,
  RECONNECT_OPTIONS,
} from '../socket-options.ts';
import type { HelloResponse, ReplicaQuery } from '../status.ts';
import { TIMER_MS_MAX } from '../timers.ts';
import { CLIENT_FORMAT } from '../../protocol/configuration.ts';

export interface ConnectionOptions {
  /** The replica's endpoint, followed by `#` and its public key if it uses encryption. */
  readonly endpoint: string;
  /**
   * The client's secret key. If omitted, an encrypted connection uses a random key, which the
   * replica will reject.
   */
  readonly secretKey?: string;
  /** Keeps the connection even if the replica has room only for operators. */
  readonly isOperator?: boolean;
  /** Called with the reason when the replica rejects the handshake. */
  readonly onRefused?: (reason: string) => void;
  /** The cluster ID, or `ANY_CLUSTER` during discovery. */
  readonly cluster: string;
  readonly onReply: (reply: ClientReply) => void;
  /**
   * Called when the connection is established, and when it is lost or turns out to be unusable.
   * Only a connection with this listener maintains its `state`.
   */
  readonly onLink?: (isUp: boolean) => void;
  /** Receives the replica's description of the cluster after each handshake. Requires `onLink`. */
  readonly onHello?: (hello: HelloResponse) => void;
}

export type ConnectionState =
  | { readonly kind: 'connecting' | 'down' }
  /** `hello` is null until the replica has described itself on this connection. */
  | { readonly kind: 'up'; readonly hello: HelloResponse | null }
  | { readonly kind: 'rejected'; readonly reason: string }
  /** The endpoint belongs to another cluster. */
  | { readonly kind: 'foreign'; readonly cluster: string };

/** A `hello` query has its own frame, which a replica of any cluster answers. */
type Channel = 'client' | 'ask' | 'hello';

type ResponseHandler = (response: unknown) => void;

/**
 * Maximum number of frames that ZeroMQ buffers per replica. Further requests wait in the
 * `FrameQueue`, which can drop the oldest.
 */
const SEND_FRAMES_MAX = 64;

/**
 * Maximum number of client sockets in this process. A client of a three-replica cluster uses nine.
 */
const SOCKETS_MAX = 1 << 15;

/** A dedicated ZeroMQ context, because the default context allows only about 1,000 sockets. */
const context = new Context({ maxSockets: SOCKETS_MAX });

export class Connection {
  readonly #options: ConnectionOptions;
  readonly #dealer: Dealer;
  readonly #endpoint: string;
  readonly #queue: FrameQueue<Channel>;
  readonly #stallDetector: StallDetector;
  /** The callbacks waiting for the response to each query. */
  readonly #pendingQueries = new Map<ReplicaQuery, Set<ResponseHandler>>();
  #isFlushScheduled = false;
  /** Whether the replica advertised CRC-32 support in its latest frame. */
  #readsCrc = false;
  #state: ConnectionState = { kind: 'connecting' };

  constructor(options: ConnectionOptions) {
    this.#options = options;
    const { cluster, onLink, onRefused, secretKey } = options;
    const { endpoint, key } = parseKeyedEndpoint(options.endpoint);
    const keys = key === null ? null : { server: key, secret: secretKey ?? newKeyPair().secret };
    this.#endpoint = endpoint;
    this.#dealer = new Dealer({
      ...RECONNECT_OPTIONS,
      ...curveClientOptions(keys),
      context,
      ipv6: isIpv6(endpoint),
      linger: 0,
      sendHighWaterMark: SEND_FRAMES_MAX,
      receiveHighWaterMark: RECEIVE_FRAMES_MAX,
      maxMessageSize: MESSAGE_BYTES_MAX,
    });
    // Monitoring a socket costs two more sockets, so subscribe only if there is a listener.
    if (onLink !== undefined) this.#monitor();
    if (keys === null && onRefused === undefined && onLink === undefined) {
      this.#dealer.connect(endpoint);
    } else {
      connectWithRetry(this.#dealer, endpoint, (reason) => {
        this.#setState(
          reason === REPLICA_IS_FULL ? { kind: 'down' } : { kind: 'rejected', reason },
        );
        onRefused?.(reason);
      });
    }
    this.#stallDetector = new StallDetector(
      () => this.#sendQuery('hello'),
      () => this.#resetConnection(),
    );
    const header = { from: NO_REPLICA, to: NO_REPLICA, change: 0 };
    const headers = {
      client: { ...header, kind: 'client', cluster },
      ask: { ...header, kind: 'ask', cluster },
      hello: { ...header, kind: 'ask', cluster: ANY_CLUSTER },
    } as const;
    this.#queue = new FrameQueue<Channel>((channel, parts) =>
      this.#dealer.send(encodeFrame(headers[channel], parts, this.#readsCrc)),
    );
    // The receive loop ends when the socket is closed.
    receiveAll(this.#dealer, (frames) => {
      for (const bytes of frames) this.#onFrame(bytes);
    }).catch(() => undefined);
  }

  get state(): ConnectionState {
    return this.#state;
  }

  #setState(state: ConnectionState): void {
    // ZeroMQ still delivers events after the socket is closed.
    if (this.#dealer.closed) return;
    const previous = this.#state.kind;
    const isUp = state.kind === 'up';
    this.#state = state;
    if (previous === 'connecting' || isUp !== (previous === 'up')) this.#options.onLink?.(isUp);
  }

  #monitor(): void {
    const { events } = this.#dealer;
    events.on('handshake', () => {
      this.#setState({ kind: 'up', hello: null });
      // A replica's cluster ID and addresses change only when it restarts, so one query is enough.
      this.#sendQuery('hello');
    });
    events.on('disconnect', () => this.#onDisconnect());
    events.on('connect:retry', () => this.#setState({ kind: 'down' }));
  }

  /** A rejection stays in effect until the next connection attempt has a result. */
  #onDisconnect(): void {
    if (this.#state.kind !== 'rejected') this.#setState({ kind: 'down' });
  }

  /** Asks the replica again to describe itself, if its response was lost or is about to change. */
  refreshHello(): void {
    if (this.#state.kind !== 'up') return;
    const { hello } = this.#state;
    if (hello === null || hello.isProvisional === true) this.#sendQuery('hello');
  }

  /**
   * Dispatches an incoming frame. A malformed frame is treated as lost, and the session retries the
   * request.
   */
  #onFrame(bytes: Uint8Array): void {
    this.#stallDetector.onReceived();
    try {
      const { header, parts, readsCrc } = decodeFrame(bytes);
      this.#readsCrc = readsCrc;
      const { cluster, onReply } = this.#options;
      if (cluster !== ANY_CLUSTER && header.cluster !== cluster)
        this.#setState({ kind: 'foreign', cluster: header.cluster });
      else if (header.kind === 'reply') decodeParts(parts, isReply, onReply, () => undefined);
      else if (header.kind === 'answer') for (const part of parts) this.#onResponse(part);
    } catch (error) {
      if (!(error instanceof DecodeError || error instanceof SyntaxError)) throw error;
    }
  }

  #onResponse(part: Uint8Array): void {
    const { question, answer } = JSON.parse(Buffer.from(part).toString()) as {
      readonly question: ReplicaQuery;
      readonly answer: unknown;
    };
    if (question === 'hello' && this.#state.kind === 'up' && answer !== null) {
      const hello = answer as HelloResponse;
      const isNewClient = this.#state.hello === null && this.#options.isOperator !== true;
      if (hello.isFull === true && isNewClient) {
        reconnectLater(this.#dealer, this.#endpoint, () => this.#resendQueries());
        return this.#onDisconnect();
      }
      this.#setState({ kind: 'up', hello });
      this.#options.onHello?.(hello);
    }
    const handlers = this.#pendingQueries.get(question);
    this.#pendingQueries.delete(question);
    for (const handler of handlers ?? []) handler(answer);
  }

  /** Queues a message. Messages from the same event loop iteration are sent together. */
  send(message: ClientMessage): void {
    this.#push('client', encodePart(message, CLIENT_FORMAT));
  }

  #push(channel: Channel, part: Uint8Array): void {
    this.#queue.push(channel, channel, part);
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(() => {
      this.#isFlushScheduled = false;
      this.#stallDetector.onSent();
      this.#queue.flush();
    });
  }

  /**
   * Sends a query to the replica. Returns the response, or null if none arrives within `timeoutMs`.
   */
  query(query: ReplicaQuery, timeoutMs: number): Promise<unknown> {
    return new Promise((resolve) => {
      const handlers = this.#pendingQueries.get(query) ?? new Set<ResponseHandler>();
      this.#pendingQueries.set(query, handlers);
      const settle = (response: unknown): void => {
        clearTimeout(timer);
        handlers.delete(settle);
        if (handlers.size === 0) this.#pendingQueries.delete(query);
        resolve(response);
      };
      const timer = setTimeout(settle, Math.min(timeoutMs, TIMER_MS_MAX), null);
      handlers.add(settle);
      this.#sendQuery(query);
    });
  }

  #sendQuery(query: ReplicaQuery): void {
    this.#push(query === 'hello' ? 'hello' : 'ask', Buffer.from(query));
  }

  /**
   * Replaces the connection, discarding its buffered messages. Pending queries are resent
   * here, whereas sessions retry their own requests.
   */
  #resetConnection(): void {
    reconnect(this.#dealer, this.#endpoint);
    this.#onDisconnect();
    this.#resendQueries();
  }

  #resendQueries(): void {
    for (const query of this.#pendingQueries.keys()) this.#sendQuery(query);
  }

  close(): void {
    // Settle the pending queries, so that their timers do not keep the process alive.
    for (const handlers of this.#pendingQueries.values())
      for (const handler of handlers) handler(null);
    this.#stallDetector.close();
    this.#queue.close();
    this.#dealer.close();
  }
}
