/** Tests the scheduling of Redis commands with ioredis and node-redis. */

// @module-tag sampled

import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH, bothRead, directed, faultAt, key, sleep, unwrapped } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startRedis } from '../../../../test/support/database-servers.ts';

type Service = { op(id: string): unknown };

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

const OVERLAP = directed('[["op","a"]] [["op","a"]] @ A1 B1');

useFewSamples();

describe.skipIf(missing('redis'))('race with Redis', () => {
  let server: TestServer;
  let redis: Redis;
  const connections: Redis[] = [];
  const idle: Redis[] = [];
  const connect = () =>
    connections[connections.push(new Redis(`${server.url}/2`).on('error', () => {})) - 1] as Redis;
  const reset = () => redis.del('a', 'b', 'lock:a', 'lock:b');
  const search = (op: Service['op'], options: Partial<RaceOptions<Service>> = {}) =>
    messageOf(
      race({
        ...SEARCH,
        clients: runs(3, 2),
        services: [server.url],
        reset,
        object: () => ({ op }),
        calls: { op: [key] },
        ...options,
      }),
    );

  async function withOwnConnection<T>(work: (connection: Redis) => Promise<T>) {
    const connection = idle.pop() ?? connect();
    return work(connection).finally(() => idle.push(connection));
  }

  async function increment(id: string) {
    const count = Number(await redis.get(id)) + 1;
    await redis.set(id, count);
    return count;
  }

  const incrementWithLock =
    (ttlMs: number, work = increment) =>
    async (id: string) => {
      const token = randomUUID();
      while ((await redis.set(`lock:${id}`, token, 'PX', ttlMs, 'NX')) === null) await sleep(20);
      const count = await work(id);
      await redis.eval(RELEASE, 1, `lock:${id}`, token);
      return count;
    };

  beforeAll(async () => {
    server = await startRedis();
    redis = connect();
  });
  afterAll(() => {
    for (const connection of connections) connection.disconnect();
    return server.stop();
  });

  it('finds a lost update with ioredis, and passes INCR, MULTI, Lua and a pipeline', async () => {
    expect(await search(increment)).toMatch(/Expected 2, but got 1[^]*GET a[^]*⇒ nil[^]*SET a 1/);
    expect(await search((id) => redis.multi().incr(id).get(id).exec())).toBe(PASSED);
    expect(
      await search((id) => redis.eval("return redis.call('incr', KEYS[1])", 1, id), OVERLAP),
    ).toBe(PASSED);
    expect(await search((id) => redis.pipeline().incr(id).expire(id, 60).exec(), OVERLAP)).toBe(
      PASSED,
    );
  });

  it.each([2, 3] as const)(
    'finds a lost update with node-redis and RESP%d, and passes MULTI',
    async (RESP) => {
      const client = await createClient({ url: server.url, database: 2, RESP }).connect();
      const op = async (id: string) => {
        const count = Number(await client.get(id)) + 1;
        await client.set(id, count);
        return count;
      };
      expect(await search(op, bothRead())).toMatch(
        /Expected 2, but got 1[^]*at \S*redis\.realtime\.test\.ts:\d+/,
      );
      expect(
        await search((id) => client.multi().hIncrBy(id, 'n', 1).hGetAll(id).exec(), OVERLAP),
      ).toBe(PASSED);
      await client.close();
    },
  );

  it('finds that a pipeline is not atomic', async () => {
    expect(
      await search((id) => withOwnConnection((own) => own.pipeline().incr(id).get(id).exec())),
    ).toMatch(/^not linearizable/);
  });

  it('finds WATCH on a shared connection, and passes it on separate ones', async () => {
    const update = async (connection: Redis, id: string): Promise<number> => {
      await connection.watch(id);
      const count = Number(await connection.get(id)) + 1;
      return (await connection.multi().set(id, count, 'EX', 60).exec()) === null
        ? update(connection, id)
        : count;
    };
    expect(await search((id) => update(redis, id))).toContain('MULTI; SET a 1 EX 60; EXEC');
    expect(await search((id) => withOwnConnection((own) => update(own, id)), bothRead())).toBe(
      PASSED,
    );
  });

  it('expires a lock in virtual time, and leaves other keys alone', async () => {
    await redis.set('session', 'kept', 'PX', 100_000_000);
    const slowly = async (id: string) => {
      const count = Number(await redis.get(id)) + 1;
      await redis.pttl('session').then(() => sleep(200_000));
      return redis.set(id, count).then(() => count);
    };
    const op = async (id: string) => {
      while ((await redis.set(`lock:${id}`, 'held', 'EX', 150, 'NX')) === null) await sleep(60_000);
      return slowly(id).finally(() => redis.del(`lock:${id}`));
    };
    expect(await search(op, OVERLAP)).toMatch(/^not linearizable[^]*\(lock:a has expired\)/);
    expect(await redis.pttl('session')).toBeGreaterThan(99_800_000);
    expect(await redis.pttl('session')).toBeLessThanOrEqual(100_000_000);
  });

  it(
    'lets a long lock expire only if `lateMs` allows long delays',
    { tags: 'search' },
    async () => {
      expect(await search(incrementWithLock(10_000))).toBe(PASSED);
      expect(await search(incrementWithLock(250), { lateMs: 3_000, seed: 1, runs: 300 })).toContain(
        'has expired',
      );
    },
  );

  it('leaves keys with their true expiry after a run', async () => {
    expect(
      await search((id) => redis.multi().incr(id).pexpire(id, 50_000).exec(), {
        calls: { op: [key.map(() => 'a')] },
        ...OVERLAP,
      }),
    ).toBe(PASSED);
    expect(await redis.pttl('a')).toBeGreaterThan(0);
    expect(await redis.pttl('a')).toBeLessThanOrEqual(50_000);
  });

  it.each([0, 3_600])('schedules BLPOP with a timeout of %d seconds', async (seconds) => {
    const queue = {
      put: (id: string) => redis.rpush('a', id).then(() => 'added'),
      take: () => withOwnConnection((own) => own.blpop('a', seconds)),
    };
    const result = await race({
      ...SEARCH,
      services: [server.url],
      reset,
      object: () => queue,
      calls: { put: [key], take: [] },
    });
    expect(result.evidence?.completedByType['take']).toBeGreaterThan(5);
  });

  it('ends a BLPOP on an empty list after its timeout in virtual time', async () => {
    const waitsMs: number[] = [];
    const take = async (id: string) => {
      const startMs = Date.now();
      await withOwnConnection((own) => own.blpop(id, 5));
      waitsMs.push(Date.now() - startMs);
    };
    await search(take, { runs: 3 });
    expect(Math.round(Math.min(...waitsMs) / 1000)).toBe(5);
  });

  it('delivers published messages', async () => {
    const subscriber = connect();
    const waiters = new Map<string, (id: string) => void>();
    subscriber.on('message', (_, token) => waiters.get(token)?.(token));
    const op = async (id: string) => {
      const token = randomUUID();
      await subscriber.subscribe('events', 'other');
      await Promise.all([
        new Promise((resolve) => waiters.set(token, resolve)),
        redis.publish('events', token),
      ]);
      return redis.incr(id);
    };
    expect(await search(op, OVERLAP)).toBe(PASSED);
  });

  it('finds that ioredis repeats a command after a lost connection', async () => {
    const message = await search((id) => redis.incr(id), {
      services: [{ url: server.url, fails: true }],
      ...faultAt('redis.incr?/lost'),
    });
    expect(unwrapped(message)).toMatch(/^not linearizable.*INCR a, response lost.*INCR a/);
  });
});
