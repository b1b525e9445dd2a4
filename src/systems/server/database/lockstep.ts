// Runs a real database server in lockstep with a simulation. Only one request runs at a time, and each step
// lasts until the server has nothing left to do.

import { clearTimeout, setTimeout } from 'node:timers';
import type { Received, Request } from '#wire';
import { UnsupportedError } from '#wire';
import type { DatabaseKind, Role } from '../definition.ts';
import { ENGINES } from './engines.ts';
import type { Client, LinkHost } from './link.ts';
import { Link } from './link.ts';
import { DatabaseServer } from './server.ts';
import type { Snapshot } from './snapshot.ts';
import { snapshotOf } from './snapshot.ts';
import { rewriteRequest } from './sql-clock.ts';
import { DEFAULT_WAITS } from '../waits.ts';

export interface Clock {
  nowMs(): number;
  /** Returns the server's wall clock, including clock faults. */
  epochMs(): number;
}

/** PostgreSQL looks for a deadlock after this time. */
const DEADLOCK_MS = 1000;

const clockError = (cause: string): Error =>
  new Error(
    `${cause} depends on the server's clock, which does not follow virtual time on this machine. Install faketime on Linux`,
  );

/** Starts the next request of the first link that has one. Returns null if none has. */
function startAny(links: readonly Link[]): Promise<void> | null {
  for (const link of links) {
    const started = link.startNext();
    if (started !== null) return started;
  }
  return null;
}

const isUnsettled = ({ request, session, mayHaveNews }: Link): boolean =>
  request !== null || session.isClosed || mayHaveNews;

export class Lockstep {
  readonly kind: DatabaseKind;
  readonly #server: DatabaseServer;
  readonly #snapshot: Snapshot;
  readonly #links = new Map<Client, Link>();
  readonly #ended = new WeakSet<Client>();
  #running: { readonly host: LinkHost; readonly clock: Clock } | null = null;
  #mayHaveKilled = false;
  #failStep: (error: Error) => void = () => undefined;
  /** Each step restarts this timer, which costs much less than a new one. */
  readonly #stallTimer = setTimeout(
    () => this.#failStep(new Error('a statement ran for a minute of real time')),
    DEFAULT_WAITS.database,
  ).unref();

  private constructor(server: DatabaseServer, snapshot: Snapshot) {
    this.kind = server.files.kind;
    this.#server = server;
    this.#snapshot = snapshot;
  }

  static async open(role: Role, epochMs: number): Promise<Lockstep> {
    const snapshot = await snapshotOf(role, epochMs);
    return new Lockstep(await DatabaseServer.create(role.database as DatabaseKind, true), snapshot);
  }

  /** A run's first start restores the state after `setup`. A later one recovers from the files. */
  async start(clock: Clock, isFirst: boolean): Promise<void> {
    const { data, hasVirtualClock, storesClockUse } = this.#snapshot;
    if (storesClockUse) throw clockError('the result of `setup`');
    await this.#server.stop();
    this.#forgetLinks();
    if (isFirst) this.#server.files.restore(data);
    const inspector = await this.#server.start(clock.epochMs());
    const host: LinkHost = {
      kind: this.kind,
      url: this.#server.url,
      inspector,
      timers: hasVirtualClock ? this.#server.clock : null,
      nowMs: clock.nowMs,
      prepare: (request, link) => this.#prepare(request, link, clock),
    };
    this.#running = { host, clock };
  }

  /** Shuts down cleanly, and passes the server's last messages to its clients. */
  async shutDown(): Promise<void> {
    this.#running = null;
    const links = [...this.#links.values()];
    for (const { backend } of links.filter(({ request }) => request !== null))
      backend?.signal('SIGTERM');
    await this.#server.stop(true);
    for (const { session } of links) await session.close();
    await this.#collect();
  }

  async close(): Promise<void> {
    clearTimeout(this.#stallTimer);
    await this.#server.dispose();
    this.#forgetLinks();
    await this.#server.files.watchdog.finish();
  }

  #forgetLinks(): void {
    for (const { backend } of this.#links.values()) backend?.release();
    this.#links.clear();
  }

  #prepare(request: Received<Request>, { backend, session }: Link, clock: Clock): Buffer {
    const { usesClock, refused } = ENGINES[this.kind];
    const replacesClock = !this.#snapshot.hasVirtualClock && backend !== null;
    const bytes = replacesClock ? rewriteRequest(request.bytes) : request.bytes;
    const text = bytes.toString('latin1');
    for (const [pattern, feature] of refused)
      if (pattern.test(text)) throw new UnsupportedError(feature);
    if (!this.#snapshot.hasVirtualClock && usesClock(text)) throw clockError(request.describe());
    this.#mayHaveKilled = text.includes('pg_terminate_backend');
    this.#server.clock.setTime(clock.epochMs());
    if (replacesClock)
      this.#server.startStatement(backend.pid, session.codec.rollback?.() === null);
    return request.blocking?.bytes ?? bytes;
  }

  /** Queues a client's bytes for the next step. Null ends its connection. */
  receive(client: Client, bytes: Buffer | null): void {
    if (this.#running === null || this.#ended.has(client)) return;
    const link = this.#links.get(client) ?? new Link(this.#running.host, client);
    this.#links.set(client, link);
    if (bytes === null) link.requests.hasEnded = true;
    else link.requests.push(bytes);
  }

  /** Resolves to the virtual time of the next step, if no request arrives before it. */
  step(): Promise<number> {
    return new Promise((resolve, reject) => {
      if (this.#running === null) return resolve(Infinity);
      this.#failStep = reject;
      this.#stallTimer.refresh();
      this.#run(this.#running.clock).then(resolve, reject);
    });
  }

  async #run(clock: Clock): Promise<number> {
    const links = [...this.#links.values()];
    // A new request sets the time itself.
    if (links.some(({ request, isTimerDue }) => request !== null || isTimerDue))
      this.#server.clock.setTime(clock.epochMs());
    for (const link of links) if (link.request === null && link.isTimerDue) await link.wake();
    let started = startAny(links);
    do {
      await started;
      if (this.#mayHaveKilled || links.some(isUnsettled)) await this.#settle(links);
    } while ((started = startAny(links)) !== null);
    for (const { request, backend, sinceMs } of links) {
      if (request === null) continue;
      if (request.label.startsWith('wait')) throw new UnsupportedError('WAIT for a replica');
      if (
        backend !== null &&
        !this.#snapshot.hasVirtualClock &&
        clock.nowMs() - sinceMs >= DEADLOCK_MS
      )
        throw clockError('the deadlock check of a long lock wait');
    }
    let dueMs = Infinity;
    for (const link of this.#links.values()) dueMs = Math.min(dueMs, link.dueMs);
    return dueMs;
  }

  /** Resumes the blocked requests, oldest first, until none gets any further. */
  async #settle(links: readonly Link[]): Promise<void> {
    for (let isBusy = true; isBusy;) {
      isBusy = false;
      await this.#collect();
      const blocked = links.filter(({ request }) => request !== null);
      for (const link of blocked.sort((left, right) => left.sinceMs - right.sinceMs))
        if (await link.resume()) isBusy = true;
    }
  }

  async #collect(): Promise<void> {
    for (const [client, link] of this.#links) {
      if (this.#mayHaveKilled || link.mayHaveNews) await link.collect(this.#mayHaveKilled);
      if (!link.session.isClosed) continue;
      link.backend?.release();
      this.#links.delete(client);
      this.#ended.add(client);
      client.onEnd();
    }
  }
}
