/** Tests ownership, implicit commits, older subscribers, and clients with special needs. */

import { execFile, execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import pg from 'pg';
import postgres from 'postgres';
import { createClient } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { benefitsFromOverlap } from '../../../src/wire/postgres-commit.ts';
import { tappedSockets } from '../../../src/race/services/tap.ts';
import { messageOf } from '../message-of.ts';
import { WORKLOADS } from './bystanders.ts';
import { useFewSamples } from './few-samples.ts';
import { compileFixture } from './programs.ts';
import { PASSED, SEARCH, sleep } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import {
  PASSWORD,
  startCounters,
  startMariadb,
  startPostgres,
  startRedis,
} from '../../../../test/support/database-servers.ts';

type Service = { op(): unknown };
type Options = Partial<RaceOptions<Service>>;

const require = createRequire(import.meta.url);

const TWO_CALLS = '[["op"]] [["op"]] @ A1 B1';

let server: TestServer;

const replay = (op: Service['op'], options: Options = {}) =>
  messageOf(
    race({
      ...SEARCH,
      services: [server.url],
      reset() {},
      object: () => ({ op }),
      calls: { op: [] },
      replay: TWO_CALLS,
      ...options,
    }),
  );

const returning = (result: unknown): Options => ({ reference: () => ({ op: () => result }) });

/** The call wrongly expects its subscriber to be up to date after one more round trip. */
async function expectStaleCopy(
  service: string,
  copy: { isFresh: boolean },
  publish: () => Promise<unknown>,
) {
  const op = () => publish().then(() => copy.isFresh);
  const options = { ...returning(true), reset: () => (copy.isFresh = false) };
  expect(
    await replay(op, { ...options, replay: `[["op"]] @ object:${service}.message>` }),
  ).toContain('Expected true, but got false');
}

it.each([
  ['insert into t select 1 where not exists (select from t)', true],
  ['select app."claim"($1)', true],
  ['create schema if not exists s; alter table t add if not exists a int', true],
  ["update t set a = ';commit' where b in (select 1) -- ; commit", true],
  ["insert into t values ('select')", false],
  ['select count(*) from t', false],
  ['insert into t select 1; begin', false],
  ["insert into t select $$'$$; commit; select $$'$$", false],
  ['create index concurrently on t (a)', false],
  ['call claim()', false],
])('schedules the commit of %j separately: %s', (sql, expected) => {
  expect(
    benefitsFromOverlap(sql, { hasTriggers: false, volatileFunctions: new Set(['claim']) }),
  ).toBe(expected);
});

useFewSamples();

describe.skipIf(missing('postgres'))('connections to PostgreSQL', () => {
  let pool: pg.Pool;
  async function connect(url = server.url) {
    const client = new pg.Client(url);
    await client.connect();
    onTestFinished(() => client.end());
    return client;
  }
  beforeAll(async () => {
    server = await startPostgres({ tls: true });
    pool = new pg.Pool({ connectionString: server.url }).on('error', () => {});
    await pool.query(WORKLOADS.postgres.schema.join(';'));
    await pool.query('create table seats (n int unique deferrable initially deferred)');
  });
  afterAll(() => pool.end().then(() => server.stop()));

  it('neither rolls back nor disconnects a transaction that `reset` opened', async () => {
    const client = await connect();
    let begun: Promise<unknown> | undefined;
    const reset = () =>
      (begun ??= client.query('begin')).then(() => client.query('delete from counter'));
    const op = async () => (await client.query('select from counter')).rowCount;
    expect(await replay(op, { reset, replay: '[["op"]] @ A1:pg.select.counter?/lost' })).toBe(
      PASSED,
    );
    await client.query('rollback');
    expect(await op()).toBe(1);
  });

  it('leaves the responses to earlier pipelined queries to their senders', async () => {
    const sql = postgres(server.url, { max: 1 });
    onTestFinished(() => sql.end());
    const slowly = () => sql`select repeat('x', 200000) as text from pg_sleep(0.1)`.execute();
    await slowly();
    const earlier = Promise.all([slowly(), slowly(), slowly()]);
    expect(await replay(async () => (await sql`select 2 as n`)[0]?.['n'], returning(2))).toBe(
      PASSED,
    );
    for (const [row] of await earlier) expect(row?.['text']).toHaveLength(200_000);
  });

  it('lets two single statements overlap', async () => {
    const op = async () =>
      (await pool.query('insert into ledger select 1 where not exists (select from ledger)'))
        .rowCount;
    const options = {
      reset: () => pool.query('delete from ledger'),
      replay: `${TWO_CALLS} A1:pg.autocommit?`,
    };
    expect(await replay(op, options)).toMatch(/Expected 0, but got 1[^]*the statement commits/);
  });

  it.each([
    ['insert into seats select 1', []],
    ['insert into seats select $1', [1]],
  ])('reports an error at the commit of %j as its result', async (sql, values) => {
    const op = () =>
      pool.query(sql, values).then(
        ({ rowCount }) => rowCount,
        ({ code }) => code,
      );
    const invariant: Options['invariant'] = (_, calls) =>
      ['', '1,23505'].includes(
        calls
          .map(({ result }) => String(result))
          .sort()
          .join(),
      );
    expect(await replay(op, { reset: () => pool.query('delete from seats'), invariant })).toBe(
      PASSED,
    );
  });

  it.each(['disable', 'no-verify'])(
    'schedules the notifications of an older listener with sslmode=%s',
    { tags: 'conformance' },
    async (mode) => {
      const copy = { isFresh: false };
      const listener = await connect(`${server.url}?sslmode=${mode}`);
      await listener.on('notification', () => (copy.isFresh = true)).query('listen changes');
      await expectStaleCopy('pg', copy, () =>
        pool.query('notify changes').then(() => pool.query('select pg_sleep(0.005)')),
      );
    },
  );

  it('lets a call cancel its query', async () => {
    const sql = postgres(server.url);
    onTestFinished(() => sql.end());
    const op = () => {
      const query = sql`select pg_sleep(600)`.execute();
      setTimeout(() => void query.cancel(), 50);
      return query.catch(({ code }) => code);
    };
    expect(await replay(op, returning('57014'))).toBe(PASSED);
  });

  it('verifies the server with `sslrootcert`', async () => {
    const url = `${server.url.replace('127.0.0.1', 'localhost')}?sslmode=verify-full`;
    const [{ data_directory: directory }] = (await pool.query('show data_directory')).rows;
    const op = async () => (await pool.query('select 2')).rows;
    expect(await replay(op, { services: [url] })).toMatch(/self.signed certificate.*`sslrootcert`/);
    expect(await replay(op, { services: [`${url}&sslrootcert=${directory}/server.crt`] })).toBe(
      PASSED,
    );
  });

  it.skipIf(missing('newest-node'))(
    'schedules a database while nock mocks an HTTP service',
    { tags: 'search' },
    async () => {
      const provider = await startCounters();
      onTestFinished(provider.stop);
      const args = [await compileFixture('nock-race'), server.url, provider.url];
      const { stdout } = await promisify(execFile)(String(process.env['LINLAB_NEWEST_NODE']), args);
      expect(stdout).toMatch(new RegExp(`^${PASSED}\nnot linearizable.*mocked`));
    },
  );
});

describe.skipIf(missing('redis'))('connections to Redis', () => {
  async function connect(url = server.url) {
    const client = new Redis(url, { enableReadyCheck: false });
    onTestFinished(() => client.disconnect());
    await client.del('n');
    return client;
  }
  beforeAll(async () => void (server = await startRedis()));
  afterAll(() => server.stop());

  it(
    'leaves the reply to an earlier command to its sender, even after the race has ended',
    { tags: 'conformance' },
    async () => {
      const [client, producer] = [await connect(), await connect()];
      const earlier = client.blpop('jobs', 0);
      const options = {
        services: [{ url: server.url, timeoutMs: 1_000 }],
        reset: () => client.del('n'),
      };
      expect(await replay(() => client.incr('n'), options)).toContain('did not respond');
      const later = client.echo('later');
      await producer.rpush('jobs', 'job');
      expect([await earlier, await later]).toEqual([['jobs', 'job'], 'later']);
    },
  );

  it('does not expire a key that another process has taken over', async () => {
    const client = await connect();
    const results = new Set<unknown>();
    const op = async () => {
      await client.set('lock', 'call', 'PX', 200);
      execFileSync(
        'redis-cli',
        ['-p', new URL(server.url).port, 'set', 'lock', 'other', 'ex', '600'],
        { env: { ...process.env, REDISCLI_AUTH: PASSWORD } },
      );
      await sleep(300);
      results.add(await client.get('lock'));
    };
    await replay(op, { reset: () => client.del('lock'), replay: '[["op"]]' });
    expect([...results]).toEqual(['other']);
  });

  it.each(['ref', 'unref'] as const)(
    'schedules the messages of an older subscriber after %s()',
    { tags: 'conformance' },
    async (method) => {
      const [client, subscriber] = [await connect(), await connect()];
      const copy = { isFresh: false };
      await subscriber.on('message', () => (copy.isFresh = true)).subscribe('changes');
      subscriber.stream[method]();
      await expectStaleCopy('redis', copy, () =>
        client.publish('changes', '').then(() => client.get('n')),
      );
    },
  );

  it(
    'intercepts an older subscriber before its first message, which may be slow to arrive',
    { tags: 'conformance' },
    async () => {
      const [client, subscriber] = [await connect(), await connect()];
      await subscriber.subscribe('changes');
      const op = () => client.get('n').then(() => tappedSockets.has(subscriber.stream));
      expect(await replay(op, returning(true))).toBe(PASSED);
    },
  );

  it('schedules the requests of an older loop that a call wakes', async () => {
    const client = await connect();
    const idle: ((done: (n: unknown) => void) => void)[] = [];
    const serve = async () => {
      for (;;) {
        const done = await new Promise<(n: unknown) => void>((wake) => idle.push(wake));
        const n = Number(await client.get('n')) + 1;
        done(await client.set('n', n).then(() => n));
      }
    };
    void Promise.all([serve(), serve()]);
    const op = () => new Promise((done) => idle.shift()?.(done));
    expect(
      await replay(op, { reset: () => client.del('n'), replay: `${TWO_CALLS} A1:redis.get=` }),
    ).toMatch(/Expected 2, but got 1[^]*GET n/);
  });

  it("waits for a request that an older subscriber's driver sends from an immediate", async () => {
    const client = await createClient({ url: server.url }).connect();
    onTestFinished(() => client.destroy());
    const waiters: ((result: string) => void)[] = [];
    const subscriber = await connect();
    await subscriber
      .on('message', () => void client.echo('in time').then(waiters.shift()))
      .subscribe('jobs');
    const op = () =>
      new Promise((resolve) => {
        waiters.push(resolve);
        setTimeout(resolve, 600_000, 'late');
        void client.publish('jobs', '');
      });
    expect(await replay(op, returning('in time'))).toBe(PASSED);
  });

  it.each(['+@all -@dangerous', '+@read +@write'])('works for a user with %s', async (rules) => {
    await (
      await connect()
    ).call('acl', 'setuser', 'app', 'reset', 'on', `>${PASSWORD}`, '~*', ...rules.split(' '));
    const url = server.url.replace('//', '//app');
    const [client, consumer] = [await connect(url), await connect(url)];
    const op = async () => {
      const taken = consumer.blpop('n', 0);
      await sleep(10).then(() => client.rpush('n', 'job'));
      return [await taken, await consumer.blpop('n', 0.02)];
    };
    expect(
      await replay(op, { ...returning([['n', 'job'], null]), services: [url], replay: '[["op"]]' }),
    ).toBe(PASSED);
  });
});

describe.skipIf(missing('mariadb'))('the MariaDB connector', () => {
  beforeAll(async () => void (server = await startMariadb()));
  afterAll(() => server.stop());

  it.each([0, 256])(
    'shows statements and rows with a cache of %d statements',
    async (prepareCacheLength) => {
      const { hostname: host, port } = new URL(server.url);
      const pool = require('mariadb').createPool({
        host,
        port,
        user: 'admin',
        password: PASSWORD,
        database: 'app',
        connectionLimit: 2,
        prepareCacheLength,
      });
      onTestFinished(() => pool.end());
      await pool.query('create or replace table ledger (n int)');
      const op = async () => {
        const [{ total }] = await pool.execute(
          'select count(*) as total from ledger where n > ?',
          [0],
        );
        await pool.batch('insert into ledger values (?)', [[1], [2]]);
        return Number(total);
      };
      const options = {
        reset: () => pool.execute('delete from ledger'),
        replay: `${TWO_CALLS} A1:mysql.insert.ledger?`,
      };
      expect(await replay(op, options)).toMatch(
        /Expected 2, but got 0[^]*n > \? \[0\][^]*\{total: 0\}/,
      );
    },
  );
});
