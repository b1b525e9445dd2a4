/** Tests several instances of an application, their crashes, and their queue workers. */

import { Mutex } from 'async-mutex';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceError, RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH, sleep } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startPostgres, startRedis } from '../../../../test/support/database-servers.ts';

type App = { op(): unknown; stop?(): unknown };
type Options = Partial<RaceOptions<App>>;

useFewSamples();

describe.skipIf(missing('postgres', 'redis'))('a deployed application', () => {
  let [database, cache]: TestServer[] = [];
  let pool: pg.Pool;
  let redis: Redis;
  beforeAll(async () => {
    [database, cache] = await Promise.all([startPostgres(), startRedis()]);
    // The pool has no error listener, because a crash must not need one.
    pool = new pg.Pool({ connectionString: database.url });
    redis = new Redis(cache.url, { maxRetriesPerRequest: null });
    await pool.query('create table account (a int, b int); insert into account values (0, 0)');
  });
  afterAll(async () => {
    redis.disconnect();
    await pool.on('error', () => {}).end();
    await Promise.all([database?.stop(), cache?.stop()]);
  });

  const raceOn = (object: RaceOptions<App>['object'], options: Options) =>
    race({
      ...(options.replay === undefined && { ...SEARCH, clients: 2 }),
      services: [database?.url],
      reset: () => Promise.all([pool.query('update account set a = 0, b = 0'), redis.flushdb()]),
      object,
      calls: { op: [] },
      ...options,
    });
  const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));
  const read = async (): Promise<{ a: number; b: number }> =>
    (await pool.query('select * from account')).rows[0];
  const increment = async () => {
    const { a } = await read();
    await pool.query('update account set a = $1', [a + 1]);
    return a;
  };
  const withClient = async (...statements: string[]) => {
    const client = await pool.connect();
    try {
      for (const statement of statements) await client.query(statement);
    } finally {
      client.release();
    }
  };

  describe('with two instances', () => {
    const withMutex = (): App => {
      const mutex = new Mutex();
      return { op: () => mutex.runExclusive(increment) };
    };

    it('fails with a mutex in the process, which passes with one instance', async () => {
      const error = (await raceOn(withMutex, { instances: 2 }).catch((e) => e)) as RaceError;
      expect(error.message).toMatch(/^not linearizable/);
      const replay = String(error.replay);
      expect(await search(withMutex, { instances: 2, replay })).toMatch(/^not linearizable/);
      expect(await search(withMutex, { replay })).toBe(PASSED);
    });

    it('passes an atomic update, and closes every instance', async () => {
      const open = new Set<App>();
      const object = () => {
        const app = { op: () => pool.query('update account set a = a + 1 returning a') };
        expect(open.add(app).size).toBeLessThanOrEqual(2);
        return app;
      };
      expect(await search(object, { instances: 2, close: (app) => open.delete(app) })).toBe(PASSED);
      expect(open.size).toBe(0);
    });

    it('tells `object` which instance it creates', async () => {
      const object = ({ instance }: { instance: number }) => ({
        op: () => read().then(() => instance),
      });
      const invariant: Options['invariant'] = (_, calls) =>
        ['', '0,1,0'].includes(calls.map(({ result }) => result).join());
      const options = {
        services: [database?.url],
        reset() {},
        ignore: ['op'],
        replay: '[["op"]] [["op"]] [["op"]]',
      };
      expect(
        await messageOf(
          race<App>({ ...options, object, invariant, calls: { op: [] }, instances: 2 }),
        ),
      ).toBe(PASSED);
    });

    it('rejects one application for both instances, and invalid options', async () => {
      const app = withMutex();
      expect(await search(() => ({ ...app }), { instances: 2 })).toContain('the same one twice');
      expect(await search(withMutex, { instances: 0 })).toContain('an integer from 1 to 25');
      expect(await search(withMutex, { instances: 2, services: undefined as never })).toContain(
        'need `services`',
      );
    });
  });

  describe('that crashes', () => {
    const [DEBIT, CREDIT] = ['update account set a = a - 1', 'update account set b = b + 1'];
    const balanced: Options = {
      crashes: true,
      invariant: () => read().then(({ a, b }) => a + b === 0),
    };
    const replay = '[["op"],["op"]] @ A1:pg.update.account?*2/crash';
    const compensated = async () => {
      await pool.query(DEBIT);
      await pool.query(CREDIT).catch(() => pool.query('update account set a = a + 1'));
    };

    it('fails if only a catch block undoes its first statement', async () => {
      const message = await search(() => ({ op: compensated }), balanced);
      expect(message).toMatch(/^the invariant does not hold[^]*the instance crashes[^]*\/crash/);
      expect(message).not.toContain('a = a + 1');
    });

    it('passes a transaction, and returns all connections to the pool', async () => {
      const op = () => withClient('begin', DEBIT, CREDIT, 'commit');
      expect(await search(() => ({ op }), balanced)).toBe(PASSED);
      expect(pool.idleCount).toBe(pool.totalCount);
    });

    it('passes if the restart repairs the data', async () => {
      const object = () =>
        pool.query('update account set b = -a').then(() => ({ op: compensated }));
      expect(await search(object, { ...balanced, replay })).toBe(PASSED);
      expect(await search(() => ({ op: compensated }), { ...balanced, replay })).not.toBe(PASSED);
    });

    it('loses its session locks', async () => {
      const op = async () => {
        const client = await pool.connect();
        try {
          await client.query('select pg_advisory_lock(1)');
          await increment();
          await client.query('select pg_advisory_unlock(1)');
        } finally {
          client.release();
        }
      };
      const invariant = async () =>
        (await pool.query("select from pg_locks where locktype = 'advisory'")).rowCount === 0;
      const options = { crashes: true, invariant, replay: replay.replace('*2', '') };
      expect(await search(() => ({ op }), options)).toBe(PASSED);
    });

    it('sends nothing more on a shared Redis connection, however often it retries', async () => {
      const op = async () => {
        await redis.watch('a');
        while (
          !(await redis
            .multi()
            .incr('b')
            .exec()
            .catch(() => null))
        )
          await sleep(1);
      };
      const options = {
        services: [cache?.url],
        crashes: true,
        replay: '[["op"],["op"]] @ A1:redis.exec?/crash',
        invariant: async (_, calls) =>
          calls.length === 0 ||
          `${calls.map(({ status }) => status).join()} ${await redis.get('b')}` ===
            'unknown,returned 1',
      } satisfies Options;
      expect(await search(() => ({ op }), options)).toBe(PASSED);
    });
  });

  describe('with BullMQ workers', () => {
    const withWorker =
      (handle: () => Promise<unknown>, options = {}, delay = 0) =>
      (): App => {
        const queue = new Queue('jobs', { connection: redis });
        const worker = new Worker('jobs', handle, { connection: redis, ...options }).on(
          'error',
          () => {},
        );
        return {
          op: async () => void (await queue.add('job', {}, { delay })),
          stop: () => Promise.all([worker.close(), queue.close()]),
        };
      };
    const counted = (options: Options): Options => ({
      services: [database?.url, cache?.url],
      close: (app) => app.stop?.(),
      invariant: async (_, calls) => (await read()).a === calls.length,
      ...options,
    });
    const atomic = () => pool.query('update account set a = a + 1').then(() => null);

    it('finds a lost update between the workers of two instances', async () => {
      const replay = '[["op"]] [["op"]] @ A1 B1 object:pg.update.account?';
      const message = await search(withWorker(increment), counted({ instances: 2, replay }));
      const cause = message.match(/(?<=^ +\[\d\] instance \d: )\w+/gm);
      expect(cause).toEqual(['select', 'select', 'update', 'update']);
    });

    it('runs a delayed job, and stops the worker once it is idle', { tags: 'search' }, async () => {
      const { limits } = await raceOn(
        withWorker(atomic, {}, 60_000),
        counted({ replay: '[["op"]]' }),
      );
      expect(limits).toContain('idle workers were stopped before their later timers');
      expect(limits?.join()).not.toMatch(/step limit|not scheduled/);
    });

    const NO_VERDICT = /^race: inconclusive: .*unfinished jobs[^]*invariant does not hold/;

    it('gives no verdict on a job that is delayed for an hour', { tags: 'search' }, async () => {
      expect(
        await search(withWorker(atomic, {}, 3_600_000), counted({ replay: '[["op"]]' })),
      ).toMatch(NO_VERDICT);
    });

    it('reports a delayed job that has run and is wrong', { tags: 'search' }, async () => {
      const twice = withWorker(() => atomic().then(atomic), {}, 60_000);
      expect(await search(twice, counted({ replay: '[["op"]]' }))).toMatch(
        /^the invariant does not hold[^]*update account/,
      );
    });

    it('gives a verdict although the next job of a scheduler is delayed', async () => {
      const queue = new Queue('jobs', { connection: redis });
      const object = (): App => ({
        ...withWorker(atomic)(),
        async op() {
          await increment();
          await queue.upsertJobScheduler('yearly', { pattern: '0 0 1 7 *' });
        },
      });
      const replay = '[["op"]] [["op"]] @ A1 B1 A1:pg.update.account?';
      const message = await search(object, counted({ replay }));
      await queue.close();
      expect(message).toMatch(/^the invariant does not hold/);
    });

    it('names an unfinished job in a pass', async () => {
      const options = counted({ replay: '[["op"]]', invariant: () => true });
      const { limits } = await raceOn(withWorker(atomic, {}, 3_600_000), options);
      expect(limits?.join()).toContain('a queue seemed to have');
    });

    it('gives no verdict on a job that a crashed worker still has locked', async () => {
      const object = withWorker(atomic, { lockDuration: 600_000, stalledInterval: 150 });
      const replay = '[["op"]] @ object:pg.update.account?/crash';
      expect(await search(object, counted({ crashes: true, replay }))).toMatch(NO_VERDICT);
    });

    it(
      'repeats a job whose worker crashed, or says that its lease is too long for that',
      { tags: 'search' },
      async () => {
        const twoSteps = () => atomic().then(read);
        const options = counted({
          crashes: true,
          replay: '[["op"]] @ object:pg.select.account?/crash',
        });
        const quick = withWorker(twoSteps, { lockDuration: 300, stalledInterval: 150 });
        expect(await search(quick, options)).toMatch(
          /^the invariant does not hold[^]*\[4\] instance 0: update/,
        );
        const { limits } = await raceOn(withWorker(twoSteps), options);
        expect(limits?.join()).toContain('ms to recover a job');
        expect(limits).toContain('crashes did not clear the variables of modules');
      },
    );
  });
});
