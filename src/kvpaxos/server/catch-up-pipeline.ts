// Sends a lagging replica several batches of decisions per catch-up request, by generating the
// follow-up requests locally. At one batch per round trip, the replica could not catch up under
// heavy client load.

import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { PeerMessage } from '../protocol/message.ts';

/** Maximum number of `decided` messages sent for one catch-up request. */
const MESSAGES_MAX = 16;

export class CatchUpPipeline {
  readonly #batchSize: number;
  readonly #deliver: (from: ReplicaId, message: PeerMessage) => void;
  /** The slot after the last batch of decisions sent, or null if that batch was not full. */
  #upTo: Slot | null = null;

  constructor(batchSize: number, deliver: (from: ReplicaId, message: PeerMessage) => void) {
    this.#batchSize = batchSize;
    this.#deliver = deliver;
  }

  /** Observes an outgoing message to detect a full batch of decisions. */
  onSend(message: PeerMessage): void {
    if (message.kind !== 'decided' || message.commands.length < this.#batchSize) return;
    this.#upTo = slotAt(message.fromSlot + message.commands.length);
  }

  /**
   * Delivers a message to the replica. A catch-up request is repeated for the following slots while
   * the replica sends full batches.
   */
  onMessage(from: ReplicaId, message: PeerMessage): void {
    let next = message;
    for (let count = 0; count < MESSAGES_MAX; count++) {
      this.#upTo = null;
      this.#deliver(from, next);
      // The cast is needed because delivery can set `#upTo` through `onSend`.
      const fromSlot = this.#upTo as Slot | null;
      if (message.kind !== 'catch-up' || fromSlot === null) return;
      next = { kind: 'catch-up', fromSlot };
    }
  }
}
