// Stands in for the payment gateway. It delivers each event at least once, in no particular order.

import { setTimeout as sleep } from 'node:timers/promises';
import { post, serve } from './common.mjs';

const RETRY_MS = 1000;
const CARDS = {
  instant: { status: 'captured', delayMs: 100 },
  // The customer must approve this payment in a banking app.
  approval: { status: 'captured', delayMs: 3000 },
  empty: { status: 'declined', delayMs: 100 },
};

const shopUrls = process.env.SHOP_URLS.split(',');
const deposits = new Map();
const refundKeys = new Set();
let eventCount = 0;

// Attempts go to the shop's servers in turn, as they would behind a load balancer.
async function deliver(event, firstServer) {
  for (let server = firstServer; ; server++) {
    try {
      return await post(`${shopUrls[server % shopUrls.length]}/webhooks`, event);
    } catch {
      await sleep(RETRY_MS);
    }
  }
}

/** Changes a deposit and announces it. `amount` is the change of the shop's balance. */
function update(deposit, fields, amount) {
  Object.assign(deposit, fields, { version: deposit.version + 1 });
  eventCount++;
  void deliver({ id: `event-${eventCount}`, amount, deposit: { ...deposit } }, eventCount);
}

function createDeposit(id, { amount, card }) {
  if (deposits.has(id)) return deposits.get(id);
  const { status, delayMs } = CARDS[card];
  const deposit = { id, amount, refunded: 0, version: 0 };
  deposits.set(id, deposit);
  update(deposit, { status: 'processing' }, 0);
  setTimeout(() => update(deposit, { status }, status === 'captured' ? amount : 0), delayMs);
  return deposit;
}

function refund(id, { key, amount }) {
  const deposit = deposits.get(id);
  if (refundKeys.has(key)) return deposit;
  if (deposit?.status !== 'captured' || deposit.refunded + amount > deposit.amount)
    throw new Error('The refund exceeds the captured amount.');
  refundKeys.add(key);
  update(deposit, { refunded: deposit.refunded + amount }, -amount);
  return deposit;
}

serve({
  'GET /deposits': () => [...deposits.values()],
  'POST /deposits/:id': createDeposit,
  'POST /deposits/:id/refund': refund,
});
