// A read-through cache with a race condition. If a write completes while a database read is in
// flight, the read then stores the old value in the cache.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

class Database {
  readonly #rows = new Map<string, string>();
  get = async (key: string): Promise<string | null> => this.#rows.get(key) ?? null;
  put = async (key: string, value: string): Promise<void> => void this.#rows.set(key, value);
}

class Cache {
  readonly #entries = new Map<string, string | null>();
  readonly #database: Database;
  constructor(database: Database) {
    this.#database = database;
  }

  async get(key: string): Promise<string | null> {
    if (!this.#entries.has(key)) this.#entries.set(key, await this.#database.get(key));
    return this.#entries.get(key) ?? null;
  }
  async put(key: string, value: string): Promise<void> {
    await this.#database.put(key, value);
    this.#entries.delete(key);
  }
}

const key = fc.constantFrom('x', 'y');
export const system = defineSystem({
  name: 'cache',
  expected: 'violation',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  // slow() lets linlab delay each request to the database and each response.
  open: ({ slow }) => new Cache(slow(new Database())),
});
