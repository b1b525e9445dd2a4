// Queues client requests while the leader is at its in-flight limit. If the leader replied `busy`
// instead, clients would keep resending large values and the leader would spend most of its time
// reading them.

import { IN_FLIGHT_UNITS, clientMessageUnits, scaleLimit } from '../protocol/limits.ts';
import type { ClientMessage } from '../protocol/message.ts';
import type { Replica } from '../replica/replica.ts';
import { CLIENT_SHARES } from '../protocol/client-memory.ts';
import { UNIT_BYTES } from '../replica/quota.ts';

/** The overhead of a queued request. */
const REQUEST_BYTES = 384;

const bytesOf = (message: ClientMessage | undefined): number =>
  message === undefined ? 0 : REQUEST_BYTES + UNIT_BYTES * clientMessageUnits(message);

export class AdmissionQueue {
  readonly #replica: Replica;
  readonly #deliver: (message: ClientMessage) => void;
  /** Queued requests in arrival order, keyed by client ID and request ID. */
  readonly #waiting = new Map<string, ClientMessage>();
  #waitingBytes = 0;
  #isAdmitting = false;

  constructor(replica: Replica, deliver: (message: ClientMessage) => void) {
    this.#replica = replica;
    this.#deliver = deliver;
  }

  get #inFlightUnitsMax(): number {
    return scaleLimit(IN_FLIGHT_UNITS, this.#replica.settings);
  }

  #isFull(): boolean {
    const { role, acceptor } = this.#replica;
    return role.kind === 'leader' && acceptor.openUnits >= this.#inFlightUnitsMax;
  }

  /**
   * Whether the request counts toward the in-flight proposal limit. Other requests bypass the
   * queue.
   */
  #needsProposal(message: ClientMessage): boolean {
    if (message.kind !== 'read') return message.kind !== 'change';
    return message.mode !== 'stale' && this.#replica.clusterSettings.reads === 'log';
  }

  /**
   * Whether `messages` can be processed as one batch: they fit within the in-flight limit, the
   * queue is empty, and no out-of-order write is waiting for its predecessor.
   */
  hasRoomFor(messages: readonly ClientMessage[]): boolean {
    const { acceptor, outOfOrder } = this.#replica;
    const units = messages.reduce(
      (sum, message) => sum + clientMessageUnits(message),
      acceptor.openUnits,
    );
    return this.#waiting.size === 0 && outOfOrder.size === 0 && units < this.#inFlightUnitsMax;
  }

  /**
   * Delivers a request to the replica immediately, or queues it until there is capacity. If the queue
   * is full, the replica receives the request and asks the client to retry.
   */
  offer(message: ClientMessage): void {
    const mustWait = this.#waiting.size > 0 || this.#isFull();
    if (
      !mustWait ||
      !this.#needsProposal(message) ||
      this.#waitingBytes >= CLIENT_SHARES.queuedRequests * this.#replica.capacity.clientBytes
    ) {
      this.#deliver(message);
      return;
    }
    const key = `${String(message.client)}/${String(message.request)}`;
    // A retried request keeps its position in the queue.
    this.#waitingBytes += bytesOf(message) - bytesOf(this.#waiting.get(key));
    this.#waiting.set(key, message);
  }

  /**
   * Delivers queued requests while there is capacity. A replica that is no longer the leader
   * receives all of them, so that it can redirect the clients.
   */
  admit(): void {
    if (this.#isAdmitting || this.#waiting.size === 0) return;
    this.#isAdmitting = true;
    for (const [key, message] of this.#waiting) {
      if (this.#isFull()) break;
      this.#waiting.delete(key);
      this.#waitingBytes -= bytesOf(message);
      this.#deliver(message);
    }
    this.#isAdmitting = false;
  }
}
