/** Tests that results with private state cause neither missed races nor false positives. */

import { describe, expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import { Counter, SHORT_SEARCH, racyIncrement } from './counter.ts';

class PrivateRow {
  #count: number;
  constructor(count = 0) {
    this.#count = count;
  }
  get count(): number {
    return this.#count;
  }
  get successor(): PrivateRow {
    return new PrivateRow(this.#count + 1);
  }
  get error(): never {
    throw new Error('there is no error');
  }
  increment(): number {
    return ++this.#count;
  }
}

class AsyncRow {
  count = 0;
  async increment(): Promise<number> {
    return ++this.count;
  }
}

const raceReturning = (wrap: (count: number) => unknown, isRacy = false): Promise<unknown> =>
  race({
    ...SHORT_SEARCH,
    object: (slow) => {
      const store = slow(new Counter());
      return { op: async () => wrap(await (isRacy ? racyIncrement(store) : store.increment())) };
    },
  });

describe('the comparison of results', () => {
  it.each<[string, (count: number) => unknown]>([
    ['getters', (count) => new PrivateRow(count)],
    ['nested getters', (count) => ({ rows: [new PrivateRow(count)] })],
    ['toString', (count) => new URLSearchParams(`count=${count}`)],
  ])('compares private state that is exposed through %s', { tags: 'slow' }, async (_, wrap) => {
    await expect(raceReturning(wrap, true)).rejects.toThrow(/^not linearizable/);
    await expect(raceReturning(wrap)).resolves.toMatchObject({ runs: 30 });
  });

  it.each<[string, () => unknown]>([
    ['function', () => ({ release: () => true })],
    ['symbol', () => Symbol('token')],
  ])('reports that a result containing a newly created %s cannot be compared', async (_, wrap) => {
    await expect(raceReturning(wrap)).rejects.toThrow('results of op cannot be compared');
  });

  it('a search is inconclusive if a call returns an iterator', async () => {
    await expect(raceReturning((count) => [count].values())).rejects.toThrow(
      'inconclusive: op returns an iterator',
    );
  });

  it('does not compare the result of a chainable method that returns `this`', async () => {
    class Chain extends PrivateRow {
      op(): this {
        this.increment();
        return this;
      }
      read(): number {
        return this.count;
      }
    }
    const result = race({
      ...SHORT_SEARCH,
      object: () => new Chain(),
      then: { read: [] },
      inMemory: true,
    });
    await expect(result).resolves.toMatchObject({ runs: 30 });
  });

  it('is undecided when no call returns data', async () => {
    await expect(raceReturning(() => undefined)).rejects.toThrow('the results never varied');
  });
});

describe.each(Object.entries({ PrivateRow, AsyncRow }))(
  'a store that returns the same %s instance to every client',
  { tags: 'slow' },
  (_, Row) => {
    const raceWith = (clients: number): Promise<unknown> =>
      race({
        ...SHORT_SEARCH,
        clients,
        object: (slow) => {
          let stored = new Row();
          const store = slow({
            load: async () => stored,
            save: async (row: typeof stored) => void (stored = row),
          });
          return {
            async op() {
              const row = await store.load();
              const count = await row.increment();
              await store.save(row);
              return count;
            },
          };
        },
      });

    it('race() is inconclusive if three clients modify that instance, but passes with one client', async () => {
      await expect(raceWith(3)).rejects.toThrow('share the instance that they pass to db.save');
      await expect(raceWith(1)).resolves.toMatchObject({ runs: 30 });
    });
  },
);
