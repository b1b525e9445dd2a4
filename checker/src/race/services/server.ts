/** A listed network service: its connections, and which of them wait for a lock. */

import type { Socket } from 'node:net';
import { realNow } from '../real-calls.ts';
import type { World } from '../world.ts';
import type { ConnectionContext } from './connection.ts';
import { Connection } from './connection.ts';
import type { Host } from './host.ts';
import { openClient } from './link.ts';
import type { ServerSettings } from './options.ts';
import { isLoopback, resolveAddresses } from './options.ts';
import type { Monitor, SessionStates } from './protocols/protocol.ts';
import { withinTime } from './wait.ts';

/**
 * A new request gets this long before the server is asked about it. By then, PostgreSQL has checked
 * it for a deadlock, so that the same request is the victim in each replay.
 */
const FIRST_INSPECTION_MS = 2;

export class Server implements ConnectionContext {
  readonly host: Host;
  readonly settings: ServerSettings;
  readonly connections = new Set<Connection>();
  /** Describes each limit of the scheduling that the race has reached. */
  readonly limits = new Set<string>();
  /** The number of socket writes by code that is not part of the test. */
  otherRequests = 0;
  monitor: Monitor | null = null;
  readonly #bySocket = new WeakMap<Socket, Connection>();
  #addresses: readonly string[] = [];
  #closeMonitor: (() => void) | undefined;
  /** Counts requests and responses, so that an outdated inspection can be recognized. */
  #version = 0;
  #blockedVersion = -1;
  #activityMs = 0;
  #isClosed = false;

  constructor(host: Host, settings: ServerSettings) {
    this.host = host;
    this.settings = settings;
  }

  async open(): Promise<void> {
    const { settings } = this;
    const { name, host, port, protocol, url, timeoutMs } = settings;
    this.#addresses = await resolveAddresses(settings);
    if (protocol.createMonitor === undefined) return;
    const client = openClient(settings, this.#addresses.every(isLoopback));
    this.#closeMonitor = client.close;
    try {
      const timeout = (): Error => new Error(`it did not respond within ${timeoutMs} ms`);
      this.monitor = await withinTime(protocol.createMonitor(client, url), timeoutMs, timeout);
    } catch (error) {
      throw new Error(
        `race: cannot connect to the service ${name} at ${host}:${port}: ${(error as Error).message}. Check that it is running, and that its URL contains the user and password.`,
      );
    }
  }

  serves({ remotePort, remoteAddress = '' }: Socket): boolean {
    const matches = (address: string): boolean =>
      isLoopback(address)
        ? isLoopback(remoteAddress)
        : remoteAddress.replace('::ffff:', '') === address;
    return remotePort === this.settings.port && this.#addresses.some(matches);
  }

  /** Intercepts a socket. Returns undefined once the race has ended. */
  connectionOf(socket: Socket): Connection | undefined {
    const known = this.#bySocket.get(socket);
    if (known !== undefined || this.#isClosed)
      return known?.isRestored === true ? undefined : known;
    // After a TLS upgrade, a new socket object takes over the connection.
    for (const other of this.connections) {
      if (other.isClosed || other.socket.localPort !== socket.localPort) continue;
      this.connections.delete(other);
      void other.restore();
    }
    const connection = new Connection(socket, this);
    this.#bySocket.set(socket, connection);
    this.connections.add(connection);
    return connection;
  }

  noteActivity(): void {
    this.#version++;
    this.#activityMs = realNow();
    this.host.wake();
  }

  /**
   * Returns whether nothing more can happen on this server until the scheduler acts. `isLocal` tells
   * whether this process serves a connection, in which case its requests are not waited for.
   */
  async isQuiet(isLocal: (socket: Socket) => boolean): Promise<boolean> {
    const waiting: Connection[] = [];
    for (const connection of this.connections) {
      const { isBusy, isClosed, session, sent, socket } = connection;
      if (isBusy) return false;
      // A closed session holds its locks until the server has noticed the end of the connection.
      if (isClosed && session === null) this.connections.delete(connection);
      else if (isClosed || (sent !== null && (this.monitor !== null || !isLocal(socket))))
        waiting.push(connection);
    }
    const version = this.#version;
    if (waiting.length === 0 || version === this.#blockedVersion) return true;
    const isEarly = ({ session, sent }: Connection): boolean =>
      session === null ||
      (sent?.isBlocked === false && realNow() - sent.sinceMs < FIRST_INSPECTION_MS);
    if (this.monitor === null || waiting.some(isEarly)) return false;
    const ids = waiting.map(({ session }) => session?.id ?? 0);
    const states = await this.monitor.inspect(ids, realNow() - this.#activityMs);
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
      return path.length > 0 && holder !== undefined && holder.sent === null;
    }
    if (state === 'running' || path.includes(id)) return false;
    return state.every((blocker) => this.#isBlocked(blocker, states, [...path, id]));
  }

  #findSession(id: unknown): Connection | undefined {
    return [...this.connections].find(({ session }) => session !== null && session.id === id);
  }

  #describeWait(blockers: readonly number[] | 'running' = []): string {
    const holder = /^([A-Y])\d/.exec(this.#findSession(blockers[0])?.origin.owner ?? '')?.[1];
    const text = this.settings.protocol.waitText ?? 'waits for a lock';
    return holder === undefined ? text : `${text} held by ${holder}`;
  }

  get blocked(): Connection[] {
    return [...this.connections].filter(({ sent }) => sent?.isBlocked === true);
  }

  async unblock(connections: readonly Connection[], reason: 'error' | 'timeout'): Promise<void> {
    for (const { session } of connections) await this.monitor?.unblock(session?.id ?? 0, reason);
    this.noteActivity();
  }

  async finishRun(world: World): Promise<void> {
    for (const connection of this.connections) await connection.rollBack();
    await this.monitor?.finishRun?.(world);
  }

  async close(): Promise<void> {
    // Their timeouts were removed, so these commands would block forever.
    const timed = this.blocked.filter(({ sent }) => sent?.request.blocking !== undefined);
    await this.unblock(timed, 'timeout').catch(() => undefined);
    this.#closeMonitor?.();
    this.#isClosed = true;
    await Promise.all([...this.connections].map((connection) => connection.restore()));
  }
}
