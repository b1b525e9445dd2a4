/** Tests which states and orders the search with services reaches. */

// @module-tag own-process

import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { race } from '../../../src/race/index.ts';
import type { CheckedRun } from '../../../src/race/oracle/check-run.ts';
import { Examiner } from '../../../src/race/outcome/examiner.ts';
import { Runner } from '../../../src/race/runner.ts';
import { Planner } from '../../../src/race/search/directed/planner.ts';
import { Flows } from '../../../src/race/search/flows/flows.ts';
import { useFewSamples } from './few-samples.ts';
import { SEARCH } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startRedis } from '../../../../test/support/database-servers.ts';

useFewSamples();

describe.skipIf(missing('redis'))('the search with services', () => {
  let server: TestServer;
  let redis: Redis;
  let second: Redis;
  const options = () => ({
    ...SEARCH,
    clients: 2,
    services: [server.url],
    reset: () => redis.flushdb(),
    compareData: false,
    invariant: () => true,
  });

  beforeAll(async () => {
    server = await startRedis();
    [redis, second] = [new Redis(server.url), new Redis(server.url)];
    await Promise.all([redis.ping(), second.ping()]);
  });
  afterEach(() => void vi.restoreAllMocks());
  afterAll(() => {
    for (const client of [redis, second]) client.disconnect();
    return server.stop();
  });

  it(
    'races two calls from a state that four other calls have built, without the plan',
    { tags: 'search' },
    async () => {
      vi.spyOn(Planner.prototype, 'addPath').mockReturnValue();
      let isReached = false;
      const advance = (from: string | null, to: string) => async (id: string) => {
        if ((await redis.get(`order:${id}`)) !== from) return false;
        const replaced = await redis.getset(`order:${id}`, to);
        isReached ||= [String(replaced), to].sort().join() === 'kept,returned';
        return true;
      };
      const id = [fc.constantFrom('a', 'b')] as const;
      const result = race({
        ...options(),
        runs: 150,
        reset: () => (isReached ? Promise.reject(new Error('reached')) : redis.flushdb()),
        object: () => ({
          keep: advance('shipped', 'kept'),
          pay: advance('open', 'paid'),
          ship: advance('packed', 'shipped'),
          sendBack: advance('shipped', 'returned'),
          open: advance(null, 'open'),
          pack: advance('paid', 'packed'),
        }),
        calls: { keep: id, pay: id, ship: id, sendBack: id, open: id, pack: id },
      });
      await expect(result).rejects.toThrow('reached');
    },
  );

  it('lets a third client repeat a paused read, without the plan or blind runs', async () => {
    vi.spyOn(Planner.prototype, 'addPath').mockReturnValue();
    const attempts = vi.spyOn(Runner.prototype, 'attemptFully');
    await race({
      ...options(),
      clients: 3,
      object: () => ({ read: () => redis.get('n'), add: () => second.incr('n') }),
      calls: { read: [], add: [] },
    });
    const runs = await Promise.all(attempts.mock.results.slice(0, 8).map(({ value }) => value));
    const orders = runs.map(({ run }: CheckedRun) => run.trace.map(({ turn }) => turn.name).join());
    expect(orders).toContainEqual(
      expect.stringMatching(/A1:redis.get\?,B1,B1:redis.incr\?,B1:redis.incr=,C1,.*A1:redis.get=/),
    );
  });

  it.each([
    ['adds a reader to writers with constant results', undefined, true],
    ['omits that reader with `compareData: true`', true, false],
  ])('%s', async (_, compareData, expected) => {
    const attempts = vi.spyOn(Runner.prototype, 'attemptFully');
    await race({
      ...options(),
      invariant: undefined as never,
      compareData: compareData as never,
      object: () => ({
        add: async () => void (await redis.get('n'), await redis.incr('n')),
        read: () => redis.get('n'),
      }),
      calls: { add: [], read: [] },
    });
    const cases = attempts.mock.calls.map(([{ calls }]) =>
      calls.flatMap(({ id, call }) => (/^[AB]/.test(id) ? id + call[0] : [])).join(),
    );
    expect(!cases.includes('A1add,B1add')).toBe(expected);
  });

  it('announces a failure once if its shrinking makes the test late', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    vi.spyOn(Examiner.prototype, 'elapsedMs', 'get').mockReturnValue(3000).mockReturnValueOnce(0);
    const add = async () => {
      const n = Number(await redis.get('n')) + 1;
      return redis.set('n', n).then(() => n);
    };
    const { invariant: _, ...withResults } = options();
    await expect(
      race({ ...withResults, object: () => ({ add }), calls: { add: [] } }),
    ).rejects.toThrow('not linearizable');
    const lines = write.mock.calls.filter(([text]) => /checking a possible/.test(String(text)));
    expect(lines).toHaveLength(1);
  });

  it('names the methods that never wrote or succeeded in its summary', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    await race({
      ...options(),
      object: () => ({
        list: () => redis.set('owner', 'ann'),
        buy: () => redis.get('owner').then(() => 'forbidden'),
        ban: () => redis.get('owner').then(() => false),
      }),
      calls: { list: [], buy: [], ban: [] },
    });
    expect(write.mock.lastCall?.[0]).toMatch(/; never succeeded: ban; never wrote: buy[;\n]/);
  });

  it('stops walking when no new path appears, and has no remark on single requests', async () => {
    const step = vi.spyOn(Flows.prototype, 'step');
    const object = () => ({ add: () => redis.incr('n') });
    const { coverage, unchecked } = await race({
      ...options(),
      runs: 20,
      object,
      calls: { add: [] },
    });
    expect(step.mock.calls.length).toBeLessThan(12);
    expect(coverage?.isFinished).toBe(true);
    expect(unchecked?.map(({ code }) => code)).not.toContain('shared-connection');
  });

  it('starts a call at each request of another call on the same connection', async () => {
    const starts = new Set<number>();
    let position = 0;
    await race({
      ...options(),
      thorough: true,
      object: () => ({
        async write() {
          for (position = 1; position < 8; position++) await redis.get(`setting:${position}`);
          await redis.set('n', 1);
        },
        async read() {
          starts.add(position);
          await redis.get('session');
          return redis.get('n');
        },
      }),
      calls: { write: [], read: [] },
    });
    expect([...starts]).toEqual(expect.arrayContaining([1, 2, 3, 4, 5, 6, 7, 8]));
  });

  it.each([
    ['names `instances` if the calls share a connection', true],
    ['does not name `instances` if each has its own connection', false],
  ])('%s', async (_, isShared) => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const { unchecked = [] } = await race({
      ...options(),
      instances: 2,
      object({ instance }) {
        const client = isShared || instance === 0 ? redis : second;
        return { vote: () => client.get('votes').then(() => client.incr('votes')) };
      },
      calls: { vote: [] },
    });
    expect(unchecked.some(({ code }) => code === 'shared-connection')).toBe(isShared);
    expect(String(write.mock.lastCall?.[0]).includes('need `instances`')).toBe(isShared);
  });
});
