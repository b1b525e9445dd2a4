/** Tests that code with a single client behaves the same with and without `slow()`. */

// @module-tag sampled
// @module-tag conformance

import { AsyncLocalStorage } from 'node:async_hooks';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { SlowOptions } from '../../src/race/index.ts';
import { inVirtualTime } from '../../src/race/engine/virtual.ts';
import { race } from '../../src/race/index.ts';
import { createRandomSchedule } from '../../src/race/engine/schedules.ts';

const context = new AsyncLocalStorage<number>();

class Cell {
  #value = 0;
  async add(amount: number): Promise<number> {
    return (this.#value += amount);
  }
}

class Query {
  readonly #filters: ((row: number) => boolean)[] = [];
  readonly #rows: number[];
  constructor(rows: number[]) {
    this.#rows = rows;
  }
  where(filter: (row: number) => boolean): this {
    this.#filters.push(filter);
    return this;
  }
  then(resolve: (rows: number[]) => void): void {
    this.#rows.push(this.#rows.length);
    resolve(this.#rows.filter((row) => this.#filters.every((filter) => filter(row))));
  }
}

class Account {
  version = 0;
  balance = 0;
  deposit(amount: number): void {
    this.balance += amount;
  }
}

class Latch {
  isOpen = false;
  toggle(): void {
    this.isOpen = !this.isOpen;
  }
}

class Money {
  readonly #cents = 5;
  plus(other: Money): number {
    return this.#cents + other.#cents;
  }
}

class Status {
  static readonly OPEN = new Status();
  readonly label = 'open';
}

class Conflict extends Error {}

class Rows extends Array<number> {
  command = 'SELECT';
}

class CountedRows extends Array<number> {
  readonly #count = 1;
  get count(): number {
    return this.#count;
  }
}

class Observable {
  #operator = (value: number): number => value;
  lift(operator: (value: number) => number): Observable {
    const lifted = new Observable();
    lifted.#operator = operator;
    return lifted;
  }
  async subscribe(): Promise<number> {
    return this.#operator(1) + 1;
  }
}

function createStore() {
  const rows = [1, 2, 3];
  const tokens = new Set<object>();
  const latch = new Latch();
  const draft = { items: [0] };
  const connections = [new Cell(), new Cell()];
  let account = new Account();
  let format: (value: number) => string = String;
  let load = async (value: number): Promise<number> => value;
  return {
    Conflict,
    Cell,
    left: new Cell(),
    right: new Cell(),
    connections: async () => connections,
    select: () => new Query(rows),
    batch: async (queries: Query[]) => Promise.all(queries),
    sql: async (strings: TemplateStringsArray, value: number) => strings.raw.join(String(value)),
    bytes: async (value: number) => ({ data: Buffer.of(value) }),
    fill: async (buffer: Uint8Array, value: number) => void buffer.fill(value),
    stream: () => Readable.from([...rows]),
    async *scan() {
      yield* rows;
    },
    *[Symbol.iterator]() {
      yield* rows;
    },
    transaction: async <T>(body: (cell: Cell) => Promise<T>) => body(new Cell()),
    scoped: async <T>(id: number, body: () => Promise<T>) => context.run(id, body),
    atomic: (body: (value: number) => number) => (value: number) => body(value) + 1,
    find: async () => account,
    async save(row: Account) {
      row.version++;
      account = row;
    },
    insert: async (row: { id?: number }) => void (row.id = rows.length),
    async edit(change: (row: typeof draft) => void) {
      change(draft);
      return draft.items.length;
    },
    async lock() {
      const token = { id: tokens.size };
      tokens.add(token);
      return token;
    },
    acquire() {
      const token = { id: tokens.size };
      tokens.add(token);
      return { promise: Promise.resolve(token), abort: () => tokens.delete(token) };
    },
    changes: () => new Observable(),
    unlock: async (token: object) => tokens.delete(token),
    holds: async (token: object) => tokens.has(token),
    counted: async () => new CountedRows(),
    latch: async () => latch,
    isOpen: async () => latch.isOpen,
    values: async () => ({
      price: new Money(),
      status: Status.OPEN,
      url: new URL('a:b'),
      rows: Rows.of(1) as Rows,
    }),
    fail: async () => Promise.reject(new Conflict('stale')),
    isConflict: async (type: unknown) => type === Conflict,
    count(callback?: (error: null, count: number) => void) {
      if (callback === undefined) return Promise.resolve(rows.length);
      return void setTimeout(callback, 1, null, rows.length);
    },
    request: (value: number) => Object.assign(Promise.resolve(value), { id: () => value }),
    withReceiver: (body: (this: Cell) => Promise<number>) => body.call(new Cell()),
    setFormat: (hook: typeof format) => void (format = hook),
    setLoader: (hook: typeof load) => void (load = hook),
    render: async (value: number) => `${format(value)} ${await load(value)}`,
  };
}

type Store = ReturnType<typeof createStore>;

async function collect(source: AsyncIterable<unknown>): Promise<unknown[]> {
  const items: unknown[] = [];
  for await (const item of source) items.push(item);
  return items;
}

const STEPS: Record<string, (store: Store, n: number) => unknown> = {
  'instances of one class': async (store, n) => [await store.left.add(n), await store.right.add(1)],
  'handles in an array': async (store, n) => (await store.connections())[n % 2]?.add(n),
  'a borrowed method': (store, n) => store.left.add.call(store.right, n),
  'a constructor': (store, n) => new store.Cell().add(n),
  'a query builder': (store, n) => store.select().where((row) => row > n),
  'a builder that is never awaited': (store) => [typeof store.select(), ...store],
  'builders as arguments': (store) => store.batch([store.select(), store.select()]),
  'a tagged template': (store, n) => store.sql`a\n${n}b`,
  'a Buffer': async (store, n) => Buffer.concat([(await store.bytes(n)).data]).toString('hex'),
  'an output buffer': async (store, n) => {
    const buffer = new Uint8Array(2);
    await store.fill(buffer, n);
    return [...buffer];
  },
  'an iterated stream': (store) => collect(store.stream()),
  'a piped stream': async (store) => {
    const items: unknown[] = [];
    const write = (item: unknown, _: unknown, done: () => void): void => {
      items.push(item);
      done();
    };
    await pipeline(store.stream(), new Writable({ objectMode: true, write }));
    return items;
  },
  'an async generator': (store) => collect(store.scan()),
  "the caller's context": (store, n) =>
    context.run(n, () =>
      store.transaction(async (cell) => [await cell.add(n), context.getStore()]),
    ),
  "the dependency's context": (store, n) => store.scoped(n, async () => context.getStore()),
  'a context in a timer': (_, n) =>
    context.run(
      n,
      () => new Promise((resolve) => setTimeout(() => resolve(context.getStore()), 1)),
    ),
  'a wrapped function': (store, n) => store.atomic((value) => value * 2)(n),
  'an entity': async (store, n) => {
    const account = await store.find();
    account.deposit(n);
    await store.save(account);
    return [account instanceof Account, account.version, (await store.find()).balance];
  },
  'a generated id': async (store) => {
    const row = {};
    await store.insert(row);
    return row;
  },
  'a draft changed by a callback': (store, n) => store.edit((row) => void row.items.push(n)),
  'a promise in a property': async (store) => store.unlock(await store.acquire().promise),
  'an RxJS operator': (store, n) =>
    store
      .changes()
      .lift((value) => value * n)
      .subscribe(),
  'a lock token': async (store) => store.holds(await store.lock()),
  'a resource changed before its release': async (store, n) =>
    store.unlock(Object.assign(await store.lock(), { uses: n })),
  'an array with private fields': async (store) => (await store.counted()).count,
  'a synchronous handle': async (store) => {
    (await store.latch()).toggle();
    return store.isOpen();
  },
  'value objects': async (store) => {
    const { price, status, url, rows } = await store.values();
    return [
      new Money().plus(price),
      status === Status.OPEN,
      url.href,
      rows.command,
      rows instanceof Rows,
    ];
  },
  'an error class': (store) => store.fail().catch((error) => error instanceof store.Conflict),
  'a class as an argument': (store) => store.isConflict(Conflict),
  'an optional callback': async (store) => [
    await store.count(),
    await promisify((done: () => void) => void store.count(done))(),
  ],
  'a decorated promise': async (store, n) => [await store.request(n), store.request(n).id()],
  "a callback's receiver": (store, n) =>
    store.withReceiver(function () {
      return this.add(n);
    }),
  hooks: (store, n) => {
    store.setFormat((value) => `<${value}>`);
    store.setLoader(async (value) => value * n);
    return store.render(n);
  },
};

type Program = readonly (readonly [step: string, argument: number])[];

async function interpret(store: Store, program: Program): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const [step, argument] of program) results.push(await STEPS[step]?.(store, argument));
  return results;
}

