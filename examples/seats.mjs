// A booking service with a race condition. It knows nothing about the test.

import { db } from './seats-db.mjs';

export async function book(seat, name) {
  const { rows } = await db.query('select name from example_bookings where seat = $1', [seat]);
  if (rows.length > 0) return false;
  await db.query('insert into example_bookings values ($1, $2)', [seat, name]);
  return true;
}

// The fix: a unique index lets the database refuse the second booking.
export async function bookSafely(seat, name) {
  const { rows } = await db.query(
    'insert into example_tickets values ($1, $2) on conflict (seat) do nothing returning seat',
    [seat, name],
  );
  return rows.length > 0;
}
