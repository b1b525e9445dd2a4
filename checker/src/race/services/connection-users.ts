/** Tracks who uses one connection, which decides whether a fault or a crash may close it. */

import type { ConnectionContext } from './connection-context.ts';
import type { Exchange } from './exchange.ts';
import type { Request, Response } from '../../wire/protocol.ts';
import type { Sender } from '../../wire/sender.ts';
import { isFenced, isTest } from '../../wire/sender.ts';
import { TransactionOwner } from './transaction.ts';

/** A connection counts as shared in the run in which other code used it, and in the next one. */
const SHARED_RUNS = 2;

export class ConnectionUsers {
  readonly transaction = new TransactionOwner();
  readonly unanswered = new Set<Exchange>();
  readonly #context: ConnectionContext;
  #sharedRuns = 0;
  #postponed: (() => void) | null = null;
  /** The sender of the latest request whose effect lasts as long as the session. */
  #sessionHolder: Sender | null = null;

  constructor(context: ConnectionContext) {
    this.#context = context;
  }

  get isShared(): boolean {
    return this.#sharedRuns > 0;
  }

  get hasFencedHolder(): boolean {
    return this.#sessionHolder !== null && isFenced(this.#sessionHolder);
  }

  hasRequestOf(owner: string): boolean {
    return [...this.unanswered].some(
      ({ origin, request }) => origin.owner === owner && request.kind === 'scheduled',
    );
  }

  noteWrite(sender: Sender): void {
    if (!isTest(sender)) this.#sharedRuns = SHARED_RUNS;
    if (!isFenced(sender)) this.#resume();
  }

  /** Calls `offer`. A crashed instance that keeps retrying must wait until other code needs the connection. */
  throttle({ origin: { instance }, request }: Exchange, offer: () => void): void {
    const isAlone = [...this.unanswered].every(({ origin }) => isFenced(origin));
    if (isAlone && request.kind === 'scheduled' && instance?.postpones(this.#resume) === true)
      this.#postponed = offer;
    else offer();
  }

  readonly #resume = (): void => {
    const offer = this.#postponed;
    this.#postponed = null;
    offer?.();
  };

  noteResponse({ request, party, origin }: Exchange, response: Response, isOpen: boolean): void {
    this.transaction.record(party, isOpen);
    this.#context.inspector?.transactions?.record(request, response, origin);
    if (request.holdsSession === true) this.#sessionHolder = origin;
  }

  finishRun(): void {
    this.#sharedRuns--;
  }

  isProtected(request: Request): boolean {
    return (
      this.#context.inspector?.transactions?.isProtected(request) ?? this.transaction.isProtected
    );
  }

  /** A fault affects the whole connection, so it must carry nothing but the work of calls. */
  mayFail({ party, request }: Exchange): boolean {
    const { host, settings, limits } = this.#context;
    if (party !== 'call') return false;
    if (!this.isShared && !this.isProtected(request)) return true;
    // Nothing is withheld from a run that has had its fault.
    if (host.world?.trace.some(({ mishap }) => mishap !== null) === true) return false;
    if (settings.faults.length > 0 || settings.losesResponses || host.world?.faults.has('crashes'))
      limits.add('faults-withheld');
    return false;
  }

  /** Returns whether a crash may close the connection. */
  mayClose(): boolean {
    if (!this.transaction.isProtected && [...this.unanswered].every(({ origin }) => isTest(origin)))
      return true;
    this.#context.limits.add('crash-kept-connection');
    return false;
  }
}
