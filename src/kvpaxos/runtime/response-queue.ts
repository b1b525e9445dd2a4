// The responses that wait for a replica's clients, with limits on their total size.
//
// ZeroMQ limits only the number of frames per connection, and does not report when it has sent one.
// But it holds at most `SEND_FRAMES_MAX` of them, so a frame is gone once it has accepted that many
// later frames. If no responses follow a large frame, empty frames provide that proof.

import { CLIENT_SHARES } from '../protocol/client-memory.ts';

export const SEND_FRAMES_MAX = 16;

/** Frames up to this size are not counted, so that slow readers cannot block small responses. */
const SMALL_FRAME_BYTES = 1 << 12;
/** No more responses are added to a frame of this size. */
const FRAME_BYTES = 1 << 20;
/** A connection gets no more large frames while ZeroMQ may hold this much for it. */
const CONNECTION_BYTES = 2 << 20;
/** The memory that a queued response needs apart from its bytes. */
const PART_BYTES = 1024;
/** The time without a response after which a connection gets its empty frames. */
const QUIET_MS = 1000;
const RETRY_MS_MAX = 100;

export interface Route {
  /** The ZeroMQ routing ID of the connection. `name` is the same ID as a string. */
  readonly connection: Buffer;
  readonly name: string;
  /** Whether the client supports CRC-32 checksums. */
  readonly readsCrc: boolean;
}

export type ResponseKind = 'reply' | 'answer';

interface Transport {
  /** Returns the replica's `Capacity.clientBytes`. */
  clientBytes(): number;
  encode(route: Route, kind: ResponseKind, parts: readonly Uint8Array[]): Uint8Array;
  /** Rejects with the code `EAGAIN` if the connection is full, or with another if it is gone. */
  send(route: Route, frame: Uint8Array): Promise<void>;
}

interface Outbox extends Readonly<Record<ResponseKind, Uint8Array[]>> {
  readonly route: Route;
  queuedBytes: number;
  /** The frame that ZeroMQ has not accepted yet. */
  frame: Uint8Array | null;
  framesSent: number;
  /** The large frames that may still be in memory, with the `framesSent` at which each is gone. */
  readonly buffered: { readonly bytes: number; readonly goneAt: number }[];
  bufferedBytes: number;
  progressMs: number;
  isBlocked: boolean;
  /** Whether new responses are dropped until the connection makes progress. */
  isShedding: boolean;
}

/** The kinds take turns, so that neither starves the other. */
const KIND_ORDERS = [
  ['reply', 'answer'],
  ['answer', 'reply'],
] as const;

/** Returns how many of the first parts make up the next frame. */
function countFrameParts(parts: readonly Uint8Array[], mayBeLarge: boolean): number {
  let count = 0;
  let bytes = 0;
  for (const { length } of parts) {
    if (mayBeLarge ? bytes >= FRAME_BYTES : bytes + length > SMALL_FRAME_BYTES) break;
    bytes += length;
    count++;
  }
  return count;
}

export class ResponseQueue {
  /** The number of responses dropped so far. Their clients retry. */
  dropped = 0;
  readonly #transport: Transport;
  /** The connections that have queued responses or buffered large frames, by name. */
  readonly #outboxes = new Map<string, Outbox>();
  readonly #ready = new Set<Outbox>();
  #queuedBytes = 0;
  #bufferedBytes = 0;
  #isSending = false;
  #timer: NodeJS.Timeout | undefined;
  #timerDueMs = Infinity;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Queues a response for the next `flush`. `encode` is not called if the response is dropped. */
  push(route: Route, kind: ResponseKind, encode: () => Uint8Array): void {
    const outbox = this.#outboxes.get(route.name) ?? this.#open(route);
    const bytesMax = CLIENT_SHARES.queuedResponses * this.#transport.clientBytes();
    if (this.#queuedBytes > bytesMax) this.#shed(0.75 * bytesMax);
    if (outbox.isShedding) return void this.dropped++;
    if (outbox.queuedBytes === 0) outbox.progressMs = performance.now();
    // A small part shares a pooled buffer, which it must not keep alive for a slow reader.
    const encoded = encode();
    const part =
      outbox.isBlocked && encoded.length < Buffer.poolSize ? new Uint8Array(encoded) : encoded;
    outbox[kind].push(part);
    outbox.queuedBytes += PART_BYTES + part.length;
    this.#queuedBytes += PART_BYTES + part.length;
    this.#ready.add(outbox);
  }

  flush(): void {
    if (!this.#isSending && this.#ready.size > 0) void this.#drain();
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const outbox of this.#outboxes.values()) this.#discard(outbox);
  }

  #open(route: Route): Outbox {
    const outbox: Outbox = {
      route,
      reply: [],
      answer: [],
      queuedBytes: 0,
      frame: null,
      framesSent: 0,
      buffered: [],
      bufferedBytes: 0,
      progressMs: 0,
      isBlocked: false,
      isShedding: false,
    };
    this.#outboxes.set(route.name, outbox);
    return outbox;
  }

  #take(outbox: Outbox, kind: ResponseKind, count: number): Uint8Array[] {
    const parts = outbox[kind].splice(0, count);
    const bytes = parts.reduce((sum, part) => sum + PART_BYTES + part.length, 0);
    outbox.queuedBytes -= bytes;
    this.#queuedBytes -= bytes;
    return parts;
  }

