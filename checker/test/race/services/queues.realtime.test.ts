/** Tests the workers of queues about which `race` knows nothing. */

// @module-tag sampled
// @module-tag own-process

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { Limits } from '../../../src/race/engine/limits.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { deepOnly, runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { PASSWORD, startPostgres, startRedis } from '../../../../test/support/database-servers.ts';

type App = { op(): unknown; stop(): unknown };
type Options = Partial<RaceOptions<App>>;

const HOUR = 3_600_000;
const NO_VERDICT = /^race: inconclusive: .*unfinished jobs in [^]*invariant does not hold/;
const FAILED = /^the invariant does not hold/;
const ONE_CALL = { replay: '[["op"]]' };
const CRASH_IN_JOB = { crashes: true, replay: '[["op"]] @ object:pg.update.total?/crash' };

/** After a crash, workers poll for a whole second, so a short interval is expensive. */
const RECOVERY_POLL_MS = 200;

/** Returns a function that stops the worker. */
function poll(step: () => Promise<unknown>, ms = 20) {
  const run = () =>
    void step()
      .catch(() => {})
      .then(() => (timer &&= setTimeout(run, ms)));
  let timer: NodeJS.Timeout | undefined = setTimeout(run, ms);
  return () => void (timer = void clearTimeout(timer));
}

// Most of the time goes to idle polling at the raised limit, so only the search tier keeps all 200 steps.
beforeEach(() => {
  const raise = Reflect.get(Limits.prototype, 'raise');
  const spy = vi.spyOn(Limits.prototype, 'raise').mockImplementation(function (
    this: Limits,
    limits,
  ) {
    raise.call(this, limits);
    this.steps = { ...this.steps, idle: Math.min(this.steps.idle, runs(200, 20)) };
  });
  return () => spy.mockRestore();
});

useFewSamples();

