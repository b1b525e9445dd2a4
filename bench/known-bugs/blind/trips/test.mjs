// Each trip must reach a final state that agrees with the travelers' requests and with the airline.

import { defineSystem, fc, fresh, resultOf, testSystem } from 'linlab';
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import pg from 'pg';

const file = (name) => new URL(name, import.meta.url);

// The flight LIS-FNC has one seat.
const route = fc.constantFrom('AMS-LIS,LIS-FNC', 'AMS-LIS,LIS-OPO', 'LIS-FNC');
const passenger = fc.constantFrom('Ann', 'Anne', 'Anna');
const id = resultOf('book', 'id');

// The airline's references use a period as their separator.
const tripId = (key) => key.replace(/[^\w-]/g, '_');

async function migrate({ url }) {
  const pool = new pg.Pool({ connectionString: url });
  await pool.query(await readFile(file('schema.sql'), 'utf8'));
  await pool.end();
}

// Returns the body of the response, or null for status 404.
async function request(method, url, signal, body) {
  const response = await fetch(url, { method, signal, body: JSON.stringify(body) });
  const text = await response.text();
  if (response.status === 404) return null;
  if (response.status !== 200) throw new Error(`HTTP ${response.status}: ${text}`);
  return JSON.parse(text);
}

function checkResponse({ kind, args, result }, trips) {
  assert.ok(result, `${kind} did not find ${args.id}`);
  const { id } = result;
  const trip = trips.find((trip) => trip.id === id);
  assert.ok(trip, `${id} was lost`);
  const message = `${kind} returned ${JSON.stringify(result)}, but the trip is ${JSON.stringify(trip)}`;
  if (kind === 'cancel' || result.state.startsWith('cancel'))
    assert.equal(trip.state, 'canceled', message);
  else if (kind === 'rename') assert.equal(result.passenger, args.passenger, message);
  if (result.state === 'booked')
    assert.ok(
      ['booked', 'canceled'].includes(trip.state) && trip.attempt === result.attempt,
      message,
    );
  assert.ok(trip.attempt >= result.attempt && trip.nameVersion >= result.nameVersion, message);
  if (trip.nameVersion === result.nameVersion)
    assert.equal(trip.passenger, result.passenger, message);
}

function checkReservations({ id, state, attempt, flights, passenger }, reservations) {
  assert.ok(['booked', 'failed', 'canceled'].includes(state), `${id} has no final state`);
  const own = reservations.filter(({ reference }) => reference.startsWith(`${id}.`));
  const open = own
    .filter(({ status }) => status === 'held' || status === 'ticketed')
    .map(({ flight, status, passenger }) => `${flight} ${status} for ${passenger}`);
  const expected =
    state === 'booked' ? flights.map((flight) => `${flight} ticketed for ${passenger}`) : [];
  assert.deepEqual(
    open.sort(),
    expected.sort(),
    `${id} is ${state}, but the airline has [${open}]`,
  );
  if (state === 'failed')
    assert.ok(
      own.some(
        ({ reference, status }) =>
          reference.startsWith(`${id}.${attempt}.`) && ['sold-out', 'expired'].includes(status),
      ),
      `${id} failed without a reason`,
    );
}

const system = defineSystem({
  name: 'trips',
  nodes: 2,
  role: 'api',
  node: {
    entry: file('api.mjs'),
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db[0].url }),
  },
  ready: '/health',
  roles: {
    db: { database: 'postgres', setup: migrate },
    airline: {
      node: { entry: file('airline.mjs'), env: ({ port }) => ({ PORT: port }) },
      ready: '/health',
      // The airline keeps its reservations in memory, so it cannot tolerate a crash.
      faults: ['partition', 'client-link', 'pause'],
    },
    worker: {
      nodes: 2,
      listens: false,
      node: {
        entry: file('worker.mjs'),
        env: ({ roles }) => ({ DATABASE_URL: roles.db[0].url, AIRLINE_URL: roles.airline[0].url }),
      },
    },
  },
  operations: {
    book: { key: fresh(), route, passenger },
    rename: { id, passenger },
    retry: { id },
    cancel: { id },
    read: { id },
  },
  perform({ url, signal }, { kind, key, id, route, passenger }) {
    if (kind === 'read') return request('GET', `${url}/trips/${id}`, signal);
    if (kind !== 'book')
      return request('POST', `${url}/trips/${id}/${kind}`, signal, { passenger });
    const flights = route.split(',');
    return request('PUT', `${url}/trips/${tripId(key)}`, signal, { flights, passenger });
  },
  timeoutMs: 2000,
  retries: 2,
  settleMs: 10_000,
  rules: {
    async 'no accepted request is undone'({ operations, nodes, signal }) {
      const trips = await request('GET', `${nodes[0].url}/trips`, signal);
      for (const operation of operations)
        if (operation.status === 'acknowledged') checkResponse(operation, trips);
      for (const { id } of trips.filter(({ state }) => state === 'canceled'))
        assert.ok(
          operations.some(
            ({ kind, args, status }) => kind === 'cancel' && args.id === id && status !== 'failed',
          ),
          `no client canceled ${id}`,
        );
    },
    async 'the final trips agree with the airline'({ nodes, roles, signal }) {
      const trips = await request('GET', `${nodes[1].url}/trips`, signal);
      const reservations = await request('GET', `${roles.airline[0].url}/reservations`, signal);
      for (const trip of trips) checkReservations(trip, reservations);
      for (const { reference } of reservations)
        assert.ok(
          trips.some(({ id }) => reference.startsWith(`${id}.`)),
          `the reservation ${reference} has no trip`,
        );
    },
  },
});

await testSystem(system);
