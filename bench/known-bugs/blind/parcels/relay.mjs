// Sends the outbox to the carrier. A message may be sent several times, but is completed once.

import { setTimeout as sleep } from 'node:timers/promises';
import { callCarrier } from './http.mjs';
import {
  findParcel,
  lockAccount,
  one,
  pool,
  postEntry,
  referenceOf,
  setState,
  transaction,
} from './store.mjs';

const POLL_MS = 200;
const BACKOFF_MS = 250;
const BACKOFF_MAX_MS = 1500;

const handlers = {
  purchase: {
    send: ({ service, address, ...parcel }) =>
      callCarrier('PUT', `/labels/${referenceOf(parcel)}`, { service, address }),
    async complete(db, { id, revision }, label) {
      const parcel = await findParcel(db, id);
      if (parcel.state !== 'pending' || parcel.revision !== revision) return;
      const isRefused = label.status === 'refused';
      await setState(db, id, isRefused ? 'rejected' : 'ready');
      if (isRefused) await postEntry(db, parcel.account, 'refund', id, parcel.price);
    },
  },
  void: {
    send: (parcel) => callCarrier('POST', `/labels/${referenceOf(parcel)}/void`),
    async complete(db, { id, account, refund }) {
      if (refund) await postEntry(db, account, 'refund', id, refund);
    },
  },
  pickup: {
    send: (parcels) => callCarrier('POST', '/pickups', { references: parcels.map(referenceOf) }),
    async complete(db, parcels) {
      await db.query(
        `update parcels set state = 'in-transit' where id = any($1) and state = 'manifested'`,
        [parcels.map(({ id }) => id)],
      );
    },
  },
};

/**
 * Leases a message that is the oldest of its account. A time far in the future means that the
 * database's clock was set back, and must not block the account.
 */
function claim() {
  const sql = `
    update outbox set attempts = attempts + 1, available_at = now() + interval '3 seconds'
    where id = (
      select id from outbox message
      where (available_at <= now() or available_at > now() + interval '5 seconds')
        and not exists (select from outbox where account = message.account and id < message.id)
      order by id limit 1 for update skip locked)
    returning *`;
  return one(pool, sql);
}

function complete({ id, account, kind, payload }, response) {
  return transaction(async (db) => {
    await lockAccount(db, account);
    const { rowCount } = await db.query('delete from outbox where id = $1', [id]);
    if (rowCount === 1) await handlers[kind].complete(db, payload, response);
  });
}

function postpone({ id, attempts }) {
  const sql = `
    update outbox set available_at = now() + $3 * interval '1 millisecond'
    where id = $1 and attempts = $2`;
  return pool.query(sql, [id, attempts, Math.min(attempts * BACKOFF_MS, BACKOFF_MAX_MS)]);
}

async function relay(message) {
  try {
    await complete(message, await handlers[message.kind].send(message.payload));
  } catch (error) {
    console.error(`Message ${message.id}, attempt ${message.attempts}: ${error.message}`);
    await postpone(message);
  }
}

for (;;) {
  try {
    const message = await claim();
    await (message ? relay(message) : sleep(POLL_MS));
  } catch (error) {
    console.error(`Outbox: ${error.message}`);
    await sleep(POLL_MS);
  }
}
