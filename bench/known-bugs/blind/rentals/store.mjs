// The API and the workers change rentals through these functions, inside a transaction.

export const BOND = 100;

/** Returns the part of a captured deposit that the shop keeps. */
function amountToKeep({ state, days, daily_rate }) {
  if (state === 'pending' || state === 'confirmed') return days * daily_rate + BOND;
  return state === 'returned' ? days * daily_rate : 0;
}

export async function enqueue(client, id) {
  await client.query(
    `insert into jobs (rental_id) values ($1)
     on conflict (rental_id) do update set ticket = excluded.ticket`,
    [id],
  );
}

async function refundExcess(client, rental) {
  if (rental.deposit_status !== 'captured') return;
  const amount = rental.deposit_amount - amountToKeep(rental) - rental.refund_total;
  if (amount <= 0) return;
  const values = [rental.id, amount];
  await client.query('insert into refunds (rental_id, amount) values ($1, $2)', values);
  await client.query('update rentals set refund_total = refund_total + $2 where id = $1', values);
  await enqueue(client, rental.id);
}

/** Saves the fields that `decide` returns, if any, and schedules the refund that they cause. */
export async function changeRental(client, id, decide) {
  const { rows } = await client.query('select * from rentals where id = $1 for no key update', [
    id,
  ]);
  const [rental] = rows;
  const fields = rental && decide(rental);
  if (!fields) return rental;
  const next = { ...rental, ...fields };
  if (next.state !== rental.state) next.history = [...rental.history, next.state];
  await client.query(
    `update rentals set state = $2, history = $3, days = $4,
       deposit_status = $5, deposit_refunded = $6, deposit_version = $7
     where id = $1`,
    [
      id,
      next.state,
      next.history,
      next.days,
      next.deposit_status,
      next.deposit_refunded,
      next.deposit_version,
    ],
  );
  await refundExcess(client, next);
  return next;
}
