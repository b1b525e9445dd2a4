/** Tests the verdicts that depend on the keys, scripts and clock of Redis. */

// @module-tag sampled

import { randomUUID } from 'node:crypto';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { SAMPLES } from '../../../src/race/runner.ts';
import { runs } from '../../../../test/support/runs.ts';
import { PASSED, sleep } from './search.ts';
import { startRedis } from '../../../../test/support/database-servers.ts';
import type { Options } from './verdicts.ts';
import {
  ONE_CALL,
  TWO_CALLS,
  WRONG_DATA,
  allTrue,
  raceOn,
  search,
  useService,
  withSharedContext,
} from './verdicts.ts';

describe.skipIf(missing('redis'))('verdicts with Redis', () => {
  let redis: Redis;
  beforeAll(async () => {
    const server = await startRedis();
    redis = new Redis(server.url);
    useService({ services: [server.url], reset: () => redis.flushdb() });
    return () => (redis.disconnect(), server.stop());
  });

  it(
    'compares the keys that the calls wrote, next to keys with generated names',
    { tags: 'search' },
    async () => {
      const log = async (n: number) => {
        await redis.hset(`event:${await redis.incr('events')}`, { n, at: Date.now() });
        await redis.set(`session:${randomUUID()}`, JSON.stringify({ n, token: randomUUID() }));
      };
      const op = async (n: number) =>
        log(n).then(async () => redis.set('user:7', Number(await redis.get('user:7')) + 1));
      expect(await search(op)).toMatch(/`user:7\.value` is \d, expected \d/);
      expect(await search(log, { compareData: true })).toBe(PASSED);
    },
  );

  it('takes no snapshots for the samples of a wrong result', async () => {
    const op = async () => (await redis.exists('n')) || redis.set('n', 1);
    await redis.config('RESETSTAT');
    expect(await search(op, { replay: `${TWO_CALLS} @ A1 B1 A1:redis.exists=` })).toMatch(
      /^not linearizable/,
    );
    const stats = await redis.info('commandstats');
    const countOf = (name: string) => Number(new RegExp(`_${name}:calls=(\\d+)`).exec(stats)?.[1]);
    expect(countOf('flushdb')).toBeGreaterThan(2 * SAMPLES);
    // Only a snapshot sends GET.
    expect(countOf('get')).toBeLessThan(SAMPLES);
  });

  it(
    'asks about a counter of attempts, but fails a retry that loses its update',
    { tags: 'search' },
    async () => {
      const op = (rereads: boolean) => async () => {
        const swap =
          "if (redis.call('get', KEYS[1]) or '0') == ARGV[1] then return redis.call('incr', KEYS[1]) end";
        for (let n: number | undefined; ;) {
          await redis.incr('attempts');
          if (n !== undefined && !rereads) return void (await redis.set('n', n + 1));
          n = Number(await redis.get('n'));
          if (await redis.eval(swap, 1, 'n', n)) return;
        }
      };
      expect(await search(op(true))).toMatch(/^race: inconclusive.*`ignore: \['attempts']`/);
      expect(await search(op(true), { ignore: ['attempts'] })).toBe(PASSED);
      expect(await search(op(true), { compareData: true })).toContain('`attempts.value` is');
      expect(await search(op(false))).toContain('`n.value` is');
    },
  );

  it(
    'asks about a key that an overlapping call with varying results also writes',
    { tags: 'search' },
    async () => {
      const op = async () => void (await redis.multi().incr('n').del('seen').exec());
      const read = async () => {
        const n = await redis.get('n');
        await redis.set('seen', String(n));
        return n;
      };
      expect(
        await search(op, {
          object: () => ({ op, read }),
          calls: { op: [fc.constant(1)], read: [] },
          runs: 60,
        }),
      ).toMatch(/^race: inconclusive.*`compareData: true`.*`ignore: \['seen']`/);
    },
  );

  it(
    'finds a hidden lost update among many methods that read the same key',
    { tags: 'search' },
    async () => {
      const names = Array.from({ length: runs(16, 4) }, (_, index) => `has${index}`);
      const forEach = <T>(value: T) => Object.fromEntries(names.map((name) => [name, value]));
      const op = async () => redis.set('n', Number(await redis.get('n')) + 1);
      const read = async () => (await redis.exists('n'), redis.incr('reads'));
      const calls: Options['calls'] = { op: [fc.constant(1)], ...forEach([]) };
      expect(
        await search(op, {
          object: () => ({ op, read, ...forEach(read) }),
          calls,
          runs: runs(100, 30),
        }),
      ).toMatch(WRONG_DATA);
    },
  );

  it('names the script cache if a failure occurs only while a script is unknown', async () => {
    const digest = String(await redis.script('LOAD', 'return 1'));
    const op = () =>
      redis.evalsha(digest, 0).then(
        () => true,
        () => redis.eval('return 1', 0),
      );
    const reset = () => redis.script('FLUSH');
    await reset();
    expect(await search(op, allTrue)).toMatch(
      /^race: inconclusive[^]*`reset` must run SCRIPT FLUSH/,
    );
    expect(await search(op, { ...allTrue, reset })).toMatch(/^the invariant does not hold/);
  });

  it('renames IDs from a counter that has gaps only under concurrency', async () => {
    const op = async (n: number) => {
      if ((await redis.exists(`id:${n}`)) === 0)
        await redis.setnx(`id:${n}`, await redis.incr('ids'));
      return { id: Number(await redis.get(`id:${n}`)) };
    };
    expect(await search(op)).toBe(PASSED);
  });

  it('renames an ID that is requested in the context of another call', async () => {
    const op = withSharedContext(async (send) => {
      const ticket = await send(() => redis.incr('tickets'));
      await redis.sadd('open', ticket);
      await sleep(ticket === 1 ? 20 : 0);
      return { ticket, position: await redis.incrby('position', 100) };
    });
    expect(await search(op, { replay: `${TWO_CALLS} @ A1 B1` })).toBe(PASSED);
  });

  it('waits for the expiry of a key that `reset` wrote', async () => {
    const results = new Set<unknown>();
    const op = () => sleep(3_600_000).then(async () => void results.add(await redis.get('lease')));
    await raceOn(op, { reset: () => redis.set('lease', 1, 'PX', 150), replay: ONE_CALL });
    expect([...results]).toEqual([null]);
  });

  it(
    'plans a lost update although the calls share one connection',
    { tags: 'search' },
    async () => {
      const op = async () => {
        const n = Number(await redis.get('n')) + 1;
        await redis.set('n', n);
        return n;
      };
      expect(await search(op)).toMatch(/Found in run [1-5] of/);
    },
  );

  it('waits for an absolute expiry time', async () => {
    const results = new Set<unknown>();
    const op = async () => {
      await sleep(300).then(() => redis.set('lease', 1, 'PXAT', Date.now() + 50));
      results.add(await sleep(200).then(() => redis.get('lease')));
    };
    await raceOn(op, { replay: ONE_CALL });
    expect([...results]).toEqual([null]);
  });

  it('waits for a clock that a cached script reads', async () => {
    const script = "local t = redis.call('time') return t[1] * 1000 + math.floor(t[2] / 1000)";
    const digest = String(await redis.script('LOAD', script));
    const now = async () => Number(await redis.evalsha(digest, 0));
    const spans: number[] = [];
    await raceOn(async () => void spans.push(-(await now()) + (await sleep(150).then(now))), {
      replay: ONE_CALL,
    });
    expect(Math.min(...spans)).toBeGreaterThan(145);
  });
});
