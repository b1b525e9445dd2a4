// A shop that stores its orders in a file, and charges and refunds them in the background.

import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

// The bug: a charge that got no response may have succeeded, so it must be finished and refunded.
const FINISH_CHARGES = false;

const [port, dir, provider] = process.argv.slice(2);
const file = `${dir}/orders.json`;
const folder = openSync(dir);
const orders = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

function save(id, changes) {
  orders[id] = { ...orders[id], ...changes };
  writeFileSync(`${file}.new`, JSON.stringify(orders), { flush: true });
  renameSync(`${file}.new`, file);
  fsyncSync(folder); // Without this, a power loss can undo the rename.
}

function nextPayment({ canceled, charge, refund }) {
  if (charge === 'done') return canceled && refund !== 'done' ? 'refund' : null;
  if (!canceled) return 'charge';
  return FINISH_CHARGES && charge === 'started' ? 'charge' : null;
}

async function pay(id, payment) {
  save(id, { [payment]: 'started' });
  const response = await fetch(`${provider}/${payment}`, {
    method: 'POST',
    body: JSON.stringify({ key: `${payment}-${id}`, order: id, amount: 25 }),
    signal: AbortSignal.timeout(3000),
  });
  if (!response.ok) throw new Error(await response.text());
  save(id, { [payment]: 'done' });
}

const active = new Set();

async function settle(id) {
  if (active.has(id)) return;
  active.add(id);
  while (nextPayment(orders[id]) !== null)
    await pay(id, nextPayment(orders[id])).catch(() => sleep(1000));
  active.delete(id);
}

const actions = {
  // The cart is the idempotency key: a client that retries gets the same order.
  place({ cart }) {
    const ids = Object.keys(orders);
    const id = ids.find((other) => orders[other].cart === cart) ?? `order-${ids.length + 1}`;
    save(id, { cart });
    return id;
  },
  cancel({ id }) {
    save(id, { canceled: true });
    return id;
  },
};

for (const id of Object.keys(orders)) void settle(id);

createServer(async (request, response) => {
  try {
    const id = actions[request.url.slice(1)](await json(request));
    response.end(JSON.stringify({ id }));
    void settle(id);
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(Number(port), '127.0.0.1');
