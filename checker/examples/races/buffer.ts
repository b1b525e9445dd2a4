/**
 * A buffer in front of a table: writes are answered at once, and written together a moment later.
 *
 * The race: what comes in while the buffer is being written is thrown away with it.
 */

import * as fc from 'fast-check';
import { race } from 'porcupine-ts/race';
import type { Race } from 'porcupine-ts/race';

const WAIT_MS = 20;

class Table {
  readonly #rows = new Map<string, string>();

  async get(key: string): Promise<string | null> {
    return this.#rows.get(key) ?? null;
  }
  async putAll(rows: readonly (readonly [string, string])[]): Promise<void> {
    for (const [key, value] of rows) this.#rows.set(key, value);
  }
}

export class Buffer {
  protected readonly table: Table;
  protected waiting = new Map<string, string>();
  #timer: NodeJS.Timeout | undefined;

  constructor(table: Table) {
    this.table = table;
  }

  async get(key: string): Promise<string | null> {
    return this.waiting.get(key) ?? this.table.get(key);
  }

  async put(key: string, value: string): Promise<void> {
    this.waiting.set(key, value);
    this.#timer ??= setTimeout(() => void this.#flush(), WAIT_MS);
  }

  protected async write(): Promise<void> {
    await this.table.putAll([...this.waiting]);
    this.waiting.clear();
  }

  async #flush(): Promise<void> {
    await this.write();
    this.#timer = undefined;
    if (this.waiting.size > 0) this.#timer = setTimeout(() => void this.#flush(), WAIT_MS);
  }
}

/** Mended: what is being written stays readable, and what comes in meanwhile waits for the next time. */
export class DoubleBuffer extends Buffer {
  #writing = new Map<string, string>();

  override async get(key: string): Promise<string | null> {
    return this.waiting.get(key) ?? this.#writing.get(key) ?? this.table.get(key);
  }

  protected override async write(): Promise<void> {
    this.#writing = this.waiting;
    this.waiting = new Map();
    await this.table.putAll([...this.#writing]);
    this.#writing = new Map();
  }
}

const key = fc.constantFrom('x', 'y');

export const raceOf = (Subject: typeof Buffer, options: Partial<Race<Buffer>> = {}) =>
  race<Buffer>({
    object: (slow) => new Subject(slow(new Table())),
    calls: { get: [key], put: [key, fc.constantFrom('1', '2')] },
    ...options,
  });
