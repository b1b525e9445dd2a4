/** A listed network service: its connections, and which of them wait for a lock. */

import type { Socket } from 'node:net';
import { sleepRealTime } from '../engine/event-loop.ts';
import { realNow } from '../engine/real-calls.ts';
import type { ConnectionContext } from './connection-context.ts';
import { Connection } from './connection.ts';
import type { SentRequest } from './exchange.ts';
import type { Host, Origin, ServiceLimit } from './host.ts';
import { refusal } from './host.ts';
import { isFenced } from '../../wire/sender.ts';
import { SocketClient } from '../../wire/client.ts';
import type { ServerSettings } from './options.ts';
import { isLoopback, resolveAddresses } from './options.ts';
import type {
  LockInspector,
  Received,
  Request,
  Response,
  SessionStates,
} from '../../wire/protocol.ts';
import { UnsupportedError } from '../../wire/protocol.ts';
import { Reader } from '../../wire/reader.ts';
import { tappedSockets } from './tap.ts';
import { withinTime } from '../../wire/wait.ts';
import { awaitClaims } from './transaction.ts';

/**
 * A new request gets this long before the server is asked about it. By then, PostgreSQL has checked
 * it for a deadlock, so that the same request is the victim in each replay.
 */
const FIRST_INSPECTION_MS = 2;
/** After this time, other events may overtake a running request, so that a client can cancel it. */
const OVERDUE_MS = 1_000;
/** A server ignores a cancellation that arrives before it has started the request. */
const CANCEL_DELAY_MS = 50;
/** Code that reacts with more writes in one run is a loop that does not depend on the run. */
const REACTIONS_MAX = 100;

function remedyFor(connectError: string): string {
  if (/certificate|TLS|ENOENT/.test(connectError))
    return 'Check `sslmode`, `sslrootcert`, `sslcert` and `sslkey` in its URL.';
  if (/ECONN|closed|respond/.test(connectError))
    return 'Check that it is running, and that the scheme and port of its URL are right.';
  return 'Check the user, password and database in its URL.';
}

export class Server implements ConnectionContext {
  readonly host: Host;
  readonly settings: ServerSettings;
  readonly connections = new Set<Connection>();
  /** The limits of the scheduling that the race has reached. */
  readonly limits = new Set<ServiceLimit['code']>();
  /** The number of socket writes with which code outside the test has used the server's data. */
  otherRequests = 0;
  /** The responses to the scheduled requests of the test, and the errors that the server has sent among them. */
  readonly counts = { responses: 0, errors: 0 };
  inspector: LockInspector | null = null;
  readonly #bySocket = new WeakMap<Socket, Connection>();
  #addresses: readonly string[] = [];
  #client: SocketClient | undefined;
  /** Counts requests and responses, so that an outdated inspection can be recognized. */
  #version = 0;
  #blockedVersion = -1;
  #activityMs = 0;
  #isClosed = false;
  #reactionCount = 0;
  /** Whether subscribers may not yet have received the notifications that the latest request caused. */
  expectsNotifications = false;
  #collection: Promise<unknown> | null = null;
  /** The labels of the requests that the application has canceled before. */
  readonly #canceledLabels = new Set<string>();

  constructor(host: Host, settings: ServerSettings) {
    this.host = host;
    this.settings = settings;
  }

