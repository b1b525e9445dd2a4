// The socket on which a replica serves clients. Each reply is sent on the connection that the
// client used most recently.

import { Router } from 'zeromq';
import { DecodeError } from '../../../base/bytes.ts';
import { clientFormat } from '../protocol/client-format.ts';
import type { Format } from '../protocol/configuration.ts';
import type { ClientId } from '../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../protocol/message.ts';
import type { ReplicaConfig } from './config.ts';
import { addressOf } from './config.ts';
import type { Counters } from './counters.ts';
import { reportBadFrame } from './counters.ts';
import type { Frame, FrameHeader } from './frame.ts';
import { ANY_CLUSTER, decodeFrame, encodeFrame, NO_REPLICA } from './frame.ts';
import { FrameQueue } from './frame-queue.ts';
import type { Authenticator } from './authenticator.ts';
import { decodeParts, encodePart, isClientMessage } from './frame-parts.ts';
import { receiveAll } from './receive-loop.ts';
import type { ClientRole } from './roles.ts';
import { denialOf } from './roles.ts';
import {
  KEEPALIVE_OPTIONS,
  isIpv6,
  MESSAGE_BYTES_MAX,
  RECEIVE_FRAMES_MAX,
} from './socket-options.ts';
import type { Logger } from './logger.ts';

export interface ClientSocketOptions {
  readonly config: ReplicaConfig;
  /** Authenticates connections if the cluster uses encryption keys. */
  readonly authenticator?: Authenticator | null;
  readonly counters: Counters;
  readonly tell: Logger;
  /** Receives the client messages of one frame, except those that the client's role forbids. */
  readonly onMessages: (messages: readonly ClientMessage[]) => void;
  /**
   * Handles a query outside the Paxos protocol, such as `status`, and returns the response as JSON.
   */
  readonly onQuery: (query: string) => string | Promise<string>;
}

/**
 * Maximum number of client routes. Above this limit, the least recently active client is evicted.
 */
const CLIENTS_MAX = 1 << 16;

/** Maximum number of frames that ZeroMQ buffers for a slow client. Further frames are dropped. */
const SEND_FRAMES_MAX = 1000;

/** Denials use the format that every client version can read. */
const DENIAL_FORMAT: Format = 1;

/**
 * The destination of an outgoing frame: the ZeroMQ routing ID of a client connection, and the frame
 * kind.
 */
interface Route {
  readonly name: string;
  readonly connection: Buffer;
  readonly kind: 'reply' | 'answer';
  /** Whether the client supports CRC-32 checksums. */
  readonly readsCrc: boolean;
}

function routeOf(connection: Buffer, kind: Route['kind'], readsCrc: boolean): Route {
  return { name: kind + connection.toString('latin1'), connection, kind, readsCrc };
}

export class ClientSocket {
  readonly #options: ClientSocketOptions;
  readonly #router: Router;
  readonly #routes = new Map<ClientId, Route>();
  readonly #queue: FrameQueue<Route>;

  constructor(options: ClientSocketOptions) {
    this.#options = options;
    this.#router = new Router({
      ...KEEPALIVE_OPTIONS,
      ...options.authenticator?.socketOptions('client'),
      linger: 0,
      // A ROUTER socket never blocks, so a zero timeout lets the library skip its writability check
      // before each frame.
      sendTimeout: 0,
      sendHighWaterMark: SEND_FRAMES_MAX,
      receiveHighWaterMark: RECEIVE_FRAMES_MAX,
      maxMessageSize: MESSAGE_BYTES_MAX,
    });
    this.#queue = new FrameQueue<Route>(async ({ connection, kind, readsCrc }, parts) => {
      await this.#router.send([connection, encodeFrame(this.#header(kind), parts, readsCrc)]);
      options.counters.framesOut++;
    });
  }

  #header(kind: FrameHeader['kind']): FrameHeader {
    const { cluster, replica } = this.#options.config;
    return { kind, cluster, from: replica, to: NO_REPLICA, change: 0 };
  }

  /** Binds the socket and returns the bound endpoint. */
  async listen(): Promise<string> {
    const { config } = this.#options;
    const address = addressOf(config, config.replica);
    const endpoint = config.listen?.client ?? address?.client ?? '';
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
    reportBadFrame(this.#options.counters, this.#options.tell, description);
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
      frame = decodeFrame(bytes);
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
    const route = routeOf(connection, 'reply', readsCrc);
    const messages: ClientMessage[] = [];
    const collect = (message: ClientMessage): void => {
      counters.messagesIn++;
      const denial = denialOf(role, message);
      if (denial !== null) {
        this.#queue.push(route.name, route, encodePart(denial, DENIAL_FORMAT));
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
    const route = routeOf(connection, 'answer', readsCrc);
    for (const part of parts) {
      const pendingResponse = Promise.resolve(this.#options.onQuery(Buffer.from(part).toString()));
      void pendingResponse.then((response) => {
        this.#queue.push(route.name, route, Buffer.from(response));
        this.#queue.flush();
      });
    }
  }

  #updateRoute(client: ClientId, route: Route): void {
    if (this.#routes.get(client) === route) return;
    this.#routes.delete(client);
    this.#routes.set(client, route);
    if (this.#routes.size <= CLIENTS_MAX) return;
    for (const oldest of this.#routes.keys()) {
      this.#routes.delete(oldest);
      return;
    }
  }

  /**
   * Queues a reply for the next `flush`. The reply is dropped if there is no route to the client.
   */
  reply(message: ClientReply, format: Format): void {
    const route = this.#routes.get(message.client);
    if (route === undefined) return;
    this.#queue.push(route.name, route, encodePart(message, clientFormat(format)));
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
