// Each proof delays or cuts messages, and then compares the account with the carrier's labels.

import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { change, prove, proxyTo, serve, start } from './support.mjs';

const { SERVICE } = process.env;
const pool = new pg.Pool({ connectionString: SERVICE });
await pool.query(await readFile('parcels/schema.sql', 'utf8'));

const carrier = await serve(['parcels/carrier.mjs'], {});
const [apiDb, workerDb, carrierLink] = await Promise.all(
  [SERVICE, SERVICE, carrier.url].map(proxyTo),
);
const api = await serve(['parcels/api.mjs'], { DATABASE_URL: apiDb.url });

const direct = { DATABASE_URL: SERVICE, CARRIER_URL: carrier.url };
const proxied = { DATABASE_URL: workerDb.url, CARRIER_URL: new URL(carrierLink.url).origin };
const startRelay = (env) => start(['parcels/relay.mjs'], env);
const startTracker = (env) => start(['parcels/tracker.mjs'], env);

let keys = 0;
const post = (path, body) => api.request('POST', path, { key: `key-${keys++}`, ...body });
const ship = (body) =>
  post('/accounts/acme/ship', { service: 'express', address: 'Leeds', ...body });
const requestPickup = () => post('/accounts/acme/pickup');
const cancel = () => post('/parcels/1/cancel');
const readAccount = () => api.request('GET', '/accounts/acme');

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

async function waitUntil(condition) {
  while (!(await condition())) await sleep(100);
}

const waitForState = (state) =>
  waitUntil(async () => (await readAccount()).parcels[0].state === state);

async function isIdle() {
  if ((await pool.query('select from outbox')).rowCount > 0) return false;
  const labels = await carrier.request('GET', '/labels');
  if (labels.some(({ status }) => status === 'collected')) return false;
  const { rows } = await pool.query('select position from feed');
  return (await carrier.request('GET', `/events/${rows[0].position}`)).length === 0;
}

async function shipUntilReady() {
  await ship();
  startRelay(proxied);
  await waitForState('ready');
}

// A scenario may return a violation that only its responses show.
const scenarios = {
  async requeue() {
    const cut = intercept(carrierLink, 'onRequest', 'PUT /labels', async () => {
      await cancel();
      return 'cut';
    });
    await ship();
    startRelay(proxied);
    await cut;
  },
  async cursor() {
    await shipUntilReady();
    const tracker = startTracker(proxied);
    const crash = intercept(workerDb, 'onRequest', 'delivered', () => {
      tracker.kill('SIGKILL');
      return 'cut';
    });
    await requestPickup();
    await crash;
    startTracker(direct);
  },
  async transit() {
    await shipUntilReady();
    startTracker(direct);
    carrierLink.onResponse = () => 'cut';
    await requestPickup();
    await waitForState('delivered');
    carrierLink.onResponse = null;
  },
  async revision() {
    const redirection = intercept(carrierLink, 'onResponse', '"refused"', () =>
      post('/parcels/1/redirect', { address: 'Leeds' }),
    );
    await ship({ address: 'PO Box 12' });
    startRelay(proxied);
    await redirection;
  },
  async funds() {
    // The third shipment leaves too little for a fourth, and its commit is not confirmed.
    await ship();
    await ship();
    void intercept(apiDb, 'onResponse', 'COMMIT', () => 'cut');
    await ship({ key: 'last' });
    const { state } = await ship({ key: 'last' });
    startRelay(direct);
    const { parcels } = await readAccount();
    const exists = parcels.some(({ key }) => key === 'last');
    return state === 'declined' && exists ? 'A declined shipment has created a parcel.' : null;
  },
  async reread() {
    await shipUntilReady();
    startTracker(direct);
    void intercept(apiDb, 'onRequest', 'begin', requestPickup);
    await cancel();
  },
  async completion() {
    // Each delay is within its timeout, but together they outlast the lease.
    await shipUntilReady();
    const claimed = intercept(workerDb, 'onResponse', '"refund"', () => sleep(1600));
    await cancel();
    await claimed;
    startRelay(direct);
    void intercept(carrierLink, 'onResponse', '"void"', () => sleep(400));
    await intercept(workerDb, 'onRequest', 'begin', () => sleep(1600));
    await intercept(workerDb, 'onResponse', 'COMMIT', () => {});
  },
  async attempts() {
    let requests = 0;
    carrierLink.onRequest = () => (++requests <= 5 ? 'cut' : undefined);
    await ship();
    startRelay(proxied);
  },
};

await prove(async () => {
  const violation = await scenarios[change]();
  if (violation) return violation;
  await waitUntil(isIdle);
  const { balance, parcels } = await readAccount();
  const labels = await carrier.request('GET', '/labels');
  let expectedBalance = 3000;
  for (const { id, state, address, price } of parcels) {
    if (!['ready', 'delivered', 'rejected', 'canceled'].includes(state))
      return `The parcel ends as ${state}.`;
    const actual = labels
      .filter(({ reference }) => reference.startsWith(`${id}-`))
      .filter(({ status }) => status !== 'void' && status !== 'refused')
      .map((label) => `${label.status} for ${label.address}`);
    const status = { ready: 'valid', delivered: 'delivered' }[state];
    if (String(actual) !== (status ? `${status} for ${address}` : ''))
      return `The parcel is ${state}, but its labels are [${actual}].`;
    if (status) expectedBalance -= price;
  }
  if (balance === expectedBalance) return null;
  return `The balance is ${balance} instead of ${expectedBalance}.`;
});
