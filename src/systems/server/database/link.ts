// The server's side of one simulated connection. It runs each request until it is answered or blocked.

import { setImmediate } from 'node:timers/promises';
import type { LockInspector, Received, Request, Response } from '#wire';
import { Alarm, encodeCommand, encodeMessage, encodeStatements, Reader, SocketClient } from '#wire';
import type { DatabaseKind } from '../definition.ts';
import { Backend } from './backend.ts';
import { ENGINES } from './engines.ts';
import type { LockWaits } from './lock-waits.ts';
import type { TimeoutSettings } from './timeout-settings.ts';
import { IDLE_IN_TRANSACTION, IDLE_TIMEOUTS, TIMEOUTS } from './timeout-settings.ts';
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
  readonly waits: LockWaits;
  readonly timeouts: TimeoutSettings;
  /** Returns the virtual time, which clock faults do not affect. */
  nowMs(): number;
  /** Returns the time on the server's clock, in microseconds. */
  serverMicros(): number;
  /** Sets the server's clock, and returns the bytes to send. Throws if the request cannot run in virtual time. */
  prepare(request: Received<Request>, link: Link): Buffer;
}

/** A request that takes this long in real time may be blocked. */
const SUSPECT_MS = 2;

/** While a timeout of a PostgreSQL session may be running, steps follow at growing intervals. */
const TICK = { minMs: 10, share: 0.1 } as const;

const TIMEOUT_VALUES = TIMEOUTS.map((name) => `current_setting('${name}', true)`).join();

/** Stands for the blockers of a session in `pg_sleep`. */
const SLEEP = 'sleep';

