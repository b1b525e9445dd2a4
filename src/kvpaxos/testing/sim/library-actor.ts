// Runs the client library in the simulator. It plays the application, which reads listings and
// watches, and presents the library to the scheduler with the inputs and effects of a session.

import { ClientCore } from '../../client/client.ts';
import type { ClientHost, ClientOptions, ClientTimer } from '../../client/host.ts';
import type { SessionTimer } from '../../client/session.ts';
import type { WatchEvent } from '../../client/watch.ts';
import type { ListOperation, WatchOperation } from '../../kv/stream-operations.ts';
import { isStream } from '../../kv/stream-operations.ts';
import { clientId } from '../../protocol/ids.ts';
import type { Entry } from '../../protocol/queries.ts';
import { WatchPositions } from '../full-stack.ts';
import { FIRST_QUERY_ID, libraryClientId } from '../library-ids.ts';
import type { ScheduledAction } from '../world/action.ts';
import { LibraryLinks } from './library-links.ts';
import type { ClientInput, ClientEffect, StoreOutcome } from '../client-step.ts';

type Complete = (outcome: StoreOutcome) => void;

interface PendingTimer {
  readonly dueMs: number;
  readonly fire: () => void;
}

/** The timers of connections have IDs above those of queries. */
const FIRST_LINK_ID = 2 * FIRST_QUERY_ID;

const keyOf = (timer: SessionTimer, id: number): number => 2 * id + (timer === 'retry' ? 0 : 1);

/** These return the session timer that stands for a timer of the library. */
const timerOf = (timer: ClientTimer): SessionTimer => (timer === 'query' ? 'retry' : timer);
const idOf = (timer: ClientTimer, id: number): number =>
  timer === 'query' ? FIRST_QUERY_ID + id : id;

export class LibraryActor {
  readonly core: ClientCore;
  readonly #links: LibraryLinks;
  readonly #timers = new Map<number, PendingTimer>();
  readonly #positions = new WatchPositions();
  #effects: ClientEffect[] = [];
  #nowMs = 0;
  #lastRequest = 0;

  constructor(name: number, options: ClientOptions) {
    let sessions = 0;
    let queries = 0;
    const host: ClientHost = {
      nowMs: () => this.#nowMs,
      newClientId: () => libraryClientId(name, sessions++),
      newRequestId: () => ++this.#lastRequest,
      send: (to, message) => {
        if (this.#links.reaches(to)) this.#effects.push({ kind: 'send', to, message });
      },
      query: (to, key) => {
        const request = FIRST_QUERY_ID + queries++;
        host.send(to, { kind: 'read', client: clientId(name), request, key, mode: 'here' });
      },
      setTimer: (timer, id, afterMs) =>
        this.#setTimer(timerOf(timer), idOf(timer, id), afterMs, () =>
          this.core.onTimer(timer, id),
        ),
      cancelTimer: (timer, id) => this.#timers.delete(keyOf(timerOf(timer), idOf(timer, id))),
    };
    this.core = new ClientCore(host, options);
    this.#links = new LibraryLinks(this.core, (replica, afterMs, fire) =>
      this.#setTimer('retry', FIRST_LINK_ID + replica, afterMs, fire),
    );
  }

  #setTimer(timer: SessionTimer, request: number, afterMs: number, fire: () => void): void {
    this.#timers.set(keyOf(timer, request), { dueMs: this.#nowMs + afterMs, fire });
    this.#effects.push({ kind: 'timer', timer, request, afterMs });
  }

  step({ input, link, nowMs }: ScheduledAction & { readonly kind: 'client' }): ClientEffect[] {
    this.#effects = [];
    this.#nowMs = nowMs;
    if (link !== null) this.#links.onEvent(link);
    else if (input.kind === 'invoke') this.#invoke(input);
    else if (input.kind === 'message') this.#receive(input);
    else {
      const key = keyOf(input.timer, input.request);
      const timer = this.#timers.get(key);
      if (timer !== undefined && timer.dueMs <= nowMs && this.#timers.delete(key)) timer.fire();
    }
    return this.#effects;
  }

  #receive({ from, message }: ClientInput & { readonly kind: 'message' }): void {
    if (message.kind !== 'reply' || message.request < FIRST_QUERY_ID)
      return this.core.onReply(from, message);
    const { question, answer } = JSON.parse(String(message.result)) as {
      readonly question: string;
      readonly answer: unknown;
    };
    this.core.onAnswer(from, question, answer);
  }

  #invoke(input: ClientInput & { readonly kind: 'invoke' }): void {
    const { request, operation, read, abortAfterMs, abortBy } = input;
    const complete: Complete = (outcome) =>
      this.#effects.push({ kind: 'complete', request, outcome });
    this.#lastRequest = isStream(operation) ? request : request - 1;
    if (operation.kind === 'list-entries') return this.#list(request, operation, complete);
    if (operation.kind === 'watch-keys') return this.#watch(request, operation, complete);
    const call = this.core.begin(operation, read, complete);
    if (abortAfterMs === undefined) return;
    this.#setTimer('deadline', FIRST_QUERY_ID + request, abortAfterMs, () => {
      if (call.settle === null) return;
      if (abortBy === 'close') this.core.abortAll('the client was closed');
      else this.core.abort(call);
    });
  }

  #list(request: number, operation: ListOperation, complete: Complete): void {
    const { prefix = '', from = '', to, pauseMs = 0 } = operation;
    // The order of the fields in a scenario file must not affect the text of the query.
    const range = { prefix, from, ...(to === undefined ? {} : { to }) };
    const listing = this.core.list('here', { range, withValues: true });
    const entries: Entry[] = [];
    const readPage = (): void =>
      listing.next((result) => {
        if (result.kind === 'fail') return complete(result);
        const page = result.value;
        entries.push(...page.entries);
        if (page.next === null) complete({ kind: 'ok', output: entries });
        else this.#setTimer('retry', request, pauseMs * page.entries.length, readPage);
      });
    readPage();
  }

  #watch(request: number, operation: WatchOperation, complete: Complete): void {
    const after = this.#positions.start(operation);
    const watch = this.core.watch(operation.prefix, after);
    const events: WatchEvent[] = [];
    const readEvents = (): void =>
      watch.next((result) => {
        if (result.kind === 'fail') return;
        events.push(...result.value);
        readEvents();
      });
    this.#setTimer('retry', request, operation.forMs, () => {
      watch.abort('the operation has ended');
      complete({ kind: 'ok', output: this.#positions.finish(operation, after, events) });
    });
    readEvents();
  }
}
