import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Slow } from '../../src/race/index.ts';
import { RaceError, race, resultOf } from '../../src/race/index.ts';
import { createStore } from './store.ts';

const SEARCH = { seed: 1, runs: 60, keep: false } as const;

const shop = (isAtomic: boolean) => (slow: Slow) => {
  const db = slow(createStore({ sequence: 700 }), 'db');
  const move = (from: string, to: string) => (id: number) => db.cas(`order:${id}`, from, to);
  return {
    async create() {
      const id = await db.incr('sequence');
      await db.put(`order:${id}`, 'new');
      return { order: { id } };
    },
    cancel: move('new', 'canceled'),
    pay: move('new', 'paid'),
    ship: move('paid', 'shipped'),
    async refund({ id }: { id: number; reason?: string }) {
      if (isAtomic) return move('shipped', 'refunded')(id);
      if ((await db.get(`order:${id}`)) !== 'shipped') return false;
      await db.put(`order:${id}`, 'refunded');
      return true;
    },
  };
};

const id = resultOf('create', 'order.id');
const refund = [fc.record({ id, reason: fc.constantFrom('damaged in transit', 'late') })] as const;
const calls = { refund, ship: [id], cancel: [id], pay: [id], create: [] } as const;

async function replayOf(search: Promise<unknown>): Promise<string> {
  const error = await search.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(RaceError);
  return String((error as RaceError).replay);
}

const methodsIn = (replay: string) => replay.match(/(?<=\[")\w+/g);

describe('resultOf', () => {
  it.each([1, 2])(
    'finds, shrinks and replays a race after three dependent calls (seed %i)',
    { tags: 'slow' },
    async (seed) => {
      const replay = await replayOf(race({ ...SEARCH, seed, object: shop(false), calls }));
      expect(methodsIn(replay)).toEqual(['create', 'pay', 'ship', 'refund', 'refund']);
      expect(replay).not.toContain('damaged');
      await expect(race({ object: shop(false), calls, replay })).rejects.toThrow('pay(701)');
      await expect(race({ object: shop(true), calls, replay })).resolves.toMatchObject({ runs: 1 });
    },
  );

  it('passes a correct workflow in which every method succeeds', { tags: 'slow' }, async () => {
    const { coverage } = await race({ ...SEARCH, runs: 100, object: shop(true), calls });
    expect(coverage?.neverSucceeded).toEqual([]);
  });

  it('tells the results of two equal calls apart', async () => {
    const echo = (call: string) =>
      JSON.stringify([['next'], ['echo', { $result: 'next', path: '', call }]]);
    const result = race({
      object(slow) {
        const db = slow(createStore(), 'db');
        return { next: () => db.incr('n'), echo: async (n: number) => n };
      },
      calls: { next: [], echo: [resultOf('next')] },
      replay: `${echo('A1')} ${echo('B1')} @ A1 B1 B1:db.incr? A1:db.incr? A1:db.incr= B1:db.incr= A2 B2`,
    });
    expect((await result).evidence?.completed).toBe(4);
  });

  it(
    'skips a call whose producer had no result, and keeps the identity of a handle',
    { tags: 'slow' },
    async () => {
      const received = new Set<boolean>();
      await race({
        ...SEARCH,
        object(slow) {
          const [db, ticket] = [slow(createStore()), {}];
          return {
            hold: async () => ((await db.cas('seat', 0, 1)) ? ticket : null),
            async cancel(held: object) {
              received.add(held === ticket);
              return db.cas('seat', 1, 0);
            },
          };
        },
        calls: { hold: [], cancel: [resultOf('hold')] },
      });
      expect([...received]).toEqual([true]);
    },
  );

  it('gives `invariant` and `model` the values of the references', async () => {
    const seen = new Set<unknown>();
    await race({
      ...SEARCH,
      object: shop(true),
      setup: [['create']],
      calls: { pay: [id] },
      model: { name: 'any', init: () => 0, step: () => 0 },
      input: (call) => seen.add(`model ${call.join()}`).size,
      invariant: (_, made) => made.slice(1).forEach(({ args }) => seen.add(args[0])),
    });
    expect(seen).toEqual(new Set(['model create', 'model pay,701', 701]));
  });

  it('is inconclusive if the path never has a value', async () => {
    const pay = [resultOf('create', 'id')] as const;
    // @ts-expect-error the result of create has no such field
    const result = race({ ...SEARCH, object: shop(true), calls: { create: [], pay } });
    await expect(result).rejects.toThrow('pay is always skipped, because <create.id> has no value');
  });

  it('rejects a producer that is never called, and a transformation', async () => {
    await expect(race({ ...SEARCH, object: shop(true), calls: { pay: [id] } })).rejects.toThrow(
      'List the method in `calls` or `setup`',
    );
    expect(() => id.map(String)).toThrow('cannot be transformed');
  });
});

describe('setup', () => {
  const setup = [['create'], ['pay', id], ['ship', id]] as const;

  it('precedes every run, and stays out of the replay string', { tags: 'slow' }, async () => {
    const test = { object: shop(false), calls: { refund } };
    const replay = await replayOf(race({ ...SEARCH, ...test, setup }));
    expect(methodsIn(replay)).toEqual(['refund', 'refund']);
    await expect(race({ ...test, setup, replay })).rejects.toThrow('not linearizable');
    await expect(race({ ...test, replay })).rejects.toThrow('that call to create is missing');
    await expect(race({ ...test, setup, exhaustive: true, seed: 1, keep: false })).rejects.toThrow(
      'not linearizable',
    );
  });

  it.each([
    [() => null, 'must be a list of calls'],
    [[['pay', fc.nat()]], 'passes an arbitrary to pay'],
    [[['pay', id]], 'that call to create is missing'],
    [[['open']], 'has no method open'],
    [[['refund']], 'the call to refund in `setup` fails: TypeError'],
    [[['create'], ['pay', resultOf('create', 'id')]], '<create.id> has no value'],
  ])('rejects invalid calls (%#)', async (invalid, message) => {
    await expect(
      race({ ...SEARCH, object: shop(true), calls, setup: invalid as never }),
    ).rejects.toThrow(message);
  });
});
