// Applies the bank's event feed to the payouts and balances.

import { randomUUID } from 'node:crypto';
import { bank, first, poll, pool, refund, setState, transaction } from './common.mjs';

const owner = randomUUID();
const LEASE = `
  update feeds set owner = $1, expiry = now() + interval '1 second'
  where name = 'bank' and (owner = $1 or expiry <= now()) returning sequence`;
const ADVANCE = "update feeds set sequence = $1 where name = 'bank' and sequence = $1 - 1";

async function apply(db, { sequence, id, status }) {
  if ((await db.query(ADVANCE, [sequence])).rowCount === 0) return;
  const payout = await setState(db, id, status === 'settled' ? 'paid' : 'refunded');
  if (payout?.state === 'refunded') await refund(db, payout);
}

await poll(async () => {
  const feed = await first(pool, LEASE, [owner]);
  if (!feed) return false;
  const events = await bank('GET', `/events?after=${feed.sequence}`);
  for (const event of events) await transaction((db) => apply(db, event));
  return events.length > 0;
});
