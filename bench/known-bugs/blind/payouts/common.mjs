import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const log = (error) => console.error(error.message);

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 1000,
  query_timeout: 800,
  idle_in_transaction_session_timeout: 1500,
});
pool.on('error', log);
pool.on('connect', (client) => client.on('error', log));

export const first = async (db, text, values) => (await db.query(text, values)).rows[0];

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    client.release(error);
    throw error;
  }
}

export const setState = (db, id, state) =>
  first(db, 'update payouts set state = $2 where id = $1 returning *', [id, state]);

export const refund = (db, { merchant, amount }) =>
  db.query('update merchants set balance = balance + $2 where name = $1', [merchant, amount]);

export async function bank(method, path, body) {
  const response = await fetch(new URL(path, process.env.BANK_URL), {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(800),
  });
  if (!response.ok) throw new Error(`The bank returned ${response.status}.`);
  return response.json();
}

/** Repeats `step` forever. It waits between steps unless `step` returns true. */
export async function poll(step) {
  for (;;) {
    if (!(await step().catch(log))) await sleep(250);
  }
}
