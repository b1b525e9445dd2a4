import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  statement_timeout: 1500,
  query_timeout: 2000,
  // An unreachable client must not keep an account locked.
  idle_in_transaction_session_timeout: 3000,
});
pool.on('error', (error) => console.error(`Idle connection: ${error.message}`));
// A failed connection also rejects its query, which reports the error.
pool.on('connect', (client) => client.on('error', () => {}));

export async function one(db, sql, ...values) {
  const { rows } = await db.query(sql, values);
  return rows[0];
}

export async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query('begin');
    const result = await work(db);
    await db.query('commit');
    db.release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    db.release(true);
    throw error;
  }
}

/** This lock protects the account's balance and parcels, and the order of its outbox messages. */
export const lockAccount = (db, id) =>
  one(db, 'select * from accounts where id = $1 for update', id);

export const findParcel = (db, id) => one(db, 'select * from parcels where id = $1', id);

export const setState = (db, id, state) =>
  one(db, 'update parcels set state = $2 where id = $1 returning *', id, state);

/** Changes the balance and appends the entry to the ledger. */
export function postEntry(db, account, kind, reference, amount) {
  const sql = `
    with account as (update accounts set balance = balance + $4 where id = $1 returning balance)
    insert into entries (account, kind, reference, amount, balance)
    select $1, $2, $3, $4, balance from account returning *`;
  return one(db, sql, account, kind, String(reference), amount);
}

export function enqueue(db, account, kind, payload) {
  const sql = 'insert into outbox (account, kind, payload) values ($1, $2, $3)';
  return db.query(sql, [account, kind, JSON.stringify(payload)]);
}

/** Each revision of a parcel has its own label at the carrier. */
export const referenceOf = ({ id, revision }) => `${id}-${revision}`;

export const parcelIdOf = (reference) => Number(reference.split('-')[0]);
