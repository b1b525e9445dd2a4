// Checks whether PostgreSQL's transactions are serializable. They are at its level `serializable`.
// Requires PostgreSQL and `npm install pg`.
//
// LEVEL='read committed'   PostgreSQL's default, which allows read skew (G-single) and lost updates.
// LEVEL='repeatable read'  Snapshot isolation, which allows write skew (G2-item).
// LEVEL=serializable       Passes.
// ISOLATION=NAME           Checks another level, such as snapshot-isolation.
// STEPS=all                Adds predicate reads, inserts, deletes and rollbacks.

import type { TargetNode } from 'linlab';
import { defineSystem, listAppend, runSqlTransaction } from 'linlab';
import type { IsolationLevel } from 'linlab/porcupine';
import { Client } from 'pg';

const level = process.env['LEVEL'] ?? 'read committed';
const isolation = (process.env['ISOLATION'] ?? 'serializable') as IsolationLevel;
const hasAllSteps = process.env['STEPS'] === 'all';

// Each group starts with the row 0. `ready` also runs after a restart, so SETUP keeps existing data.
const ROWS = 'select 0 as id, 0 as grp union select 0, 1 union select 0, 2';
const SETUP = `create table if not exists lists (id int primary key, items text);
  create table if not exists members as ${ROWS}`;
const RESET = `delete from lists; delete from members; insert into members ${ROWS}`;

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
  ...listAppend({ isolation, predicates: hasAllSteps, rollbacks: hasAllSteps }),
  command: `
    PATH="$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -1)"  # Debian's location
    test -f {dir}/data/PG_VERSION || ${asNonRoot} initdb -U lab -A trust --no-sync {dir}/data || exit
    exec ${asNonRoot} postgres -D {dir}/data -h {host} -p {port} -k "" -c deadlock_timeout=50ms \\
      -c dynamic_shared_memory_type=mmap  # so that shared memory is deleted with the data`,
  faults: [],
  timeoutMs: 10_000,
  readyWithinMs: 120_000,
  ready: (node) => execute(node, SETUP),
  reset: (nodes) => Promise.all(nodes.map((node) => execute(node, RESET))),
  connect,
  close: (client) => client.end(),
  perform: ({ client }, transaction) =>
    runSqlTransaction(transaction, {
      begin: [`begin isolation level ${level}`],
      read: (key) => `select items from lists where id = ${key}`,
      append: (key, element) =>
        `insert into lists values (${key}, ' ${element}') on conflict (id) do update set items = lists.items || ' ${element}'`,
      rows: {
        select: (group) => `select id from members where grp = ${group} order by id`,
        insert: (group, id) => `insert into members values (${id}, ${group})`,
        delete: (group) => `delete from members where grp = ${group} and id = 0 returning id`,
      },
      query: async (sql) => (await client.query(sql)).rows,
      isAbort: (error) => ABORT_CODES.includes(String((error as { code?: string }).code)),
    }),
});
