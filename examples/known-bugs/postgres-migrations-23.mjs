// Several instances must be able to migrate at once.

import { race } from 'linlab/porcupine/race';
import { mkdirSync, writeFileSync } from 'node:fs';
import pg from 'pg';
import migrations from 'postgres-migrations';

mkdirSync('migrations', { recursive: true });
writeFileSync('migrations/1_first.sql', 'create table posts (id int);');
const pool = new pg.Pool({ connectionString: process.env.SERVICE });
const { host, port, user, password, database } = new pg.Client(process.env.SERVICE);

async function start() {
  const applied = await migrations.migrate({ host, port, user, password, database }, 'migrations');
  return applied.map(({ name }) => name);
}

await race({
  services: [process.env.SERVICE],
  reset: () => pool.query('drop table if exists posts, migrations'),
  object: () => ({ start }),
  calls: { start: [] },
});
await pool.end();
