/** Tracks who owns the open transaction of one connection. */

import type { Party } from './host.ts';

export class TransactionOwner {
  /** Null outside a transaction. It is `call` only while no other code has taken part. */
  party: Party | null = null;
  #requestCount = 0;

  /** Records an answered request. `isOpen` tells whether a transaction is open after it. */
  record(party: Party, isOpen: boolean): void {
    this.#requestCount = isOpen ? this.#requestCount + 1 : 0;
    if (!isOpen) this.party = null;
    // `invariant` may get a pooled connection on which a call has left a transaction open.
    else if (this.party === null || party === 'other' || party === 'reaction') this.party = party;
  }

  /** Whether ending the transaction would lose the work of anything but a call. */
  get isProtected(): boolean {
    return this.party !== null && this.party !== 'call';
  }

  /**
   * Returns whether to roll the transaction back. If not, it no longer belongs to any run.
   *
   * A pool may send a waiting client's BEGIN in the context of the call that released the connection.
   * If other code uses the server, only a second request therefore proves who the owner is.
   */
  finishRun(hasOtherCode: boolean): boolean {
    if (this.party !== 'call') return false;
    const isProven = !hasOtherCode || this.#requestCount > 1;
    this.record('other', !isProven);
    return isProven;
  }
}
