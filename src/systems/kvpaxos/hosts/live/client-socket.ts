// The socket on which a replica serves clients. It remembers by which connection each client asked
// last, and answers there. Called by the replica server.

import { Router } from 'zeromq';
import { DecodeError } from '../../../../base/bytes.ts';
import { clientFormat } from '../../protocol/client-format.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { ClientId } from '../../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../protocol/message.ts';
import type { ReplicaConfig } from './config.ts';
import { addressOf } from './config.ts';
import type { Counters } from './counters.ts';
import { countBad } from './counters.ts';
import type { Frame, FrameHeader } from './frame.ts';
import { ANY_CLUSTER, decodeFrame, encodeFrame, NOBODY } from './frame.ts';
import { FrameQueue } from './frame-queue.ts';
import type { Gate } from './gate.ts';
import { decodeParts, encodePart, isClientMessage } from './parts.ts';
import { receiveAll } from './receiving.ts';
import { ALIVE, isIpv6, MESSAGE_BYTES_MAX, RECEIVE_FRAMES_MAX } from './socket-options.ts';
import type { Tell } from './tell.ts';

export interface ClientSocketOptions {
  readonly config: ReplicaConfig;
  /** Where there are keys. */
  readonly gate?: Gate | null;
  readonly counters: Counters;
  readonly tell: Tell;
  /** Those of one frame. */
  readonly onMessages: (messages: readonly ClientMessage[]) => void;
  /** The answer to a question about the replica itself; both are JSON. */
  readonly onAsk: (question: string) => string | Promise<string>;
}

/** Clients whose connection is remembered; beyond, the one that was silent longest is forgotten. */
const CLIENTS_MAX = 1 << 16;

/** Replies that the library holds for one client that does not take them; more are lost. */
const SEND_FRAMES_MAX = 1000;

/** Where a frame goes: a client's connection, as the socket names it, and what it is to hold. */
interface Route {
  readonly name: string;
  readonly connection: Buffer;
  readonly kind: 'reply' | 'answer';
  /** Whether the client does. */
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
      ...ALIVE,
      ...options.gate?.optionsOf('client'),
      linger: 0,
      // A router never waits, and so the library need not ask before each frame whether it would.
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
    return { kind, cluster, from: replica, to: NOBODY, change: 0 };
  }

  /** Begins to listen. Resolves with where. */
  async listen(): Promise<string> {
    const { config } = this.#options;
    const own = addressOf(config, config.replica);
    const endpoint = config.listen?.client ?? own?.client ?? '';
    this.#router.ipv6 = isIpv6(endpoint);
    await this.#router.bind(endpoint);
    return this.#router.lastEndpoint ?? '';
  }

  /** Gives every message that arrives to its taker. Resolves when the socket is closed. */
  receive(): Promise<void> {
    return receiveAll(this.#router, ([connection, bytes]) => {
      if (connection !== undefined && bytes !== undefined) this.#onFrame(connection, bytes);
    });
  }

  #refuse(what: string): void {
    countBad(this.#options.counters, this.#options.tell, what);
  }

  #onFrame(connection: Buffer, bytes: Uint8Array): void {
    const { counters, config } = this.#options;
    counters.framesIn++;
    let frame: Frame;
    try {
      frame = decodeFrame(bytes);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#refuse(`a frame of ${String(bytes.length)} bytes from a client: ${error.message}`);
      return;
    }
    const { kind, cluster } = frame.header;
    if (kind === 'ask' && (cluster === ANY_CLUSTER || cluster === config.cluster)) {
      this.#onAsk(connection, frame);
    } else if (cluster !== config.cluster) {
      this.#refuse(`a client's frame for cluster ${cluster}`);
    } else if (kind === 'client') {
      this.#onMessages(connection, frame);
    } else {
      this.#refuse(`a frame of kind ${kind} from a client`);
    }
  }

  #onMessages(connection: Buffer, { parts, readsCrc }: Frame): void {
    const { counters, onMessages } = this.#options;
    const route = routeOf(connection, 'reply', readsCrc);
    const messages: ClientMessage[] = [];
    const take = (message: ClientMessage): void => {
      counters.messagesIn++;
      this.#remember(message.client, route);
      messages.push(message);
    };
    decodeParts(parts, isClientMessage, take, (what) => this.#refuse(`${what}; from a client`));
    onMessages(messages);
  }

  #onAsk(connection: Buffer, { parts, readsCrc }: Frame): void {
    const route = routeOf(connection, 'answer', readsCrc);
    for (const part of parts) {
      const answered = Promise.resolve(this.#options.onAsk(Buffer.from(part).toString()));
      void answered.then((answer) => {
        this.#queue.push(route.name, route, Buffer.from(answer));
        this.#queue.flush();
      });
    }
  }

  #remember(client: ClientId, route: Route): void {
    if (this.#routes.get(client) === route) return;
    this.#routes.delete(client);
    this.#routes.set(client, route);
    if (this.#routes.size <= CLIENTS_MAX) return;
    for (const oldest of this.#routes.keys()) {
      this.#routes.delete(oldest);
      return;
    }
  }

  /** Queues a reply; it leaves with the next `flush`. Lost if the client is not known here. */
  reply(message: ClientReply, format: Format): void {
    const route = this.#routes.get(message.client);
    if (route === undefined) return;
    this.#queue.push(route.name, route, encodePart(message, clientFormat(format)));
  }

  /** Everything that waits leaves, as one frame for each connection. */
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
