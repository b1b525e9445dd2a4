/** Tests the verdicts that depend on written data, IDs, clocks, background work and real concurrency. */

// @module-tag sampled

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { resultOf } from '../../../src/race/index.ts';
import type { RaceError } from '../../../src/race/index.ts';
import { PASSED, directed, sleep } from './search.ts';
import { startMariadb, startPostgres } from '../../../../test/support/database-servers.ts';
import type { Options, Service } from './verdicts.ts';
import {
  ONE_CALL,
  TWO_CALLS,
  WRONG_DATA,
  allTrue,
  raceOn,
  search,
  useService,
} from './verdicts.ts';
import { sampleOf } from '../../../../test/support/runs.ts';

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
    pool = new pg.Pool({ connectionString: url, idleTimeoutMillis: 0 });
    useService({ services: [url], reset: () => pool.query(clear) });
    await pool.query(`create table tally (n int); insert into tally values (0);
      create table orders (id serial, n int, token uuid default gen_random_uuid(), at timestamptz default now());
      create table lines (order_id int, n int);
      create function is_past(timestamptz) returns bool as 'select $1 < now()' language sql`);
    return () => pool.end().then(() => server.stop());
  });

  it('is inconclusive if every response is 401, unless the test observes their writes', async () => {
    const reject = () => new Response(null, { status: 401 });
    expect(await search(() => row('table tally').then(reject))).toMatch(
      /^race: inconclusive[^]* 401/,
    );
    expect(await search(() => add().then(reject), { read: () => row('table tally') })).toBe(PASSED);
  });

  it('finds and replays a lost update behind status 204', { tags: 'search' }, async () => {
    const op = () => addUnsafely().then(() => new Response(null, { status: 204 }));
    const { message, replay }: RaceError = await raceOn(op).catch((error) => error);
    expect(message).toMatch(/`tally\.n` is \d, expected \d/);
    expect(await search(op, { replay: String(replay) })).toMatch(WRONG_DATA);
  });

  it('compares data next to an invariant, except what is ignored', async () => {
    const options = {
      replay: `${TWO_CALLS} @ data A1 B1 A1:pg.update.tally?`,
      invariant: () => true,
    };
    expect(await search(addUnsafely, options)).toMatch(WRONG_DATA);
    for (const ignore of [['tally'], ['*.n']])
      expect(await search(addUnsafely, { ...options, ignore })).toBe(PASSED);
  });

  it(
    'passes rows with generated IDs, references, tokens and times',
    { tags: 'search' },
    async () => {
      const op = async (n: number) => {
        const { id } = await row('insert into orders (n) values ($1) returning id', n);
        await row('insert into lines values ($1, $2)', id, (await add()).n);
      };
      const { limits } = await raceOn(op, { reset: () => pool.query(restart) });
      expect(limits).toEqual([
        'data that varies without concurrency was not compared: orders.token',
      ]);
    },
  );

  it('finds a lost update of a deadline', async () => {
    const reset = () => pool.query(`${clear} insert into orders (token) values (null)`);
    const options = { reset, ...directed(`${TWO_CALLS} @ data A1 B1 A1:pg.update.orders?`) };
    const extend = async (from?: Date) =>
      void (await row("update orders set at = coalesce($1, at) + '2 minutes'", from));
    expect(await search(async () => extend((await row('table orders')).at), options)).toMatch(
      /`orders\.at` is ".*", expected/,
    );
    expect(await search(() => extend(), options)).toBe(PASSED);
  });

  it('is inconclusive if neither the results nor the data can be observed', async () => {
    const client = await pool.connect();
    await client.query('begin');
    onTestFinished(() => client.query('rollback').then(() => client.release()));
    const reset = () => client.query(clear);
    const op = async () => void (await client.query('update tally set n = n + 1'));
    expect(await search(op, { reset })).toMatch(/^race: inconclusive[^]*tally.*no call commits/);
    expect(await search(op, { reset, ignore: ['tally'], constantResults: true })).toBe(PASSED);
  });

  it('is inconclusive with a constant result of any shape if the written data varies', async () => {
    const reset = () => pool.query(`${clear} insert into orders (n) values (200)`);
    const op = () => row('update orders set token = default returning n');
    expect(await search(op, { reset })).toMatch(/^race: inconclusive[^]*orders\.token/);
  });

  it('passes calls that only renew a timestamp', async () => {
    const reset = () =>
      pool.query(`${clear} insert into orders (at) values (now() - interval '1 s')`);
    const renew = () => row('update orders set at = now()');
    expect(await search(renew, { reset, constantResults: true })).toBe(PASSED);
  });

  describe('next to a method whose results vary', () => {
    const read = () => row('update tally set n = n returning n > 0 as used');
    const beside = (op: Service['op']): Options => ({
      object: () => ({ op, read }),
      calls: { op: [fc.constant(1)], read: [] },
      runs: 20,
    });

    it('finds and replays a lost update that no result shows', async () => {
      const { message, replay }: RaceError = await raceOn(addUnsafely, beside(addUnsafely)).catch(
        (error) => error,
      );
      expect(message).toMatch(WRONG_DATA);
      expect(await search(addUnsafely, { ...beside(addUnsafely), replay: String(replay) })).toMatch(
        WRONG_DATA,
      );
    });

    it('asks about a log of attempts with serial IDs and timestamps', async () => {
      const op = async () => {
        for (;;) {
          await row('insert into orders (token) values (null)');
          const { n } = await row('table tally');
          if (await row('update tally set n = n + 1 where n = $1 returning n', n)) return;
        }
      };
      expect(await search(op, beside(op))).toMatch(
        /^race: inconclusive: retries added to orders,.*`ignore: \['orders']`/,
      );
    });
  });

  it.each([
    [{ compareData: false }, true],
    [{}, false],
  ])('with %o, the result names writes that only results check: %s', async (options, isNamed) => {
    const { unchecked } = await raceOn(add, { ...options, replay: ONE_CALL });
    expect(
      JSON.stringify(unchecked).includes('the writes of op were checked only through results'),
    ).toBe(isNamed);
  });

  it('counts the runs with real concurrency toward `runs`', async () => {
    let checks = 0;
    // Learning runs make no final calls.
    const { runs } = await raceOn(add, {
      runs: 60,
      compareData: false,
      ignore: ['op', 'read'],
      read: () => void checks++,
      invariant: () => true,
    });
    expect([runs, checks]).toEqual([60, 60]);
  });

  it.each(
    sampleOf([
      ['id', '', /^not linearizable[^]*replay: 'setup \[\["create"\]/],
      ['id', 'and n = 0', PASSED],
      ['token', 'and n = 0', PASSED],
    ]),
  )('passes a generated %s to later calls (guard: "%s")', async (column, guard, verdict) => {
    const object = () => ({
      create: () => row(`insert into orders (n) values (0) returning ${column}`),
      pay: async (key: unknown) =>
        (await row(`select n from orders where ${column} = $1 and n = 0`, key)) &&
        row(`update orders set n = 1 where ${column} = $1 ${guard} returning ${column}`, key),
    });
    const calls = { create: [], pay: [resultOf('create', column)] };
    expect(await search(add, { object, calls } as object)).toMatch(verdict);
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

  it('renames a new ID if another call sent its request with real concurrency', async () => {
    const batch: (() => void)[] = [];
    const op = () =>
      new Promise((resolve) => {
        batch.push(() => resolve(row('insert into orders default values returning id as number')));
        process.nextTick(() => batch.splice(0).forEach((send) => send()));
      });
    expect(await search(op)).toBe(PASSED);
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

  it('lets a lock timeout expire while the holder sleeps', async () => {
    const codes = new Set<unknown>();
    const op = async () => {
      const holder = await pool.connect();
      await holder.query('begin; lock tally');
      const waiter = pool.query("set local lock_timeout = '100ms'; table tally").then(
        () => 'granted',
        ({ code }) => code,
      );
      await sleep(1_000);
      await holder.query('commit').then(() => holder.release());
      codes.add(await waiter);
    };
    await raceOn(op, { replay: ONE_CALL, invariant: () => true });
    expect([...codes]).toEqual(['55P03']);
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

describe.skipIf(missing('mariadb'))('verdicts with MariaDB', () => {
  it('compares the rows that the calls wrote', { tags: 'search' }, async () => {
    const server = await startMariadb();
    const pool = mysql.createPool(server.url);
    onTestFinished(() => pool.end().then(() => server.stop()));
    await pool.query('create table seats (id int auto_increment primary key, n int)');
    useService({ services: [server.url], reset: () => pool.query('delete from seats') });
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
    expect(await search(book, { replay })).toContain('two rows in `seats`, expected one');
    expect(await search(insert, { compareData: true })).toBe(PASSED);
  });
});

describe('verdicts with files', () => {
  const directory = mkdtempSync(join(tmpdir(), 'race-data-'));
  const file = join(directory, 'log');
  afterAll(() => rmSync(directory, { recursive: true }));

  it('compares the files that the calls wrote', { tags: 'search' }, async () => {
    useService({ services: [directory], reset: () => writeFileSync(file, '') });
    const rewrite = async (n: number) => writeFile(file, `${await readFile(file, 'utf8')}${n}\n`);
    expect(await search(rewrite)).toMatch(WRONG_DATA);
    expect(await search((n) => appendFile(file, `${n}\n`), { compareData: true })).toBe(PASSED);
  });
});
