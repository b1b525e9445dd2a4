// Checks whether MariaDB's transactions are serializable. They are at its level `serializable`.
// Requires MariaDB and `npm install mysql2`.
//
// LEVEL='repeatable read'  The default, which loses updates unless innodb_snapshot_isolation is on.
// LEVEL=serializable       Passes.
// ISOLATION=NAME           Checks another level, such as read-committed.

import type { TargetNode } from 'linlab';
import { defineSystem, listAppend, runSqlTransaction } from 'linlab';
import type { IsolationLevel } from 'linlab/porcupine';
import type { Connection } from 'mysql2/promise';
import { createConnection } from 'mysql2/promise';

const level = process.env['LEVEL'] ?? 'repeatable read';
const isolation = (process.env['ISOLATION'] ?? 'serializable') as IsolationLevel;

const ABORT_CODES = ['ER_LOCK_DEADLOCK', 'ER_CHECKREAD'];

async function connect({ host, port }: Pick<TargetNode, 'host' | 'port'>): Promise<Connection> {
  const connection = await createConnection({ host, port, user: 'lab', database: 'test' });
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
  ...listAppend({ isolation }),
  command: `
    PATH="$PATH:/usr/sbin"
    test -d {dir}/data || mariadb-install-db ${flags} || exit
    exec mariadbd ${flags} --bind-address={host} --port={port} --socket={dir}/socket --skip-grant-tables`,
  faults: [],
  timeoutMs: 10_000,
  readyWithinMs: 120_000,
  ready: (node) =>
    execute(node, 'create table if not exists lists (id int primary key, items text)'),
  reset: (nodes) => Promise.all(nodes.map((node) => execute(node, 'delete from lists'))),
  connect,
  close: (connection) => connection.end(),
  perform: ({ client }, transaction) =>
    runSqlTransaction(transaction, {
      begin: [`set transaction isolation level ${level}`, 'begin'],
      read: (key) => `select items from lists where id = ${key}`,
      append: (key, element) =>
        `insert into lists values (${key}, ' ${element}') on duplicate key update items = concat(items, ' ${element}')`,
      query: async (sql) => (await client.query(sql))[0],
      isAbort: (error) => ABORT_CODES.includes(String((error as { code?: string }).code)),
    }),
});
