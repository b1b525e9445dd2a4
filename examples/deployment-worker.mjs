// Moves messages from the outbox in PostgreSQL to a list in Redis.

import { setTimeout as sleep } from 'node:timers/promises';
import { log, pool, redis } from './deployment-clients.mjs';

const DELETE_FIRST = true;

async function relay() {
  const { rows } = await pool.query('select id, item from outbox order by id');
  for (const { id, item } of rows) {
    const remove = () => pool.query('delete from outbox where id = $1', [id]);
    if (DELETE_FIRST) await remove();
    await redis.rpush('announcements', item);
    if (!DELETE_FIRST) await remove();
  }
}

for (;;) {
  await relay().catch(log);
  await sleep(200);
}
