// Each proof delays or cuts one message, and then compares the trip with the airline's records.

import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { change, prove, proxyTo, serve, start } from './support.mjs';

const { SERVICE } = process.env;
const pool = new pg.Pool({ connectionString: SERVICE });
await pool.query(await readFile('trips/schema.sql', 'utf8'));

const airline = await serve(['trips/airline.mjs'], {});
const [apiDb, workerDb, airlineLink] = await Promise.all(
  [SERVICE, SERVICE, airline.url].map(proxyTo),
);
const api = await serve(['trips/api.mjs'], { DATABASE_URL: apiDb.url });
const startWorker = () =>
  start(['trips/worker.mjs'], {
    DATABASE_URL: workerDb.url,
    AIRLINE_URL: new URL(airlineLink.url).origin,
  });

const book = (id, ...flights) => api.request('PUT', `/trips/${id}`, { flights, passenger: 'Ann' });
const act = (action, body) => api.request('POST', `/trips/t/${action}`, body);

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

async function waitUntilIdle() {
  while ((await pool.query('select 1 from trips where due_at is not null')).rowCount > 0)
    await sleep(100);
}

async function bookWithWorker(interception, ...flights) {
  await book('t', ...flights);
  startWorker();
  await interception;
}

// A scenario may return the state in which the trip must end.
const scenarios = {
  release: () =>
    bookWithWorker(
      intercept(airlineLink, 'onResponse', '"ticketed"', () => act('cancel')),
      'AMS-LIS',
    ),
  expired: () =>
    bookWithWorker(
      intercept(airlineLink, 'onResponse', '"held"', async () => {
        airlineLink.onRequest = () => 'cut';
        await sleep(1000);
        setTimeout(() => (airlineLink.onRequest = null), 7500);
      }),
      'AMS-LIS',
    ),
  idle: () =>
    bookWithWorker(
      intercept(workerDb, 'onRequest', 'due_at = null', () => act('cancel')),
      'AMS-LIS',
    ),
  async retry() {
    await book('other', 'LIS-FNC');
    startWorker();
    await waitUntilIdle();
    const retried = intercept(airlineLink, 'onRequest', '/release', async () => {
      await act('retry');
      return 'cut';
    });
    await book('t', 'AMS-LIS', 'LIS-FNC');
    await retried;
  },
  async create() {
    void intercept(apiDb, 'onRequest', 'insert into legs', () => 'cut');
    await book('t', 'AMS-LIS');
    await bookWithWorker(null, 'AMS-LIS');
  },
  async lease() {
    // The worker stays alive after this failure, but must still take the trip up again.
    await bookWithWorker(
      intercept(airlineLink, 'onRequest', '/hold', () => 'cut'),
      'AMS-LIS',
    );
  },
  name: () =>
    bookWithWorker(
      intercept(airlineLink, 'onResponse', '"held"', () => act('rename', { passenger: 'Anne' })),
      'AMS-LIS',
    ),
  async lock() {
    await book('t', 'AMS-LIS');
    let cancellation;
    void intercept(apiDb, 'onRequest', 'update trips', () =>
      Promise.race([(cancellation = act('cancel')), sleep(500)]),
    );
    await act('rename', { passenger: 'Anne' });
    await cancellation;
    startWorker();
    return 'canceled';
  },
};

await prove(async () => {
  const required = await scenarios[change]();
  await waitUntilIdle();
  const { state, flights, passenger } = await api.request('GET', '/trips/t');
  if (!(required ? [required] : ['booked', 'failed', 'canceled']).includes(state))
    return `The trip ends as ${state}.`;
  const open = (await airline.request('GET', '/reservations'))
    .filter(({ reference }) => reference.startsWith('t.'))
    .filter(({ status }) => status === 'held' || status === 'ticketed')
    .map(({ flight, status, passenger }) => `${flight} ${status} for ${passenger}`);
  const expected =
    state === 'booked' ? flights.map((flight) => `${flight} ticketed for ${passenger}`) : [];
  if (String(open) === String(expected)) return null;
  return `The trip of ${passenger} is ${state}, but the airline has [${open}].`;
});
