/** Tracks who owns the open transaction of one connection. */

import { realNow } from '../engine/real-calls.ts';
import type { Exchange } from './exchange.ts';
import type { Party } from '../../wire/sender.ts';
import { isTest } from '../../wire/sender.ts';
import { Alarm } from '../../wire/wait.ts';

/** How long the end of a run waits for other code to continue a transaction. */
const CLAIM_MS = 1000;

/**
 * Gives other code time to continue a transaction that seems to be a call's. A shared pool runs a
 * waiting callback, and all that follows from it, in the context of the call that released a connection.
 */
export async function awaitClaims(owners: readonly TransactionOwner[]): Promise<void> {
  const untilMs = realNow() + CLAIM_MS;
  while (owners.some(({ party }) => party === 'call') && realNow() < untilMs)
    await new Alarm().sleep(5);
}

export class TransactionOwner {
  /** Null outside a transaction. It is `call` only while no other code has taken part. */
  party: Party | null = null;
  #requestCount = 0;
  #wasRolledBack = false;

  /**
   * Returns whether a request may go to the server. One that may continue a transaction which has
   * been rolled back must fail, or the rest of that transaction would commit without its start.
   */
  admit(exchange: Exchange): boolean {
    if (!this.#wasRolledBack || exchange.request.kind !== 'scheduled') return true;
    this.#wasRolledBack = false;
    return (
      isTest(exchange) ||
      /^\s*(begin|start transaction|rollback|multi)\b/i.test(exchange.request.describe())
    );
  }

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
    this.#wasRolledBack = isProven;
    return isProven;
  }
}
