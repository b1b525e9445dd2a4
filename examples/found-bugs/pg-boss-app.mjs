// A pg-boss queue with the default policy and retries, on the PostgreSQL database in SERVICE.

import { PgBoss } from 'pg-boss';

export const boss = new PgBoss({
  connectionString: process.env.SERVICE,
  supervise: false,
  schedule: false,
});
await boss.start();
await boss.createQueue('mail');

export const reset = () => boss.getDb().executeSql('delete from pgboss.job');

export const app = {
  send: () => boss.send('mail'),
  fetch: () => boss.fetch('mail'),
  complete: (id) => boss.complete('mail', id),
  fail: (id) => boss.fail('mail', id),
  cancel: (id) => boss.cancel('mail', id),
};