  async open(): Promise<void> {
    const { settings } = this;
    const { name, host, port, protocol, url, timeoutMs } = settings;
    this.#addresses = await resolveAddresses(settings);
    if (protocol.createInspector === undefined) return;
    const client = new SocketClient({ ...settings, isLocal: this.#addresses.every(isLoopback) });
    this.#client = client;
    try {
      const timeout = (): Error => new Error(`it did not respond within ${timeoutMs} ms`);
      this.inspector = await withinTime(protocol.createInspector(client, url), timeoutMs, timeout);
    } catch (error) {
      const { message } = error as Error;
      throw new Error(
        `race: cannot connect to the service ${name} at ${host}:${port}: ${message}. ${remedyFor(message)}`,
      );
    }
  }

  get unchecked(): ServiceLimit[] {
    const limits = [this.inspector?.limit ?? [], [...this.limits].map((code) => ({ code }))].flat();
    return limits.map((limit) => ({ ...limit, names: [this.settings.name] }));
  }

  serves({
    remotePort,
    remoteAddress = '',
  }: Pick<Socket, 'remotePort' | 'remoteAddress'>): boolean {
    const matches = (address: string): boolean =>
      isLoopback(address)
        ? isLoopback(remoteAddress)
        : remoteAddress.replace('::ffff:', '') === address;
    return (
      remotePort === this.settings.port &&
      (remoteAddress === this.settings.host || this.#addresses.some(matches))
    );
  }

  /**
   * Returns the connection that takes a write, or undefined if it goes directly to the server. A socket
   * that only other code uses is never intercepted.
   */
  route(socket: Socket, origin: Origin, bytes: Buffer, isNew: boolean): Connection | undefined {
    const known = this.#bySocket.get(socket);
    if (known !== undefined) return known.isRestored ? undefined : known;
    // After a TLS upgrade, a new socket object takes over the connection.
    const plain = [...this.connections].find(
      (other) =>
        !other.isClosed &&
        socket.localPort !== undefined &&
        other.socket.localPort === socket.localPort,
    );
    void plain?.restore();
    if (origin.party === 'other') return undefined;
    if (isNew || plain !== undefined) return this.intercept(socket, origin, true);
    try {
      if (this.settings.protocol.startsRequest(bytes)) return this.intercept(socket, origin, false);
    } catch (error) {
      this.refuse(error);
    }
    return undefined;
  }

  /** Counts a write, and returns the origin under which it is sent. */
  admit(origin: Origin, bytes: Buffer): Origin {
    const isLoop = origin.party === 'reaction' && ++this.#reactionCount > REACTIONS_MAX;
    if (origin.party !== 'other' && !isLoop) return origin;
    const usesData = this.#usesData(bytes);
    if (usesData) this.otherRequests++;
    if (usesData && this.host.world !== null) this.limits.add('other-code');
    return { ...origin, party: 'other' };
  }

  /** Returns false for a driver's own traffic, such as a health check or the end of an idle connection. */
  #usesData(bytes: Buffer): boolean {
    const { protocol, url } = this.settings;
    const codec = protocol.createCodec(url);
    const reader = new Reader();
    reader.push(bytes);
    try {
      if (!protocol.startsRequest(bytes)) return false;
      for (;;) {
        const request = reader.next(() => codec.readRequest(reader));
        if (request === null) return reader.flush().length > 0;
        if (request.kind === 'scheduled') return true;
      }
    } catch {
      return true;
    }
  }

  intercept(socket: Socket, origin: Origin, isNew: boolean): Connection | undefined {
    if (this.#isClosed || this.#bySocket.has(socket) || tappedSockets.has(socket)) return undefined;
    const connection = new Connection(socket, this, origin, isNew);
    this.#bySocket.set(socket, connection);
    this.connections.add(connection);
    return connection;
  }

  /** Intercepts a socket that waits for notifications, and so may never write. */
  adopt(socket: Socket): void {
    if (socket.writable && socket.writableLength === 0)
      this.intercept(socket, this.host.captureOrigin(), false);
  }

  /** Adopts those of `sockets` that the server lists as idle subscribers. */
  async adoptSubscribers(sockets: readonly Socket[]): Promise<void> {
    const { loginBytesMin = 1 } = this.settings.protocol;
    const before = sockets
      .filter(({ bytesRead }) => bytesRead >= loginBytesMin)
      .map((socket) => [socket, socket.bytesWritten] as const);
    const sessions = (await this.inspector?.listSessions?.()) ?? [];
    for (const [socket, bytesWritten] of before) {
      // Behind a forwarded port, the socket could belong to any session.
      const matches = sessions.filter(({ port }) => port === socket.localPort);
      const candidates = matches.length > 0 ? matches : sessions;
      const isIdle =
        socket.bytesWritten === bytesWritten && candidates.every((each) => each.isIdle);
      if (isIdle && candidates.some(({ isSubscriber }) => isSubscriber)) this.adopt(socket);
    }
    this.expectsNotifications = true;
  }

  refuse(error: unknown): void {
    const { name, protocol } = this.settings;
    this.host.fail(
      error instanceof UnsupportedError
        ? refusal(`uses ${error.message} with ${name}`, 'Disable that feature in this test.')
        : refusal(
            `exchanges messages with ${name} that are not valid ${protocol.name} messages`,
            'Check the scheme and port of its URL.',
          ),
    );
  }

  noteActivity(request?: Request, response?: Received<Response>): void {
    this.#version++;
    this.#activityMs = realNow();
    if (request?.kind === 'scheduled') {
      this.expectsNotifications = true;
      if (response !== undefined) this.counts.responses++;
      if (response?.error !== undefined && response.bytes.length > 0) this.counts.errors++;
      if (this.settings.protocol.cancellation?.test(response?.error ?? '') === true)
        this.#canceledLabels.add(request.label);
    }
    this.host.wake();
  }

  async prepareCancel(sessionId: number, { owner }: Origin): Promise<void> {
    const known = this.#findSession(sessionId);
    const targets = known
      ? [known]
      : [...this.connections].filter((each) => !each.session && each.users.hasRequestOf(owner));
    for (const target of targets) target.outbox.expedite();
    const isStarting = ({ sent }: Connection): boolean =>
      sent?.isBlocked === false && realNow() - sent.sinceMs < CANCEL_DELAY_MS;
    while (targets.some(isStarting)) await sleepRealTime(1);
  }

  /**
   * Returns whether nothing more can happen on this server until the scheduler acts. `isLocal` tells
   * whether this process serves a connection, in which case its requests are not waited for.
   */
  async isQuiet(isLocal: (socket: Socket) => boolean): Promise<boolean> {
    if (!(await this.#areRequestsBlocked(isLocal))) return false;
    if (!this.expectsNotifications) return true;
    if (this.#collection !== null) return false;
    const version = this.#version;
    const tasks = [...this.connections].flatMap((each) => each.collectNotifications() ?? []);
    if (tasks.length === 0) this.expectsNotifications = false;
    else
      this.#collection = Promise.all(tasks).then(() => {
        this.#collection = null;
        this.expectsNotifications = version !== this.#version;
        this.host.wake();
      });
    return tasks.length === 0;
  }

  /** Returns whether a request has run for so long that the scheduler continues with another event. */
  #isOverdue({ request, sinceMs, virtualMs, isBlocked }: SentRequest): boolean {
    const { world } = this.host;
    const elapsedMs = realNow() - sinceMs;
    const limitMs = this.#canceledLabels.has(request.label) ? CANCEL_DELAY_MS : OVERDUE_MS;
    if (world === null || isBlocked || elapsedMs < limitMs) return false;
    const canContinue =
      world.pending.some(({ dueMs }) => (dueMs ?? 0) <= virtualMs + elapsedMs) ||
      [...this.connections].some(({ outbox }) => outbox.hasOffers);
    if (canContinue) this.limits.add('overtaken');
    return canContinue;
  }

  async #areRequestsBlocked(isLocal: (socket: Socket) => boolean): Promise<boolean> {
    const waiting: Connection[] = [];
    for (const connection of this.connections) {
      const { isBusy, isClosed, isRestored, session, sent, socket } = connection;
      // A closed session holds its locks until the server has noticed the end of the connection.
      if (isRestored || (isClosed && !session)) this.connections.delete(connection);
      else if (isBusy || (!isClosed && sent?.hasTimedOut === true)) return false;
      else if (sent !== null && this.#isOverdue(sent)) continue;
      else if (
        isClosed ||
        (sent !== null && connection.isAwaited && (this.inspector !== null || !isLocal(socket)))
      )
        waiting.push(connection);
    }
    const version = this.#version;
    const isMarked = ({ sent }: Connection): boolean => sent?.isBlocked !== false;
    if (waiting.length === 0 || (version === this.#blockedVersion && waiting.every(isMarked)))
      return true;
    const isEarly = ({ sent }: Connection): boolean =>
      sent?.isBlocked === false &&
      (sent.request.kind === 'handshake' || realNow() - sent.sinceMs < FIRST_INSPECTION_MS);
    if (this.inspector === null || waiting.some(isEarly)) return false;
    const quietMs = realNow() - this.#activityMs;
    if (waiting.some(({ session }) => !session)) {
      const requests = waiting.flatMap(({ sent }) => sent?.request ?? []);
      if ((await this.inspector.seemBlocked?.(requests, quietMs)) !== true) return false;
    }
    const ids = waiting.flatMap(({ session }) => session?.id ?? []);
    const states: SessionStates =
      ids.length === 0 ? new Map() : await this.inspector.inspect(ids, quietMs);
    for (const connection of waiting)
      if (connection.isClosed && !states.has(connection.session?.id ?? 0))
        this.connections.delete(connection);
    if (version !== this.#version || !ids.every((id) => this.#isBlocked(id, states, [])))
      return false;
    for (const connection of waiting)
      connection.markBlocked(this.#describeWait(states.get(connection.session?.id ?? 0)));
    this.#blockedVersion = version;
    return true;
  }

  /**
   * A session is blocked if every chain of locks ends at one of our idle connections. The server
   * resolves a cycle, and another program releases its locks, without the scheduler's help.
   */
  #isBlocked(id: number, states: SessionStates, path: readonly number[]): boolean {
    const state = states.get(id);
    if (state === undefined) {
      const holder = this.#findSession(id);
      return (
        path.length > 0 &&
        holder?.sent === null &&
        (holder.outbox.hasOffers || holder.origin.party !== 'other')
      );
    }
    if (state === 'running' || path.includes(id)) return false;
    return state.every((blocker) => this.#isBlocked(blocker, states, [...path, id]));
  }

  #findSession(id: unknown): Connection | undefined {
    return [...this.connections].find(({ session }) => session && session.id === id);
  }

  #describeWait(blockers: readonly number[] | 'running' = []): string {
    const holder = /^([A-Y])\d/.exec(this.#findSession(blockers[0])?.origin.owner ?? '')?.[1];
    const text = this.settings.protocol.waitText ?? 'waits for a lock';
    return holder === undefined ? text : `${text} held by ${holder}`;
  }

  /** Returns whether the server has answered every request. Rejects if it is unreachable. */
  async isIdle(): Promise<boolean> {
    await this.inspector?.inspect([0], 0);
    return [...this.connections].every(({ isClosed, sent }) => isClosed || sent === null);
  }

  get blocked(): Connection[] {
    return [...this.connections].filter(({ sent }) => sent?.isBlocked === true);
  }

  async cancelBlockedCalls(): Promise<void> {
    for (const { session, sent, users } of this.blocked)
      // The error would abort the transaction.
      if (session && sent?.party === 'call' && !users.transaction.isProtected)
        await this.inspector?.unblock(session.id, 'error');
    this.noteActivity();
  }

  /** Ends the transactions, locks and blocked requests of an instance that has crashed. */
  async dropFenced(): Promise<void> {
    await Promise.all([...this.connections].map((connection) => connection.dropFenced()));
    await this.inspector?.transactions?.abort(isFenced);
    this.noteActivity();
  }

  async finishRun(): Promise<void> {
    const open = [...this.connections].filter(({ isClosed }) => !isClosed);
    if (this.otherRequests > 0) await awaitClaims(open.map(({ users }) => users.transaction));
    for (const connection of this.connections) await connection.finishRun();
    await this.inspector?.transactions?.abort(({ party }) => party === 'call');
    this.inspector?.expiry?.finishRun();
    if (this.#reactionCount <= REACTIONS_MAX) this.#reactionCount = 0;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const connections = [...this.connections];
    const restored = connections.map((connection) => connection.restore());
    // Their timeouts were removed, so these commands would block forever.
    await Promise.allSettled(connections.map(async ({ endBlocking }) => endBlocking?.()));
    this.#client?.destroy();
    await Promise.all(restored);
  }
}