  #drop(outbox: Outbox, share: number): void {
    for (const kind of ['reply', 'answer'] as const)
      this.dropped += this.#take(outbox, kind, Math.ceil(share * outbox[kind].length)).length;
  }

  /** Drops the older half of the longest queues. */
  #shed(targetBytes: number): void {
    const outboxes = [...this.#outboxes.values()].sort((a, b) => b.queuedBytes - a.queuedBytes);
    const meanBytes = this.#queuedBytes / outboxes.length;
    for (const outbox of outboxes) {
      if (this.#queuedBytes <= targetBytes || outbox.queuedBytes < meanBytes / 2) return;
      this.#drop(outbox, 1 / 2);
      outbox.isShedding = true;
    }
  }

  #discard(outbox: Outbox): void {
    if (outbox.queuedBytes > 0) this.#drop(outbox, 1);
    this.#countBuffered(outbox, -outbox.bufferedBytes);
    this.#outboxes.delete(outbox.route.name);
    this.#ready.delete(outbox);
  }

  #countBuffered(outbox: Outbox, bytes: number): void {
    outbox.bufferedBytes += bytes;
    this.#bufferedBytes += bytes;
  }

  /** Returns the next frame of responses that the limits allow, or an empty frame if one is due. */
  #nextFrame(outbox: Outbox): Uint8Array | null {
    const { route, framesSent, bufferedBytes, queuedBytes } = outbox;
    const bytesMax = CLIENT_SHARES.bufferedResponses * this.#transport.clientBytes();
    const hasRoom = bufferedBytes < CONNECTION_BYTES && this.#bufferedBytes < bytesMax;
    for (const kind of KIND_ORDERS[framesSent % 2] ?? []) {
      const count = countFrameParts(outbox[kind], hasRoom);
      if (count === 0) continue;
      const frame = this.#transport.encode(route, kind, this.#take(outbox, kind, count));
      if (hasRoom && frame.length > SMALL_FRAME_BYTES) {
        // ZeroMQ does not count the frame that it is writing.
        outbox.buffered.push({ bytes: frame.length, goneAt: framesSent + SEND_FRAMES_MAX + 2 });
        this.#countBuffered(outbox, frame.length);
      }
      outbox.progressMs = performance.now();
      outbox.isShedding = false;
      return frame;
    }
    if (bufferedBytes === 0) return null;
    const isProofDue =
      queuedBytes > 0 ||
      outbox.isShedding ||
      this.#bufferedBytes > bytesMax / 2 ||
      performance.now() - outbox.progressMs > QUIET_MS;
    return isProofDue ? this.#transport.encode(route, 'reply', []) : null;
  }

  /** Sends one frame to each ready connection in turn. */
  async #drain(): Promise<void> {
    this.#isSending = true;
    for (const outbox of this.#ready) {
      this.#ready.delete(outbox);
      outbox.frame ??= this.#nextFrame(outbox);
      try {
        if (outbox.frame === null) this.#pause(outbox);
        else {
          await this.#transport.send(outbox.route, outbox.frame);
          this.#onSent(outbox);
        }
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EAGAIN') this.#pause(outbox);
        else this.#discard(outbox);
      }
    }
    this.#isSending = false;
  }

  #onSent(outbox: Outbox): void {
    outbox.frame = null;
    outbox.isBlocked = false;
    if (++outbox.framesSent === outbox.buffered[0]?.goneAt)
      this.#countBuffered(outbox, -(outbox.buffered.shift()?.bytes ?? 0));
    if (outbox.queuedBytes + outbox.bufferedBytes > 0) this.#ready.add(outbox);
    else this.#discard(outbox);
  }

  /** Schedules another look at a connection. The longer it has been blocked, the later that is. */
  #pause(outbox: Outbox): void {
    const isBlocked = outbox.frame !== null || outbox.queuedBytes > 0;
    if (!isBlocked && outbox.bufferedBytes === 0) return this.#discard(outbox);
    outbox.isBlocked = isBlocked;
    const nowMs = performance.now();
    const quietMs = nowMs - outbox.progressMs;
    const afterMs = isBlocked ? Math.min(RETRY_MS_MAX, 1 + Math.floor(quietMs / 4)) : QUIET_MS;
    if (nowMs + afterMs >= this.#timerDueMs) return;
    this.#timerDueMs = nowMs + afterMs;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timerDueMs = Infinity;
      for (const each of this.#outboxes.values()) this.#ready.add(each);
      this.flush();
    }, afterMs).unref();
  }
}
