import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CaseGenerator } from '../../src/race/search/generate.ts';
import type { Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { Counter, SHORT_SEARCH, racyIncrement } from './counter.ts';

class Row {
  count = 0;
}

class Entity extends Row {
  isEmpty(): boolean {
    return this.count === 0;
  }
}

describe('race', () => {
  it.each([Row, Entity])('finds a lost update on a stored instance of %o', async (Type) => {
    const object = (slow: Slow) => {
      let stored = new Type();
      const table = slow({
        find: async () => stored,
        save: async (row: Row) => void (stored = row),
      });
      return {
        async op() {
          const row = await table.find();
          const count = ++row.count;
          await table.save(row);
          return count;
        },
      };
    };
    await expect(race({ ...SHORT_SEARCH, object })).rejects.toThrow('not linearizable');
  });

  it('reports no race if runs share a store that the `object` factory resets', async () => {
    const shared = new Counter();
    const object = (slow: Slow) => {
      shared.value = 0;
      const store = slow(shared);
      return { op: () => store.increment() };
    };
    await expect(race({ ...SHORT_SEARCH, object })).resolves.toMatchObject({ runs: 30 });
  });

  it.each([false, true])(
    'finds a race when the whole object is wrapped in slow() (real: %s)',
    { tags: 'slow' },
    async (real) => {
      const object = (slow: Slow) => {
        const store = new Counter();
        return slow({ op: () => racyIncrement(store) }, { real });
      };
      await expect(race({ ...SHORT_SEARCH, runs: 200, object })).rejects.toThrow(
        'not linearizable',
      );
    },
  );

  it('reuses the keys from `exhaustive` in the final `then` calls', { tags: 'slow' }, async () => {
    const object = (slow: Slow) => {
      const store = slow(new Counter());
      return {
        add: async (_key: string) => void (await racyIncrement(store)),
        get: async (key: string) => (key === 'visits' ? store.get() : 0),
      };
    };
    const add = ['add', 'visits'] as const;
    const result = race({
      object,
      calls: { add: [fc.string()] },
      then: { get: [fc.string()] },
      exhaustive: [[add], [add]],
      keep: false,
    });
    await expect(result).rejects.toThrow('get("visits") returns 1');
  });

  it(
    'finds a stale read when a single method handles both read and write commands',
    { tags: 'slow' },
    async () => {
      const key = fc.string({ minLength: 6 });
      const command = fc.oneof(fc.record({ key }), fc.record({ key, value: fc.nat() }));
      const object = (slow: Slow) => {
        const rows = new Map<string, number>();
        const cache = new Map<string, number>();
        const read = slow(async (id: string) => rows.get(id) ?? -1);
        return {
          async op({ key: id, value }: { key: string; value?: number }) {
            if (value !== undefined) {
              rows.set(id, value);
              return void cache.delete(id);
            }
            if (!cache.has(id)) cache.set(id, await read(id));
            return cache.get(id);
          },
        };
      };
      const result = race({ ...SHORT_SEARCH, object, calls: { op: [command] }, runs: 300 });
      await expect(result).rejects.toThrow('not linearizable');
    },
  );

  it('treats equal results from different VM contexts as equal', async () => {
    const foreign: unknown = runInNewContext('({ list: [{}], date: new Date(0), map: new Map() })');
    const result = race({
      ...SHORT_SEARCH,
      object: (slow) => slow({ op: async () => foreign }),
      reference: () => ({ op: () => ({ list: [{}], date: new Date(0), map: new Map() }) }),
    });
    await expect(result).resolves.toMatchObject({ runs: 30 });
  });

  it('varies the number of clients between cases', async () => {
    const plans = await new CaseGenerator({ op: [] }, {}).generate(
      { clients: 4, callsPerClient: 1 },
      1,
      50,
    );
    expect(new Set(plans.map(({ calls }) => calls.length))).toEqual(new Set([2, 3, 4]));
  });

  it('reproduces a failure even if an event in its replay string has been renamed', async () => {
    const object = (slow: Slow) => {
      const store = slow(new Counter(), 'renamed');
      return { op: () => racyIncrement(store) };
    };
    const replay = '[["op"]] [["op"]] @ A1:db.set?';
    await expect(race({ object, calls: { op: [] }, replay })).rejects.toThrow('not linearizable');
  });
});
