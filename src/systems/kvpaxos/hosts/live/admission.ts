// Requests that a leader cannot take yet, because all that it may have in flight is. Told to come again, clients
// would send their long values again and again, and reading those would be most of what the leader does. Called by
// the replica server.

import { IN_FLIGHT_UNITS, unitsAsked } from '../../protocol/limits.ts';
import type { ClientMessage } from '../../protocol/message.ts';
import type { Replica } from '../../replica/replica.ts';

/** Beyond this clients are told to come again after all: nobody's memory is without end. */
const WAITING_UNITS_MAX = 1 << 26;

export class Admission {
  readonly #replica: Replica;
  readonly #take: (message: ClientMessage) => void;
  /** By client and request, the first that came first. */
  readonly #waiting = new Map<string, ClientMessage>();
  #units = 0;
  #isAdmitting = false;

  constructor(replica: Replica, take: (message: ClientMessage) => void) {
    this.#replica = replica;
    this.#take = take;
  }

  #isFull(): boolean {
    const { role, acceptor } = this.#replica;
    return role.kind === 'leader' && acceptor.openUnits >= IN_FLIGHT_UNITS;
  }

  /** Whether it takes a place among the proposals; other questions are answered at once. */
  #isProposed(message: ClientMessage): boolean {
    if (message.kind !== 'read') return message.kind !== 'change';
    return message.mode !== 'stale' && this.#replica.settings.reads === 'log';
  }

  /** Whether all of these can be taken at once: nobody waits for room, or for a turn that one of them would bring. */
  hasRoomFor(messages: readonly ClientMessage[]): boolean {
    const { acceptor, early } = this.#replica;
    const units = messages.reduce((sum, one) => sum + unitsAsked(one), acceptor.openUnits);
    return this.#waiting.size === 0 && early.size === 0 && units < IN_FLIGHT_UNITS;
  }

  /** Takes a message now, or in its turn. */
  offer(message: ClientMessage): void {
    const isLate = this.#waiting.size > 0 || this.#isFull();
    if (!isLate || !this.#isProposed(message) || this.#units >= WAITING_UNITS_MAX) {
      this.#take(message);
      return;
    }
    const name = `${String(message.client)}/${String(message.request)}`;
    // Whoever asks again keeps its place.
    if (!this.#waiting.has(name)) this.#units += unitsAsked(message);
    this.#waiting.set(name, message);
  }

  /** Takes what there is room for by now; all of it where this replica leads no more, and says so. */
  admit(): void {
    if (this.#isAdmitting || this.#waiting.size === 0) return;
    this.#isAdmitting = true;
    for (const [name, message] of this.#waiting) {
      if (this.#isFull()) break;
      this.#waiting.delete(name);
      this.#units -= unitsAsked(message);
      this.#take(message);
    }
    this.#isAdmitting = false;
  }
}
