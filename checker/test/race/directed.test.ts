import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { accessesOf, conflicts } from '../../src/race/engine/access.ts';
import { Arguments } from '../../src/race/search/directed/arguments.ts';
import { pathsOf, stepsOf } from '../../src/race/search/directed/paths.ts';
import { Planner } from '../../src/race/search/directed/planner.ts';
import type { PendingEvent } from '../../src/race/engine/pending-event.ts';
import type { Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { runExclusively } from '../../src/race/engine/install.ts';
import { methodAccess } from '../../src/race/engine/method-access.ts';
import { createRng, pick } from '../../src/race/engine/rng.ts';
import { Runner } from '../../src/race/runner.ts';
import { planWorkflow } from '../../src/race/engine/workflow.ts';
import { createStore, readSettings } from './store.ts';

const SEARCH = { seed: 1, runs: 12, keep: false } as const;

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe('the default search', () => {
  it('finds a race for the last place of a quota', { tags: 'slow' }, async () => {
    const object = (slow: Slow) => {
      const db = slow(createStore());
      return {
        async join() {
          await readSettings(db, 3);
          if (Number(await db.get('members')) >= 5) return 'full';
          await db.incr('members');
          return 'joined';
        },
      };
    };
    await expect(race({ ...SEARCH, object, calls: { join: [] } })).rejects.toThrow('"full"');
  });

  it(
    'finds a stale cache in long calls that also use an unknown method',
    { tags: 'slow' },
    async () => {
      const object = (slow: Slow) => {
        const [db, mailer] = [slow(createStore()), slow({ notify: async (_: string) => {} })];
        let cached: unknown;
        return {
          async role() {
            await readSettings(db, 20);
            return (cached ??= await db.get('role'));
          },
          async promote() {
            await db.put('role', 'admin');
            cached = undefined;
            await mailer.notify('promoted');
          },
        };
      };
      const result = race({ ...SEARCH, runs: 20, object, calls: { role: [], promote: [] } });
      await expect(result).rejects.toThrow('Expected "admin"');
    },
  );

  it(
    'finds a lost field within five runs, through a lookup that also writes',
    { tags: 'slow' },
    async () => {
      const object = (slow: Slow) => {
        const db = slow(createStore());
        return {
          set: async (id: string, field: string) =>
            db.put(`s:${id}`, { ...Object(await db.get(`s:${id}`)), [field]: 1 }),
          get: (id: string) => db.incr('s:reads').then(() => db.get(`s:${id}`)),
          role: (user: string) => db.get(`s:${user}`),
          version: () => db.get('version'),
        };
      };
      const [id, field, user] = [fc.constant('a'), fc.constantFrom('x', 'y'), fc.constant('ann')];
      const result = race({
        ...SEARCH,
        object,
        calls: { set: [id, field], get: [id], role: [user], version: [] },
      });
      await expect(result).rejects.toThrow(/not linearizable[^]*Found in run [1-5] /);
    },
  );

  it('passes an invariant that holds only after the final calls', async () => {
    const result = race({
      ...SEARCH,
      object(slow) {
        const db = slow(createStore());
        return { add: () => db.incr('n'), flush: () => db.put('n', 0), size: () => db.get('n') };
      },
      calls: { add: [] },
      then: { flush: [] },
      invariant: async (buffer) => (await buffer.size()) === 0,
    });
    await expect(result).resolves.toMatchObject({ runs: 12 });
  });

  it('injects a fault between two writes at the end of a long call', async () => {
    const result = race({
      ...SEARCH,
      clients: 1,
      object(slow) {
        const db = slow(createStore(), { fails: ['refused'] });
        return {
          async transfer() {
            await readSettings(db, 40);
            await db.incr('a', -1);
            await db.incr('b');
          },
          total: async () => Number(await db.get('a')) + Number(await db.get('b')),
        };
      },
      calls: { transfer: [] },
      invariant: async (bank) => (await bank.total()) === 0,
    });
    await expect(result).rejects.toThrow('invariant does not hold');
  });

  it('finds a race between requests that do not seem to conflict', { tags: 'slow' }, async () => {
    const object = (slow: Slow) => {
      let value = 0;
      const db = slow({ get: async () => value, load: async (next: number) => (value = next) });
      return { add: async () => db.load((await db.get()) + 1) };
    };
    await expect(race({ ...SEARCH, object, calls: { add: [] } })).rejects.toThrow(
      'not linearizable',
    );
  });
});

describe('the planned orders of a pair', { tags: 'slow' }, () => {
  type Statement = { id: number; key: string; isRead: boolean };

  function* merge(a: Statement[], b: Statement[], switches: number): Iterable<Statement[]> {
    yield [...a, ...b];
    for (let length = 1; switches > 0 && length < a.length; length++)
      for (const rest of merge(b, a.slice(length), switches - 1))
        yield [...a.slice(0, length), ...rest];
  }

  async function execute(db: ReturnType<typeof createStore>, order: Statement[], reads: unknown[]) {
    for (const { id, key, isRead } of order)
      reads[id] = await (isRead ? db.get(key) : db.put(key, id));
  }

  it.each([1, 2, 3])(
    'reach every outcome of up to %i preemptions in random programs',
    async (preemptions) => {
      const random = createRng(preemptions);
      let [store, reads] = [createStore(), [] as unknown[]];
      const reset = () => ([store, reads] = [createStore(), []]);
      const outcome = async () => String([reads, await Promise.all([...'xyz'].map(store.get))]);
      for (let count = 0; count < 8; count++) {
        const program = (from: number): Statement[] =>
          [0, 1, 2, 3, 4].map((at) => ({
            id: from + at,
            key: pick(random, [...'xyz']),
            isRead: random() < 0.5,
          }));
        const [a, b] = [program(1), program(6)];
        const missing = new Set<string>();
        for (const order of [...merge(a, b, preemptions), ...merge(b, a, preemptions)]) {
          reset();
          await execute(store, order, reads);
          missing.add(await outcome());
        }
        const runner = new Runner(
          {
            reset,
            object: (slow) => {
              const db = slow(store);
              return { a: () => execute(db, a, reads), b: () => execute(db, b, reads) };
            },
            calls: { a: [], b: [] },
            invariant: () => true,
          },
          () => 0,
        );
        const planner = new Planner({
          args: new Arguments(new Map()),
          clients: 2,
          preemptions,
          hasFaults: () => false,
          isCurrent: () => true,
          isRejection: () => false,
          async run(each, create) {
            const schedule = create(new Set());
            await runner.attempt(
              planWorkflow([], each, () => null),
              schedule,
            );
            missing.delete(await outcome());
            return { schedule, hasFailed: false };
          },
        });
        await runExclusively(async () => {
          const learn = async (method: string) =>
            pathsOf(
              stepsOf(
                await runner.executeSequence(
                  planWorkflow([], { setup: [[method]], clients: [] }, () => null),
                ),
              ),
              new Set(),
            );
          for (const path of await learn('a')) planner.addPath(path, await learn('b'));
          while (planner.hasWork) await planner.step();
        });
        expect(missing.size).toBe(planner.groups.length === 0 ? 1 : 0);
      }
    },
  );
});

describe('the coverage of a pass', () => {
  const test = {
    ...SEARCH,
    runs: 3,
    object(slow: Slow) {
      const db = slow(createStore());
      return {
        add: (key: string) => db.incr(`count:${key}`),
        count: (key: string) => db.get(`count:${key}`),
        admin: async () => ({ status: 403, body: await db.get('role') }),
      };
    },
    calls: { add: [fc.constantFrom('a', 'b')], count: [fc.constantFrom('a', 'b')], admin: [] },
  } as const;

  it('names the unfinished pairs, and the methods that never succeeded or wrote', async () => {
    vi.stubEnv('RACE_THOROUGH', '');
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const { coverage, unchecked } = await race(test);
    expect(coverage).toMatchObject({
      isFinished: false,
      finishedPairs: [],
      neverWrote: ['count', 'admin'],
    });
    expect(unchecked).toContainEqual({
      code: 'unfinished-pairs',
      message: expect.stringContaining('add + add, add + count'),
    });
    expect(write.mock.lastCall?.[0]).toMatch(
      /^race ".*": partial search.*\n {2}0 of 2 pairs finished.*; never succeeded: admin(;.*)?\n$/,
    );
  });

  it('is finished with `thorough` or RACE_THOROUGH', async () => {
    const { runs, coverage } = await race({ ...test, thorough: true });
    expect(coverage).toMatchObject({
      isFinished: true,
      finishedPairs: [
        ['add', 'add'],
        ['add', 'count'],
      ],
      unfinishedPairs: [],
    });
    vi.stubEnv('RACE_THOROUGH', '1');
    expect(await race(test)).toEqual({ runs, complete: false });
    expect((await race({ ...test, thorough: false })).runs).toBeLessThan(runs);
    vi.stubEnv('RACE_THOROUGH', 'always');
    await expect(race(test)).rejects.toThrow('RACE_THOROUGH must be 1 or 0');
  });

  it('has only the listed pairs with `exhaustive`', async () => {
    const { coverage } = await race({
      ...test,
      runs: 100,
      exhaustive: [[['add', 'a']], [['count', 'a']]],
    });
    expect(coverage?.finishedPairs).toEqual([['add', 'count']]);
    expect(coverage?.unfinishedPairs).toContainEqual(['add', 'add']);
  });

  it(
    'is not complete if the cases of `exhaustive: true` lack a pair of methods',
    { tags: 'slow' },
    async () => {
      const each = <T>(value: T) =>
        Object.fromEntries([...'abcdefghijklmnopqrstuvwx'].map((name) => [name, value]));
      const result = race({
        seed: 1,
        object: () => each(() => 1),
        calls: each([] as const),
        exhaustive: true,
        inMemory: true,
        constantResults: true,
      });
      await expect(result).resolves.toMatchObject({ complete: false });
    },
  );
});

describe('conflicts', () => {
  const request = ([method, ...args]: unknown[]) => ({
    turn: {
      kind: 'question',
      owner: 'A1',
      of: 'db',
      access: methodAccess(`db.${String(method)}`, args),
    } as PendingEvent,
  });

  it.each([
    [
      true,
      [
        ['get', 'x'],
        ['put', 'x', 1],
      ],
    ],
    [
      false,
      [
        ['get', 'x'],
        ['put', 'y', 1],
      ],
    ],
    [
      false,
      [
        ['append', 'log'],
        ['append', 'log'],
      ],
    ],
    [
      true,
      [
        ['get', 'x'],
        ['findOneAndUpdate', { id: 'x' }],
      ],
    ],
    [
      true,
      [
        ['query', 'select * from a'],
        ['query', 'update a set n = 1'],
        ['query', 'commit'],
      ],
    ],
    [
      false,
      [
        ['query', 'select * from a'],
        ['query', 'update b set n = 1'],
        ['query', 'commit'],
      ],
    ],
  ])('is %s for the first and last of %j', (expected, requests) => {
    const accesses = accessesOf(requests.map(request));
    expect(conflicts(accesses[0] ?? null, accesses.at(-1) ?? null)).toBe(expected);
  });
});
