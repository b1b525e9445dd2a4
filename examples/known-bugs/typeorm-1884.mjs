// Concurrent transactions on SQLite must be isolated. The fix queues them.

import { race } from 'linlab/porcupine/race';
import initSqlJs from 'sql.js';
import { DataSource } from 'typeorm';

const driver = await initSqlJs();
let db;

async function increment(manager) {
  const [{ n }] = await manager.query('select n from counter');
  await manager.query('update counter set n = ?', [n + 1]);
  return n + 1;
}

await race({
  async object() {
    await db?.destroy();
    db = await new DataSource({ type: 'sqljs', driver }).initialize();
    await db.query('create table counter as select 0 as n');
    const run = () => db.transaction(increment);
    let queue = Promise.resolve();
    return { increment: process.env.FIXED ? () => (queue = queue.then(run)) : run };
  },
  calls: { increment: [] },
  inMemory: true,
});
