// Tests read-modify-write transactions on one PostgreSQL server. Clients transfer money by reading
// a balance and writing a new one, which is correct at the SERIALIZABLE isolation level.
// Requires PostgreSQL and `npm install pg`.
//
// READ_COMMITTED=1  Uses PostgreSQL's default level, at which concurrent transfers lose updates.
// REGISTER=1        Swaps the value of a single row instead of transferring money.

import type { TargetNode } from 'linlab';
import { defineSystem, fc, fresh, Refused } from 'linlab';
import { bank, swapRegister } from 'linlab/porcupine';
import { Client } from 'pg';

const level = process.env['READ_COMMITTED'] === '1' ? 'read committed' : 'serializable';
const account = fc.constantFrom('alice', 'bob');

/** The SQLSTATE codes serialization_failure and deadlock_detected. */
const NO_EFFECT_CODES = ['40001', '40P01'];

async function connect({ host, port }: Pick<TargetNode, 'host' | 'port'>): Promise<Client> {
  const db = new Client({ host, port, user: 'lab', database: 'postgres' });
  // The pending query also rejects on a connection error, so the event can be ignored.
  db.on('error', () => undefined);
  await db.connect();
  return db;
}

async function execute(node: TargetNode, sql: string): Promise<void> {
  const db = await connect(node);
  const disconnect = (): void => void db.end();
  node.signal.addEventListener('abort', disconnect);
  try {
    node.signal.throwIfAborted();
    await db.query(sql);
  } finally {
    node.signal.removeEventListener('abort', disconnect);
    disconnect();
  }
}

/** linlab keeps a connection after `Refused`, and replaces it after any other error. */
async function inTransaction<T>(db: Client, action: () => Promise<T>): Promise<T> {
  try {
    await db.query(`begin isolation level ${level}`);
    const result = await action();
    await db.query('commit');
    return result;
  } catch (error) {
    if (!NO_EFFECT_CODES.includes((error as { readonly code?: string }).code ?? '')) throw error;
    await db.query('rollback');
    throw new Refused(String(error));
  }
}

async function balances(db: Client): Promise<Record<string, number>> {
  const { rows } = await db.query<{ name: string; balance: number }>(
    'select name, balance from accounts',
  );
  return Object.fromEntries(rows.map(({ name, balance }) => [name, balance]));
}

/** Adds `delta` to a balance. Returns false without writing if the account has insufficient funds. */
async function adjustBalance(db: Client, name: string, delta: number): Promise<boolean> {
  const balance = ((await balances(db))[name] ?? 0) + delta;
  if (balance < 0) return false;
  await db.query('update accounts set balance = $1 where name = $2', [balance, name]);
  return true;
}

async function readRegister(db: Client): Promise<string | null> {
  const { rows } = await db.query<{ value: string | null }>('select value from register');
  return rows[0]?.value ?? null;
}

const RESET = 'update accounts set balance = 100; update register set value = null';

// PostgreSQL does not run as root, so map root to another user.
const asNonRoot = process.getuid?.() === 0 ? 'unshare --map-user=1000 --' : '';

const server = {
  expected: level === 'serializable' ? 'linearizable' : 'violation',
  command: `
    PATH="$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -1)"  # Debian's location
    test -f {dir}/data/PG_VERSION || ${asNonRoot} initdb -U lab -A trust {dir}/data || exit
    test -s {dir}/data/postmaster.pid || rm -f {dir}/data/postmaster.pid  # emptied by a crash
    exec ${asNonRoot} postgres -D {dir}/data -h {host} -p {port} -k "" -c deadlock_timeout=100ms \\
      -c dynamic_shared_memory_type=mmap  # so that shared memory is deleted with the data`,
  // initdb writes and syncs about a thousand files.
  readyWithinMs: 120_000,
  ready: (node: TargetNode) =>
    execute(
      node,
      `create table if not exists accounts (name text primary key, balance int);
         insert into accounts values ('alice', 100), ('bob', 100) on conflict do nothing;
         create table if not exists register as select null::text as value`,
    ),
  reset: (nodes: readonly TargetNode[]) => Promise.all(nodes.map((node) => execute(node, RESET))),
  connect,
  close: (db: Client) => db.end(),
} as const;

const accounts = defineSystem({
  ...server,
  name: `postgres-${level.replace(' ', '-')}`,
  model: bank({ initial: { alice: 100, bob: 100 } }),
  operations: {
    read: {},
    transfer: { from: account, to: account, amount: fc.integer({ min: 1, max: 60 }) },
  },
  async perform({ client: db }, operation) {
    if (operation.kind === 'read') return balances(db);
    const { from, to, amount } = operation;
    return inTransaction(
      db,
      async () => (await adjustBalance(db, from, -amount)) && adjustBalance(db, to, amount),
    );
  },
});

const register = defineSystem({
  ...server,
  name: `postgres-register-${level.replace(' ', '-')}`,
  model: swapRegister({ initial: null }),
  operations: { read: {}, swap: { value: fresh() } },
  async perform({ client: db }, operation) {
    if (operation.kind === 'read') return readRegister(db);
    return inTransaction(db, async () => {
      const old = await readRegister(db);
      await db.query('update register set value = $1', [operation.value]);
      return old;
    });
  },
});

export const system = process.env['REGISTER'] === '1' ? register : accounts;
