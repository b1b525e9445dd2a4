// Stores each request and its messages to the carrier in one transaction.

import { serve } from './http.mjs';
import {
  enqueue,
  findParcel,
  lockAccount,
  one,
  pool,
  postEntry,
  setState,
  transaction,
} from './store.mjs';

const PRICES = { standard: 500, express: 900 };
const DECLINED = { state: 'declined' };

/** Runs `work` under the account's lock, unless the key already has a response. */
const write = (accountId, key, work) =>
  transaction(async (db) => {
    const account = await lockAccount(db, accountId);
    if (!account) return null;
    const saved = await one(db, 'select body from responses where key = $1', key);
    if (saved) return saved.body;
    const body = await work(db, account);
    await db.query('insert into responses values ($1, $2)', [key, JSON.stringify(body)]);
    return body;
  });

/** Runs `work` if the parcel can still be changed, and otherwise returns the parcel. */
async function changeParcel(id, key, work) {
  const found = await findParcel(pool, id);
  if (!found) return null;
  return write(found.account, key, async (db) => {
    const parcel = await findParcel(db, id);
    return ['pending', 'ready'].includes(parcel.state) ? work(db, parcel) : parcel;
  });
}

function topUp(id, { key, amount }) {
  return write(id, key, (db) => postEntry(db, id, 'top-up', key, amount));
}

async function ship(id, { key, service, address }) {
  const price = PRICES[service];
  return write(id, key, async (db, { balance }) => {
    if (balance < price) return DECLINED;
    const sql = `
      insert into parcels (account, key, service, price, address, state)
      values ($1, $2, $3, $4, $5, 'pending') returning *`;
    const parcel = await one(db, sql, id, key, service, price, address);
    await postEntry(db, id, 'postage', parcel.id, -price);
    await enqueue(db, id, 'purchase', parcel);
    return parcel;
  });
}

function requestPickup(id, { key }) {
  return write(id, key, async (db) => {
    const { rows: parcels } = await db.query(
      `update parcels set state = 'manifested' where account = $1 and state = 'ready' returning *`,
      [id],
    );
    if (parcels.length > 0) await enqueue(db, id, 'pickup', parcels);
    return { parcels };
  });
}

function redirect(id, { key, address }) {
  return changeParcel(id, key, async (db, parcel) => {
    if (parcel.address === address) return parcel;
    const sql = `
      update parcels set address = $2, revision = revision + 1, state = 'pending'
      where id = $1 returning *`;
    const revised = await one(db, sql, id, address);
    await enqueue(db, parcel.account, 'void', parcel);
    await enqueue(db, parcel.account, 'purchase', revised);
    return revised;
  });
}

function cancel(id, { key }) {
  return changeParcel(id, key, async (db, parcel) => {
    await enqueue(db, parcel.account, 'void', { ...parcel, refund: parcel.price });
    return setState(db, id, 'canceled');
  });
}

// A single statement reads from a single snapshot.
function readAccount(id) {
  const sql = `
    select id, balance,
      (select coalesce(json_agg(e order by e.id), '[]') from entries e where account = $1) as entries,
      (select coalesce(json_agg(p order by p.id), '[]') from parcels p where account = $1) as parcels
    from accounts where id = $1`;
  return one(pool, sql, id);
}

serve({
  'GET /accounts/:id': readAccount,
  'POST /accounts/:id/top-up': topUp,
  'POST /accounts/:id/ship': ship,
  'POST /accounts/:id/pickup': requestPickup,
  'POST /parcels/:id/redirect': redirect,
  'POST /parcels/:id/cancel': cancel,
});
