// A race test of a cache that a slow read can fill with a stale value.

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';

export class Database {
  readonly #rows = new Map<string, string>();
  get = async (key: string): Promise<string | null> => this.#rows.get(key) ?? null;
  put = async (key: string, value: string): Promise<void> => void this.#rows.set(key, value);
}

export function cached(database: Database): Pick<Database, 'get' | 'put'> {
  const entries = new Map<string, string | null>();
  return {
    async get(key) {
      if (!entries.has(key)) entries.set(key, await database.get(key));
      return entries.get(key) ?? null;
    },
    async put(key, value) {
      await database.put(key, value);
      entries.delete(key);
    },
  };
}

export const key = fc.constantFrom('x', 'y');

export function raceCache(options: { keep: string | false; runs?: number; replay?: string }) {
  return race({
    name: 'cache',
    seed: 1,
    object: (slow) => cached(slow(new Database(), 'db')),
    calls: { get: [key], put: [key, fc.constantFrom('1', '2')] },
    ...options,
  });
}
