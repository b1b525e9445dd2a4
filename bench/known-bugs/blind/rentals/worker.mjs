// Sends requests to the gateway, expires unpaid reservations and updates the revenue report.

import { setTimeout as sleep } from 'node:timers/promises';
import { createPool, post, transaction } from './common.mjs';
import { changeRental } from './store.mjs';

const pool = createPool();

// The lock is a lease. A job may run twice, because all its requests are idempotent.
async function claimJob() {
  const { rows } = await pool.query(
    `update jobs set locked_at = now()
     where rental_id = (
       select rental_id from jobs
       where run_at <= now() and (locked_at is null or locked_at < now() - interval '4 seconds')
       order by run_at, ticket limit 1 for update skip locked
     )
     returning *`,
  );
  return rows[0];
}

async function unlockJob(job, delay) {
  await pool.query(
    'update jobs set locked_at = null, run_at = now() + $2::interval where rental_id = $1',
    [job.rental_id, delay],
  );
}

// A job that got a new ticket while it was running must run again.
async function finishJob(job) {
  const { rowCount } = await pool.query('delete from jobs where rental_id = $1 and ticket = $2', [
    job.rental_id,
    job.ticket,
  ]);
  if (rowCount === 0) await unlockJob(job, '0 seconds');
}

// The gateway reports the outcome of each request in a webhook.
async function sendRequests(id) {
  const url = `${process.env.GATEWAY_URL}/deposits/${id}`;
  const [rental] = (await pool.query('select * from rentals where id = $1', [id])).rows;
  if (rental.deposit_status === 'none')
    await post(url, { amount: rental.deposit_amount, card: rental.card });
  const { rows: refunds } = await pool.query(
    'select * from refunds where rental_id = $1 and not is_sent order by id',
    [id],
  );
  for (const refund of refunds) {
    await post(`${url}/refund`, { key: `refund-${refund.id}`, amount: refund.amount });
    await pool.query('update refunds set is_sent = true where id = $1', [refund.id]);
  }
}

async function runJobs() {
  for (let job = await claimJob(); job; job = await claimJob()) {
    try {
      await sendRequests(job.rental_id);
      await finishJob(job);
    } catch (error) {
      console.error(`Job ${job.rental_id}: ${error.message}`);
      await unlockJob(job, '1 second');
    }
  }
}

const expire = (rental) => rental.state === 'pending' && { state: 'expired' };

async function expireUnpaid() {
  const { rows } = await pool.query(
    "select id from rentals where state = 'pending' and pay_by < now() order by pay_by, id",
  );
  for (const { id } of rows) await transaction(pool, (client) => changeRental(client, id, expire));
}

async function updateReport() {
  const backlog = await pool.query(
    'select 1 from ledger, report_cursor where id > position limit 1',
  );
  if (backlog.rowCount === 0) return;
  await transaction(pool, async (client) => {
    const [cursor] = (await client.query('select * from report_cursor for update')).rows;
    const { rows: entries } = await client.query(
      'select * from ledger where id > $1 order by id limit 100',
      [cursor.position],
    );
    if (entries.length === 0) return;
    for (const { item, amount } of entries)
      await client.query('update revenue set total = total + $2 where item = $1', [item, amount]);
    await client.query('update report_cursor set position = $1', [entries.at(-1).id]);
  });
}

async function repeat(task, pauseMs) {
  for (;;) {
    await task().catch((error) => console.error(`${task.name}: ${error.message}`));
    await sleep(pauseMs);
  }
}

await Promise.all([repeat(runJobs, 500), repeat(expireUnpaid, 1000), repeat(updateReport, 1000)]);
