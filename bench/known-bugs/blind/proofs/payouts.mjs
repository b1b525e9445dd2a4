import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { change, prove, proxyTo, serve, start } from './support.mjs';

const admin = new pg.Pool({ connectionString: process.env.SERVICE, max: 1 });
await admin.query(readFileSync('payouts/schema.sql', 'utf8'));
const bank = await serve(['payouts/bank.mjs']);
const toBank = await proxyTo(bank.url);
const toDatabase = await proxyTo(process.env.SERVICE);
const env = { DATABASE_URL: toDatabase.url, BANK_URL: toBank.url };
const sender = start(['payouts/sender.mjs'], env);
const reconciler = start(['payouts/reconciler.mjs'], env);
const api = await serve(['payouts/api.mjs'], env);

async function send(...request) {
  for (;;) {
    const response = await api.request(...request);
    if (response) return response;
    await sleep(100);
  }
}

const pay = (id, account = 'checking', merchant = 'acme') =>
  send('PUT', `/payouts/${id}`, { merchant, amount: 40, account });
const cancel = (id) => send('POST', `/payouts/${id}/cancel`);

const STATUSES = {
  paid: ['settled'],
  refunded: ['rejected', 'void'],
  canceled: [undefined],
  declined: [undefined],
};

/** Waits up to the promised ten seconds for final states, and describes what is wrong. */
async function settle(merchant = 'acme') {
  for (let attempt = 0; ; attempt++) {
    await sleep(500);
    if ([sender, reconciler, api.child].some((child) => child.exitCode !== null))
      return 'A program exited.';
    const { balance, payouts } = await send('GET', `/merchants/${merchant}`);
    if (attempt < 20 && !payouts.every(({ state }) => state in STATUSES)) continue;
    const transfers = await bank.request('GET', '/transfers');
    const matchesBank = payouts.every(({ id, state }) =>
      STATUSES[state]?.includes(transfers.find((transfer) => transfer.id === id)?.status),
    );
    const total = 40 * payouts.filter(({ state }) => state === 'paid').length;
    return matchesBank && balance === 100 - total
      ? null
      : JSON.stringify({ balance, payouts, transfers });
  }
}

/** Applies `fault` to the next chunk that contains `text`. */
const intercept = (proxy, hook, text, fault = () => 'cut') =>
  new Promise((resolve) => {
    proxy[hook] = (chunk) => {
      if (!chunk.includes(text)) return null;
      proxy[hook] = null;
      resolve();
      return fault();
    };
  });

const loseResponse = () => Promise.all([intercept(toBank, 'onResponse', 'pending'), pay('p1')]);

const scenarios = {
  reclaim: () => Promise.all([intercept(toBank, 'onRequest', 'PUT'), pay('p1')]),
  async requeue() {
    await loseResponse();
    for (let attempt = 0; attempt < 10; attempt++) await sleep(50).then(() => cancel('p1'));
  },
  async 'void-await'() {
    await pay('p1');
    await new Promise((resolve) => {
      toBank.onRequest = (chunk) => {
        if (chunk.includes('/void')) resolve();
        return 'cut';
      };
    });
    toBank.onRequest = null;
  },
  async 'late-write'() {
    const delay = () => settle();
    await Promise.all([intercept(toDatabase, 'onRequest', "set state = 'sent'", delay), pay('p1')]);
    await sleep(3000);
  },
  async fencing() {
    // Slow links keep the first reconciler busy past its lease, but within each timeout.
    start(['payouts/reconciler.mjs'], { DATABASE_URL: process.env.SERVICE, BANK_URL: bank.url });
    await sleep(2000);
    await pay('p1', 'closed');
    await intercept(toBank, 'onResponse', 'rejected', () => sleep(600));
    toDatabase.onRequest = () => sleep(600);
    await sleep(2000);
    toDatabase.onRequest = null;
    await sleep(1500);
  },
  cursor: () => Promise.all([intercept(toDatabase, 'onRequest', 'set state = $2'), pay('p1')]),
  async 'early-event'() {
    await loseResponse();
    sender.kill('SIGSTOP');
    await sleep(2000);
    sender.kill('SIGCONT');
  },
  release: () =>
    Promise.all([
      intercept(toDatabase, 'onRequest', 'insert into payouts', () => sleep(1100)),
      pay('p1'),
    ]),
};

await pay('f1', 'checking', 'bolt');
await cancel('f1');
await pay('f2', 'checking', 'bolt');
await pay('f3', 'closed', 'bolt');
await pay('f4', 'checking', 'bolt');
await pay('f2', 'checking', 'bolt');
assert.equal(await settle('bolt'), null);

await prove(async () => {
  await scenarios[change]();
  return settle();
});
