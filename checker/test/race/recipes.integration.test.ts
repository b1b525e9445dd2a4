/** Tests the race conditions that RACES.md lists for common uses of popular libraries. */

// @module-tag sampled

import { Mutex } from 'async-mutex';
import { createCache } from 'cache-manager';
import DataLoader from 'dataloader';
import * as fc from 'fast-check';
import genericPool from 'generic-pool';
import { LRUCache } from 'lru-cache';
import pMemoize from 'p-memoize';
import { describe, expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { Slow } from '../../src/race/index.ts';
import { runs } from '../../../test/support/runs.ts';
import { messageOf } from './message-of.ts';

const fixedOptions = { runs: runs(400, 60), keep: false } as const;
const key = fc.constantFrom('x', 'y');

class Table {
  readonly #rows = new Map<string, string>();
  async get(key: string): Promise<string> {
    return this.#rows.get(key) ?? 'none';
  }
  async getAll(keys: readonly string[]): Promise<readonly string[]> {
    return keys.map((key) => this.#rows.get(key) ?? 'none');
  }
  async put(key: string, value: string): Promise<void> {
    this.#rows.set(key, value);
  }
}

interface Store {
  get(key: string): Promise<string>;
  put(key: string, value: string): Promise<void>;
}

const raceStore = (createSubject: (table: Table) => Store): Promise<string> =>
  messageOf(
    race({
      object: (slow) => createSubject(slow(new Table())),
      calls: { get: [key], put: [key, fc.constantFrom('1', '2')] },
      ...fixedOptions,
    }),
  );

const STALE_READ = /^not linearizable: .* returns "none" although put/;

describe('a read-through cache that is invalidated after each write', () => {
  it('returns a stale value with lru-cache when a read overlaps a write', async () => {
    const message = await raceStore((table) => {
      const cache = new LRUCache<string, string>({ max: 10 });
      return {
        async get(key) {
          const value = cache.get(key) ?? (await table.get(key));
          cache.set(key, value);
          return value;
        },
        async put(key, value) {
          await table.put(key, value);
          cache.delete(key);
        },
      };
    });
    expect(message).toMatch(STALE_READ);
  });

  it('returns a stale value with p-memoize and cache-manager when a read overlaps a write', async () => {
    const memoized = await raceStore((table) => {
      const cache = new Map<string, string>();
      const get = pMemoize((key: string) => table.get(key), { cache });
      return {
        get: (key) => get(key),
        async put(key, value) {
          await table.put(key, value);
          cache.delete(key);
        },
      };
    });
    expect(memoized).toMatch(STALE_READ);
    const wrapped = await raceStore((table) => {
      const cache = createCache();
      return {
        get: (key) => cache.wrap(key, () => table.get(key), 1000),
        async put(key, value) {
          await table.put(key, value);
          await cache.del(key);
        },
      };
    });
    expect(wrapped).toMatch(STALE_READ);
  });

  it('rejects a pending lru-cache fetch() unless the caller retries', async () => {
    const runRace = (maxAttempts: number): Promise<string> =>
      raceStore((table) => {
        const fetchMethod = (key: string): Promise<string> => table.get(key);
        const cache = new LRUCache<string, string>({ max: 10, fetchMethod });
        const get = async (key: string, attemptsLeft: number): Promise<string> => {
          try {
            return (await cache.fetch(key)) ?? 'none';
          } catch (error) {
            if (attemptsLeft === 1) throw error;
            return get(key, attemptsLeft - 1);
          }
        };
        return {
          get: (key) => get(key, maxAttempts),
          async put(key, value) {
            await table.put(key, value);
            cache.delete(key);
          },
        };
      });
    expect(await runRace(1)).toContain('throws Error: deleted');
    expect(await runRace(10)).toBe('nothing was found');
  });
});

it('dataloader returns a stale value if the key is cleared before the write instead of after it', async () => {
  const runRace = (when: 'before' | 'after'): Promise<string> =>
    raceStore((table) => {
      const loader = new DataLoader((keys: readonly string[]) => table.getAll(keys));
      return {
        get: (key) => loader.load(key),
        async put(key, value) {
          if (when === 'before') loader.clear(key);
          await table.put(key, value);
          if (when === 'after') loader.clear(key);
        },
      };
    });
  expect(await runRace('before')).toMatch(STALE_READ);
  expect(await runRace('after')).toBe('nothing was found');
});

it('async-mutex prevents duplicate creation only if the existence check is inside the lock', async () => {
  const createSubject = (table: Table, checkPosition: 'inside' | 'outside') => {
    const mutex = new Mutex();
    const exists = async (key: string): Promise<boolean> => (await table.get(key)) !== 'none';
    return {
      async create(key: string): Promise<string> {
        if (checkPosition === 'outside' && (await exists(key))) return 'exists';
        return mutex.runExclusive(async () => {
          if (checkPosition === 'inside' && (await exists(key))) return 'exists';
          await table.put(key, '1');
          return 'created';
        });
      },
    };
  };
  const runRace = (checkPosition: 'inside' | 'outside'): Promise<string> => {
    const object = (slow: Slow) => createSubject(slow(new Table()), checkPosition);
    return messageOf(race({ object, calls: { create: [key] }, ...fixedOptions }));
  };
  expect(await runRace('outside')).toContain('returns "created", which is impossible');
  expect(await runRace('inside')).toBe('nothing was found');
});

it('generic-pool deadlocks after a failed query unless the connection is released on error', async () => {
  class Connection {
    async query(text: string): Promise<string> {
      if (text === 'typo') throw new Error('syntax');
      return 'rows';
    }
  }
  const createSubject = (slow: Slow, releasesOnError: boolean) => {
    const create = async (): Promise<Connection> => slow(new Connection(), 'connection');
    const pool = genericPool.createPool({ create, destroy: async () => undefined }, { max: 1 });
    return {
      async query(text: string): Promise<string> {
        if (releasesOnError) return pool.use((connection) => connection.query(text));
        const connection = await pool.acquire();
        const rows = await connection.query(text);
        await pool.release(connection);
        return rows;
      },
    };
  };
  const reference = () => ({ query: (text: string) => new Connection().query(text) });
  const runRace = (releasesOnError: boolean): Promise<string> =>
    messageOf(
      race({
        object: (slow) => createSubject(slow, releasesOnError),
        calls: { query: [fc.constantFrom('select', 'typo')] },
        reference,
        ...fixedOptions,
      }),
    );
  expect(await runRace(false)).toContain('should return but never does');
  expect(await runRace(true)).toBe('nothing was found');
});