/** Returns whether PostgreSQL's response ends with ReadyForQuery, which has one byte of status. */
const endsStatement = ({ bytes }: Received<Response>): boolean =>
  bytes.toString('latin1', bytes.length - 6, bytes.length - 1) === 'Z\0\0\0\x05';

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
  /** The time on the server's clock at which the last request ended. */
  #endMicros = 0;
  /** The times on the server's clock at which a timeout of the current statement may expire. */
  #deadlines: number[] = [];
  /** The idle timeouts that the session may have set. */
  readonly #idleTimeouts = new Set<string>();

  constructor(host: LinkHost, client: Client) {
    this.#host = host;
    this.#client = client;
    this.session = new SocketClient({ protocol: ENGINES[host.kind].protocol, url: host.url });
  }

  get #hasIdleTimeout(): boolean {
    for (const name of this.#idleTimeouts)
      if (name !== IDLE_IN_TRANSACTION || this.session.codec.rollback?.() !== null) return true;
    return false;
  }

  /** The virtual time at which a timeout may expire. */
  get dueMs(): number {
    if (this.backend === null)
      return this.sinceMs + (this.request?.blocking?.timeoutMs ?? Infinity);
    if (this.request === null && !this.#hasIdleTimeout) return Infinity;
    const nowMs = this.#host.nowMs();
    return nowMs + Math.max(TICK.minMs, TICK.share * (nowMs - this.sinceMs));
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
    for (const name of IDLE_TIMEOUTS)
      if (request.bytes.includes(name)) this.#idleTimeouts.add(name);
    this.#beforeRunning();
    this.request = request;
    this.sinceMs = this.#host.nowMs();
    this.#response = session.link.send(request, bytes).finally(() => this.#alarm.wake());
    if (session.link.isWaiting && request.blocking === undefined)
      await this.#alarm.sleep(SUSPECT_MS);
    await this.#follow(request);
    if (this.request !== null) this.#client.onBlocked(request);
  }

  /** Whenever a PostgreSQL session runs, it may release locks and start timeouts. */
  #beforeRunning(): void {
    if (this.backend === null) return;
    const { waits, timeouts } = this.#host;
    waits.forget(this.backend.pid);
    for (const ms of timeouts.busyMs) this.#deadlines.push(this.#host.serverMicros() + 1000 * ms);
  }

  get #hasReachedDeadline(): boolean {
    const nowMicros = this.#host.serverMicros();
    return this.#deadlines.some((at) => at <= nowMicros);
  }

  /** Whether the blocked request is known to get no further, so that `resume` would do nothing. */
  get isStuck(): boolean {
    const { waits, timeouts } = this.#host;
    if (this.backend === null || this.session.isClosed) return false;
    if (timeouts.isUnpredictable || this.#hasReachedDeadline) return false;
    return Boolean(waits.blockersOf(this.backend.pid)?.length);
  }

  /** Lets a blocked request continue. Returns whether it may have got any further. */
  async resume(): Promise<boolean> {
    const { request, backend } = this;
    const { inspector, waits, timeouts } = this.#host;
    const blockers = this.#blockers;
    if (request === null) return false;
    if (this.dueMs <= this.#host.nowMs()) await inspector.unblock(this.#id ?? 0, 'timeout');
    let hasWork = this.#hasReachedDeadline;
    if (backend !== null && !this.session.isClosed) {
      if (hasWork || timeouts.isUnpredictable) waits.forgetAll();
      else if (blockers !== SLEEP) {
        const current = waits.blockersOf(backend.pid) ?? (await waits.inspect(backend.pid));
        if (current.length > 0) return false;
        hasWork = true;
      }
      this.#deadlines = this.#deadlines.filter((at) => at > this.#host.serverMicros());
      this.#beforeRunning();
      await backend.wake();
    }
    await this.#follow(request);
    return hasWork || this.request === null || this.#blockers !== blockers;
  }

  /** Whether an idle timeout may have expired. Each request restarts all but `transaction_timeout`. */
  get mayHaveTimedOut(): boolean {
    if (this.request !== null || this.session.isClosed) return false;
    const isDue = this.#host.serverMicros() - this.#endMicros >= 1000 * this.#host.timeouts.idleMs;
    return (isDue || this.#idleTimeouts.has('transaction_timeout')) && this.#hasIdleTimeout;
  }

  async checkIdleTimeout(): Promise<void> {
    if ((await this.backend?.wake()) === false) await this.session.close();
  }

  /** Returns null if the request is running. */
  async #findBlockers(): Promise<string | null> {
    const { inspector, waits } = this.#host;
    const id = this.#id;
    if (id === null || this.backend?.isRunning === true) return null;
    // A process that sleeps has usually just answered.
    await setImmediate();
    if (!this.session.link.isWaiting) return null;
    if (this.backend === null) {
      const state = (await inspector.inspect([id], 0)).get(id) ?? 'running';
      return state === 'running' ? null : '';
    }
    const blockers = await waits.inspect(id);
    if (blockers.length > 0) return blockers.join();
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
        await this.backend?.untilAsleep();
        return this.backend?.signal('SIGSTOP');
      }
      await this.#alarm.sleep(SUSPECT_MS);
    }
    this.request = null;
    this.sinceMs = this.#host.nowMs();
    this.#endMicros = this.#host.serverMicros();
    const reply = await this.#response;
    if (reply !== undefined && endsStatement(reply)) this.#deadlines = [];
    const isLogin = this.#id === null && reply?.bytes.toString('latin1', 0, 1) === 'R';
    const response = isLogin ? await this.#logIn(request, reply) : reply;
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
    const sql = `select pg_backend_pid(), ${TIMEOUT_VALUES}, setseed(${String(this.#client.seed)})`;
    const [pid, ...values] = (await this.session.link.query(encodeStatements(sql))).rows?.[0] ?? [];
    if (pid) this.backend = new Backend((this.#id = Number(pid)));
    this.#idleTimeouts.clear();
    for (const [index, name] of TIMEOUTS.entries()) {
      const value = values[index] ?? '0';
      this.#host.timeouts.read(`${name} = ${value}`);
      if (value !== '0' && IDLE_TIMEOUTS.includes(name)) this.#idleTimeouts.add(name);
    }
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
