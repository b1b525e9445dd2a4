/** Tests the scheduling of MariaDB's locks, generated values and faults. */

// @module-tag sampled

import type { Pool, PoolConnection, ResultSetHeader, RowDataPacket } from 'mysql2/promise';
import { createConnection, createPool } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH, directed, faultAt, key, pausedAt, unwrapped } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startMariadb } from '../../../../test/support/database-servers.ts';
import { ROWS, SCHEMA } from './sql-libraries.ts';

type Service = { op(id: string): unknown };

const OVERLAP = pausedAt('mysql.update.accounts', {});

useFewSamples();

describe.skipIf(missing('mariadb'))('race with MariaDB', () => {
  let server: TestServer;
  let pool: Pool;
  const reset = () => pool.query('update accounts set balance = 0; truncate users');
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

  async function inTransaction<T>(work: (connection: PoolConnection) => Promise<T>) {
    const connection = await pool.getConnection();
    try {
      await connection.beginTransaction();
      const result = await work(connection);
      await connection.commit();
      return result;
    } finally {
      connection.release();
    }
  }

  async function increment(db: Pick<Pool, 'execute'>, id: string, suffix = '') {
    const [[row]] = await db.execute<RowDataPacket[]>(
      `select balance from accounts where id = ?${suffix}`,
      [id],
    );
    await db.execute('update accounts set balance = ? where id = ?', [row?.['balance'] + 1, id]);
    return row?.['balance'] + 1;
  }
  const deposit = (id: string) =>
    inTransaction((connection) => increment(connection, id, ' for update'));

  beforeAll(async () => {
    server = await startMariadb();
    pool = createPool({ uri: server.url, multipleStatements: true });
    await pool.query(`${SCHEMA}; ${ROWS}`);
    await pool.query(
      'create table users (number int auto_increment primary key, name varchar(9) unique, at datetime default now())',
    );
  });
  afterAll(() => pool.end().then(() => server.stop()));

  it('reports a deadlock of two shared locks', async () => {
    const message = await search((id) =>
      inTransaction((connection) => increment(connection, id, ' lock in share mode')),
    );
    expect(message).toMatch(/throws Error: Deadlock found[^]*\(waits for a lock\)/);
  });

  it('passes with a named lock', async () => {
    const op = async (id: string) => {
      const connection = await pool.getConnection();
      await connection.query('select get_lock(?, 60)', [id]);
      const balance = await increment(connection, id);
      await connection.query('select release_lock(?)', [id]);
      connection.release();
      return balance;
    };
    expect(await search(op, OVERLAP)).toBe(PASSED);
  });

  it('works for a user without the PROCESS privilege', async () => {
    const services = [server.url.replace('admin', 'limited')];
    const admin = pool;
    pool = createPool({ uri: services.join() });
    const options = {
      services,
      reset: () => pool.query('update accounts set balance = 0'),
      runs: 20,
      ...OVERLAP,
    };
    expect(
      await search((id) => inTransaction((connection) => increment(connection, id)), options),
    ).toMatch(/^not linearizable/);
    expect(await search(deposit, options)).toBe(PASSED);
    await pool.end();
    pool = admin;
  });

  it('passes auto-increment values that have gaps only under concurrency', async () => {
    const find = async (name: string) =>
      (await pool.execute<RowDataPacket[]>('select * from users where name = ?', [name]))[0][0];
    const op = async (name: string) => {
      if ((await find(name)) !== undefined) return [0, await find(name)];
      const [{ insertId }] = await pool.execute<ResultSetHeader>(
        'insert ignore into users (name) values (?)',
        [name],
      );
      return [insertId, await find(name)];
    };
    const gap = directed('[["op","a"],["op","b"]] [["op","a"]] @ A1 B1 A1:mysql.insert.users?');
    expect(await search(op, gap)).toBe(PASSED);
  });

  it('finds a retry after the connection is lost after COMMIT', async () => {
    const services = [{ url: server.url, fails: true }];
    const lost = faultAt('mysql.commit?/lost');
    expect(await search(deposit, { services, ...lost })).toBe(PASSED);
    const message = await search((id) => deposit(id).catch(() => deposit(id)), {
      services,
      runs: 100,
      ...lost,
    });
    expect(unwrapped(message)).toMatch(/COMMIT, response lost/);
  });

  it('refuses a compressed connection by name', async () => {
    const connection = await createConnection({ uri: server.url, compress: true });
    connection.on('error', () => {});
    expect(await search((id) => increment(connection, id))).toContain(
      'uses compression with mysql',
    );
  });
});
