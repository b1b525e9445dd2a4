// The socket on which a replica serves clients. Each reply is sent on the connection that the
// client used most recently.

import { Router } from 'zeromq';
import { DecodeError } from '../../base/bytes.ts';
import type { ClientId } from '../protocol/ids.ts';
import type { SizeLimits } from '../protocol/limits.ts';
import { sendableSizes } from '../protocol/limits.ts';
import type { ClientMessage, ClientReply } from '../protocol/message.ts';
import type { ReplicaConfig } from './config.ts';
import { addressOf } from './config.ts';
import type { Counters } from './counters.ts';
import { reportBadFrame } from './counters.ts';
import type { Frame, FrameHeader } from './frame.ts';
import { ANY_CLUSTER, decodeFrame, encodeFrame, NO_REPLICA } from './frame.ts';
import type { Route } from './response-queue.ts';
import { ResponseQueue, SEND_FRAMES_MAX } from './response-queue.ts';
import type { Authenticator } from './authenticator.ts';
import { decodeParts, encodePart } from './frame-parts.ts';
import { isClientMessage } from '../replica/inputs.ts';
import { receiveAll } from './receive-loop.ts';
import type { ClientRole } from './roles.ts';
import { denialOf } from './roles.ts';
import { DEAD_AFTER_S, KEEPALIVE_OPTIONS, isIpv6 } from './socket-options.ts';
import type { Logger } from './logger.ts';
import { CLIENT_FORMAT } from '../protocol/configuration.ts';

export interface ClientSocketOptions {
  readonly config: ReplicaConfig;
  /** Admits connections. Without it, every client is admitted. */
  readonly authenticator?: Authenticator | null;
  readonly counters: Counters;
  readonly logger: Logger;
  /** Receives the client messages of one frame, except those that the client's role forbids. */
  readonly onMessages: (messages: readonly ClientMessage[]) => void;
  /**
   * Handles a query outside the Paxos protocol, such as `status`. `respond` takes a function that
   * returns the response as JSON, and calls it only if there is room for the response.
   */
  readonly onQuery: (query: string, respond: (render: () => string) => void) => void;
  /** Returns the replica's `Capacity.clientBytes`. */
  readonly clientBytes: () => number;
}

/** The part of `clientBytes` per route. Beyond that, the least recently active client is evicted. */
const BYTES_PER_ROUTE = 2048;
const CLIENTS_MAX = 1 << 16;

/**
 * Returns the size limit of incoming frames, above which the sender is disconnected. A client fills
 * a frame to 1 MiB and adds one request, of which the largest is a `cas` with two values.
 */
const frameBytesMax = ({ keyUnitsMax, valueUnitsMax }: SizeLimits): number =>
  Math.max(8 << 20, 3 * (keyUnitsMax + 2 * valueUnitsMax) + (3 << 19));
const FRAME_PARTS_MAX = 1 << 16;
/** Maximum number of unread frames per connection. Further frames stay queued at the client. */
export const UNREAD_FRAMES_MAX = 16;

function routeOf(connection: Buffer, readsCrc: boolean): Route {
  return { name: connection.toString('latin1'), connection, readsCrc };
}

export class ClientSocket {
  readonly #options: ClientSocketOptions;
  readonly #router: Router;
  readonly #routes = new Map<ClientId, Route>();
  readonly #queue: ResponseQueue;

