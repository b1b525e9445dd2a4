/** Purchase orders that take five calls to approve. Each bug needs two approved orders. */

import type { Pool, PoolClient } from 'pg';

export const SCHEMA = `
  create sequence order_ids;
  create table orders (
    id text primary key default nextval('order_ids'),
    team text not null,
    state text not null default 'draft',
    total integer not null default 0
  );
  create table invoices (order_id text not null, number integer not null);
  create table payments (order_id text not null, team text not null, amount integer not null)`;

export const RESET = 'delete from orders; delete from invoices; delete from payments';

const BUDGET = 50;

interface Order {
  readonly team: string;
  readonly state: string;
  readonly total: number;
}

/** Each call locks its own order. With a `bug`, one method omits the lock on the data that the orders share. */
export function createOrders(pool: Pool, bug?: 'invoice' | 'budget') {
  async function inState<T>(
    id: string,
    state: string,
    work: (db: PoolClient, order: Order) => Promise<T>,
  ): Promise<T | 'refused'> {
    const db = await pool.connect();
    try {
      await db.query('begin');
      const { rows } = await db.query<Order>('select * from orders where id = $1 for update', [id]);
      return rows[0]?.state === state ? await work(db, rows[0]) : 'refused';
    } finally {
      await db.query('commit').finally(() => db.release());
    }
  }
  const moveTo = (db: PoolClient, id: string, state: string) =>
    db.query('update orders set state = $2 where id = $1', [id, state]).then(() => state);
  const advance = (from: string, to: string) => (id: string) =>
    inState(id, from, (db) => moveTo(db, id, to));

  return {
    async create(id: string, team: string) {
      const text = 'insert into orders (id, team) values ($1, $2) on conflict do nothing';
      return (await pool.query(text, [id, team])).rowCount === 1;
    },
    async createWithId(team: string) {
      const text = 'insert into orders (team) values ($1) returning id';
      return (await pool.query<{ id: string }>(text, [team])).rows[0]?.id;
    },
    price: (id: string, total: number) =>
      inState(id, 'draft', async (db) => {
        await db.query('update orders set total = $2 where id = $1', [id, total]);
        return moveTo(db, id, 'priced');
      }),
    submit: advance('priced', 'submitted'),
    review: advance('submitted', 'reviewed'),
    reject: advance('submitted', 'rejected'),
    approve: advance('reviewed', 'approved'),
    invoice: (id: string) =>
      inState(id, 'approved', async (db) => {
        if (bug !== 'invoice') await db.query('select pg_advisory_xact_lock(1)');
        const { rows } = await db.query('select coalesce(max(number), 0) + 1 as n from invoices');
        await db.query('insert into invoices (order_id, number) values ($1, $2)', [id, rows[0].n]);
        await moveTo(db, id, 'invoiced');
        return rows[0].n as number;
      }),
    pay: (id: string) =>
      inState(id, 'approved', async (db, { team, total }) => {
        if (bug !== 'budget') await db.query('select pg_advisory_xact_lock(hashtext($1))', [team]);
        const spent = await db.query('select sum(amount) from payments where team = $1', [team]);
        if (Number(spent.rows[0].sum) + total > BUDGET) return 'over budget';
        const text = 'insert into payments (order_id, team, amount) values ($1, $2, $3)';
        await db.query(text, [id, team, total]);
        return moveTo(db, id, 'paid');
      }),
    show: async (id: string) =>
      (await pool.query<Order>('select state, total from orders where id = $1', [id])).rows[0],
  };
}
