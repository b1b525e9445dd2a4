// The cache of cache.ts without its race: whoever comes waits until the one before has ended.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

class Database {
  readonly #rows = new Map<string, string>();
  get = async (key: string): Promise<string | null> => this.#rows.get(key) ?? null;
  put = async (key: string, value: string): Promise<void> => void this.#rows.set(key, value);
}

function newCache(database: Database) {
  const entries = new Map<string, string | null>();
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const mine = last.then(work);
    last = mine.catch(() => undefined);
    return mine;
  };
  return {
    get: (key: string) =>
      inTurn(async () => {
        if (!entries.has(key)) entries.set(key, await database.get(key));
        return entries.get(key) ?? null;
      }),
    put: (key: string, value: string) =>
      inTurn(async () => {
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
  open: ({ slow }) => newCache(slow(new Database())),
});
