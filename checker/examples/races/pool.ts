/**
 * A pool of connections to a server that takes two.
 *
 * The race: a connection is counted once it is open, so that many who ask at once all open one.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

const CONNECTIONS_MAX = 2;

class Connection {
  async query(text: string): Promise<string> {
    return `rows of ${text}`;
  }
}

class Server {
  #open = 0;

  async connect(): Promise<Connection> {
    if (this.#open === CONNECTIONS_MAX) throw new Error('too many connections');
    this.#open++;
    return new Connection();
  }
}

export class Pool {
  protected size = 0;
  protected readonly server: Server;
  readonly #idle: Connection[] = [];
  readonly #waiting: ((connection: Connection) => void)[] = [];

  constructor(server: Server) {
    this.server = server;
  }

  async query(text: string): Promise<string> {
    const connection = await this.#acquire();
    try {
      return await connection.query(text);
    } finally {
      this.#release(connection);
    }
  }

  protected async open(): Promise<Connection> {
    const connection = await this.server.connect();
    this.size++;
    return connection;
  }

  #acquire(): Promise<Connection> {
    const idle = this.#idle.pop();
    if (idle !== undefined) return Promise.resolve(idle);
    if (this.size < CONNECTIONS_MAX) return this.open();
    return new Promise((go) => this.#waiting.push(go));
  }

  #release(connection: Connection): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#idle.push(connection);
    else next(connection);
  }
}

/** Mended: a connection is counted before anybody waits for it. */
export class CountingPool extends Pool {
  protected override async open(): Promise<Connection> {
    this.size++;
    try {
      return await this.server.connect();
    } catch (error) {
      this.size--;
      throw error;
    }
  }
}

export const raceOf = (Subject: typeof Pool, options: Partial<Race<Pool>> = {}) =>
  race<Pool>({
    object: (slow) => new Subject(slow(new Server(), 'server')),
    calls: { query: [fc.constantFrom('users', 'orders')] },
    ...options,
  });
