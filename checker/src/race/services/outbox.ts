/** Holds the messages of one connection until the scheduler delivers them. Responses keep their order. */

import type { RequestFault } from '../engine/pending-event.ts';
import type { Response } from '../../wire/protocol.ts';
import type { ConnectionUsers } from './connection-users.ts';
import type { Exchange } from './exchange.ts';
import { isScheduled } from './exchange.ts';
import type { Host, Message, Origin } from './host.ts';
import { Lane } from './lane.ts';
import type { ServerSettings } from './options.ts';

export class Outbox {
  /** Delivers a response that the fault `unanswered` holds back. */
  release: (() => void) | null = null;
  readonly #responses = new Lane();
  /** The messages that wait for the scheduler, each with the function that withdraws it. */
  readonly #offers = new Map<Omit<Message, 'service'>, () => void>();
  readonly #host: Host;
  readonly #service: ServerSettings;
  #isBypassed = false;
  #isClosed = false;

  constructor(host: Host, service: ServerSettings) {
    this.#host = host;
    this.#service = service;
  }

  get hasOffers(): boolean {
    return this.#offers.size > 0;
  }

  /** Delivers the messages that wait for the scheduler. */
  expedite(): void {
    for (const [message, withdraw] of this.#offers) {
      withdraw();
      this.#offers.delete(message);
      message.fire(null);
    }
  }

  respond(message: Omit<Message, 'service' | 'fire'>, isEvent: boolean, deliver: () => void): void {
    this.#responses.add((next) => {
      const fire = (fault: RequestFault | null): void => {
        if (this.#isClosed) return;
        this.release = fault === null ? null : () => fire(null);
        if (fault !== null) return;
        this.inApplication(deliver, message.origin);
        next();
      };
      if (isEvent) this.offer({ fire, ...message });
      else fire(null);
    });
  }

  answer(
    exchange: Exchange,
    { describe, summarize, generatedIds, isRejection }: Response,
    users: ConnectionUsers,
    deliver: () => void,
  ): void {
    const { request, origin } = exchange;
    const mayFail = users.mayFail(exchange);
    const { label, http } = request;
    const message = { label: `${label}=`, origin, generatedIds, http, isRejection, mayFail };
    this.respond(
      { kind: 'answer', describe: () => [`⇒ ${describe()}`], summarize, ...message },
      isScheduled(exchange),
      deliver,
    );
  }

  offer(message: Omit<Message, 'service'>): void {
    if (this.#isBypassed) return message.fire(null);
    let withdraw = (): void => {};
    this.#offers.set(message, () => withdraw());
    const fire: Message['fire'] = (fault) => {
      if (this.#offers.delete(message)) message.fire(fault);
    };
    withdraw = this.#host.offer({ service: this.#service, ...message, fire });
  }

  /** Runs the application's code. An exception would end its process, so it fails the run. */
  inApplication<T>(work: () => T, origin: Origin): T | undefined {
    try {
      return origin.resume(work);
    } catch (error) {
      if (origin.instance?.hasCrashed === true) return undefined;
      const host = this.#host;
      if (host.world === null) host.fail(error);
      else host.world.loose.push(error);
      return undefined;
    }
  }

  /** Runs the application's code after all earlier responses have been delivered. */
  afterResponses(work: () => void, origin: Origin): void {
    this.#responses.add((next) => {
      this.inApplication(work, origin);
      next();
    });
  }

  /** Delivers all current and future messages without the scheduler. */
  bypass(): void {
    this.#isBypassed = true;
    this.release?.();
    this.expedite();
  }

  /** Drops the responses that have not been delivered. */
  close(): void {
    this.#isClosed = true;
    this.release = null;
    this.bypass();
  }
}
