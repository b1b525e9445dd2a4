// The server's side of one simulated connection. It runs each request until it is answered or blocked.

import { setImmediate } from 'node:timers/promises';
import type { LockInspector, Received, Request, Response } from '#wire';
import { Alarm, encodeCommand, encodeMessage, encodeStatements, Reader, SocketClient } from '#wire';
import type { DatabaseKind } from '../definition.ts';
import { Backend } from './backend.ts';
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
  /** Returns the virtual time, which clock faults do not affect. */
  nowMs(): number;
  /** Returns the time on the server's clock, in microseconds. */
  serverMicros(): number;
  /** Sets the server's clock, and returns the bytes to send. Throws if the request cannot run in virtual time. */
  prepare(request: Received<Request>): Buffer;
}

/** A request that takes this long in real time may be blocked. */
const SUSPECT_MS = 2;

/** The timeouts of a PostgreSQL session are unknown, so it checks them at growing intervals. */
const TICK = { minMs: 10, share: 0.1 } as const;

/** PostgreSQL's timeouts are whole milliseconds. */
const TIMEOUT_MICROS_MIN = 1000;

const IDLE_IN_TRANSACTION = 'idle_in_transaction_session_timeout';
const IDLE_TIMEOUTS = [IDLE_IN_TRANSACTION, 'idle_session_timeout', 'transaction_timeout'];
const IDLE_TIMEOUT_VALUES = IDLE_TIMEOUTS.map((name) => `current_setting('${name}', true)`).join();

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
  /** The time on the server's clock at which the last request started. */
  #sentMicros = 0;
  /** The idle timeouts that the session may have set. */
  readonly #timeouts = new Set<string>();

  constructor(host: LinkHost, client: Client) {
    this.#host = host;
    this.#client = client;
    this.session = new SocketClient({ protocol: ENGINES[host.kind].protocol, url: host.url });
  }

  /** Checking a timeout wakes the server's process, which costs as much as a statement. */
  get #hasIdleTimeout(): boolean {
    return [...this.#timeouts].some(
      (name) => name !== IDLE_IN_TRANSACTION || this.session.codec.rollback?.() !== null,
    );
  }

  /** The virtual time at which a timeout may expire. */
  get dueMs(): number {
    if (this.backend === null)
      return this.sinceMs + (this.request?.blocking?.timeoutMs ?? Infinity);
    if (this.request === null && !this.#hasIdleTimeout) return Infinity;
    const nowMs = this.#host.nowMs();
    return nowMs + Math.max(TICK.minMs, TICK.share * (nowMs - this.sinceMs));
  }

  /** Starts the next request, or ends the session after the last one. Returns false if neither is possible. */
  async startNext(): Promise<boolean> {
    const { session, requests } = this;
    // Unlike Redis, PostgreSQL notices that a client has gone only after its statement.
    if (session.isClosed || (this.request !== null && this.backend !== null)) return false;
    const request = this.request ? null : requests.next(() => session.codec.readRequest(requests));
    if (request === null) return requests.hasEnded && session.close().then(() => true);
    const bytes = this.#host.prepare(request);
    this.#sentMicros = this.#host.serverMicros();
    if (this.#id === null && this.#host.kind === 'redis') {
      await session.link.query(encodeCommand('auth', PASSWORD));
      this.#id = Number((await session.link.query(encodeCommand('client', 'id'))).rows?.[0]?.[0]);
    }
    for (const name of IDLE_TIMEOUTS) if (request.bytes.includes(name)) this.#timeouts.add(name);
    this.request = request;
    this.sinceMs = this.#host.nowMs();
    this.#response = session.link.send(request, bytes).finally(() => this.#alarm.wake());
    if (session.link.isWaiting && request.blocking === undefined)
      await this.#alarm.sleep(SUSPECT_MS);
    await this.#follow(request);
    if (this.request !== null) this.#client.onBlocked(request);
    return true;
  }

  /** Lets a blocked request continue. Returns whether it got any further. */
  async resume(): Promise<boolean> {
    const { request } = this;
    const blockers = this.#blockers;
    if (request === null) return false;
    if (this.dueMs <= this.#host.nowMs())
      await this.#host.inspector.unblock(this.#id ?? 0, 'timeout');
    if (!this.session.isClosed) await this.backend?.wake();
    await this.#follow(request);
    return this.request === null || this.#blockers !== blockers;
  }

  /** Whether an idle timeout may have expired. Each request restarts all but `transaction_timeout`. */
  get mayHaveTimedOut(): boolean {
    if (this.request !== null || !this.#hasIdleTimeout || this.session.isClosed) return false;
    const idleMicros = this.#host.serverMicros() - this.#sentMicros;
    return idleMicros >= TIMEOUT_MICROS_MIN || this.#timeouts.has('transaction_timeout');
  }

  async checkIdleTimeout(): Promise<void> {
    if ((await this.backend?.wake()) === false) await this.session.close();
  }

  /** Returns null if the request is running. */
  async #findBlockers(): Promise<string | null> {
    const { inspector } = this.#host;
    const id = this.#id;
    if (id === null || this.backend?.isRunning === true) return null;
    // A process that sleeps has usually just answered.
    await setImmediate();
    if (!this.session.link.isWaiting) return null;
    const state = (await inspector.inspect([id], 0)).get(id) ?? 'running';
    if (state !== 'running') return state.toSorted((left, right) => left - right).join();
    if (this.backend === null || !this.session.link.isWaiting) return null;
    const [row] = await inspector.read([
      `select wait_event from pg_stat_get_activity(${String(id)})`,
    ]);
    return row?.[0] === 'PgSleep' ? 'sleep' : null;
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
    const reply = await this.#response;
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
    const sql = `select pg_backend_pid(), ${IDLE_TIMEOUT_VALUES}, setseed(${String(this.#client.seed)})`;
    const [pid, ...values] = (await this.session.link.query(encodeStatements(sql))).rows?.[0] ?? [];
    if (pid) this.backend = new Backend((this.#id = Number(pid)));
    this.#timeouts.clear();
    for (const [index, name] of IDLE_TIMEOUTS.entries())
      if (/[1-9]/.test(values[index] ?? '')) this.#timeouts.add(name);
    return welcome;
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
