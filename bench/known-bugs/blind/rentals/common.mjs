import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import pg from 'pg';

export function createPool() {
  const pool = new pg.Pool({
    connectionString: process.env.DATABASE_URL,
    connectionTimeoutMillis: 1500,
    query_timeout: 1500,
    lock_timeout: 1000,
    // An unreachable client must not keep its locks.
    idle_in_transaction_session_timeout: 5000,
  });
  pool.on('error', (error) => console.error(`Idle connection: ${error.message}`));
  // A failed connection also rejects its query, which reports the error.
  pool.on('connect', (client) => client.on('error', () => {}));
  return pool;
}

export async function transaction(pool, work) {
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

/** Sends JSON, and throws unless the receiver accepts it in time. */
export async function post(url, body) {
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(2000),
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${answer}`);
}

/** Serves JSON. A route such as `PUT /rentals/:id` gets the ID and the body. Null means 404. */
export function serve(routes) {
  const all = { 'GET /health': () => ({ ok: true }), ...routes };
  createServer(async (request, response) => {
    const [, collection, id, action] = request.url.split('/');
    const path = [collection, id && ':id', action].filter(Boolean).join('/');
    try {
      const body = JSON.parse((await text(request)) || '{}');
      const result = await all[`${request.method} /${path}`]?.(id, body);
      response.writeHead(result ? 200 : 404).end(JSON.stringify(result ?? null));
    } catch (error) {
      response.writeHead(503).end(JSON.stringify({ error: error.message }));
    }
  }).listen(Number(process.env.PORT));
}
