/**
 * Logs in to Redis, finds blocked clients, and makes keys expire in virtual time. Between commands,
 * each key whose expiry the run has set is "parked": it gets an extra hour, so that a slow machine
 * cannot expire it. No other key is changed.
 */

import { realNow } from '../../real-calls.ts';
import type { World } from '../../world.ts';
import type { Cell, Client, Monitor, Query, Request, SessionStates } from './protocol.ts';
import { checked, credentialsOf } from './protocol.ts';

export interface RedisRequest extends Request {
  /** The command's name in lower case. */
  readonly name: string;
  database(): string;
  /** The keys whose expiry the command may set or read. */
  readonly keys: readonly string[];
  /** The numeric arguments, one of which may be a time to live. */
  readonly numbers: readonly number[];
}

interface ExpiringKey {
  readonly database: string;
  readonly key: string;
  /** The virtual time at which the key expires. */
  readonly dueMs: number;
  isParked: boolean;
}

const PARKING_MS = 3_600_000;

export const toUtf8 = (latin1: string): string => Buffer.from(latin1, 'latin1').toString();

export const encodeCommand = (...words: readonly string[]): Buffer =>
  Buffer.from(
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
    'latin1',
  );

class RedisMonitor implements Monitor<RedisRequest> {
  readonly #query: Query;
  readonly #keys = new Map<string, ExpiringKey>();
  #database = '0';
  #lastTask: Promise<unknown> = Promise.resolve();

  constructor(query: Query) {
    this.#query = query;
  }

  async command(...words: readonly string[]): Promise<string> {
    return (await this.#query(encodeCommand(...words))).rows?.[0]?.[0] ?? '';
  }

  async inspect(ids: readonly number[]): Promise<SessionStates> {
    const list = await this.command('client', 'list', 'id', ...ids.map(String));
    const clients = [...list.matchAll(/\bid=(\d+) .* flags=(\w+)/g)];
    return new Map(
      clients.map(([, id, flags]) => [Number(id), flags?.includes('b') ? [] : 'running']),
    );
  }

  unblock(id: number, reason: 'error' | 'timeout'): Promise<unknown> {
    return this.command('client', 'unblock', String(id), reason);
  }

  async read(
    words: readonly string[],
    database = this.#database,
  ): Promise<readonly (readonly Cell[])[]> {
    const selected =
      database === this.#database ? null : this.command('select', (this.#database = database));
    const [{ rows = [] }] = await Promise.all([this.#query(encodeCommand(...words)), selected]);
    return rows;
  }

  ownsExpiry(database: string, key: string): boolean {
    return this.#keys.has(`${database} ${key}`);
  }

  async around<T>(
    request: RedisRequest,
    world: World,
    notes: string[],
    execute: () => Promise<T>,
  ): Promise<T> {
    const database = request.database();
    const startMs = realNow();
    const before = new Map<string, number>();
    await this.#exclusively(async () => {
      for (const entry of this.#keys.values())
        if (entry.dueMs <= world.nowMs && (await this.#setExpiry(entry, 0)))
          notes.push(`${toUtf8(entry.key)} has expired`);
      for (const key of request.keys) {
        const entry = this.#keys.get(`${database} ${key}`);
        if (entry?.isParked === true) await this.#setExpiry(entry, entry.dueMs - world.nowMs);
        before.set(key, await this.#timeToLive(database, key));
      }
    });
    const result = await execute();
    await this.#exclusively(async () => {
      for (const [key, beforeMs] of before) {
        const id = `${database} ${key}`;
        const afterMs = await this.#timeToLive(database, key);
        const slackMs = realNow() - startMs + 1;
        const isClose = (ms: number): boolean => ms >= afterMs && ms - afterMs <= slackMs;
        if (afterMs < 0) this.#keys.delete(id);
        else if (!isClose(beforeMs)) {
          // Some real time has passed since the command, so prefer the exact value of its argument.
          const ttlMs = request.numbers.flatMap((n) => [n, n * 1000]).find(isClose) ?? afterMs;
          this.#keys.set(id, { database, key, dueMs: world.nowMs + ttlMs, isParked: true });
          world.looked = true;
        }
        const entry = this.#keys.get(id);
        // Changing the expiry of a watched key would abort the client's transaction.
        if (entry !== undefined && request.name === 'watch') entry.isParked = false;
        if (entry?.isParked === true) await this.#setExpiry(entry, afterMs + PARKING_MS);
      }
    });
    return result;
  }

  async finishRun(world: World): Promise<void> {
    for (const entry of this.#keys.values())
      await this.#setExpiry(entry, entry.dueMs - world.nowMs);
    this.#keys.clear();
  }

  /** Tasks select a database, so they must not overlap. */
  #exclusively(task: () => Promise<void>): Promise<unknown> {
    return (this.#lastTask = this.#lastTask.then(task));
  }

  async #timeToLive(database: string, key: string): Promise<number> {
    if (database !== this.#database) await this.command('select', (this.#database = database));
    return Number(await this.command('pttl', key));
  }

  /** Returns false, and changes nothing, if the key has since been deleted or made persistent. */
  async #setExpiry({ database, key }: ExpiringKey, ms: number): Promise<boolean> {
    const isExpiring = (await this.#timeToLive(database, key)) >= 0;
    if (isExpiring) await this.command('pexpire', key, String(Math.max(0, ms)));
    if (!isExpiring || ms <= 0) this.#keys.delete(`${database} ${key}`);
    return isExpiring;
  }
}

export async function createRedisMonitor(client: Client, url: URL): Promise<Monitor> {
  if (url.protocol === 'rediss:') await client.startTls();
  const monitor = new RedisMonitor(checked(client.query));
  const { user, password } = credentialsOf(url);
  const words = [user || 'default', password].map((word) => Buffer.from(word).toString('latin1'));
  if (password !== '') await monitor.command('auth', ...words);
  await monitor.command('client', 'info').catch((error: Error) => {
    if (!error.message.startsWith('ERR')) throw error;
    throw new Error('the CLIENT command of Redis 6.2 or later is required');
  });
  return monitor;
}
