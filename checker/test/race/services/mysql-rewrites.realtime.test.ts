/** Tests that rewriting a counter in MariaDB changes neither the failure of its lost update nor the pass of its fix. */

// @module-tag sampled

import mysql from 'mysql2/promise';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { loadReach } from '../../../src/race/services/data/mysql-reach.ts';
import { MysqlTable } from '../../../src/race/services/data/mysql-table.ts';
import { mysql as mysqlProtocol } from '../../../src/wire/mysql.ts';
import { deepOnly } from '../../../../test/support/runs.ts';
import type { Counter } from './counters.ts';
import { expectVerdicts, startBystander } from './counters.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSWORD, startMariadb } from '../../../../test/support/database-servers.ts';
import { MANY, WRITES, expectExactSnapshots, openInspector } from './snapshots.ts';

useFewSamples();

describe.skipIf(missing('mariadb'))('a counter in MariaDB keeps its verdicts', () => {
  let url: string;
  let pool: mysql.Pool;
  beforeAll(async () => {
    const server = await startMariadb();
    ({ url } = server);
    const admin = await mysql.createConnection({ uri: url, multipleStatements: true });
    // The application's database differs from that of the listed URL.
    await admin.query(`create table tally as select 0 n; create database shop; use shop;
      create table tally as select 0 n; create table inbox as select 0 k; create table noise as select 0 k;
      create trigger apply before update on inbox for each row begin update tally set n = new.k; set new.k = 0; end;
      create procedure store(n int) execute immediate concat('update ', reverse('yllat'), ' set n = ', n)`);
    await admin.end();
    pool = mysql.createPool(url.replace(/app$/, 'shop'));
    return () => pool.end().then(server.stop);
  });
  const counter = (write: string): Counter => ({
    url,
    reset: () => pool.query('update tally set n = 0'),
    read: async () => (await pool.query<mysql.RowDataPacket[]>('select n from tally'))[0][0]?.['n'],
    write: (n) => pool.query(write, [n]),
  });

  it.each([
    ['in a multi-table update', 'update noise, tally t set t.n = ?'],
    ['behind a trigger', 'update inbox set k = ?'],
  ])('%s', async (_, write) => void (await expectVerdicts(counter(write))));

  it('among many rows', async () => {
    await pool.query(
      `create table many (primary key (id)) as select seq id, 0 n from seq_0_to_${MANY}`,
    );
    onTestFinished(async () => void (await pool.query('drop table many')));
    const write = (n: number) => pool.query('update many set n = ? where id = 0', [n]);
    const read = async () =>
      (await pool.query<mysql.RowDataPacket[]>('select n from many where id = 0'))[0][0]?.['n'];
    await expectVerdicts({ url, read, write, reset: () => write(0) });
  });

  it.each(['int primary key', 'varchar(9) primary key', 'int'])(
    'because snapshots show every change to a table with `id %s`',
    async (type) => {
      await pool.query(
        `create or replace table big (id ${type}, a int, b text, at timestamp(6) null,
          j json, u uuid, p point, f bit, e enum('x') charset latin1) as select seq id from seq_1_to_1200`,
      );
      const inspector = await openInspector(mysqlProtocol, url);
      await expectExactSnapshots(
        new MysqlTable('shop', 'big', (sql) => inspector.read([sql])),
        [
          ...WRITES,
          ...[1, 2].map((n) => `update big set at = '2020-01-01 00:00:00.00000${n}' where id = 7`),
          'truncate big',
        ].map((sql) => () => pool.query(sql)),
      );
    },
  );

  it('because snapshots show two changes whose CRCs cancel', async () => {
    await pool.query(
      'create or replace table big (id int primary key, n int) as select seq id, 1 n from seq_1_to_600',
    );
    const inspector = await openInspector(mysqlProtocol, url);
    await expectExactSnapshots(new MysqlTable('shop', 'big', (sql) => inspector.read([sql])), [
      () => pool.query('update big set n = 2 where id in (46, 208)'),
    ]);
  });

  it('because checksums cover the tables that a statement can reach', async () => {
    for (const sql of [
      'create table a (k int primary key)',
      'create table b (k int unique, foreign key (k) references a (k) on delete set null)',
      'create table c (k int, foreign key (k) references b (k) on update cascade)',
      'create view shown as select k from inbox',
      'create procedure relay() call unlisted.work',
    ])
      await pool.query(sql);
    const inspector = await openInspector(mysqlProtocol, url);
    const reach = await loadReach((sql) => inspector.read([sql]), ['opaque']);
    const tablesOf = (sql: string) =>
      ['b', 'c', 'tally', 'noise'].filter(reach(sql.split(' ')) ?? Boolean);
    expect(['insert a', 'delete a', 'update shown'].map(tablesOf)).toEqual([
      [],
      ['b', 'c'],
      ['tally'],
    ]);
    for (const sql of ['call store', 'call relay', 'update opaque t'])
      expect(tablesOf(sql)).toContain('noise');
  });

  it('behind a conditional trigger that the user may not list', async () => {
    await pool.query(
      `grant select, update on shop.* to clerk@'127.0.0.1' identified by '${PASSWORD}'`,
    );
    const own = url.replace('//admin', '//clerk').replace(/app$/, 'shop');
    const clerk = mysql.createPool(own);
    onTestFinished(() => clerk.end());
    const store = (n: number) => clerk.query('update inbox set k = ?', [n]);
    // The first execution of the statement changes nothing.
    const write = (n: number) => store(0).then(() => store(n));
    const { limits } = await expectVerdicts({ ...counter(''), url: own, write });
    expect(String(limits)).toContain('TRIGGER privilege');
  });

  it.each([5, ...deepOnly(400)])(
    'behind dynamic SQL, while another program writes every %i ms',
    async (pauseMs) => {
      const other = await mysql.createConnection(url);
      onTestFinished(() => other.end());
      startBystander(() => other.query('update shop.noise set k = k + 1'), pauseMs);
      await expectVerdicts(counter('call store(?)'));
    },
  );
});