describe.skipIf(missing('postgres', 'redis'))('a handwritten queue', () => {
  let [database, cache]: TestServer[] = [];
  let pool: pg.Pool;
  let redis: Redis;
  const sql = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows;
  beforeAll(async () => {
    [database, cache] = await Promise.all([startPostgres(), startRedis()]);
    pool = new pg.Pool({ connectionString: database.url }).on('error', () => {});
    redis = new Redis(cache.url);
    await sql(`create table total as select 0 as n;
      create table jobs (id serial, status text default 'new', at timestamptz default now(),
        tries int default 0)`);
  });
  afterAll(async () => {
    redis.disconnect();
    await pool.end();
    await Promise.all([database?.stop(), cache?.stop()]);
  });

  const total = async (): Promise<number> => (await sql('select n from total'))[0].n;
  const add = () => sql('update total set n = n + 1');
  const addInTwoSteps = async () => sql('update total set n = $1', (await total()) + 1);
  const raceOn = (object: () => App, options: Options) =>
    race<App>({
      ...(options.replay === undefined && { ...SEARCH, clients: 2 }),
      services: [database?.url],
      reset: () => Promise.all([sql('update total set n = 0; delete from jobs'), redis.flushdb()]),
      object,
      close: (app) => app.stop(),
      calls: { op: [] },
      compareData: false,
      invariant: async (_, calls) =>
        (await total()) >= calls.filter(({ status }) => status === 'returned').length,
      ...options,
    });
  const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));

  const enqueue = (delayMs: number) =>
    sql("insert into jobs (at) values (now() + $1 * interval '1 ms')", delayMs);
  const inTable =
    ({ due = "status = 'new' and at <= now()", delayMs = 0, handle = add, pollMs = 20 }) =>
    (): App => ({
      op: () => enqueue(delayMs),
      stop: poll(async () => {
        const [job] = await sql(`update jobs set status = 'taken' where id =
          (select id from jobs where ${due} order by id limit 1 for update skip locked) returning id`);
        if (job)
          await handle().then(() => sql("update jobs set status = 'over' where id = $1", job.id));
      }, pollMs),
    });
  const withoutLease = inTable({ due: "status = 'new'", pollMs: RECOVERY_POLL_MS });

  describe('gives no verdict', () => {
    it('on a job that is delayed for an hour', async () => {
      expect(await search(inTable({ delayMs: HOUR }), ONE_CALL)).toMatch(NO_VERDICT);
    });

    it('on a job that a rare timer would recover', { tags: 'search' }, async () => {
      const object = (): App => {
        const app = withoutLease();
        const stop = poll(() => sql("update jobs set status = 'new' where status = 'taken'"), HOUR);
        return { ...app, stop: () => [app.stop(), stop()] };
      };
      expect(await search(object, CRASH_IN_JOB)).toMatch(NO_VERDICT);
    });

    it('on a delayed job in a sorted set', async () => {
      const object = (): App => ({
        op: () => redis.zadd('due', Date.now() + HOUR, 'job'),
        stop: poll(async () => (await redis.zremrangebyscore('due', 0, Date.now())) && add()),
      });
      expect(await search(object, { ...ONE_CALL, services: [database?.url, cache?.url] })).toMatch(
        NO_VERDICT,
      );
    });

    it('on a job behind a rate limit, whose queue is no longer polled', async () => {
      const object = (): App => ({
        op: () => redis.rpush('list', 'job'),
        stop: poll(async () => {
          if (!(await redis.exists('limit')) && (await redis.lpop('list')))
            await add().then(() => redis.set('limit', 1, 'PX', HOUR));
        }),
      });
      const options = { replay: '[["op"],["op"]]', services: [database?.url, cache?.url] };
      expect(await search(object, options)).toMatch(NO_VERDICT);
    });

    it('on a job that an HTTP server delays by its own clock', async () => {
      const program = `let due = Infinity;
        http.createServer(({ url }, response) => {
          if (url === '/send') due = Date.now() + ${HOUR};
          response.end(Date.now() < due ? '' : 'job');
        }).listen(0, '127.0.0.1', function () { console.log('http://127.0.0.1:' + this.address().port); })`;
      const server = spawn(process.execPath, ['-e', program]);
      onTestFinished(() => void server.kill());
      const url = String(await once(server.stdout, 'data')).trim();
      const ask = async (path: string) => readText((await once(get(url + path), 'response'))[0]);
      const object = (): App => ({
        op: () => ask('/send'),
        stop: poll(async () => (await ask('/receive')) && add()),
      });
      expect(await search(object, { ...ONE_CALL, services: [database?.url, url] })).toMatch(
        NO_VERDICT,
      );
    });

    it('on a call that waits for a delayed job', async () => {
      const object = (): App => {
        let finish = () => {};
        const app = inTable({ due: "at < '2000-01-01'", handle: () => add().finally(finish) })();
        return {
          ...app,
          op: () => Promise.all([app.op(), new Promise<void>((done) => (finish = done))]),
        };
      };
      expect(await search(object, ONE_CALL)).toMatch(/^race: inconclusive: .*unfinished jobs/);
    });
  });

  describe.each<[string, string, string]>([
    ['done', 'completed', 'pending'],
    ...deepOnly<[string, string, string]>(['new', 'taken', 'done'], ['100', '200', '300']),
  ])('with the job states %s, %s and %s', (waiting, taken, finished) => {
    const withLease = (lease: string) => (): App => ({
      op: () => sql('insert into jobs (status) values ($1)', waiting),
      stop: poll(async () => {
        const take = `update jobs set status = $2, at = now(), tries = tries + 1
          where status = $1 or (status = $2 and at < now() - interval '${lease}') returning id`;
        if ((await sql(take, waiting, taken)).length === 0) return;
        await add();
        await sql('update jobs set status = $1', finished);
      }),
    });

    it('gives no verdict on a leased job', async () => {
      expect(await search(withLease('1 hour'), CRASH_IN_JOB)).toMatch(NO_VERDICT);
    });

    it('reports a finished job that ran twice', async () => {
      const options: Options = {
        services: [{ url: String(database?.url), fails: ['lost'] }],
        replay: '[["op"]] @ object:pg.update.total?/lost',
        invariant: async () => (await total()) <= 1,
      };
      expect(await search(withLease('0 s'), options)).toMatch(FAILED);
    });
  });

  it(
    'waits for a job with a short delay, at the real idle limit and with its data',
    { tags: 'search' },
    async () => {
      vi.restoreAllMocks();
      const object = inTable({ delayMs: 600 });
      expect(await search(object, { ...ONE_CALL, compareData: true })).toBe(PASSED);
    },
  );

  // On a slow machine, a delay passes in some runs and not in others. The fourth run confirms the
  // failure, and the sixth begins the search for unfinished jobs.
  it.each([3, 5])('passes if only the first %i runs end before a job is due', async (count) => {
    const app = inTable({});
    const object = (): App => ({ ...app(), op: () => enqueue(count-- > 0 ? HOUR : 0) });
    expect(await search(object, ONE_CALL)).toBe(PASSED);
  });

  it.each([
    [HOUR, true],
    [0, false],
  ])('with a delay of %i ms, a pass names unfinished jobs: %s', async (delayMs, isNamed) => {
    const object = (): App => ({
      op: () => enqueue(delayMs),
      stop: poll(() => sql('delete from jobs where at <= now()')),
    });
    const { limits } = await raceOn(object, { invariant: () => true });
    expect(limits?.join().includes('a queue seemed to have')).toBe(isNamed);
  });

  it('names a job that is still leased after a crash in a pass', { tags: 'search' }, async () => {
    const lease = "update jobs set at = now() + interval '1 hour' where at <= now() returning id";
    const object = (): App => ({
      op: () => enqueue(0),
      stop: poll(async () => (await sql(lease)).length > 0 && sql('delete from jobs')),
    });
    const options = { crashes: true, clients: 1, runs: 6, allowInconclusive: true };
    const { limits } = await raceOn(object, { ...options, invariant: () => true });
    expect(limits?.join()).toContain('a queue seemed to have');
  });

  it(
    'plans a crash inside a job, and reports the job that nothing will recover',
    { tags: 'search' },
    async () => {
      const message = await search(withoutLease, { crashes: true, clients: 1 });
      expect(message).toMatch(FAILED);
      expect(message).toMatch(/Found in run [1-5] [^]*object:pg.update.total\?\/crash/);
    },
  );

  it('plans a lost connection inside a job', async () => {
    const services = [{ url: String(database?.url), fails: ['lost' as const] }];
    expect(await search(withoutLease, { services, clients: 1 })).toMatch(
      /^the invariant[^]*Found in run [1-5] [^]*object:pg.update.jobs\?\/lost/,
    );
  });

  it('plans the conflict between two jobs early, and ignores the rows of finished ones', async () => {
    const message = await search(inTable({ handle: addInTwoSteps }), { instances: 2 });
    expect(message).toMatch(FAILED);
    expect(message).toMatch(/Found in run [1-3] /);
  });

  it('leaves no blocked client behind if a worker ends its connection', async () => {
    const object = (): App => {
      const socket = connect(Number(new URL(String(cache?.url)).port), '127.0.0.1');
      const send = (...words: string[]) =>
        socket.write(
          `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
        );
      send('auth', PASSWORD);
      socket.on('data', (reply) =>
        reply.includes('job') ? void add() : send('blpop', 'list', '0'),
      );
      return {
        op: () => redis.rpush('list', 'job'),
        stop: () => socket.removeAllListeners('data').end(),
      };
    };
    const services = [database?.url, cache?.url];
    expect(await search(object, { ...ONE_CALL, services })).toBe(PASSED);
  });
});
