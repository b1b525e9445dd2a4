import { setTimeout as sleep } from 'node:timers/promises';
import { pool } from './database.mjs';

// Leases the oldest due job that is the first of its sandbox.
const CLAIM = `
  update jobs set due = now() + interval '2 seconds' where id = (
    select id from jobs job where due <= now()
    and not exists (select from jobs where sandbox = job.sandbox and id < job.id)
    order by id limit 1 for update skip locked
  ) returning *`;

async function cloud(method, path, headers) {
  const signal = AbortSignal.timeout(1000);
  const response = await fetch(new URL(path, process.env.CLOUD_URL), { method, headers, signal });
  if (!response.ok) throw new Error(`The cloud returned ${response.status}.`);
  return response.json();
}

const actions = {
  async start(job) {
    const path = `/machines?label=${encodeURIComponent(job.sandbox)}`;
    const { id } = await cloud('POST', path, { 'idempotency-key': `job-${job.id}` });
    await pool.query(
      `update sandboxes set machine = $2,
       state = case state when 'starting' then 'running' else state end where name = $1`,
      [job.sandbox, id],
    );
  },
  async stop(job) {
    const { rows } = await pool.query('select * from sandboxes where name = $1', [job.sandbox]);
    await cloud('DELETE', `/machines/${rows[0].machine}`);
    await pool.query("update sandboxes set state = 'deleted' where name = $1", [job.sandbox]);
  },
};

async function work() {
  const [job] = (await pool.query(CLAIM)).rows;
  if (!job) return false;
  await actions[job.action](job);
  await pool.query('delete from jobs where id = $1', [job.id]);
  return true;
}

for (;;) {
  const hasWorked = await work().catch((error) => console.error(error.message));
  if (!hasWorked) await sleep(250);
}
