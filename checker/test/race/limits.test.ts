/** Tests that long runs get the right verdict, and that a limit which is reached shows in the result. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { RaceError, Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { messageOf } from './message-of.ts';

const SEARCH = { seed: 1, runs: 30, keep: false } as const;
const TWO_ADDS = [[['add']], [['add']]] as const;

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

function createStore(slow: Slow) {
  let count = 0;
  const db = slow({
    get: async () => count,
    put: async (value: number) => (count = value),
    add: async () => ++count,
    log: async () => {},
  });
  const log = async (lines: number) => {
    for (let line = 0; line < lines; line++) await db.log();
  };
  return { db, log, addUnsafely: async () => db.put((await db.get()) + 1) };
}

describe('the step limits of race', () => {
  it(
    'explores as many interleavings after a long setup as without one',
    { tags: 'slow' },
    async () => {
      const search = (lines: number) =>
        race({
          async object(slow: Slow) {
            const { db, log } = createStore(slow);
            await log(lines);
            return { add: () => db.add() };
          },
          calls: { add: [] },
          exhaustive: TWO_ADDS,
        });
      expect(await search(300)).toEqual(await search(0));
    },
  );

  it(
    'finds and replays a race that needs a reordering after step 150',
    { tags: 'slow' },
    async () => {
      const object = (slow: Slow) => {
        const { db, log } = createStore(slow);
        return { add: () => log(100).then(() => Promise.all([db.put(1), db.get()])) };
      };
      const test = { object, calls: { add: [] } } as const;
      const error: RaceError = await race({ ...SEARCH, ...test, clients: 1 }).catch((e) => e);
      expect(error.message).toMatch(/^not linearizable/);
      expect(await messageOf(race({ ...test, replay: String(error.replay) }))).toMatch(/^not lin/);
    },
  );

  it('replays a string of version 0.3 that relies on the order after step 150', async () => {
    const object = async (slow: Slow) => {
      const { log, addUnsafely } = createStore(slow);
      await log(75);
      return { add: addUnsafely };
    };
    const search = race({ object, calls: { add: [] }, replay: '[["add"]] [["add"]]' });
    expect(await messageOf(search)).toContain('Expected 2, but got 1');
  });

  it.each([
    [true, /^nothing was found/],
    [false, /^not linearizable/],
  ])('checks calls of 600 steps (atomic: %s)', { tags: 'slow' }, async (isAtomic, verdict) => {
    const object = (slow: Slow) => {
      const { db, addUnsafely } = createStore(slow);
      return {
        async add() {
          const count = await (isAtomic ? db.add() : addUnsafely());
          for (let tick = 0; tick < 600; tick++) await sleep(1);
          return count;
        },
      };
    };
    const replay = '[["add"]] [["add"]] @ A1 B1 A1:db.put?';
    const search = race({ object, calls: { add: [] }, replay });
    expect(await messageOf(search)).toMatch(verdict);
  });

  it.each([false, true])(
    'waits for long background work (interval: %s)',
    { tags: 'slow' },
    async (hasInterval) => {
      const { limits } = await race({
        ...SEARCH,
        runs: 3,
        object(slow) {
          const { db, log } = createStore(slow);
          if (hasInterval) setInterval(() => {}, 1_000);
          return { add: () => void log(120).then(() => db.add()), get: () => db.get() };
        },
        calls: { add: [] },
        invariant: async (store, calls) => (await store.get()) === calls.length,
      });
      expect(limits?.some((limit) => limit.startsWith('background work'))).toBe(hasInterval);
    },
  );

  it(
    'does not call an exhaustive search complete if a retry loop was cut short',
    { tags: 'slow' },
    async () => {
      const object = (slow: Slow) => {
        const { db, log } = createStore(slow);
        return {
          async add() {
            let count = 0;
            await log(70);
            void db.add().then((value) => (count = value));
            for (;;) if (await sleep(1).then(() => count > 0)) return count;
          },
        };
      };
      const result = await race({ object, calls: { add: [] }, exhaustive: [[['add']]] });
      expect([result.complete, result.limits]).toEqual([
        false,
        ['the late steps of long runs were not reordered'],
      ]);
    },
  );
});

it('suspends fake timers during a race, and restores them', { tags: 'slow' }, async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'queueMicrotask'] });
  onTestFinished(() => void vi.useRealTimers());
  const fakes = [setTimeout, queueMicrotask];
  const object = (slow: Slow) => {
    const { db } = createStore(slow);
    return { add: () => new Promise<void>((done) => queueMicrotask(done)).then(() => db.add()) };
  };
  await race({ ...SEARCH, object, reset: () => sleep(1), calls: { add: [] } });
  expect([setTimeout, queueMicrotask]).toEqual(fakes);
});
