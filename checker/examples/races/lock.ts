/**
 * A counter in a table, guarded by a lock in a store like Redis: the lock ends by itself after a while, in
 * case its holder has died.
 *
 * The race: whoever is late still writes, and then releases the lock of the next one.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

const LOCKED_MS = 1_000;
const RETRY_MS = 50;

interface Held {
  readonly by: number;
  readonly until: number;
}

class Locks {
  readonly #held = new Map<string, Held>();
  #count = 0;

  /** The number of the lock, higher than all before it; null: somebody has it. */
  async acquire(name: string): Promise<number | null> {
    if ((this.#held.get(name)?.until ?? 0) > Date.now()) return null;
    const by = ++this.#count;
    this.#held.set(name, { by, until: Date.now() + LOCKED_MS });
    return by;
  }
  async release(name: string): Promise<void> {
    this.#held.delete(name);
  }
  async releaseMine(name: string, by: number): Promise<void> {
    if (this.#held.get(name)?.by === by) this.#held.delete(name);
  }
}

class Table {
  readonly #values = new Map<string, number>();
  readonly #newest = new Map<string, number>();

  async read(name: string): Promise<number> {
    return this.#values.get(name) ?? 0;
  }
  async write(name: string, value: number): Promise<void> {
    this.#values.set(name, value);
  }
  /** Refuses whoever has an older lock than somebody who was here. */
  async readAs(name: string, lock: number): Promise<number | null> {
    if (lock < (this.#newest.get(name) ?? 0)) return null;
    this.#newest.set(name, lock);
    return this.#values.get(name) ?? 0;
  }
  async writeAs(name: string, value: number, lock: number): Promise<boolean> {
    if (lock < (this.#newest.get(name) ?? 0)) return false;
    this.#values.set(name, value);
    return true;
  }
}

export class Counter {
  protected readonly locks: Locks;
  protected readonly table: Table;

  constructor(locks: Locks, table: Table) {
    this.locks = locks;
    this.table = table;
  }

  async add(name: string): Promise<number> {
    await this.lock(name);
    try {
      const value = (await this.table.read(name)) + 1;
      await this.table.write(name, value);
      return value;
    } finally {
      await this.locks.release(name);
    }
  }

  protected async lock(name: string): Promise<number> {
    for (;;) {
      const lock = await this.locks.acquire(name);
      if (lock !== null) return lock;
      await new Promise((go) => setTimeout(go, RETRY_MS));
    }
  }
}

/** Mended: the table turns away whoever is late, for reading as well, and locks know their holder. */
export class FencedCounter extends Counter {
  override async add(name: string): Promise<number> {
    for (;;) {
      const lock = await this.lock(name);
      try {
        const before = await this.table.readAs(name, lock);
        if (before !== null && (await this.table.writeAs(name, before + 1, lock)))
          return before + 1;
      } finally {
        await this.locks.releaseMine(name, lock);
      }
    }
  }
}

export const raceOf = (Subject: typeof Counter, options: Partial<Race<Counter>> = {}) =>
  race<Counter>({
    object: (slow) => new Subject(slow(new Locks(), 'locks'), slow(new Table(), 'table')),
    calls: { add: [fc.constant('visits')] },
    ...options,
  });