  constructor(options: ClientSocketOptions) {
    this.#options = options;
    this.#router = new Router({
      ...KEEPALIVE_OPTIONS,
      ...options.authenticator?.socketOptions('client'),
      linger: 0,
      // A connection can be refused only in its handshake, so a silent one must not last.
      handshakeInterval: DEAD_AFTER_S * 1000,
      // A send to a full or closed connection fails at once, instead of dropping the frame.
      mandatory: true,
      sendTimeout: 0,
      sendHighWaterMark: SEND_FRAMES_MAX,
      receiveHighWaterMark: UNREAD_FRAMES_MAX,
    });
    this.#queue = new ResponseQueue({
      clientBytes: options.clientBytes,
      encode: ({ readsCrc }, kind, parts) => {
        options.counters.framesOut++;
        return encodeFrame(this.#header(kind), parts, readsCrc);
      },
      send: ({ connection }, frame) => this.#router.send([connection, frame]),
    });
  }

  #header(kind: FrameHeader['kind']): FrameHeader {
    const { cluster, replica } = this.#options.config;
    return { kind, cluster, from: replica, to: NO_REPLICA, change: 0 };
  }

  /** Binds the socket and returns the bound endpoint. `inEffect` may exceed the file's limits. */
  async listen(inEffect?: SizeLimits): Promise<string> {
    const { config } = this.#options;
    const address = addressOf(config, config.replica);
    const endpoint = config.listen?.client ?? address?.client ?? '';
    this.#router.maxMessageSize = frameBytesMax(sendableSizes(config.settings, inEffect));
    this.#router.ipv6 = isIpv6(endpoint);
    await this.#router.bind(endpoint);
    return this.#router.lastEndpoint ?? '';
  }

  /** Dispatches incoming messages to the handlers. Resolves when the socket is closed. */
  receive(): Promise<void> {
    return receiveAll(this.#router, ([connection, bytes]) => {
      if (connection !== undefined && bytes !== undefined) this.#onFrame(connection, bytes);
    });
  }

  #reportDropped(description: string): void {
    reportBadFrame(this.#options.counters, this.#options.logger, description);
  }

  #onFrame(connection: Buffer, bytes: Uint8Array): void {
    const { authenticator, counters, config } = this.#options;
    counters.framesIn++;
    const role = authenticator ? authenticator.roleOf(connection) : 'admin';
    if (role === null) {
      // Even pings get no response, so that the client detects a stall and reconnects.
      this.#reportDropped('a frame from a client connection that has no role and must reconnect');
      return;
    }
    let frame: Frame;
    try {
      frame = decodeFrame(bytes, FRAME_PARTS_MAX);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#reportDropped(
        `a frame of ${String(bytes.length)} bytes from a client: ${error.message}`,
      );
      return;
    }
    const { kind, cluster } = frame.header;
    if (kind === 'ask' && (cluster === ANY_CLUSTER || cluster === config.cluster)) {
      this.#onQuery(connection, frame);
    } else if (cluster !== config.cluster) {
      this.#reportDropped(`a client's frame for cluster ${cluster}`);
    } else if (kind === 'client') {
      this.#onMessages(connection, role, frame);
    } else {
      this.#reportDropped(`a frame of kind ${kind} from a client`);
    }
  }

  #onMessages(connection: Buffer, role: ClientRole, { parts, readsCrc }: Frame): void {
    const { counters, onMessages } = this.#options;
    const route = routeOf(connection, readsCrc);
    const messages: ClientMessage[] = [];
    const collect = (message: ClientMessage): void => {
      counters.messagesIn++;
      const denial = denialOf(role, message);
      if (denial !== null) {
        this.#queue.push(route, 'reply', () => encodePart(denial, CLIENT_FORMAT));
        this.#queue.flush();
        return;
      }
      this.#updateRoute(message.client, route);
      messages.push(message);
    };
    decodeParts(parts, isClientMessage, collect, (description) =>
      this.#reportDropped(`${description}; from a client`),
    );
    onMessages(messages);
  }

  #onQuery(connection: Buffer, { parts, readsCrc }: Frame): void {
    const route = routeOf(connection, readsCrc);
    const respond = (render: () => string): void => {
      this.#queue.push(route, 'answer', () => Buffer.from(render()));
      this.#queue.flush();
    };
    for (const part of parts) this.#options.onQuery(Buffer.from(part).toString(), respond);
  }

  #updateRoute(client: ClientId, route: Route): void {
    if (this.#routes.get(client) === route) return;
    this.#routes.delete(client);
    this.#routes.set(client, route);
    if (this.#routes.size <= Math.min(CLIENTS_MAX, this.#options.clientBytes() / BYTES_PER_ROUTE))
      return;
    for (const oldest of this.#routes.keys()) {
      this.#routes.delete(oldest);
      return;
    }
  }

  /**
   * Queues a reply for the next `flush`. The reply is dropped if there is no route to the client.
   */
  reply(message: ClientReply): void {
    const route = this.#routes.get(message.client);
    if (route === undefined) return;
    this.#queue.push(route, 'reply', () => encodePart(message, CLIENT_FORMAT));
  }

  /** Sends all queued replies, batched into one frame per connection. */
  flush(): void {
    this.#queue.flush();
  }

  get dropped(): number {
    return this.#queue.dropped;
  }

  close(): void {
    this.#queue.close();
    this.#router.close();
  }
}