/** Runs a program against a store wrapped in `slow()`, in virtual time under a random schedule. */
const runWithSlow = (program: Program, options: SlowOptions, seed: number): Promise<unknown> =>
  inVirtualTime({ open: (slow) => slow(createStore(), options) }, async (store, world) => {
    let outcome: unknown;
    const finish = (value: unknown): unknown => (outcome = value);
    world.inside('A1', () => interpret(store, program)).then(finish, finish);
    await world.run(createRandomSchedule(seed, 0), () => outcome !== undefined, 10_000);
    return outcome;
  });

describe.each([{}, { inOrder: true }, { real: true }])('slow with %o', (options) => {
  const tier = { tags: options.real ? ['slow'] : [] };
  it.each(Object.keys(STEPS))('preserves the behavior of %s', tier, async (step) => {
    const program: Program = [
      [step, 1],
      [step, 2],
    ];
    const expected = await interpret(createStore(), program);
    const result = race({
      object: (slow) => {
        const store = slow(createStore(), options);
        return { run: () => interpret(store, program) };
      },
      reference: () => ({ run: () => expected }),
      calls: { run: [] },
      replay: '[["run"]]',
    });
    await expect(result).resolves.toMatchObject({ runs: 1 });
  });

  it('preserves the results of any program under any schedule', { tags: 'slow' }, async () => {
    const programs = fc.array(fc.tuple(fc.constantFrom(...Object.keys(STEPS)), fc.nat(5)));
    await fc.assert(
      fc.asyncProperty(programs, fc.nat(), async (program, seed) => {
        expect(await runWithSlow(program, options, seed)).toEqual(
          await interpret(createStore(), program),
        );
      }),
      { numRuns: 60 },
    );
  });
});
