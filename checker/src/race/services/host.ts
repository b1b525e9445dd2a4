/** The interface through which each intercepted service takes part in the current run. */

import type { Instance } from '../engine/instance.ts';
import type { Places } from './callers.ts';
import type { Access } from '../engine/pending-event.ts';
import type { EventSpec, World } from '../engine/world.ts';
import type { Watch } from './data/store.ts';
import type { ServiceSettings } from './options.ts';
import type {
  Content,
  GeneratedId,
  HttpRequest,
  InspectorLimit,
  Summary,
} from '../../wire/protocol.ts';
import type { Sender } from '../../wire/sender.ts';

/** Something that `race` could not schedule or see in a service. */
export interface ServiceLimit {
  readonly code:
    | InspectorLimit['code']
    | 'unseen-writes'
    | 'untraced-writes'
    | 'other-code'
    | 'overtaken'
    | 'interrupted-transaction'
    | 'faults-withheld'
    | 'crash-kept-connection'
    | 'slow-recovery';
  /** The services, tables or keys that it concerns. */
  readonly names?: readonly string[];
  readonly detail?: string;
}

/** The call and the asynchronous context in which the application made a request. */
export interface Origin extends Sender {
  readonly owner: string;
  readonly instance: Instance | undefined;
  /** The source lines, which are only determined for the run that is reported. */
  readonly places: Places | null;
  /** Calls `work` as part of the call, or in real time if no run is in progress. */
  enter<T>(work: () => T): T;
  /** Like `enter`, but also restores the application's AsyncLocalStorage values. */
  run<T>(work: () => T): T;
  /** Like `run`, but code that is not part of the test stays in real time. */
  resume<T>(work: () => T): T;
}

export interface Message extends Pick<EventSpec, 'kind' | 'label' | 'fire'> {
  readonly service: ServiceSettings;
  readonly origin: Origin;
  /** Whether a fault may be injected. Default: true. */
  readonly mayFail?: boolean;
  /** Whether the message is a step of an earlier request, which the application did not send. */
  readonly isImplicit?: boolean;
  /** Whether the request runs in a transaction that outlasts the calls. */
  readonly isUncommitted?: boolean;
  readonly content?: Content | undefined;
  /** A request and its response share this object. */
  readonly http?: HttpRequest | undefined;
  readonly isRejection?: boolean | undefined;
  /** The read and write sets of a request that has no `content`. */
  readonly access?: Access;
  readonly generatedIds?: readonly GeneratedId[] | undefined;
  readonly summarize?: (() => Summary) | undefined;
  /** Returns the message's text, followed by remarks such as a lock wait. */
  describe(): readonly string[];
}

export interface Host {
  /** The current run, or null between runs. */
  readonly world: World | null;
  /** Whether code that a step woke may be about to send a request. */
  readonly hasPendingReaction: boolean;
  captureOrigin(): Origin;
  /**
   * Lets the scheduler decide when to deliver a message. Between runs it is delivered immediately.
   * Returns a function that withdraws the message.
   */
  offer(message: Message): () => void;
  readonly gate: {
    /** Returns whether this run changes the order of the rows that answer a request. */
    rotatesRows(service: string, content: Content): boolean;
    /** Returns null unless the server must be asked what a request writes. */
    watchWrites(world: World, service: string, content: Content): Watch | null;
  };
  /** Signals that real I/O has made progress. */
  wake(): void;
  /** Ends the race with `error`. */
  fail(error: unknown): void;
}

/** Ends a race because the application does something that cannot be scheduled. */
export const refusal = (what: string, remedy: string): TypeError =>
  new TypeError(`race: the object ${what}, which cannot be scheduled. ${remedy}`);
