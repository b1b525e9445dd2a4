/**
 * Schedules the requests and responses of one application connection. Both keep their order, and the
 * server receives a request only after it has answered the previous one.
 */

import type { Socket } from 'node:net';
import { drainMicrotasks } from '../event-loop.ts';
import type { RequestFault } from '../pending-event.ts';
import { realNow } from '../real-calls.ts';
import { outsideSimulation } from '../world.ts';
import type { Host, Message, Origin } from './host.ts';
import { refusal } from './host.ts';
import { Link } from './link.ts';
import type { ServerSettings } from './options.ts';
import type { Codec, Monitor, Received, Request, Response, Session } from './protocols/protocol.ts';
import { UnsupportedError } from './protocols/protocol.ts';
import { Reader } from './protocols/reader.ts';
import { Tap } from './tap.ts';

export interface ConnectionContext {
  readonly host: Host;
  readonly settings: ServerSettings;
  readonly monitor: Monitor | null;
  /** Signals that the server received or answered a request. */
  noteActivity(): void;
}

interface Exchange {
  readonly request: Received<Request>;
  readonly origin: Origin;
  readonly notes: string[];
}

/** Runs the tasks of one direction in order. Each task calls `next` when it has finished. */
class Lane {
  readonly #tasks: ((next: () => void) => void)[] = [];

  get isEmpty(): boolean {
    return this.#tasks.length === 0;
  }

  add(task: (next: () => void) => void): void {
    if (this.#tasks.push(task) === 1) this.#start();
  }

  #start(): void {
    this.#tasks[0]?.(() => {
      this.#tasks.shift();
      this.#start();
    });
  }
}

/** A socket's prepared statements outlive a race, and not every server can list them. */
const codecs = new WeakMap<Socket, Codec>();

export class Connection {
  session: Session | null = null;
  /** The request that the server has not answered yet. */
  sent: (Exchange & { readonly sinceMs: number; isBlocked: boolean }) | null = null;
  /** The origin of the latest request. */
  origin: Origin;
  isClosed = false;
  isRestored = false;
  /** Whether the client has yet to send the next message of the handshake. */
  isOpening = false;
  /** Delivers a response that the fault `unanswered` holds back. */
  release: (() => void) | null = null;
  readonly socket: Socket;
  readonly #context: ConnectionContext;
  readonly #codec: Codec;
  readonly #tap: Tap;
  readonly #link: Link;
  readonly #reader = new Reader();
  readonly #requests = new Lane();
  readonly #responses = new Lane();
  readonly #withdrawals = new Set<() => void>();
  /** The requests that wait behind a blocked one when the race ends are sent by `restore`. */
  readonly #unsent = new Set<Buffer>();
  #isExecuting = false;
  #cancelTimeout: (() => void) | null = null;
  /** Whether the connection was already in a transaction when it was intercepted. */
  #hasOuterTransaction = false;

