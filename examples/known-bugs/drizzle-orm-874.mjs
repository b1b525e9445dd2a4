// Several instances must be able to migrate at once. The fix takes an advisory lock.

import { race } from 'linlab/porcupine/race';
import { drizzle } from 'drizzle-orm/node-postgres';
import { migrate } from 'drizzle-orm/node-postgres/migrator';
import { mkdirSync, writeFileSync } from 'node:fs';
import pg from 'pg';

mkdirSync('drizzle/meta', { recursive: true });
writeFileSync(
  'drizzle/meta/_journal.json',
  JSON.stringify({ entries: [{ tag: 'first', when: 1 }] }),
);
writeFileSync('drizzle/first.sql', 'create table notes (id int)');
const pool = new pg.Pool({ connectionString: process.env.SERVICE });

async function start() {
  const client = await pool.connect();
  try {
    if (process.env.FIXED) await client.query('select pg_advisory_lock(1)');
    await migrate(drizzle(client), { migrationsFolder: 'drizzle' });
    return (await client.query('select from drizzle.__drizzle_migrations')).rowCount;
  } finally {
    if (process.env.FIXED) await client.query('select pg_advisory_unlock(1)');
    client.release();
  }
}

await race({
  services: [process.env.SERVICE],
  reset: () => pool.query('drop schema if exists drizzle cascade; drop table if exists notes'),
  object: () => ({ start }),
  calls: { start: [] },
});
await pool.end();
