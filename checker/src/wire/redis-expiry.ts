/**
 * Lets the keys that a run's calls created expire in virtual time. A time to live is only ever
 * shortened, so a process that is killed leaves nothing to restore.
 */

import type { Expiry, Pipeline, Response, RunClock } from './protocol.ts';
import type { RedisRequest } from './redis-commands.ts';
import { encodeCommand, toUtf8 } from './redis-commands.ts';
import { Alarm, realNow } from './wait.ts';

/** The reply to PTTL, and the interval of real time in which the key then expires. */
interface Reading {
  readonly ttlMs: number;
  readonly earliestMs: number;
  readonly latestMs: number;
}

interface CreatedKey {
  readonly database: string;
  readonly key: string;
  /** The virtual time at which the key expires, or Infinity. */
  readonly dueMs: number;
  reading: Reading;
}

type Command = (database: string, ...words: string[]) => Promise<Response>;

const MISSING = -2;
/** An argument above this value is taken for a Unix time. */
const UNIX_TIME_MIN = 1e9;

async function measure(ask: () => Promise<Response>): Promise<Reading> {
  const startMs = realNow();
  const ttlMs = Number((await ask()).rows?.[0]?.[0]);
  return { ttlMs, earliestMs: startMs + ttlMs - 1, latestMs: realNow() + ttlMs + 1 };
}

const isSameExpiry = (a: Reading, b: Reading): boolean =>
  a.ttlMs < 0 || b.ttlMs < 0
    ? a.ttlMs === b.ttlMs
    : a.earliestMs <= b.latestMs && b.earliestMs <= a.latestMs;

/** Returns the time to live that a command has set, or Infinity unless it is a relative one. */
function relativeTtlOf(
  { numbers }: RedisRequest,
  { ttlMs, earliestMs, latestMs }: Reading,
): number {
  if (!(ttlMs >= 0)) return Infinity;
  // Some real time has passed since the command, so prefer the exact value of its argument.
  const isClose = (ms: number): boolean => ms >= ttlMs && ms - ttlMs <= latestMs - earliestMs;
  return (
    numbers.flatMap((n) => [n, n * 1000]).find(isClose) ??
    (numbers.some((n) => n > UNIX_TIME_MIN) ? Infinity : ttlMs)
  );
}

export class RedisExpiry implements Expiry<RedisRequest> {
  readonly #command: Command;
  readonly #keys = new Map<string, CreatedKey>();
  readonly #watched = new Set<string>();
  #lastTask: Promise<string[]> = Promise.resolve([]);

  /** `command` uses the inspector's connection. */
  constructor(command: Command) {
    this.#command = command;
  }

  owns(database: string, key: string): boolean {
    return Number.isFinite(this.#keys.get(`${database} ${key}`)?.dueMs);
  }

  observe<T>(
    request: RedisRequest,
    clock: RunClock,
    pipeline: Pipeline,
    send: () => Promise<T>,
  ): Promise<T> | null {
    return request.keys.length === 0 ? null : this.#observe(request, clock, pipeline, send);
  }

  async #observe<T>(
    request: RedisRequest,
    clock: RunClock,
    pipeline: Pipeline,
    send: () => Promise<T>,
  ): Promise<T> {
    const database = request.database();
    const read = (ask: (key: string) => Promise<Response>): Promise<Reading[]> =>
      Promise.all(request.keys.map((key) => measure(() => ask(key))));
    const ask = (key: string): Promise<Response> => pipeline.query(encodeCommand('pttl', key));
    // A command before EXEC would become part of the application's transaction.
    const earlier =
      request.name === 'exec' ? await read((key) => this.#command(database, 'pttl', key)) : null;
    // Redis serves no other client between commands that it reads together.
    const [befores, response, afters] = await pipeline.together(() =>
      Promise.all([earlier ?? read(ask), send(), read(ask)]),
    );
    for (const [index, key] of request.keys.entries()) {
      const id = `${database} ${key}`;
      const before = befores[index];
      const reading = afters[index];
      if (before === undefined || reading === undefined) continue;
      const known = this.#keys.get(id);
      const isOwn =
        before.ttlMs === MISSING || (known !== undefined && isSameExpiry(known.reading, before));
      if (!isOwn || reading.ttlMs === MISSING) this.#keys.delete(id);
      else if (!isSameExpiry(before, reading)) {
        this.#keys.set(id, {
          database,
          key,
          reading,
          dueMs: clock.nowMs + relativeTtlOf(request, reading),
        });
        clock.looked ||= reading.ttlMs >= 0;
      }
    }
    return response;
  }

  catchUp(request: RedisRequest, nowMs: number): Promise<string[]> {
    const named = request.keys.map((key) => `${request.database()} ${key}`);
    // Each task uses WATCH, so they must not overlap.
    return (this.#lastTask = this.#lastTask.then(async () => {
      const expired: string[] = [];
      for (const [id, entry] of this.#keys) {
        const ttlMs = Math.ceil(entry.dueMs - nowMs);
        // Changing the expiry of a watched key would abort the client's transaction.
        const isObserved = named.includes(id) && !this.#watched.has(id);
        if (ttlMs > 0 && !(isObserved && realNow() + ttlMs < entry.reading.earliestMs)) continue;
        const isOwn = await this.#shorten(entry, Math.max(1, ttlMs));
        if (!isOwn || ttlMs <= 0) this.#keys.delete(id);
        if (!isOwn || ttlMs > 0) continue;
        // A time to live of 0 would send subscribers the event `del` instead of `expired`.
        while (realNow() < entry.reading.latestMs) await new Alarm().sleep(1);
        await this.#command(entry.database, 'pttl', entry.key);
        expired.push(toUtf8(entry.key));
      }
      if (request.name === 'watch') for (const id of named) this.#watched.add(id);
      return expired;
    }));
  }

  finishRun(): void {
    this.#keys.clear();
    this.#watched.clear();
  }

  /** Returns false, and changes nothing, if someone else has since replaced or renewed the key. */
  async #shorten(entry: CreatedKey, ttlMs: number): Promise<boolean> {
    const { database, key } = entry;
    const command = (...words: string[]): Promise<Response> => this.#command(database, ...words);
    const [, , current] = await Promise.all([
      command('unwatch'),
      command('watch', key),
      measure(() => command('pttl', key)),
    ]);
    if (current.ttlMs === MISSING) return realNow() >= entry.reading.earliestMs;
    if (!isSameExpiry(current, entry.reading)) return false;
    if (current.ttlMs <= ttlMs) return true;
    const earliestMs = realNow() + ttlMs - 1;
    const replies = await Promise.all([
      command('multi'),
      command('pexpire', key, String(ttlMs)),
      command('exec'),
    ]);
    entry.reading = { ttlMs, earliestMs, latestMs: realNow() + ttlMs + 1 };
    return replies.some(({ rows }) => rows?.[0]?.[0] === '1');
  }
}
