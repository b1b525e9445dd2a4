/** Tests that rewriting a counter changes neither the failure of its lost update nor the pass of its fix. */

// @module-tag sampled

import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import pg from 'pg';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { MongoCollection } from '../../../src/race/services/data/mongodb-collection.ts';
import { findTables } from '../../../src/race/services/data/postgres-table.ts';
import type { MongoInspector } from '../../../src/wire/mongodb-inspector.ts';
import { mongodb } from '../../../src/wire/mongodb.ts';
import { postgres } from '../../../src/wire/postgres.ts';
import type { Counter } from './counters.ts';
import { MODE, expectVerdicts, raceCounter, startBystander } from './counters.ts';
import { useFewSamples } from './few-samples.ts';
import {
  PASSWORD,
  startMongodb,
  startPostgres,
  startRedis,
} from '../../../../test/support/database-servers.ts';
import { MANY, WRITES, expectExactSnapshots, openInspector } from './snapshots.ts';
import { sampleOf } from '../../../../test/support/runs.ts';

useFewSamples();

describe.skipIf(missing('postgres'))('a counter in PostgreSQL keeps its verdicts', () => {
  let url: string;
  let admin: pg.Pool;
  beforeAll(async () => {
    const server = await startPostgres();
    ({ url } = server);
    admin = new pg.Pool({ connectionString: url });
    await admin.query(
      `create role clerk; create user app noinherit in role clerk password '${PASSWORD}'`,
    );
    return () => admin.end().then(server.stop);
  });

  const UPDATE = 'update tally set n = $1';
  const trigger = (kind = '', timing = '') => `create table inbox (n bigint);
    create function apply() returns trigger language plpgsql
      as 'begin update tally set n = new.n; delete from inbox; return null; end';
    create ${kind} trigger apply after insert on inbox ${timing} for each row execute function apply()`;
  const DYNAMIC = `create function store(n bigint) returns void language plpgsql
    as $$ begin execute format('up' || 'date %I set n = %s', reverse('yllat'), n); end $$`;
  const SECURED = `alter table tally add tenant text, enable row level security; grant all on tally to app;
    create policy own on tally using (tenant = current_setting('app.tenant'))`;

  /** With `prelude`, each statement runs in a transaction that starts with it. */
  async function create({
    schema = '',
    table = 'tally',
    column = 'n',
    start = 0,
    write = UPDATE,
    prelude = '',
    user = 'postgres',
    reset = '',
  }): Promise<Counter> {
    await admin.query(`drop schema if exists public, tenant cascade; create schema public; grant all on schema public to public;
      create table tally (n bigint); insert into tally values (0); ${schema}`);
    const own = url.replace('//postgres', `//${user}`);
    const pool = new pg.Pool({ connectionString: own });
    onTestFinished(() => pool.end());
    let tenant = '';
    const query = async (sql: string, ...values: number[]) => {
      const client = await pool.connect();
      if (prelude) await client.query(`begin; ${prelude.replace('TENANT', tenant)}`);
      const { rows } = await client.query(sql, values);
      if (prelude) await client.query('commit');
      client.release();
      return rows[0]?.n;
    };
    return {
      url: own,
      reset: () =>
        admin.query(
          `update ${table} set ${column} = ${start}; ${reset.replace('TENANT', (tenant = randomUUID()))}`,
        ),
      read: () => query(`select ${column} as n from ${table}`),
      write: (n) => query(write, n),
    };
  }

  const renamed = (table: string, column: string) => ({
    schema: `alter table tally rename n to ${column}; alter table tally rename to ${table}`,
    table,
    column,
    write: `update ${table} set ${column} = $1`,
  });
  const asTenant = {
    user: 'app',
    prelude: "set local app.tenant = 'TENANT'",
    reset: "update tally set tenant = 'TENANT'",
  };

  it.each(
    sampleOf(
      Object.entries({
        'as written': {},
        'with the name of an ID': renamed('attempts', 'id'),
        'with the name of a timestamp': renamed('"Audit log"', 'updated_at'),
        'near the Unix time in seconds': { start: Math.round(Date.now() / 1000) },
        'near the Unix time in milliseconds': { start: Date.now() },
        'behind a trigger': { schema: trigger(), write: 'insert into inbox values ($1)' },
        'behind a deferred trigger': {
          schema: trigger('constraint', 'initially deferred'),
          write: 'insert into inbox values ($1)',
          prelude: 'set transaction isolation level read committed',
        },
        'behind dynamic SQL': { schema: DYNAMIC, write: 'select store($1)' },
        'behind a view': {
          schema: 'create view shown as table tally',
          write: 'update shown set n = $1',
        },
        'in the schema of the session': {
          schema: 'create schema tenant; create table tenant.tally as table tally',
          table: 'tenant.tally',
          prelude: 'set local search_path = tenant',
        },
        'under another role': {
          schema: 'grant all on tally to clerk',
          user: 'app',
          prelude: 'set local role clerk',
        },
        'under row-level security': { ...asTenant, schema: SECURED },
        'in a partition': {
          schema: `drop table tally; create table tally (n bigint) partition by range (n);
          create table part partition of tally default; insert into tally values (0); ${DYNAMIC}`,
          write: 'select store($1)',
        },
      }),
    ),
  )('%s', async (_, rewrite) => void (await expectVerdicts(await create(rewrite))));

  it.each([
    ['returned', (n: number) => ({ n })],
    ['thrown', (n: number) => Promise.reject(Object.assign(new Error('taken'), { n }))],
  ])('if the count is %s', async (_, finish) => {
    await expectVerdicts({ ...(await create({})), finish }, { ...MODE, allowInconclusive: true });
  });

  it(
    'in a search on a slow database, with a trigger and without `compareData`',
    { tags: 'search' },
    async () => {
      const write = 'insert into inbox select $1 from pg_sleep(0.002)';
      await expectVerdicts({ ...(await create({ schema: trigger(), write })), finish() {} }, {});
    },
  );

  it('among many rows', async () => {
    const schema = `alter table tally add id int unique default 0;
      insert into tally select 0, generate_series(1, ${MANY}); create view own as select n from tally where id = 0`;
    await expectVerdicts(await create({ schema, table: 'own', write: 'update own set n = $1' }));
  });

  it.each([
    ['a table', ''],
    [
      'partitions',
      `partition by range (id); create table low partition of big for values from (0) to (100);
      create table high partition of big default`,
    ],
  ])('because snapshots show every change to %s', async (_, rest) => {
    await create({
      schema: `create table big (id int, a int, b int) ${rest}; insert into big select generate_series(1, 1200)`,
    });
    const inspector = await openInspector(postgres, url);
    const [table] = await findTables((sql) => inspector.read([sql]), "relname = 'big'");
    const writes = [...WRITES, 'vacuum full big', 'delete from big where id = 600', 'truncate big'];
    await expectExactSnapshots(
      table ?? expect.unreachable(),
      writes.map((sql) => () => admin.query(sql)),
    );
  });

  it('in a JSON number that a double cannot hold', async () => {
    const base = 10n ** 18n;
    const counter = await create({
      schema: "create table wallet as select '{}'::jsonb doc",
      reset: `update wallet set doc = '{"wei": ${base}}'`,
      write: `update wallet set doc = jsonb_build_object('wei', ${base} + $1)`,
    });
    const read = async () =>
      (await admin.query(`select (doc->'wei')::bigint - ${base} n from wallet`)).rows[0].n;
    await expectVerdicts({ ...counter, read });
  });

  it('if a cascade of TRUNCATE is its only write', async () => {
    const counter = await create({
      schema: `create table a (k int unique); create table b (k int unique references a (k));
        create table c (k int references b (k))`,
      reset: 'delete from c; insert into c values (null)',
    });
    let count = 0;
    await expectVerdicts({
      ...counter,
      reset: () => ((count = 0), counter.reset()),
      read: () => counter.read().then(() => count),
      write: (n) => ((count = n), admin.query(n === 2 ? 'truncate a cascade' : 'select')),
    });
  });

  it('while another program writes a table that the write reads', async () => {
    const counter = await create({
      schema: `${DYNAMIC}; create table noise as select 0 k`,
      write: 'select store($1) from noise',
    });
    const other = new pg.Pool({ connectionString: url });
    onTestFinished(() => other.end());
    startBystander(() => other.query('update noise set k = k + 1'), 20);
    expect(String((await expectVerdicts(counter)).limits)).not.toContain('noise');
  });

  it('while another program adds rows to the log that a trigger keeps', async () => {
    const schema = `create table log (n int);
      create function note() returns trigger language plpgsql as 'begin insert into log values (1); return null; end';
      create trigger note after update on tally for each row execute function note()`;
    const counter = await create({ schema, reset: 'delete from log' });
    const other = new pg.Pool({ connectionString: url });
    onTestFinished(() => other.end());
    startBystander(() => other.query('insert into log values (2)'), 100);
    await expect(raceCounter({ ...counter, finish() {} }, true)).rejects.toThrow(
      /^race: inconclusive.*`ignore: \['log']`/,
    );
  });

  it.each([
    [
      'a policy',
      'grant all on vault to app; alter table vault enable row level security',
      /row-level security/,
    ],
    ['a missing privilege', '', /permission denied/],
  ])('but is inconclusive if %s hides a second write', async (_, rule, reason) => {
    const schema = `grant all on tally to app; create table vault as table tally; ${rule};
      create function copy() returns trigger security definer language plpgsql
        as 'begin update vault set n = new.n; return null; end';
      create trigger copy after update on tally for each row execute function copy()`;
    const counter = await create({ schema, user: 'app' });
    await expect(raceCounter(counter, true, MODE)).rejects.toMatchObject({
      name: 'InconclusiveError',
      message: expect.stringMatching(reason),
    });
    if (rule === '') await raceCounter(counter, true, { ...MODE, ignore: ['vault'] });
  });
});

