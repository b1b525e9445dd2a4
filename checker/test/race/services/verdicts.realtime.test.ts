/** Tests the verdicts that depend on written data, IDs, clocks, background work and real concurrency. */

import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/setup/prerequisites.ts';
import type { RaceError, RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';
import { PASSED, sleep } from './search.ts';
import { startMariadb, startPostgres, startRedis } from './servers.ts';

type Service = { op(n: number): unknown; read(): unknown };
type Options = Partial<RaceOptions<Service>> & Partial<Pick<Service, 'read'>>;

const ONE_CALL = '[["op",1]]';
const TWO_CALLS = '[["op",1]] [["op",2]]';
const WRONG_DATA = /^not linearizable: .* writes this data/;

let service: Options;

const raceOn = (op: Service['op'], { read, ...options }: Options = {}) =>
  race({
    ...(options.replay === undefined && { seed: 1, runs: 20, clients: 2, keep: false }),
    ...service,
    object: () => ({ op, read: () => read?.() }),
    calls: { op: [fc.constantFrom(1, 2)] },
    ...(read && { then: { read: [] } }),
    ...options,
  });
const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));
const allTrue: Options = { invariant: (_, calls) => calls.every(({ result }) => result === true) };

describe.skipIf(missing('postgres'))('verdicts with PostgreSQL', () => {
  let pool: pg.Pool;
  const row = async (text: string, ...values: unknown[]) =>
    (await pool.query(text, values)).rows[0];
  const clear = 'update tally set n = 0; delete from orders; delete from lines;';
  const restart = `${clear} select setval('orders_id_seq', 1, false);`;
  const add = () => row('update tally set n = n + 1 returning n');
  const addUnsafely = async () => row('update tally set n = $1', (await row('table tally')).n + 1);

  beforeAll(async () => {
    const server = await startPostgres();
    const { url } = server;
    pool = new pg.Pool({ connectionString: url });
    service = { services: [url], reset: () => pool.query(clear) };
    await pool.query(`create table tally (n int); insert into tally values (0);
      create table orders (id serial, n int, token uuid default gen_random_uuid(), at timestamptz default now());
      create table lines (order_id int, n int);
      create function is_past(timestamptz) returns bool as 'select $1 < now()' language sql`);
    return () => pool.end().then(() => server.stop());
  });

  it('is inconclusive if every response is 401, unless the test observes their writes', async () => {
    const reject = () => new Response(null, { status: 401 });
    expect(await search(() => row('table tally').then(reject))).toMatch(
      /^race: inconclusive.* 401/,
    );
    expect(await search(() => add().then(reject), { read: () => row('table tally') })).toBe(PASSED);
  });

  it('finds and replays a lost update behind status 204', async () => {
    const op = () => addUnsafely().then(() => new Response(null, { status: 204 }));
    const { message, replay }: RaceError = await raceOn(op).catch((error) => error);
    expect(message).toMatch(/In tally, the calls wrote \{n: \d\}\. One at a time, they write/);
    expect(await search(op, { replay: String(replay) })).toMatch(WRONG_DATA);
  });

  it('compares data next to an invariant on request, except what is ignored', async () => {
    const replay = `${TWO_CALLS} @ A1 B1 A1:pg.update.tally?`;
    const options = { replay, invariant: () => true };
    expect(await search(addUnsafely, options)).toBe(PASSED);
    expect(await search(addUnsafely, { ...options, compareData: true })).toMatch(WRONG_DATA);
    for (const ignore of [['tally'], ['*.n']])
      expect(await search(addUnsafely, { ...options, compareData: true, ignore })).toBe(PASSED);
  });

  it('passes rows with generated IDs, references, tokens and times', async () => {
    const op = async (n: number) => {
      const { id } = await row('insert into orders (n) values ($1) returning id', n);
      await row('insert into lines values ($1, $2)', id, (await add()).n);
    };
    const { limits } = await raceOn(op, { reset: () => pool.query(restart) });
    expect(limits).toEqual(['data that varies without concurrency was not compared: orders.token']);
  });

  it('finds a lost update of a deadline', async () => {
    const reset = () => pool.query(`${clear} insert into orders (token) values (null)`);
    const extend = async (from?: Date) =>
      void (await row("update orders set at = coalesce($1, at) + '2 minutes'", from));
    expect(await search(async () => extend((await row('table orders')).at), { reset })).toMatch(
      /In orders\.at, the calls wrote a time that is \d+ s earlier/,
    );
    expect(await search(() => extend(), { reset })).toBe(PASSED);
  });

  it('is inconclusive if neither the results nor the data can be observed', async () => {
    const client = await pool.connect();
    await client.query('begin');
    onTestFinished(() => client.query('rollback').then(() => client.release()));
    const reset = () => client.query(clear);
    const op = async () => void (await client.query('update tally set n = n + 1'));
    expect(await search(op, { reset })).toMatch(/^race: inconclusive.*tally.*no call commits/);
    expect(await search(op, { reset, compareData: false })).toBe(PASSED);
  });

  it('ignores a field of a result', async () => {
    const op = async () => ({ own: await add(), all: [await row('select n from tally')] });
    const replay = `${TWO_CALLS} @ A1 B1 A1:pg.select.tally?`;
    expect(await search(op, { replay, ignore: ['op.own'] })).toMatch(/^not linearizable/);
    expect(await search(op, { replay, ignore: ['op.all.n'] })).toBe(PASSED);
  });

  describe.each([
    ['a constant', 'select n as id from tally', false],
    ['a row that `reset` inserts', 'select id from orders join tally using (n)', false],
    ['a row that another method created', 'select id from orders join tally using (n)', true],
  ])('the ID of %s', (_, winner, isCreated) => {
    it.each([
      ['is found to be wrong', '', /^not linearizable/],
      ['passes if it is right', 'where n < $1', /^nothing was found/],
    ])('%s', async (__, guard, verdict) => {
      const bid = async (n: number) => {
        const order =
          isCreated && (await row('insert into orders (n) values ($1) returning id', n));
        if (n > (await row('table tally')).n) await row(`update tally set n = $1 ${guard}`, n);
        return order;
      };
      const message = await search(bid, {
        reset: () =>
          pool.query(clear + (isCreated ? '' : 'insert into orders (n) values (1), (2)')),
        read: () => row(winner),
        replay: `${TWO_CALLS} then [["read"]] @ A1 B1 A1:pg.update.tally?`,
      });
      expect(message).toMatch(verdict);
    });
  });

  it('waits for a clock that a stored function reads, or gives no verdict', async () => {
    const results: boolean[] = [];
    const op = (ms: number) => async () => {
      const until = new Date(Date.now() + ms - 5);
      await sleep(ms);
      results.push((await row('select is_past($1)', until)).is_past);
    };
    await raceOn(op(300), { replay: ONE_CALL });
    expect(new Set(results)).toEqual(new Set([true]));
    expect(await search(op(3_600_000))).toMatch(/^race: inconclusive: .*server's clock.*timeoutMs/);
  });

  it('does not wait for a timeout that was never cleared', async () => {
    const op = () => Promise.race([row('select now() > now()'), sleep(3_600_000)]);
    expect(await search(op, { read: op })).toBe(PASSED);
  });

  it('discards a failure that does not occur in real time', async () => {
    const stamp = async () => (await row('insert into orders default values returning at')).at;
    const op = (ms: number) => async () =>
      -(await stamp()) + +(await sleep(ms).then(stamp)) >= ms - 5;
    expect(await search(op(200), { ...allTrue, replay: ONE_CALL })).toBe(PASSED);
    expect(await search(op(3_600_000), allTrue)).toMatch(
      /^race: inconclusive: this failure skipped/,
    );
  });

  it('waits for an interval that started before the race', async () => {
    const relay = setInterval(() => void row('delete from lines'), 200);
    onTestFinished(() => clearInterval(relay));
    const invariant = async () => {
      for (const ms of [250, 2_000, 10_000]) if (await row('table lines')) await sleep(ms);
      return (await row('table lines')) === undefined;
    };
    const op = () => row('insert into lines default values');
    expect(await search(op, { invariant, replay: ONE_CALL })).toBe(PASSED);
  });

  it('counts writes that follow the response as overlapping', async () => {
    const op = async () => void (await Promise.resolve(void add()));
    expect(await search(op, { read: () => row('table tally') })).toBe(PASSED);
  });

  it('finds and replays a race inside one request with real concurrency', async () => {
    // The advisory locks conflict only while both statements are executing.
    const op = () =>
      row('select pg_try_advisory_lock(1) as own, pg_sleep(0.01), pg_advisory_unlock_all()');
    const invariant: Options['invariant'] = (_, calls) =>
      calls.every(({ result }) => Object(result).own);
    const { replay }: RaceError = await raceOn(op, { invariant }).catch((error) => error);
    expect(replay).toMatch(/@ concurrent$/);
    expect(await search(op, { invariant, replay: String(replay) })).toContain('real concurrency');
  });
});

describe.skipIf(missing('redis'))('verdicts with Redis', () => {
  let redis: Redis;
  beforeAll(async () => {
    const server = await startRedis();
    redis = new Redis(server.url);
    service = { services: [server.url], reset: () => redis.flushdb() };
    return () => (redis.disconnect(), server.stop());
  });

  it('compares the keys that the calls wrote, next to keys with generated names', async () => {
    const log = async (n: number) => {
      await redis.hset(`event:${await redis.incr('events')}`, { n, at: Date.now() });
      await redis.set(`session:${randomUUID()}`, JSON.stringify({ n, token: randomUUID() }));
    };
    const op = async (n: number) =>
      log(n).then(async () => redis.set('user:7', Number(await redis.get('user:7')) + 1));
    expect(await search(op)).toMatch(/In user:\*, the calls wrote \{value: \d\}/);
    expect(await search(log, { compareData: true })).toBe(PASSED);
  });

  it('renames IDs from a counter that has gaps only under concurrency', async () => {
    const op = async (n: number) => {
      if ((await redis.exists(`id:${n}`)) === 0)
        await redis.setnx(`id:${n}`, await redis.incr('ids'));
      return { id: Number(await redis.get(`id:${n}`)) };
    };
    expect(await search(op)).toBe(PASSED);
  });

  it('waits for the expiry of a key that `reset` wrote', async () => {
    const results = new Set<unknown>();
    const op = () => sleep(3_600_000).then(async () => void results.add(await redis.get('lease')));
    await raceOn(op, { reset: () => redis.set('lease', 1, 'PX', 150), replay: ONE_CALL });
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

describe.skipIf(missing('mariadb'))('verdicts with MariaDB', () => {
  it('compares the rows that the calls wrote', async () => {
    const server = await startMariadb();
    const pool = mysql.createPool(server.url);
    onTestFinished(() => pool.end().then(() => server.stop()));
    await pool.query('create table seats (id int auto_increment primary key, n int)');
    service = { services: [server.url], reset: () => pool.query('delete from seats') };
    const insert = async (n: number) => {
      const [{ insertId }] = await pool.query<mysql.ResultSetHeader>(
        'insert into `seats` (n) values (?)',
        [n],
      );
      return insertId;
    };
    const book = async (n: number) => {
      const [rows] = await pool.query<mysql.RowDataPacket[]>('select n from seats');
      if (rows.length === 0) await insert(n);
    };
    const replay = `${TWO_CALLS} @ data A1 B1 A1:mysql.insert.seats?`;
    expect(await search(book, { replay })).toContain('In seats, the calls wrote {n: 1}, {n: 2}.');
    expect(await search(insert, { compareData: true })).toBe(PASSED);
  });
});

describe('verdicts with files', () => {
  const directory = mkdtempSync(join(tmpdir(), 'race-data-'));
  const file = join(directory, 'log');
  afterAll(() => rmSync(directory, { recursive: true }));

  it('compares the files that the calls wrote', async () => {
    service = { services: [directory], reset: () => writeFileSync(file, '') };
    const rewrite = async (n: number) => writeFile(file, `${await readFile(file, 'utf8')}${n}\n`);
    expect(await search(rewrite)).toMatch(WRONG_DATA);
    expect(await search((n) => appendFile(file, `${n}\n`), { compareData: true })).toBe(PASSED);
  });
});
