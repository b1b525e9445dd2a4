// Each proof delays or cuts a message or kills a worker, and then compares the shop with the gateway.

import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { change, prove, proxyTo, serve, start } from './support.mjs';

const { SERVICE } = process.env;
const pool = new pg.Pool({ connectionString: SERVICE });
await pool.query(await readFile('rentals/schema.sql', 'utf8'));

const originOf = ({ url }) => new URL(url).origin;
const [apiDb, workerDb] = await Promise.all([SERVICE, SERVICE].map(proxyTo));
const api = await serve(['rentals/api.mjs'], { DATABASE_URL: apiDb.url });
const webhookLink = await proxyTo(api.url);
const gateway = await serve(['rentals/gateway.mjs'], { SHOP_URLS: originOf(webhookLink) });
const gatewayLink = await proxyTo(gateway.url);
const startWorker = () =>
  start(['rentals/worker.mjs'], { DATABASE_URL: workerDb.url, GATEWAY_URL: originOf(gatewayLink) });
const worker = startWorker();

const reserve = (id, fields) =>
  api.request('PUT', `/rentals/${id}`, {
    item: 'bike',
    firstDay: 1,
    days: 3,
    card: 'instant',
    ...fields,
  });

async function reserveAndPay(id) {
  await reserve(id);
  while ((await api.request('GET', `/rentals/${id}`))?.state !== 'confirmed') await sleep(100);
}

/** Calls `action` before the first chunk that contains `text`, and resolves when it has finished. */
const intercept = (proxy, hook, text, action) =>
  new Promise((resolve) => {
    proxy[hook] = async (chunk) => {
      if (!chunk.includes(text)) return undefined;
      proxy[hook] = null;
      const result = await action();
      resolve();
      return result;
    };
  });

const scenarios = {
  // The response to a partial refund is lost.
  async 1() {
    await reserveAndPay('a');
    await Promise.all([
      intercept(gatewayLink, 'onResponse', '"refunded":15', () => 'cut'),
      api.request('POST', '/rentals/a/shorten', { days: 2 }),
    ]);
  },
  // The commit of one ledger entry is delayed while another customer pays.
  async 2() {
    await reserve('a', { card: 'approval' });
    await intercept(apiDb, 'onRequest', 'insert into ledger', () => {});
    await intercept(apiDb, 'onRequest', 'commit', () => Promise.all([reserve('b'), sleep(3000)]));
  },
  // A second customer asks for the van between the first one's check and insertion.
  async 3() {
    let second;
    void intercept(apiDb, 'onRequest', 'insert into rentals', () =>
      Promise.race([(second = reserve('b', { item: 'van' })), sleep(700)]),
    );
    await reserve('a', { item: 'van' });
    await second;
  },
  // The database connection breaks while the API processes the payment's webhook.
  4: () =>
    Promise.all([intercept(apiDb, 'onRequest', 'insert into ledger', () => 'cut'), reserve('a')]),
  // A statement of a cancellation outlasts two query timeouts, and the customer tries again.
  async 5() {
    await reserveAndPay('a');
    const cancel = () => api.request('POST', '/rentals/a/cancel');
    await Promise.all([
      intercept(apiDb, 'onRequest', 'update rentals set state', () => sleep(3500)),
      cancel(),
    ]);
    await cancel();
  },
  // The worker dies during a job, and another one replaces it.
  async 6() {
    const crash = intercept(gatewayLink, 'onRequest', '/deposits', () => {
      worker.kill('SIGKILL');
      return 'cut';
    });
    await Promise.all([crash, reserve('a')]);
    startWorker();
  },
  // The payment's webhook is delayed until the worker has selected the rental for expiry.
  async 7() {
    let event;
    webhookLink.onRequest = (chunk) => {
      if (!chunk.includes('"captured"')) return undefined;
      event = JSON.parse(chunk.slice(chunk.indexOf('{')));
      return 'cut';
    };
    await reserve('a');
    await intercept(workerDb, 'onRequest', 'begin', () => api.request('POST', '/webhooks', event));
    webhookLink.onRequest = null;
  },
  // The second webhook of a deposit overtakes the first.
  8: () =>
    Promise.all([
      intercept(webhookLink, 'onRequest', '"processing"', () => sleep(1000)),
      reserve('a'),
    ]),
};

async function findViolation() {
  const rentals = await api.request('GET', '/rentals');
  const deposits = await gateway.request('GET', '/deposits');
  const vans = rentals.filter(({ item, state }) => item === 'van' && state === 'confirmed');
  if (vans.length > 1) return 'Two customers have the only van.';
  const earnings = { bike: 0, van: 0 };
  for (const { id, item, days, state, history, deposit: shown } of rentals) {
    if (state === 'unavailable') continue;
    if (state === 'expired' && history.includes('confirmed'))
      return `The rental went through ${history}.`;
    const deposit = deposits.find((each) => each.id === id);
    if (!deposit) return `The rental is ${state}, and its deposit was never requested.`;
    if (shown.status !== deposit.status)
      return `The shop shows the deposit as ${shown.status}, but it is ${deposit.status}.`;
    const cost = state === 'confirmed' ? days * { bike: 15, van: 70 }[item] + 100 : 0;
    const kept = deposit.amount - deposit.refunded;
    if (kept !== cost) return `The rental is ${state} and costs ${cost}, but the shop has ${kept}.`;
    earnings[item] += kept;
  }
  const report = await api.request('GET', '/revenue');
  if (report.bike === earnings.bike && report.van === earnings.van) return null;
  return `The report shows ${JSON.stringify(report)}, but the shop has ${JSON.stringify(earnings)}.`;
}

await prove(async () => {
  await scenarios[change]();
  await sleep(4000);
  // A violation counts only if it outlasts every lease and retry.
  for (let attempt = 0; attempt < 16 && (await findViolation()); attempt++) await sleep(500);
  return findViolation();
});