describe.skipIf(missing('redis'))('a counter in Redis keeps its verdicts', () => {
  let url: string;
  let redis: Redis;
  beforeAll(async () => {
    const server = await startRedis();
    ({ url } = server);
    redis = new Redis(url);
    return () => (redis.disconnect(), server.stop());
  });
  const SIZE = 20;
  const members = Array.from({ length: SIZE }, (_, index) => [index + 1, `m${index}`]).flat();
  const SCRIPT = 'redis.call("zremrangebyscore", ARGV[1], 0, ARGV[2])\n';
  /** The count is the number of missing members. */
  const counter = (write: Counter['write']): Counter => ({
    url,
    reset: () =>
      redis
        .multi()
        .zadd('all', ...members)
        .zadd('übrig', ...members)
        .exec(),
    read: async () => SIZE - (await redis.zcard('übrig')),
    write,
  });
  const inScript = (n: number) => redis.eval(SCRIPT, 0, 'übrig', n);

  it.each<[string, Counter['write']]>([
    ['in a command whose name resembles a read', (n) => redis.zremrangebyscore('übrig', 0, n)],
    ['in a transaction with a script', (n) => redis.multi().eval(SCRIPT, 0, 'übrig', n).exec()],
  ])('%s', async (_, write) => void (await expectVerdicts(counter(write))));

  it('in the entries of a stream', async () => {
    await expectVerdicts({
      url,
      reset: () => redis.del('events'),
      read: () => redis.xlen('events'),
      write: (n) => redis.xadd('events', '*', 'version', n),
    });
  });

  it('in the time to live of a key', async () => {
    await expectVerdicts({
      url,
      reset: () => redis.set('lease', 'held'),
      read: async () => Math.round((await redis.ttl('lease')) / 3600),
      write: (n) => redis.expire('lease', n * 3600),
    });
  });

  it('in a command whose key has no fixed position', async () => {
    const base = counter((n) => redis.sort('all', 'LIMIT', 0, n, 'ALPHA', 'STORE', 'taken'));
    await expectVerdicts({
      ...base,
      reset: () => redis.del('taken').then(base.reset),
      read: () => redis.llen('taken'),
    });
  });

  it('in an undeclared key, while another program runs scripts', async () => {
    const other = new Redis(url);
    onTestFinished(() => other.disconnect());
    startBystander(() => other.eval('redis.call("incr", "noise")', 0), 5);
    expect(String((await expectVerdicts(counter(inScript))).limits)).not.toContain('noise');
  });

  it('but is inconclusive if its script looks like that of a queue', async () => {
    const queued = counter((n) => redis.eval(SCRIPT, 1, 'bull:marker', 'übrig', n));
    await expect(raceCounter(queued, false)).rejects.toThrow(/inconclusive[^]*scripts of a queue/);
  });

  it('in an undeclared key of a large database', async () => {
    await redis.eval(`for n = 1, ${MANY} do redis.call("set", n, n) end`, 0);
    await expectVerdicts(counter(inScript));
    const log = (n: number) =>
      redis.eval('redis.call("set", ARGV[1], 1)', 0, `log:${randomUUID()}`).then(() => inScript(n));
    expect((await raceCounter(counter(log), true, MODE)).limits).not.toContainEqual(
      expect.stringContaining('undeclared'),
    );
  });

  it('but is inconclusive if the user may not watch scripts', async () => {
    await redis.call('acl', 'setuser', 'app', 'on', `>${PASSWORD}`, '~*', '+@all', '-monitor');
    const limited = { ...counter(inScript), url: url.replace('//', '//app') };
    await expect(raceCounter(limited, false)).rejects.toThrow(/inconclusive[^]*MONITOR/);
  });
});

