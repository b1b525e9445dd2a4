// A client's connection to one replica: requests leave and replies arrive as messages, questions and
// answers about the replica itself as JSON. Called by the client library and by the lab's clients.

import { Context, Dealer } from 'zeromq';
import { DecodeError } from '../../../../../base/bytes.ts';
import { askedIn } from '../../../protocol/client-format.ts';
import type { Format } from '../../../protocol/configuration.ts';
import type { ClientMessage, ClientReply } from '../../../protocol/message.ts';
import { decodeFrame, encodeFrame, NOBODY } from '../frame.ts';
import type { FrameKind } from '../frame.ts';
import { FrameQueue } from '../frame-queue.ts';
import { clientCurve, keyedEndpoint, newKeyPair } from '../keys.ts';
import { decodeParts, encodePart, isClientReply } from '../parts.ts';
import { receiveAll } from '../receiving.ts';
import { connectAlways, connectAnew } from '../reconnecting.ts';
import { Silence } from '../silence.ts';
import { isIpv6, MESSAGE_BYTES_MAX, RECEIVE_FRAMES_MAX, RECONNECT } from '../socket-options.ts';
import type { Question } from '../status.ts';
import { TIMER_MS_MAX } from '../timers.ts';

export interface ConnectionOptions {
  /** With the replica's public key behind a `#` where it has one. */
  readonly endpoint: string;
  /** The client's secret key; without one it has a key that nobody knows. */
  readonly secretKey?: string;
  /** Why it was not let in. */
  readonly onRefused?: (reason: string) => void;
  /** ANY_CLUSTER for who wants to ask for it. */
  readonly cluster: string;
  readonly format: Format;
  readonly onReply: (reply: ClientReply) => void;
  /** The connection is there, or gone. */
  readonly onLink?: (isUp: boolean) => void;
}

type Take = (answer: unknown) => void;

/** Requests that the library holds for a replica; more wait in the queue, where the oldest can go. */
const SEND_FRAMES_MAX = 64;

/** Sockets that this process may have here: nine for each client of a usual cluster. */
const SOCKETS_MAX = 1 << 15;

/** Its own, because the usual one of the library takes a thousand sockets. */
const context = new Context({ maxSockets: SOCKETS_MAX });

export class Connection {
  readonly #options: ConnectionOptions;
  readonly #dealer: Dealer;
  readonly #queue: FrameQueue<FrameKind>;
  readonly #silence: Silence;
  /** Who waits for the answer to a question. */
  readonly #asking = new Map<Question, Set<Take>>();
  #willFlush = false;
  /** Whether the replica does, as it last said. */
  #readsCrc = false;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    const { cluster, onLink, onRefused, secretKey } = options;
    const { endpoint, key } = keyedEndpoint(options.endpoint);
    const keys = key === null ? null : { server: key, secret: secretKey ?? newKeyPair().secret };
    this.#dealer = new Dealer({
      ...RECONNECT,
      ...clientCurve(keys),
      context,
      ipv6: isIpv6(endpoint),
      linger: 0,
      sendHighWaterMark: SEND_FRAMES_MAX,
      receiveHighWaterMark: RECEIVE_FRAMES_MAX,
      maxMessageSize: MESSAGE_BYTES_MAX,
    });
    // What watches a socket takes two more, so it is left out where nobody asks.
    if (onLink !== undefined) {
      this.#dealer.events.on('handshake', () => onLink(true));
      this.#dealer.events.on('disconnect', () => onLink(false));
    }
    if (keys === null && onRefused === undefined) this.#dealer.connect(endpoint);
    else connectAlways(this.#dealer, endpoint, onRefused);
    this.#silence = new Silence(
      () => this.#put('hello'),
      () => this.#giveUp(endpoint),
    );
    const header = { cluster, from: NOBODY, to: NOBODY, change: 0 };
    this.#queue = new FrameQueue<FrameKind>((kind, parts) =>
      this.#dealer.send(encodeFrame({ kind, ...header }, parts, this.#readsCrc)),
    );
    // Ends when the socket is closed.
    receiveAll(this.#dealer, (frames) => {
      for (const bytes of frames) this.#onFrame(bytes);
    }).catch(() => undefined);
  }

  /** Whatever cannot be read is as good as lost: the session asks again. */
  #onFrame(bytes: Uint8Array): void {
    this.#silence.onHeard();
    try {
      const { header, parts, readsCrc } = decodeFrame(bytes);
      this.#readsCrc = readsCrc;
      const { onReply } = this.#options;
      if (header.kind === 'reply') decodeParts(parts, isClientReply, onReply, () => undefined);
      else if (header.kind === 'answer') for (const part of parts) this.#onAnswer(part);
    } catch (error) {
      if (!(error instanceof DecodeError || error instanceof SyntaxError)) throw error;
    }
  }

  #onAnswer(part: Uint8Array): void {
    const { question, answer } = JSON.parse(Buffer.from(part).toString()) as {
      readonly question: Question;
      readonly answer: unknown;
    };
    const takers = this.#asking.get(question);
    this.#asking.delete(question);
    for (const take of takers ?? []) take(answer);
  }

  /** Queues a message; it leaves with everything else of this turn of the event loop. */
  send(message: ClientMessage): void {
    this.#push('client', encodePart(message, askedIn(message, this.#options.format)));
  }

  #push(kind: FrameKind, part: Uint8Array): void {
    this.#queue.push(kind, kind, part);
    if (this.#willFlush) return;
    this.#willFlush = true;
    setImmediate(() => {
      this.#willFlush = false;
      this.#silence.onSent();
      this.#queue.flush();
    });
  }

  /** Asks about the replica itself. Null if there is no answer within `withinMs`. */
  ask(question: Question, withinMs: number): Promise<unknown> {
    return new Promise((resolve) => {
      const takers = this.#asking.get(question) ?? new Set<Take>();
      this.#asking.set(question, takers);
      const settle = (answer: unknown): void => {
        clearTimeout(late);
        takers.delete(settle);
        resolve(answer);
      };
      const late = setTimeout(settle, Math.min(withinMs, TIMER_MS_MAX), null);
      takers.add(settle);
      this.#put(question);
    });
  }

  #put(question: Question): void {
    this.#push('ask', Buffer.from(question));
  }

  /** What waited in the connection goes with it. Sessions send again by themselves; questions are put again here. */
  #giveUp(endpoint: string): void {
    connectAnew(this.#dealer, endpoint);
    this.#options.onLink?.(false);
    for (const [question, takers] of this.#asking) if (takers.size > 0) this.#put(question);
  }

  close(): void {
    // Nobody waits for an answer any more: a timer would keep the process alive for as long.
    for (const takers of this.#asking.values()) for (const take of takers) take(null);
    this.#silence.close();
    this.#queue.close();
    this.#dealer.close();
  }
}
