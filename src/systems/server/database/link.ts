// The server's side of one simulated connection. It runs each request until it is answered or blocked.

import { setImmediate } from 'node:timers/promises';
import type { LockInspector, Received, Request, Response } from '#wire';
import { Alarm, encodeCommand, encodeMessage, Reader, SocketClient, splitMessages } from '#wire';
import type { DatabaseKind } from '../definition.ts';
import { Backend } from './backend.ts';
import type { ClockFile } from './clock-file.ts';
import { ENGINES } from './engines.ts';
import { PASSWORD } from './url.ts';

/** A simulated client. It is told about everything in the order in which the server did it. */
export interface Client {
  /** A number in [0, 1) that seeds the session. */
  readonly seed: number;
  /** `request` is null for a notification. */
  onResponse(response: Received<Response>, request: Request | null): void;
  onBlocked(request: Request): void;
  onEnd(): void;
}

export interface LinkHost {
  readonly kind: DatabaseKind;
  readonly url: URL;
  readonly inspector: LockInspector;
  /** Null if the server's timeouts follow the real clock. */
  readonly timers: ClockFile | null;
  /** Returns the virtual time, which clock faults do not affect. */
  nowMs(): number;
  /** Sets the server's clock, and returns the bytes to send. Throws if the request cannot run in virtual time. */
  prepare(request: Received<Request>, link: Link): Buffer;
}

/** A request that takes this long in real time may be blocked. */
const SUSPECT_MS = 2;

/** The end of `pg_sleep` has no timer, so steps follow at growing intervals while a session waits. */
const TICK = { minMs: 10, share: 0.1 } as const;

/** Stands for the blockers of a session in `pg_sleep`. */
const SLEEP = 'sleep';

/** Reads the process ID from the BackendKeyData of a PostgreSQL login. */
const pidIn = ({ bytes }: Received<Response>): number | undefined =>
  splitMessages(bytes)
    .find((message) => message.toString('latin1', 0, 1) === 'K')
    ?.readInt32BE(5);

export class Link {
  readonly requests = new Reader();
  readonly session: SocketClient;
  /** The request that is blocked, or null. */
  request: Received<Request> | null = null;
  /** The virtual time at which the last request started or ended. */
  sinceMs = 0;
  /** Null for Redis, and before the login. */
  backend: Backend | null = null;
  readonly #host: LinkHost;
  readonly #client: Client;
  readonly #alarm = new Alarm();
  #response: Promise<Received<Response>> | undefined;
  #id: number | null = null;
  #blockers = '';
  /** The virtual time at which the interval timer of a PostgreSQL session fires. */
  #timerMs = Infinity;

  constructor(host: LinkHost, client: Client) {
    this.#host = host;
    this.#client = client;
    this.session = new SocketClient({ protocol: ENGINES[host.kind].protocol, url: host.url });
  }

  /** The virtual time at which a timeout may expire. */
  get dueMs(): number {
    if (this.backend === null)
      return this.sinceMs + (this.request?.blocking?.timeoutMs ?? Infinity);
    if (this.request === null) return this.#timerMs;
    const nowMs = this.#host.nowMs();
    const tickMs = nowMs + Math.max(TICK.minMs, TICK.share * (nowMs - this.sinceMs));
    return Math.min(tickMs, this.#timerMs);
  }

  /** Starts the next request, or ends the session after the last one. Returns null if neither is possible. */
  startNext(): Promise<void> | null {
    const { session, requests } = this;
    // Unlike Redis, PostgreSQL notices that a client has gone only after its statement.
    if (session.isClosed || (this.request !== null && this.backend !== null)) return null;
    const request = this.request ? null : requests.next(() => session.codec.readRequest(requests));
    if (request !== null) return this.#start(request);
    return requests.hasEnded ? session.close() : null;
  }

  async #start(request: Received<Request>): Promise<void> {
    const { session } = this;
    const bytes = this.#host.prepare(request, this);
    if (this.#id === null && this.#host.kind === 'redis') {
      await session.link.query(encodeCommand('auth', PASSWORD));
      this.#id = Number((await session.link.query(encodeCommand('client', 'id'))).rows?.[0]?.[0]);
    }
    this.request = request;
    this.sinceMs = this.#host.nowMs();
    this.#response = session.link.send(request, bytes);
    void this.#response.then(() => this.#alarm.wake());
    if (session.link.isWaiting && request.blocking === undefined)
      await this.#alarm.sleep(SUSPECT_MS);
    await this.#follow(request);
    if (this.request !== null) this.#client.onBlocked(request);
  }