  constructor(socket: Socket, context: ConnectionContext) {
    this.socket = socket;
    this.#context = context;
    this.origin = context.host.captureOrigin();
    this.#codec = codecs.get(socket) ?? context.settings.protocol.createCodec();
    codecs.set(socket, this.#codec);
    this.#link = new Link(
      this.#codec,
      (bytes) => this.#tap.write(bytes),
      (message) => this.#notify(message),
    );
    this.#tap = new Tap(socket, {
      onData: (chunk) => this.#guard(() => this.#receive(chunk)),
      onEnd: (finish) => this.#requests.add((next) => (finish(), next())),
      onEvent: (name, emit) => {
        if (name === 'close') this.#close();
        return name === 'close' || name === 'error' || name === 'end'
          ? (this.#inApplication(emit) ?? true)
          : emit();
      },
    });
  }

  /** Whether work is in progress that finishes without the scheduler's help. */
  get isBusy(): boolean {
    if (this.isClosed) return false;
    return this.socket.destroyed || this.isOpening || (this.#isExecuting && this.sent === null);
  }

  get isInTransaction(): boolean {
    return !this.isClosed && !this.#hasOuterTransaction && Boolean(this.#codec.rollback?.());
  }

  /** Takes bytes that the application wrote. */
  write(chunk: Uint8Array, origin: Origin): void {
    this.#reader.push(chunk);
    this.#guard(() => {
      for (;;) {
        const request = this.#reader.next(() => this.#codec.readRequest(this.#reader));
        if (request === null) return;
        this.#unsent.add(request.bytes);
        this.#requests.add((next) => this.#offerRequest({ request, origin, notes: [] }, next));
      }
    });
  }

  /** Records that the server cannot answer the current request until another client acts. */
  markBlocked(reason: string): void {
    const { sent, session } = this;
    const { host, monitor } = this.#context;
    if (sent === null || sent.isBlocked || session === null) return;
    sent.isBlocked = true;
    sent.notes.push(reason);
    const { world } = host;
    const timeoutMs = sent.request.blocking?.timeoutMs;
    if (world === null || timeoutMs === undefined) return;
    const fire = (): void => {
      this.#context.noteActivity();
      void outsideSimulation(() => monitor?.unblock(session.id, 'timeout').catch(host.fail));
    };
    const tell = (): string =>
      `${sent.request.label.toUpperCase()} times out after ${timeoutMs} ms`;
    const timer = sent.origin.run(() =>
      world.add({ kind: 'timer', label: 'blocking', dueMs: world.nowMs + timeoutMs, tell, fire }),
    );
    this.#cancelTimeout = () => void world.remove(timer);
  }

  /** Rolls back a transaction that a run left open. */
  async rollBack(): Promise<void> {
    const rollback = this.isInTransaction ? this.#codec.rollback?.() : null;
    if (rollback) await this.#queryWhenIdle(rollback);
  }

  /** Returns the socket to the application, with the session's original settings. */
  async restore(): Promise<void> {
    if (this.session?.restore !== undefined) await this.#queryWhenIdle(this.session.restore);
    this.#tap.remove();
    this.isRestored = true;
    if (this.isClosed) return;
    const [request, response] = [this.#reader.flush(), this.#link.reader.flush()];
    const unsent = Buffer.concat([...this.#unsent, request]);
    if (unsent.length > 0) this.#tap.write(unsent);
    if (response.length > 0) this.#tap.deliver(response);
  }

  async #queryWhenIdle(bytes: Buffer): Promise<void> {
    if (this.isClosed || !this.#requests.isEmpty) return;
    await new Promise((resolve) =>
      this.#requests.add((next) => void this.#link.query(bytes).then(next).then(resolve)),
    );
  }

  #offerRequest(exchange: Exchange, next: () => void): void {
    const { request, origin, notes } = exchange;
    if (this.isClosed) return;
    const execute = (fault: RequestFault | null): void =>
      void outsideSimulation(() =>
        this.#execute(exchange, fault, next).catch(this.#context.host.fail),
      );
    if (request.kind !== 'scheduled') return execute(null);
    this.#offer(
      'question',
      `${request.label}?`,
      origin,
      () => [request.describe(), ...notes],
      execute,
      { content: request.content },
    );
  }

  async #execute(exchange: Exchange, fault: RequestFault | null, next: () => void): Promise<void> {
    const { request, origin } = exchange;
    const { host } = this.#context;
    this.origin = origin;
    this.#isExecuting = true;
    this.isOpening = false;
    const response = fault === 'refused' ? null : await this.#send(exchange);
    this.#isExecuting = false;
    host.wake();
    if (response === null || fault === 'lost') {
      const error = Object.assign(new Error('read ECONNRESET'), {
        code: 'ECONNRESET',
        syscall: 'read',
      });
      const text = `connection lost ${response === null ? 'before' : 'after'} the server executed the request`;
      return this.#respond(
        'answer',
        request,
        origin,
        () => text,
        () => void this.socket.destroy(error),
      );
    }
    const ids = host.world?.generatedIds;
    for (const { id } of response.generatedIds ?? [])
      ids?.set(id, (ids.get(id) ?? new Set<string>()).add(origin.owner));
    this.isOpening = response.continuesHandshake === true;
    if (response.bytes.length > 0)
      this.#respond(
        'answer',
        request,
        origin,
        response.describe,
        () => this.#tap.deliver(response.bytes),
        response.generatedIds,
      );
    if (this.#link.reader.hasEnded) this.#deliverEnd();
    next();
  }

  async #send(exchange: Exchange): Promise<Received<Response>> {
    const { request, notes } = exchange;
    const {
      host: { world },
      monitor,
    } = this.#context;
    if (
      request.kind !== 'handshake' &&
      this.session === null &&
      this.#codec.identify !== undefined
    ) {
      this.session = await this.#codec.identify(this.#link.query);
      this.#hasOuterTransaction = Boolean(this.#codec.rollback?.());
    }
    const send = async (): Promise<Received<Response>> => {
      this.#unsent.delete(request.bytes);
      this.sent = { ...exchange, sinceMs: realNow(), isBlocked: false };
      this.#context.noteActivity();
      const bytes = world === null ? request.bytes : (request.blocking?.bytes ?? request.bytes);
      const response = await this.#link.send(request, bytes);
      this.#cancelTimeout?.();
      // The server may still be working on the request of a closed connection.
      if (!this.isClosed) this.sent = null;
      this.#context.noteActivity();
      return response;
    };
    return world !== null && request.kind === 'scheduled' && monitor?.around !== undefined
      ? monitor.around(request, world, notes, send)
      : send();
  }

  #receive(chunk: Uint8Array | null): void {
    this.#link.receive(chunk);
    if (chunk === null && !this.#isExecuting) this.#deliverEnd();
  }

  #deliverEnd(): void {
    this.isOpening = false;
    this.#responses.add((next) => (this.#inApplication(() => this.#tap.deliver(null)), next()));
  }

  #notify(message: Received<Response>): void {
    const kind = this.isOpening ? 'handshake' : 'scheduled';
    // The response that arrived in the same chunk is delivered first.
    void outsideSimulation(async () => {
      while (this.#isExecuting && !this.#link.isWaiting) await drainMicrotasks();
      this.#respond('push', { kind, label: 'message' }, this.origin, message.describe, () =>
        this.#tap.deliver(message.bytes),
      );
      this.#context.host.wake();
    });
  }

  #respond(
    kind: 'answer' | 'push',
    request: Pick<Request, 'kind' | 'label'>,
    origin: Origin,
    describe: () => string,
    deliver: () => void,
    generatedIds?: Message['generatedIds'],
  ): void {
    this.#responses.add((next) => {
      if (this.isClosed) return;
      const fire = (fault: RequestFault | null): void => {
        this.release = fault === null ? null : () => fire(null);
        if (fault !== null) return;
        this.#inApplication(deliver, origin);
        next();
      };
      if (request.kind !== 'scheduled') fire(null);
      else
        this.#offer(
          kind,
          `${request.label}${kind === 'push' ? '>' : '='}`,
          origin,
          () => [`⇒ ${describe()}`],
          fire,
          { generatedIds },
        );
    });
  }

  #offer(
    kind: 'question' | 'answer' | 'push',
    label: string,
    origin: Origin,
    describe: () => readonly string[],
    fire: (fault: RequestFault | null) => void,
    details: Pick<Message, 'content' | 'generatedIds'>,
  ): void {
    const { host, settings: service } = this.#context;
    let withdraw = (): void => {};
    const entry = (): void => withdraw();
    this.#withdrawals.add(entry);
    withdraw = host.offer({
      ...details,
      service,
      kind,
      label,
      origin,
      describe,
      fire: (fault) => {
        this.#withdrawals.delete(entry);
        fire(fault);
      },
    });
  }

  /** Runs the application's code. An exception would end its process, so it fails the run. */
  #inApplication<T>(work: () => T, origin = this.origin): T | undefined {
    try {
      return origin.run(work);
    } catch (error) {
      const { host } = this.#context;
      if (host.world === null) host.fail(error);
      else host.world.loose.push(error);
      return undefined;
    }
  }

  #close(): void {
    this.isClosed = true;
    this.release = null;
    for (const withdraw of this.#withdrawals) withdraw();
    this.#link.close('the connection was closed');
    this.#context.noteActivity();
  }

  #guard(work: () => void): void {
    try {
      work();
    } catch (error) {
      const { host, settings } = this.#context;
      const isKnown = error instanceof UnsupportedError;
      host.fail(
        isKnown
          ? refusal(
              `uses ${error.message} with ${settings.name}`,
              'Disable that feature in this test.',
            )
          : refusal(
              `exchanges messages with ${settings.name} that are not valid ${settings.protocol.name} messages`,
              'Check the scheme and port of its URL.',
            ),
      );
      this.socket.destroy();
    }
  }
}
