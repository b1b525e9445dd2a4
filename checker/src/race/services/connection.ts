/**
 * Schedules the requests and responses of one application connection. Both keep their order, and the
 * server receives a request only after it has answered the previous one.
 */

import type { Socket } from 'node:net';
import { drainMicrotasks } from '../engine/event-loop.ts';
import type { RequestFault } from '../engine/pending-event.ts';
import { outsideSimulation } from '../engine/world.ts';
import type { ConnectionContext } from './connection-context.ts';
import { ConnectionUsers } from './connection-users.ts';
import type { Exchange, SentRequest } from './exchange.ts';
import { asLost, isScheduled, scheduleTimeout, sendWatched, toSentRequest } from './exchange.ts';
import { withRowOrder } from './row-order.ts';
import type { Origin } from './host.ts';
import { isFenced, isTest } from '../../wire/sender.ts';
import { Lane } from './lane.ts';
import { Link } from '../../wire/link.ts';
import { Outbox } from './outbox.ts';
import type { Codec, Query, Received, Request, Response, Session } from '../../wire/protocol.ts';
import { UnsupportedError } from '../../wire/protocol.ts';
import { Reader } from '../../wire/reader.ts';
import { Tap } from './tap.ts';

type Reply = Received<Response>;

/** A socket's prepared statements outlive a race, and not every server can list them. */
const codecs = new WeakMap<Socket, Codec>();

const connectionReset = (): Error =>
  Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET', syscall: 'read' });

export class Connection {
  /** Null if the server does not name it, and undefined until it has been asked. */
  session: Session | null | undefined;
  /** The request that the server has not answered yet. */
  sent: SentRequest | null = null;
  /** The origin of the latest request. */
  origin: Origin;
  isClosed = false;
  isRestored = false;
  /** Whether the client has yet to send the next message of the handshake. */
  isOpening = false;
  readonly socket: Socket;
  readonly outbox: Outbox;
  readonly users: ConnectionUsers;
  readonly #context: ConnectionContext;
  readonly #codec: Codec;
  readonly #tap: Tap;
  readonly #link: Link;
  readonly #reader = new Reader();
  readonly #requests = new Lane();
  /** The requests that wait behind a blocked one when the race ends are sent by `restore`. */
  readonly #unsent = new Set<Buffer>();
  #isExecuting = false;
  #isRestoring = false;
  #finishWriting: (() => void) | null = null;
  #cancelTimeout: (() => void) | null = null;
  /** Makes a blocking command time out. It is set only while the server has that command without its timeout. */
  endBlocking: (() => Promise<unknown>) | null = null;
  /** The notifications that arrived behind a response that has not been passed on yet. */
  readonly #laterNotifications: (() => void)[] = [];

