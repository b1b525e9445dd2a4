// Checks whether MariaDB's transactions are serializable. They are at its level `serializable`.
// Requires MariaDB and `npm install mysql2`.
//
// LEVEL='repeatable read'  The default, which loses updates unless innodb_snapshot_isolation is on.
// LEVEL=serializable       Passes.
// ISOLATION=NAME           Checks another level, such as read-committed.
// STEPS=all                Adds predicate reads, inserts, deletes and rollbacks.

import type { TargetNode } from 'linlab';
import { defineSystem, listAppend, runSqlTransaction } from 'linlab';
import type { IsolationLevel } from 'linlab/porcupine';
import type { Connection } from 'mysql2/promise';
import { createConnection } from 'mysql2/promise';

const level = process.env['LEVEL'] ?? 'repeatable read';
const isolation = (process.env['ISOLATION'] ?? 'serializable') as IsolationLevel;
const hasAllSteps = process.env['STEPS'] === 'all';

// Each group starts with the row 0. `ready` also runs after a restart, so SETUP keeps existing data.
const ROWS = 'select 0 as id, 0 as grp union select 0, 1 union select 0, 2';
const SETUP = `create table if not exists lists (id int primary key, items text);
  create table if not exists members as ${ROWS}`;
const RESET = `delete from lists; delete from members; insert into members ${ROWS}`;

const ABORT_CODES = ['ER_LOCK_DEADLOCK', 'ER_CHECKREAD'];

async function connect({ host, port }: Pick<TargetNode, 'host' | 'port'>): Promise<Connection> {
  const connection = await createConnection({
    host,
    port,
    user: 'lab',
    database: 'test',
    multipleStatements: true,
  });
  // The pending query also rejects on a connection error, so the event can be ignored.
  return connection.on('error', () => undefined);
}

async function execute(node: TargetNode, sql: string): Promise<void> {
  const connection = await connect(node);
  await connection.query(sql).finally(() => connection.end());
}

const flags = '--no-defaults --datadir={dir}/data --innodb-log-file-size=8M --user="$(id -un)"';

export const system = defineSystem({
  name: `mariadb-${level.replace(' ', '-')}`,
  ...listAppend({ isolation, predicates: hasAllSteps, rollbacks: hasAllSteps }),
  command: `
    PATH="$PATH:/usr/sbin"
    test -d {dir}/data || mariadb-install-db ${flags} || exit
    exec mariadbd ${flags} --bind-address={host} --port={port} --socket={dir}/socket --skip-grant-tables`,
  faults: [],
  timeoutMs: 10_000,
  readyWithinMs: 120_000,
  ready: (node) => execute(node, SETUP),
  reset: (nodes) => Promise.all(nodes.map((node) => execute(node, RESET))),
  connect,
  close: (connection) => connection.end(),
  perform: ({ client }, transaction) =>
    runSqlTransaction(transaction, {
      begin: [`set transaction isolation level ${level}`, 'begin'],
      read: (key) => `select items from lists where id = ${key}`,
      append: (key, element) =>
        `insert into lists values (${key}, ' ${element}') on duplicate key update items = concat(items, ' ${element}')`,
      rows: {
        select: (group) => `select id from members where grp = ${group} order by id`,
        insert: (group, id) => `insert into members values (${id}, ${group})`,
        delete: (group) => `delete from members where grp = ${group} and id = 0`,
      },
      query: async (sql) => (await client.query(sql))[0],
      isAbort: (error) => ABORT_CODES.includes(String((error as { code?: string }).code)),
    }),
});
