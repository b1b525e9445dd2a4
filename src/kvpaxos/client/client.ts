// The client library without I/O: calls, listings and watches. `connect` adds sockets, timers and
// promises, and the simulator adds its virtual network.

import type { KvOperation } from '../kv/operation.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import type { ClientReply, ReadMode } from '../protocol/message.ts';
import type { PageRequest, ViewMode } from '../protocol/queries.ts';
import type { Call } from './calls.ts';
import { Calls } from './calls.ts';
import type { ClientHost, ClientOptions, ClientTimer, Hello } from './host.ts';
import { Listing } from './listing.ts';
import type { Session } from './session.ts';
import type { StreamContext } from './stream.ts';
import { Watch } from './watch.ts';

export class ClientCore {
  readonly #calls: Calls;
  readonly #context: StreamContext;

  constructor(host: ClientHost, options: ClientOptions) {
    this.#calls = new Calls(host, options);
    this.#context = { host, options, calls: this.#calls, active: new Set() };
  }

  get session(): Session {
    return this.#calls.session;
  }

  /** Starts a read or write. `settle` receives its outcome once, and must not call this client. */
  begin(operation: KvOperation, read: ReadMode, settle: Call['settle']): Call {
    return this.#calls.begin(operation, read, settle);
  }

  abort(call: Call): void {
    this.#calls.abort(call, 'aborted');
  }

  list(mode: ViewMode, request: PageRequest): Listing {
    return new Listing(this.#context, mode, request);
  }

  watch(prefix: string, after: number | null): Watch {
    return new Watch(this.#context, prefix, after);
  }

  /** Ends every pending call, listing and watch. The client remains usable. */
  abortAll(reason: string): void {
    for (const stream of [...this.#context.active]) stream.abort(reason);
    this.#calls.abortAll(reason);
  }

  onReply(from: ReplicaId, message: ClientReply): void {
    this.#calls.onReply(from, message);
  }

  onAnswer(from: ReplicaId, question: string, answer: unknown): void {
    this.#calls.queries.onAnswer(from, question, answer);
  }

  /** Adopts new replicas and settings. The host connects to replicas through an `AddressBook`. */
  onHello(hello: Hello): void {
    this.#calls.onHello(hello);
  }

  /** Reports that the connection to a replica was established or lost. */
  onLink(replica: ReplicaId, isUp: boolean): void {
    this.#calls.onLink(replica, isUp);
  }

  onTimer(timer: ClientTimer, id: number): void {
    if (timer === 'query') this.#calls.queries.onTimer(id);
    else this.#calls.onTimer(timer, id);
  }
}