  /** `isNew` tells whether nothing has been sent yet, so that no response can be outstanding. */
  constructor(socket: Socket, context: ConnectionContext, origin: Origin, isNew: boolean) {
    const { protocol } = context.settings;
    this.socket = socket;
    this.#context = context;
    this.users = new ConnectionUsers(context);
    this.outbox = new Outbox(context.host, context.settings);
    this.origin = origin;
    this.#codec = codecs.get(socket) ?? protocol.createCodec(context.settings.url);
    codecs.set(socket, this.#codec);
    this.#link = new Link(
      this.#codec,
      (bytes) => this.#tap.write(bytes),
      (message) => this.#notify(message),
    );
    this.#tap = new Tap(socket, {
      onData: (chunk) => this.#guard(this.origin, () => this.#receive(chunk)),
      onEnd: (finish) => {
        this.#finishWriting = () => {
          this.#finishWriting = null;
          finish();
        };
        this.#requests.add((next) => {
          this.#finishWriting?.();
          next();
        });
        this.#endIfBlocked();
      },
      onEvent: (name, emit) => {
        if (name === 'close') this.#close();
        return name === 'close' || name === 'error' || name === 'end'
          ? (this.outbox.inApplication(emit, this.origin) ?? true)
          : emit();
      },
    });
    const { marker } = protocol;
    if (isNew || marker === undefined) return;
    void this.#exclusively(async () => {
      await this.#link.synchronize(marker, this.#tap.deliver);
      if (this.users.unanswered.size === 0) await this.#identify(null);
    });
  }

  /** Whether the test waits for a response on this connection. */
  get isAwaited(): boolean {
    return [...this.users.unanswered].some(({ origin }) => origin.party !== 'other');
  }

  /** Whether work is in progress that finishes without the scheduler's help. */
  get isBusy(): boolean {
    return !this.isClosed && (this.socket.destroyed || this.isOpening);
  }

  /** Takes bytes that the application wrote together. */
  write(chunk: Uint8Array, origin: Origin): void {
    this.users.noteWrite(origin);
    this.#reader.push(chunk);
    this.#guard(origin, () => {
      for (let { party } = origin; !this.#isRestoring;) {
        const request = this.#reader.next(() => this.#codec.readRequest(this.#reader));
        if (request === null) return;
        const exchange = { request, origin, party, notes: [] };
        this.#unsent.add(request.bytes);
        if (request.isHeartbeat === true) return void this.restore();
        if (request.unsupported !== undefined && isTest(origin))
          throw new UnsupportedError(request.unsupported);
        this.users.unanswered.add(exchange);
        this.#requests.add((next) =>
          this.users.throttle(exchange, () => this.#offerRequest(exchange, next)),
        );
        if (this.users.isShared && party !== 'other') party = 'reaction';
      }
    });
  }

  /** Records that the server cannot answer the current request until another client acts. */
  markBlocked(reason: string): void {
    const { sent } = this;
    if (sent === null || sent.isBlocked) return;
    sent.isBlocked = true;
    sent.notes.push(reason);
    this.#endIfBlocked();
    const { world, fail } = this.#context.host;
    if (world === null || !isTest(sent)) return;
    const end = (): unknown => this.endBlocking?.().catch(fail);
    this.#cancelTimeout = scheduleTimeout(world, sent, () => outsideSimulation(end));
  }

  /** Redis drops the blocking command of a client that disconnects. It would otherwise take a later job. */
  #endIfBlocked(): void {
    if (this.sent?.isBlocked === true && this.#context.settings.protocol.name === 'redis')
      this.#finishWriting?.();
  }

  /** Resolves once the server's notifications have arrived. Returns null if none can be expected. */
  collectNotifications(): Promise<unknown> | null {
    const { marker } = this.#context.settings.protocol;
    if (marker === undefined || !this.#isIdle) return null;
    if (this.#codec.isListening === true && this.#link.ownWork === null)
      return this.#exclusively(() => this.#link.query(marker.bytes));
    return this.users.unanswered.size === 0 ? this.#link.ownWork : null;
  }

  get #isIdle(): boolean {
    return !this.#isExecuting && !this.#isRestoring && !this.isClosed && !this.socket.writableEnded;
  }

  /** Frees what a crashed instance holds in this session, as the end of its process would. */
  async dropFenced(): Promise<void> {
    if (this.isClosed || this.#isRestoring) return;
    const { sent, session } = this;
    const holdsSession = this.users.hasFencedHolder;
    const isWaiting = sent !== null && isFenced(sent.origin);
    if (this.#codec.reject === undefined) {
      const isOwner = isFenced(this.origin) && (isWaiting || holdsSession || this.#isInTransaction);
      if (isOwner && this.users.mayClose()) this.socket.destroy(connectionReset());
      return;
    }
    if (isWaiting && session) await this.#context.inspector?.unblock(session.id, 'error');
    const release = holdsSession && this.#isIdle && this.#codec.releaseSession?.();
    if (release) await this.#exclusively(() => this.#link.query(release));
  }

  /** Rolls back a transaction that the run's calls left open. */
  async finishRun(): Promise<void> {
    this.users.finishRun();
    const rollback = this.#codec.rollback?.();
    if (!rollback || !this.#isIdle || this.users.unanswered.size > 0) return;
    if (!this.users.transaction.finishRun(this.#context.otherRequests > 0)) return;
    await this.#exclusively(() => this.#link.query(rollback));
  }

  /** Returns the socket to the application, as soon as no response to a query of our own is outstanding. */
  async restore(): Promise<void> {
    if (this.#isRestoring) return;
    this.#isRestoring = true;
    this.outbox.bypass();
    this.socket.cork();
    while (this.#link.ownWork !== null || (this.#isExecuting && !this.#link.isWaiting))
      await (this.#link.ownWork ?? drainMicrotasks());
    const unsent = Buffer.concat([...this.#unsent, this.#reader.flush()]);
    if (unsent.length > 0) this.#tap.write(unsent);
    this.#finishWriting?.();
    this.#tap.remove();
    this.isRestored = true;
    this.socket.uncork();
    const response = this.#link.reader.flush();
    if (response.length > 0 && !this.isClosed) this.#tap.deliver(response);
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    return outsideSimulation(() => this.#link.exclusively(work));
  }

  async #identify(request: Request | null): Promise<void> {
    const session = await this.#codec.identify?.(this.#link.query, request);
    this.session = session && this.#context.inspector?.hasSessions !== true ? null : session;
    // A transaction that is already open began before the race.
    if (this.users.transaction.party === null)
      this.users.transaction.record('setup', this.#isInTransaction);
  }

  get #isInTransaction(): boolean {
    return Boolean(this.#codec.rollback?.());
  }

  #offerRequest(exchange: Exchange, next: () => void): void {
    const { request, origin, notes } = exchange;
    const fire = (fault: RequestFault | null): void => {
      if (this.isClosed || this.#isRestoring) return;
      void outsideSimulation(() =>
        this.#execute(exchange, fault, next).catch(this.#context.host.fail),
      );
    };
    if (!isScheduled(exchange)) return fire(null);
    this.outbox.offer({
      kind: 'question',
      label: `${request.label}?`,
      origin,
      content: request.content,
      http: request.http,
      isUncommitted: this.users.isProtected(request),
      mayFail: this.users.mayFail(exchange),
      describe: () => [request.describe(), ...notes],
      fire,
    });
  }

  async #execute(
    exchange: Exchange,
    chosenFault: RequestFault | null,
    next: () => void,
  ): Promise<void> {
    const { request, origin } = exchange;
    const { host } = this.#context;
    this.origin = origin;
    this.#isExecuting = true;
    this.isOpening = false;
    this.#markSent(exchange);
    if (request.kind !== 'handshake' && this.session === undefined)
      void this.#exclusively(() => this.#identify(request)).catch(host.fail);
    await this.#link.ownWork;
    if (request.cancels !== undefined) await this.#context.prepareCancel(request.cancels, origin);
    const fault = chosenFault !== null && this.users.mayFail(exchange) ? chosenFault : null;
    const isAdmitted = this.users.transaction.admit(exchange);
    if (!isAdmitted) this.#context.limits.add('interrupted-transaction');
    const isSent = isAdmitted && fault !== 'refused';
    let response: Reply | null = null;
    if (isFenced(origin) && isScheduled(exchange)) response = await this.#reject(exchange);
    else if (isSent) response = await this.#send(exchange, fault === null);
    this.#isExecuting = false;
    this.#cancelTimeout?.();
    this.endBlocking = null;
    if (this.isAwaited) this.#context.noteActivity(request, response ?? undefined);
    // The server may still be working on the request of a closed connection.
    if (!this.isClosed) this.sent = null;
    this.users.unanswered.delete(exchange);
    if (response === null || fault === 'lost') {
      const close = (): void => void this.socket.destroy(connectionReset());
      return this.outbox.answer(exchange, asLost(response), this.users, close);
    }
    this.isOpening = response.continuesHandshake === true;
    if (response.bytes.length > 0)
      this.outbox.answer(exchange, response, this.users, () => this.#tap.deliver(response.bytes));
    for (const notify of this.#laterNotifications.splice(0)) notify();
    if (this.#link.reader.hasEnded) this.#deliverEnd();
    next();
  }

  /** Fails the request of a crashed instance. Resolves to null if the connection must close for that. */
  async #reject(exchange: Exchange): Promise<Reply | null> {
    const { request } = exchange;
    const link = this.#link;
    const bytes = await this.#exclusively(async () => this.#codec.reject?.(request, link.query));
    this.#unsent.delete(request.bytes);
    if (bytes !== undefined) return { bytes, describe: () => 'not sent' };
    return this.users.mayClose() ? null : this.#send(exchange, false);
  }

  #markSent(exchange: Exchange): void {
    this.sent = toSentRequest(exchange, this.#context.host.world);
    if (this.isAwaited) this.#context.noteActivity(exchange.request);
  }

  async #send(exchange: Exchange, maySplit: boolean): Promise<Reply> {
    const { request, party, notes } = exchange;
    const { host, inspector } = this.#context;
    const link = this.#link;
    const codec = this.#codec;
    const world = isScheduled(exchange) ? host.world : null;
    const expiry = world?.isRealTime === false ? inspector?.expiry : undefined;
    const send = (): Promise<Reply> => {
      this.#unsent.delete(request.bytes);
      this.#markSent(exchange);
      return link.send(request, world ? this.#removeTimeout(exchange) : request.bytes);
    };
    if (world && expiry)
      for (const key of await expiry.catchUp(request, world.nowMs)) {
        notes.push(`${key} has expired`);
        world.hasExpiredKey = true;
      }
    const wasOpen = this.#isInTransaction;
    let wrapped: Promise<Reply> | null | undefined;
    if (world !== null && (party === 'call' || (party === 'setup' && exchange.origin.instance))) {
      wrapped = expiry?.observe(request, world, link, send);
      if (maySplit && !world.direct && !world.isConcurrent)
        wrapped ??= codec.deferCommit?.(
          request,
          link.query,
          () => this.#watch(exchange, link.query, send),
          () => this.#offerCommit(exchange),
        );
    }
    const query: Query = (bytes) => this.#exclusively(() => link.query(bytes));
    const response = await (wrapped
      ? this.#exclusively(() => wrapped)
      : this.#watch(exchange, query, send));
    this.users.noteResponse(exchange, response, this.#isInTransaction);
    const setting = party === 'call' && !world?.direct && !wasOpen && codec.hastenDeadlocks?.();
    if (setting) await this.#exclusively(() => link.query(setting));
    return withRowOrder(this.#context, exchange, codec, response);
  }

  #watch(exchange: Exchange, query: Query, send: () => Promise<Reply>): Promise<Reply> {
    const state = (): 'idle' | 'transaction' | null => {
      if (this.#isRestoring) return null;
      const current = this.#codec.stateAround?.(exchange.request) ?? null;
      // A pooler keeps a session only for one transaction.
      return this.session || current === 'transaction' ? current : null;
    };
    return sendWatched(this.#context, exchange, { query, state }, send);
  }

  /** Returns the bytes to send. The scheduler times the test's blocking commands, if it can end them. */
  #removeTimeout(exchange: Exchange): Buffer {
    const { blocking, bytes } = exchange.request;
    const { session } = this;
    const { inspector } = this.#context;
    if (
      blocking === undefined ||
      !isTest(exchange) ||
      !session ||
      inspector === null ||
      this.#isRestoring
    )
      return bytes;
    this.endBlocking = () => inspector.unblock(session.id, 'timeout');
    return blocking.bytes;
  }

  /** Resolves when the scheduler lets a statement that has been executed commit. */
  #offerCommit(exchange: Exchange): Promise<void> {
    const notes: string[] = [];
    this.sent = null;
    this.#context.noteActivity();
    return new Promise((resolve) =>
      this.outbox.offer({
        kind: 'question',
        label: 'autocommit?',
        isImplicit: true,
        origin: exchange.origin,
        mayFail: false,
        describe: () => ['the statement commits', ...notes],
        fire: () => {
          this.#markSent({ ...exchange, notes });
          resolve();
        },
      }),
    );
  }

  #receive(chunk: Uint8Array | null): void {
    this.#link.receive(chunk);
    if (chunk === null && !this.#isExecuting) this.#deliverEnd();
  }

  #deliverEnd(): void {
    this.isOpening = false;
    this.outbox.afterResponses(() => this.#tap.deliver(null), this.origin);
  }

  #notify({ bytes, describe }: Reply): void {
    const { origin } = this;
    const isEvent = !this.isOpening && (isTest(origin) || this.#context.expectsNotifications);
    const notify = (): void =>
      this.outbox.respond(
        { kind: 'push', label: 'message>', origin, describe: () => [`⇒ ${describe()}`] },
        isEvent,
        () => this.#tap.deliver(bytes),
      );
    if (
      this.#laterNotifications.length > 0 ||
      (this.#isExecuting &&
        !this.#link.isWaiting &&
        !this.#unsent.has(this.sent?.request.bytes ?? bytes))
    )
      this.#laterNotifications.push(notify);
    else notify();
  }

  #close(): void {
    this.isClosed = true;
    this.#link.close('the connection was closed');
    this.outbox.close();
    this.#context.noteActivity();
  }

  /** If the codec cannot follow the connection, the application continues without the scheduler. */
  #guard(origin: Origin, work: () => void): void {
    try {
      work();
    } catch (error) {
      if (origin.party !== 'other') this.#context.refuse(error);
      void this.restore();
    }
  }
}
