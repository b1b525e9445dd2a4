// Checks whether PostgreSQL's transactions are serializable. They are at its level `serializable`.
// Requires PostgreSQL and `npm install pg`.
//
// LEVEL='read committed'   PostgreSQL's default, which allows read skew (G-single) and lost updates.
// LEVEL='repeatable read'  Snapshot isolation, which allows write skew (G2-item).
// LEVEL=serializable       Passes.
// ISOLATION=NAME           Checks another level, such as snapshot-isolation.

import type { TargetNode } from 'linlab';
import { defineSystem, listAppend, runSqlTransaction } from 'linlab';
import type { IsolationLevel } from 'linlab/porcupine';
import { Client } from 'pg';

const level = process.env['LEVEL'] ?? 'read committed';
const isolation = (process.env['ISOLATION'] ?? 'serializable') as IsolationLevel;

/** The SQLSTATE codes serialization_failure, deadlock_detected and unique_violation. */
const ABORT_CODES = ['40001', '40P01', '23505'];

async function connect({ host, port }: Pick<TargetNode, 'host' | 'port'>): Promise<Client> {
  const client = new Client({ host, port, user: 'lab', database: 'postgres' });
  // The pending query also rejects on a connection error, so the event can be ignored.
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

async function execute(node: TargetNode, sql: string): Promise<void> {
  const client = await connect(node);
  await client.query(sql).finally(() => client.end());
}

// PostgreSQL does not run as root, so map root to another user.
const asNonRoot = process.getuid?.() === 0 ? 'unshare --map-user=1000 --' : '';

export const system = defineSystem({
  name: `postgres-${level.replace(' ', '-')}`,
  ...listAppend({ isolation }),
  command: `
    PATH="$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -1)"  # Debian's location
    test -f {dir}/data/PG_VERSION || ${asNonRoot} initdb -U lab -A trust --no-sync {dir}/data || exit
    exec ${asNonRoot} postgres -D {dir}/data -h {host} -p {port} -k "" -c deadlock_timeout=50ms \\
      -c dynamic_shared_memory_type=mmap  # so that shared memory is deleted with the data`,
  faults: [],
  timeoutMs: 10_000,
  readyWithinMs: 120_000,
  ready: (node) =>
    execute(node, 'create table if not exists lists (id int primary key, items text)'),
  reset: (nodes) => Promise.all(nodes.map((node) => execute(node, 'delete from lists'))),
  connect,
  close: (client) => client.end(),
  perform: ({ client }, transaction) =>
    runSqlTransaction(transaction, {
      begin: [`begin isolation level ${level}`],
      read: (key) => `select items from lists where id = ${key}`,
      append: (key, element) =>
        `insert into lists values (${key}, ' ${element}') on conflict (id) do update set items = lists.items || ' ${element}'`,
      query: async (sql) => (await client.query(sql)).rows,
      isAbort: (error) => ABORT_CODES.includes(String((error as { code?: string }).code)),
    }),
});
