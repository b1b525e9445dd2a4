/** Tests calls that lock a whole table. */

// @module-tag sampled

import mysql from 'mysql2/promise';
import pg from 'pg';
import { beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, directed } from './search.ts';
import { startMariadb, startPostgres } from '../../../../test/support/database-servers.ts';
import { TWO_CALLS, WRONG_DATA, search } from './verdicts.ts';

interface Session {
  query(sql: string): Promise<readonly { n?: number }[]>;
  release(): void;
}

useFewSamples();

/** Expects a lost update only if the counter is read before the lock. */
async function expectVerdicts(
  url: string,
  connect: () => Promise<Session>,
  lock: string,
  unlock: string,
) {
  const withSession = async (work: (session: Session) => Promise<unknown>) => {
    const session = await connect();
    await work(session).finally(() => session.release());
  };
  const increment = (readsEarly: boolean) => () =>
    withSession(async ({ query }) => {
      const early = readsEarly ? await query('select n from tally') : null;
      await query(lock);
      const [row] = early ?? (await query('select n from tally'));
      await query(`update tally set n = ${Number(row?.n) + 1}`);
      await query(unlock);
    });
  const reset = () => withSession(({ query }) => query('update tally set n = 0'));
  const service = url.startsWith('postgres') ? 'pg' : 'mysql';
  const overlap = directed(`${TWO_CALLS} @ data A1 B1 A1:${service}.select.tally=`);
  const options = { services: [url], reset, compareData: true, ...overlap };
  expect(await search(increment(true), options)).toMatch(WRONG_DATA);
  expect(await search(increment(false), options)).toBe(PASSED);
}

describe.skipIf(missing('postgres'))('a counter in PostgreSQL', () => {
  let url: string;
  let pool: pg.Pool;
  beforeAll(async () => {
    const server = await startPostgres();
    ({ url } = server);
    pool = new pg.Pool({ connectionString: url });
    await pool.query('create table tally (id serial, n int); insert into tally default values');
    return () => pool.end().then(() => server.stop());
  });
  const connect = async (): Promise<Session> => {
    const client = await pool.connect();
    return { query: async (sql) => (await client.query(sql)).rows, release: client.release };
  };

  it('is compared under LOCK TABLE', () =>
    expectVerdicts(url, connect, 'begin; lock table tally', 'commit'));
});

describe.skipIf(missing('mariadb'))('a counter in MariaDB', () => {
  let url: string;
  let pool: mysql.Pool;
  beforeAll(async () => {
    const server = await startMariadb();
    ({ url } = server);
    pool = mysql.createPool(url);
    await pool.query('create table tally as select 0 n');
    return () => pool.end().then(() => server.stop());
  });
  const connect = async (): Promise<Session> => {
    const client = await pool.getConnection();
    return {
      query: async (sql) => (await client.query(sql))[0] as [],
      release: () => client.release(),
    };
  };

  it('is compared under LOCK TABLES', () =>
    expectVerdicts(url, connect, 'lock tables tally write', 'unlock tables'));
});