describe.skipIf(missing('mongodb'))('a counter in MongoDB keeps its verdicts', () => {
  let url: string;
  let client: MongoClient;
  beforeAll(async () => {
    const server = await startMongodb();
    ({ url } = server);
    client = await new MongoClient(url).connect();
    return () => client.close().then(server.stop);
  });

  async function seed(name: string, length: number) {
    const collection = client.db().collection<{ _id: number; n: number }>(name);
    await collection.insertMany(Array.from({ length }, (_, _id) => ({ _id, n: 0 })));
    return collection;
  }

  it('among many documents', async () => {
    const [many, last] = [await seed('many', MANY), { _id: MANY - 1 }];
    const write = (n: number) => many.updateOne(last, { $set: { n } });
    await expectVerdicts({
      url,
      write,
      reset: () => write(0),
      read: async () => (await many.findOne(last))?.n,
    });
  });

  it('because snapshots show every change to a collection', async () => {
    const big = await seed('big', 1200);
    const inspector = (await openInspector(mongodb, url)) as MongoInspector;
    const source = new MongoCollection('app.big', inspector);
    source.read = () => big.find().toArray();
    await expectExactSnapshots(source, [
      () => big.updateOne({ _id: 7 }, { $set: { n: 0.5 } }),
      () => big.deleteOne({ _id: 1 }),
      () => big.insertOne({ _id: 1, n: 1 }),
      () => big.drop(),
    ]);
  });

  it(
    'in an update, and in the output of a pipeline in another database',
    { tags: 'search' },
    async () => {
      const [seeds, tally] = [
        client.db().collection('seeds'),
        client.db('shop').collection('tally'),
      ];
      await tally.insertOne({ _id: (await seeds.insertOne({})).insertedId });
      const update = (n: number) => tally.updateOne({}, { $set: { n } });
      const merge = (n: number) =>
        seeds
          .aggregate([{ $set: { n } }, { $merge: { into: { db: 'shop', coll: 'tally' } } }])
          .toArray();
      for (const write of [update, merge])
        await expectVerdicts({
          url,
          write,
          reset: () => update(0),
          read: async () => (await tally.findOne())?.['n'],
        });
    },
  );
});
