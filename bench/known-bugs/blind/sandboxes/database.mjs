import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 2000,
  idle_in_transaction_session_timeout: 2000,
});
pool.on('error', (error) => console.error(error.message));
// A connection that breaks while it is checked out also rejects its next query.
pool.on('connect', (client) => client.on('error', () => {}));

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    client.release(true);
    throw error;
  }
}