  /** Must be called whenever a PostgreSQL session has run, before the time changes. */
  #readTimer(): void {
    const delayMs = this.backend && this.#host.timers?.takeTimerMs(this.backend.pid);
    if (delayMs) this.#timerMs = this.#host.nowMs() + delayMs;
  }

  get isTimerDue(): boolean {
    return this.#timerMs <= this.#host.nowMs() && !this.session.isClosed;
  }

  /** Lets a PostgreSQL session check its timeouts and signals. It then sets its timer again if necessary. */
  async wake(): Promise<void> {
    this.#timerMs = Infinity;
    if ((await this.backend?.wake()) === false) await this.session.close();
    this.#readTimer();
  }

  /** Lets a blocked request continue. Returns whether it may have got any further. */
  async resume(): Promise<boolean> {
    const { request, backend } = this;
    const blockers = this.#blockers;
    if (request === null) return false;
    let hasWork: boolean | null = null;
    if (backend === null) {
      if (this.dueMs <= this.#host.nowMs())
        await this.#host.inspector.unblock(this.#id ?? 0, 'timeout');
    } else if (!this.session.isClosed) {
      hasWork = this.isTimerDue || backend.hasSignal();
      if (hasWork === false && blockers !== SLEEP) return false;
      await this.wake();
    }
    await this.#follow(request);
    return hasWork === true || this.request === null || this.#blockers !== blockers;
  }

  /** Returns null if the request is running. */
  async #findBlockers(): Promise<string | null> {
    const { inspector } = this.#host;
    const id = this.#id;
    if (id === null || this.backend?.isRunning === true) return null;
    // A process that sleeps has usually just answered.
    await setImmediate();
    if (!this.session.link.isWaiting) return null;
    if (this.backend === null) {
      const state = (await inspector.inspect([id], 0)).get(id) ?? 'running';
      return state === 'running' ? null : '';
    }
    // The inspector's own query covers all waiting sessions, which costs several times as much.
    const [[locks, snapshots] = []] = await inspector.read([
      `select pg_blocking_pids(${String(id)}), pg_safe_snapshot_blocking_pids(${String(id)})`,
    ]);
    const blockers = `${locks ?? ''}${snapshots ?? ''}`.match(/\d+/g);
    if (blockers !== null) return blockers.toSorted().join();
    if (!this.session.link.isWaiting) return null;
    const [row] = await inspector.read([
      `select wait_event from pg_stat_get_activity(${String(id)})`,
    ]);
    return row?.[0] === 'PgSleep' ? SLEEP : null;
  }

  async #follow(request: Received<Request>): Promise<void> {
    const { session } = this;
    while (session.link.isWaiting) {
      const blockers = await this.#findBlockers();
      if (!session.link.isWaiting) break;
      if (blockers !== null) {
        this.#blockers = blockers;
        // One commit can release several sessions. They are stopped, so that they continue in turn.
        await this.backend?.stop();
        return this.#readTimer();
      }
      await this.#alarm.sleep(SUSPECT_MS);
    }
    this.request = null;
    this.sinceMs = this.#host.nowMs();
    const reply = await this.#response;
    const isLogin = this.#id === null && reply?.bytes.toString('latin1', 0, 1) === 'R';
    const response = isLogin ? await this.#logIn(request, reply) : reply;
    this.#readTimer();
    if (response?.bytes.length) this.#client.onResponse(response, request);
    const isFarewell = /^X|^\*1\s+\$4\s+quit/i.test(request.bytes.toString('latin1', 0, 12));
    if (isFarewell || (this.#id === null && response?.error !== undefined)) await session.close();
  }

  /** Supplies the superuser's password, which simulated nodes do not know. Any other role sends its own. */
  async #logIn(request: Received<Request>, reply: Received<Response>): Promise<Received<Response>> {
    const welcome = request.bytes.includes('\0user\0postgres\0')
      ? await this.session.link.query(encodeMessage('p', `${PASSWORD}\0`))
      : reply;
    if (welcome.error !== undefined || welcome.continuesHandshake === true) return welcome;
    await this.session.link.query(encodeMessage('Q', `set seed = ${String(this.#client.seed)}\0`));
    this.#id = pidIn(welcome) ?? null;
    if (this.#id !== null) this.backend = new Backend(this.#id);
    return welcome;
  }

  /** Whether `collect` can find anything in a session that has received no signal. */
  get mayHaveNews(): boolean {
    return this.session.notifications.length > 0 || this.session.codec.isListening === true;
  }

  /**
   * Passes on what the server has sent on its own. The response to a marker shows that all of it has
   * arrived. With `mayBeKilled`, this also waits for the session to react to a signal.
   */
  async collect(mayBeKilled: boolean): Promise<void> {
    const { session } = this;
    const { marker } = ENGINES[this.#host.kind].protocol;
    if (mayBeKilled && (await this.backend?.untilAsleep()) === false) await session.close();
    if (marker && this.request === null && session.codec.isListening)
      await session.link.query(marker.bytes);
    for (const message of session.notifications.splice(0)) this.#client.onResponse(message, null);
  }
}
