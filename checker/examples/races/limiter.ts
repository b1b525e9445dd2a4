/**
 * A rate limiter: two requests a minute for everybody, counted in a store like Redis.
 *
 * The race: it looks first and counts afterwards, so that those who come together all get in. Its answers
 * depend on the time, so that it cannot be its own model: `like` is one, whose clock shows when each call
 * was made.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

const REQUESTS_MAX = 2;
const MINUTE_MS = 60_000;

class Counters {
  readonly #counts = new Map<string, number>();

  async get(key: string): Promise<number> {
    return this.#counts.get(key) ?? 0;
  }
  /** Adds one, and answers what it has come to. */
  async increment(key: string): Promise<number> {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count;
  }
}

export class Limiter {
  protected readonly counters: Counters;

  constructor(counters: Counters) {
    this.counters = counters;
  }

  async allow(user: string): Promise<boolean> {
    const key = this.keyOf(user);
    if ((await this.counters.get(key)) >= REQUESTS_MAX) return false;
    await this.counters.increment(key);
    return true;
  }

  protected keyOf(user: string): string {
    return `${user}@${Math.floor(Date.now() / MINUTE_MS)}`;
  }
}

/** Mended: it counts, and looks at what that has come to. */
export class CountingLimiter extends Limiter {
  override async allow(user: string): Promise<boolean> {
    return (await this.counters.increment(this.keyOf(user))) <= REQUESTS_MAX;
  }
}

/** The same without anything to wait for. */
function plainLimiter(): { allow(user: string): boolean } {
  const counts = new Map<string, number>();
  return {
    allow(user) {
      const key = `${user}@${Math.floor(Date.now() / MINUTE_MS)}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      return (counts.get(key) ?? 0) <= REQUESTS_MAX;
    },
  };
}

export const raceOf = (Subject: typeof Limiter, options: Partial<Race<Limiter>> = {}) =>
  race<Limiter>({
    object: (slow) => new Subject(slow(new Counters(), 'redis')),
    calls: { allow: [fc.constant('Ann')] },
    like: plainLimiter,
    ...options,
  });
