// The outgoing queue of a socket. A socket allows one send at a time, so messages queued during a
// send are batched into one frame per receiver. When the queue is full, the oldest messages are
// dropped, which the protocol tolerates like any other message loss.

import { framedBytes } from './frame.ts';

export interface QueueLimits {
  /** Maximum number of queued bytes across all receivers. */
  readonly bytesMax: number;
  /** No more messages are added to a frame once it reaches this many bytes. */
  readonly frameBytesMax: number;
}

export const DEFAULT_LIMITS: QueueLimits = { bytesMax: 64 << 20, frameBytesMax: 1 << 20 };

/**
 * When the queue overflows, old messages are dropped until it is down to this fraction of its
 * capacity.
 */
const OVERFLOW_KEEP_RATIO = 0.75;

/** Sends encoded messages to a receiver as one frame. Rejects if the receiver has disconnected. */
type Send<Receiver> = (receiver: Receiver, parts: readonly Uint8Array[]) => Promise<void>;

interface ReceiverBatch<Receiver> {
  readonly receiver: Receiver;
  readonly parts: Uint8Array[];
}

export class FrameQueue<Receiver> {
  readonly #send: Send<Receiver>;
  readonly #limits: QueueLimits;
  /** Queued messages by receiver name, with the longest-waiting receiver first. */
  readonly #waiting = new Map<string, ReceiverBatch<Receiver>>();
  #bytes = 0;
  #isSending = false;
  #isClosed = false;
  #dropped = 0;

  constructor(send: Send<Receiver>, limits: QueueLimits = DEFAULT_LIMITS) {
    this.#send = send;
    this.#limits = limits;
  }

  /** Total number of messages dropped. */
  get dropped(): number {
    return this.#dropped;
  }

  get waitingBytes(): number {
    return this.#bytes;
  }

  /** Queues an encoded message for the named receiver. The next `flush` sends it. */
  push(name: string, receiver: Receiver, part: Uint8Array): void {
    const bytes = framedBytes(part);
    if (this.#bytes + bytes > this.#limits.bytesMax) this.#makeRoomFor(bytes);
    const batch = this.#waiting.get(name);
    if (batch === undefined) this.#waiting.set(name, { receiver, parts: [part] });
    else batch.parts.push(part);
    this.#bytes += bytes;
  }

  /** Starts sending the queued messages, unless sending is already in progress. */
  flush(): void {
    if (!this.#isSending && !this.#isClosed) void this.#drain();
  }

  /** Discards the queued messages and stops sending. */
  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
    this.#bytes = 0;
  }

  /**
   * Drops the oldest messages in bulk, so that the queue overflows rarely. The new message is kept
   * regardless of its size, because an oversized message could otherwise never be delivered.
   */
  #makeRoomFor(bytes: number): void {
    const targetBytes = this.#limits.bytesMax * OVERFLOW_KEEP_RATIO - bytes;
    for (const [name, { parts }] of this.#waiting) {
      let count = 0;
      for (const part of parts) {
        if (this.#bytes <= targetBytes) break;
        this.#bytes -= framedBytes(part);
        count++;
      }
      this.#dropped += count;
      parts.splice(0, count);
      if (parts.length > 0) return;
      this.#waiting.delete(name);
    }
  }

  /** Dequeues up to one frame of messages for the receiver that has waited longest. */
  #dequeue(): ReceiverBatch<Receiver> | null {
    for (const [name, { receiver, parts }] of this.#waiting) {
      let bytes = 0;
      let count = 0;
      for (const part of parts) {
        if (bytes >= this.#limits.frameBytesMax) break;
        bytes += framedBytes(part);
        count++;
      }
      this.#bytes -= bytes;
      this.#waiting.delete(name);
      const frameParts = parts.splice(0, count);
      // Move the remaining messages behind those of the other receivers.
      if (parts.length > 0) this.#waiting.set(name, { receiver, parts });
      return { receiver, parts: frameParts };
    }
    return null;
  }

  async #drain(): Promise<void> {
    this.#isSending = true;
    for (let next = this.#dequeue(); next !== null; next = this.#dequeue()) {
      try {
        await this.#send(next.receiver, next.parts);
      } catch {
        this.#dropped += next.parts.length;
      }
    }
    this.#isSending = false;
  }
}
