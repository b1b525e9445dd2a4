/** Tests the experiments that tell generated values and traces of retries from damage. */

// @module-tag sampled

import { createHash, randomUUID } from 'node:crypto';
import pg from 'pg';
import { beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { runs, sampleOf } from '../../../../test/support/runs.ts';
import { PASSED, directed, sleep } from './search.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';
import {
  TWO_CALLS,
  WRONG_DATA,
  raceOn,
  search,
  useService,
  withSharedContext,
} from './verdicts.ts';

const OVERLAP = directed(`${TWO_CALLS} @ data A1 B1 A1:pg.update.tally?`);

describe.skipIf(missing('postgres'))('evidence from PostgreSQL', () => {
  let pool: pg.Pool;
  let url: string;
  const rows = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows;
  const value = async (text: string, ...values: unknown[]) =>
    Object.values((await rows(text, ...values))[0] ?? {})[0];
  const log = () => value('insert into log default values returning id');
  const add = () => value('update tally set n = coalesce(n, 0) + 1 returning n');
  const reset = () =>
    pool.query(`update tally set n = null; delete from log; delete from items;
      select setval('log_id_seq', 1, false)`);

  beforeAll(async () => {
    const server = await startPostgres();
    url = server.url;
    pool = new pg.Pool({ connectionString: url, idleTimeoutMillis: 0 }).on('error', () => {});
    useService({ services: [url], reset });
    await pool.query(`create table tally (n int); insert into tally values (null);
      create table log (id serial); create table items (key text, n int unique, at bigint)`);
    return () => pool.end().then(() => server.stop());
  });

  it('tells a count from an ID that has the same values', async () => {
    const store = async (n: unknown) => void (await rows('update tally set n = $1', n));
    const count = async () => (await log(), store(Number(await value('table tally')) + 1));
    expect(await search(count, OVERLAP)).toMatch(WRONG_DATA);
    expect(await search(() => log().then(store), OVERLAP)).toBe(PASSED);
  });

  it('renames the declared IDs of a counter in memory, and still finds a duplicate', async () => {
    let last = 0;
    const options = { ...OVERLAP, reset: () => reset().then(() => void (last = 0)) };
    const create = async (id: number) => {
      await rows('insert into items (at) values ($1)', id);
      return { id, position: `${String(await add())}0` };
    };
    const { limits } = await raceOn(() => create(++last), options);
    expect(String(limits)).toContain('op.id');
    const stale = () => create(last + 1).finally(() => last++);
    expect(await search(stale, options)).toMatch(/^not linearizable/);
  });

  it('renames a declared ID whose insert is sent in the context of another call', async () => {
    let last = 0;
    const op = withSharedContext(async (send) => {
      const id = ++last;
      await send(() => rows('insert into items (at) values ($1)', id));
      await sleep(id === 1 ? 20 : 0);
      return { id, position: `${String(await add())}0` };
    });
    const { limits } = await raceOn(op, {
      reset: () => reset().then(() => void (last = 0)),
      replay: `${TWO_CALLS} @ A1 B1`,
    });
    expect(String(limits)).toContain('op.id');
  });

  it('passes a value that is derived from an ID', async () => {
    const op = async () => [
      createHash('md5')
        .update(String(await log()))
        .digest('hex'),
      await add(),
    ];
    expect(await search(op, OVERLAP)).toBe(PASSED);
  });

  it.each<[string, () => Promise<unknown>, string]>([
    ['an unordered list', () => rows('select n from items order by key'), 'read (order)'],
    [
      'a remaining time',
      async () => (await rows('table items')).map(({ at }) => ({ left: at - Date.now() })),
      'read[].left',
    ],
  ])('passes and names %s', async (_, read, name) => {
    const insert = 'insert into items values ($1, $2, $3) on conflict do nothing returning n';
    const op = (n: number) => value(insert, randomUUID(), n, Date.now() + 60_000);
    expect(String((await raceOn(op, { read })).limits)).toContain(name);
  });

  it('passes a stored time in whole seconds that ticks during one run', async () => {
    const seconds = 'floor(extract(epoch from clock_timestamp()))';
    let [active, overlaps] = [0, 0];
    const op = async () => {
      const isSlow = ++active > 1 && ++overlaps === 3;
      await rows('select pg_sleep($1)', Number(isSlow));
      await rows(`update items set at = ${seconds}`).then(add);
      active--;
    };
    const seed = () => reset().then(() => rows(`insert into items (at) values (${seconds})`));
    expect(await search(op, { reset: seed, compareData: true })).toBe(PASSED);
  });

  it(
    'passes such a time even if it ticks in every attempt to confirm the difference',
    { tags: 'search' },
    async () => {
      let [active, start] = [0, 0];
      const now = 'extract(epoch from now())';
      const op = async () => {
        const isSlow = ++active > 1;
        await sleep(1);
        await rows('select pg_sleep($1)', Number(isSlow));
        await rows(`update items set at = floor($1::numeric) + floor(${now} - $1)`, start).then(
          add,
        );
        active--;
      };
      // This clock starts with `reset`, so that no quick sequential run sees it tick by chance.
      const seed = () => value(`insert into items (at) values (floor(${now})) returning ${now}`);
      const options = {
        reset: async () => void (start = Number(await reset().then(seed))),
        compareData: true,
      };
      expect(await search(op, { ...options, replay: `${TWO_CALLS} @ A1 B1` })).toBe(PASSED);
    },
  );

  it(
    'passes a tag that is made from the time, although concurrent calls share it',
    { tags: 'search' },
    async () => {
      const op = async () => [
        Date.now().toString(36),
        await rows('select pg_sleep(0.002)'),
        await add(),
      ];
      expect(await search(op)).toBe(PASSED);
    },
  );

  it('compares the order of rows only if the query asks for one', async () => {
    const options = {
      reset: () => pool.query('update tally set n = null; delete from log'),
      replay: `[["op",1]] [["op",1]] then [["read"]] @ A1 B1 A1:pg.update.tally?`,
    };
    const op = async () => ({ id: await log(), position: `${String(await add())}0` });
    expect(await search(op, { ...options, read: () => rows('select * from log') })).toBe(PASSED);
    expect(
      await search(op, { ...options, read: () => rows('select * from log order by id') }),
    ).toMatch(/^not linearizable/);
  });

  it('passes errors that name their connection', async () => {
    const op = async () => {
      const [row] = await rows(
        'update tally set n = coalesce(n, 0) + 1 returning n, pg_backend_pid()',
      );
      if (row.n > 1) throw Object.assign(new Error('taken'), row, { pool });
    };
    expect(await search(op)).toBe(PASSED);
  });

  describe('with faults', () => {
    const set = () => rows('update tally set n = 1');
    const inQuestion = (table: string) => new RegExp(`^race: inconclusive.*ignore: \\[.*'${table}`);
    const retry = (work: () => Promise<unknown>) => work().catch(work);
    it.each<[string, () => Promise<unknown>, RegExp | string]>(
      sampleOf([
        ['finds an increment that a retry applies twice', () => retry(add), WRONG_DATA],
        ['finds it next to a log of attempts', () => retry(() => log().then(add)), /tally\.n/],
        [
          'asks about the log of an idempotent retry',
          () => retry(() => log().then(set)),
          inQuestion('log'),
        ],
        [
          'asks about a log that may fail',
          () => add().then(() => log().catch(() => {})),
          inQuestion('log'),
        ],
        [
          'asks about the partial writes of a call that throws',
          () => add().then(log),
          inQuestion(''),
        ],
        ['finds a call that succeeds without any write', () => add().catch(() => {}), WRONG_DATA],
      ]),
    )('%s', async (_, work, verdict) => {
      const options = { services: [{ url, fails: true }], runs: runs(60, 20), clients: runs(2, 1) };
      expect(await search(async () => void (await work()), options)).toMatch(verdict);
    });
  });
});
