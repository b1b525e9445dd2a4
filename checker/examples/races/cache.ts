/**
 * A cache in front of a database: entries end after a minute, and the one used longest ago makes room.
 *
 * The race: a read is on its way when a write clears the key; its old answer then fills the cache, and
 * everybody who asks afterwards gets it.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

class Table {
  readonly #rows = new Map<string, string>();

  async get(key: string): Promise<string | null> {
    return this.#rows.get(key) ?? null;
  }
  async put(key: string, value: string): Promise<void> {
    this.#rows.set(key, value);
  }
}

interface Entry {
  readonly value: string | null;
  readonly until: number;
}

const ENTRIES_MAX = 2;
const AGE_MAX_MS = 60_000;

export class CachedStore {
  protected readonly table: Table;
  readonly #entries = new Map<string, Entry>();

  constructor(table: Table) {
    this.table = table;
  }

  async get(key: string): Promise<string | null> {
    const entry = this.#entries.get(key);
    this.#entries.delete(key);
    if (entry === undefined || entry.until <= Date.now()) return this.load(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  async put(key: string, value: string): Promise<void> {
    await this.table.put(key, value);
    this.clear(key);
  }

  protected async load(key: string): Promise<string | null> {
    const value = await this.table.get(key);
    this.fill(key, value);
    return value;
  }

  protected fill(key: string, value: string | null): void {
    this.#entries.set(key, { value, until: Date.now() + AGE_MAX_MS });
    const [oldest] = this.#entries.keys();
    if (this.#entries.size > ENTRIES_MAX && oldest !== undefined) this.#entries.delete(oldest);
  }

  protected clear(key: string): void {
    this.#entries.delete(key);
  }
}

/** Mended: an answer fills the cache only if no write was under way since its question. */
export class CarefulStore extends CachedStore {
  readonly #begun = new Map<string, number>();
  readonly #underWay = new Map<string, number>();

  override async put(key: string, value: string): Promise<void> {
    this.clear(key);
    this.#begun.set(key, (this.#begun.get(key) ?? 0) + 1);
    this.#underWay.set(key, (this.#underWay.get(key) ?? 0) + 1);
    try {
      await this.table.put(key, value);
    } finally {
      this.#underWay.set(key, (this.#underWay.get(key) ?? 0) - 1);
    }
  }

  protected override async load(key: string): Promise<string | null> {
    const begun = this.#begun.get(key);
    const isQuiet = (): boolean => (this.#underWay.get(key) ?? 0) === 0;
    const wasQuiet = isQuiet();
    const value = await this.table.get(key);
    if (wasQuiet && isQuiet() && this.#begun.get(key) === begun) this.fill(key, value);
    return value;
  }
}

const key = fc.constantFrom('x', 'y');
const value = fc.constantFrom('1', '2');

export const raceOf = (Store: typeof CachedStore, options: Partial<Race<CachedStore>> = {}) =>
  race<CachedStore>({
    object: (slow) => new Store(slow(new Table())),
    calls: { get: [key], put: [key, value] },
    ...options,
  });
