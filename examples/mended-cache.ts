// A fixed version of cache.ts. A lock runs operations one at a time, which removes the race condition.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

class Database {
  readonly #rows = new Map<string, string>();
  get = async (key: string): Promise<string | null> => this.#rows.get(key) ?? null;
  put = async (key: string, value: string): Promise<void> => void this.#rows.set(key, value);
}

function createCache(database: Database) {
  const entries = new Map<string, string | null>();
  let previous: Promise<unknown> = Promise.resolve();
  const withLock = <T>(task: () => Promise<T>): Promise<T> => {
    const result = previous.then(task);
    previous = result.catch(() => undefined);
    return result;
  };
  return {
    get: (key: string) =>
      withLock(async () => {
        if (!entries.has(key)) entries.set(key, await database.get(key));
        return entries.get(key) ?? null;
      }),
    put: (key: string, value: string) =>
      withLock(async () => {
        await database.put(key, value);
        entries.delete(key);
      }),
  };
}

const key = fc.constantFrom('x', 'y');
export const system = defineSystem({
  name: 'mended-cache',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  open: ({ slow }) => createCache(slow(new Database())),
});
