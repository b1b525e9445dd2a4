// Records the customers' requests and the gateway's events. The workers call the gateway.

import { createPool, serve, transaction } from './common.mjs';
import { BOND, changeRental, enqueue } from './store.mjs';

const LEDGER_LOCK = 1;

const pool = createPool();

const present = (rental) =>
  rental && {
    id: rental.id,
    item: rental.item,
    firstDay: rental.first_day,
    days: rental.days,
    state: rental.state,
    history: rental.history,
    deposit: { status: rental.deposit_status, refunded: rental.deposit_refunded },
  };

async function readRental(db, id) {
  const { rows } = await db.query('select * from rentals where id = $1', [id]);
  return rows[0];
}

async function lockItem(client, id) {
  const { rows } = await client.query('select * from items where id = $1 for no key update', [id]);
  return rows[0];
}

async function isAvailable(client, item, firstDay, days) {
  const { rows } = await client.query(
    `select first_day, days from rentals
     where item = $1 and state in ('pending', 'confirmed', 'returned')
       and first_day < $3 and first_day + days > $2`,
    [item.id, firstDay, firstDay + days],
  );
  for (let day = firstDay; day < firstDay + days; day++) {
    const taken = rows.filter((row) => row.first_day <= day && day < row.first_day + row.days);
    if (taken.length >= item.units) return false;
  }
  return true;
}

// A rejection is stored too, so that a repeated request gets the same answer.
function reserve(id, { item: itemId, firstDay, days, card }) {
  return transaction(pool, async (client) => {
    const item = await lockItem(client, itemId);
    if (!item) return null;
    const state = (await isAvailable(client, item, firstDay, days)) ? 'pending' : 'unavailable';
    const { rows } = await client.query(
      `insert into rentals
         (id, item, first_day, days, daily_rate, card, state, history, deposit_amount)
       values ($1, $2, $3, $4, $5, $6, $7, $8, $9)
       on conflict do nothing returning *`,
      [
        id,
        item.id,
        firstDay,
        days,
        item.daily_rate,
        card,
        state,
        [state],
        days * item.daily_rate + BOND,
      ],
    );
    if (rows.length === 0) return present(await readRental(client, id));
    if (state === 'pending') await enqueue(client, id);
    return present(rows[0]);
  });
}

const change = async (id, decide) =>
  present(await transaction(pool, (client) => changeRental(client, id, decide)));

const isOpen = ({ state }) => state === 'pending' || state === 'confirmed';
const cancel = (rental) => isOpen(rental) && { state: 'canceled' };
const giveBack = (rental) => rental.state === 'confirmed' && { state: 'returned' };
const shorten = (rental, days) => isOpen(rental) && days >= 1 && days < rental.days && { days };

// A deposit that arrives after the rental has ended is refunded, because the vehicle may be taken.
function applyDeposit(rental, deposit) {
  if (deposit.version <= rental.deposit_version) return null;
  const outcome = { captured: 'confirmed', declined: 'declined' }[deposit.status];
  return {
    state: rental.state === 'pending' && outcome ? outcome : rental.state,
    deposit_status: deposit.status,
    deposit_refunded: deposit.refunded,
    deposit_version: deposit.version,
  };
}

async function isNewEvent(db, event) {
  const { rowCount } = await db.query(
    'insert into webhook_events values ($1) on conflict do nothing',
    [event.id],
  );
  return rowCount === 1;
}

// The lock makes entries commit in the order of their IDs.
async function appendToLedger(client, item, amount) {
  await client.query('select pg_advisory_xact_lock($1)', [LEDGER_LOCK]);
  await client.query('insert into ledger (item, amount) values ($1, $2)', [item, amount]);
}

async function receiveEvent(event) {
  await transaction(pool, async (client) => {
    if (!(await isNewEvent(client, event))) return;
    const { deposit, amount } = event;
    const rental = await changeRental(client, deposit.id, (row) => applyDeposit(row, deposit));
    if (amount !== 0) await appendToLedger(client, rental.item, amount);
  });
  return { received: true };
}

async function listRentals() {
  const { rows } = await pool.query('select * from rentals order by id');
  return rows.map(present);
}

async function readRevenue() {
  const { rows } = await pool.query('select * from revenue order by item');
  return Object.fromEntries(rows.map(({ item, total }) => [item, total]));
}

serve({
  'GET /rentals': listRentals,
  'GET /rentals/:id': async (id) => present(await readRental(pool, id)),
  'PUT /rentals/:id': reserve,
  'POST /rentals/:id/shorten': (id, { days }) => change(id, (rental) => shorten(rental, days)),
  'POST /rentals/:id/cancel': (id) => change(id, cancel),
  'POST /rentals/:id/return': (id) => change(id, giveBack),
  'GET /revenue': readRevenue,
  'POST /webhooks': (_, event) => receiveEvent(event),
});
