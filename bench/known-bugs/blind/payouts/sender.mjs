// Submits due payouts to the bank.

import { bank, first, poll, pool } from './common.mjs';

const MAX_ATTEMPTS = 2;
const CLAIM = `
  update payouts set state = 'sending', attempts = attempts + 1, due = now() + interval '1 second'
  where id = (
    select id from payouts where state in ('queued', 'sending') and due <= now()
    order by due limit 1 for update skip locked
  ) returning *`;

await poll(async () => {
  const payout = await first(pool, CLAIM);
  if (!payout) return false;
  const { id, amount, account, attempts } = payout;
  if (attempts <= MAX_ATTEMPTS) {
    await bank('PUT', `/transfers/${id}`, { amount, account });
  } else {
    await bank('POST', `/transfers/${id}/void`);
  }
  await pool.query("update payouts set state = 'sent' where id = $1 and state = 'sending'", [id]);
  return true;
});
