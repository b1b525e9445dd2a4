// The rentals must agree with the customers' requests, with the fleet and with the payment gateway.

import { defineSystem, fc, fresh, resultOf, testSystem } from 'linlab';
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import pg from 'pg';

const file = (name) => new URL(name, import.meta.url);

const BOND = 100;
const ITEMS = { van: { units: 1, rate: 70 }, bike: { units: 500, rate: 15 } };
const NEXT_STATES = {
  start: ['unavailable', 'pending'],
  pending: ['confirmed', 'declined', 'expired', 'canceled'],
  confirmed: ['returned', 'canceled'],
};

const id = resultOf('reserve', 'id');
const rentalId = (key) => key.replace(/[^\w-]/g, '_');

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

const getRentals = ({ nodes, signal }) => request('GET', `${nodes[0].url}/rentals`, signal);
const getDeposits = ({ roles, signal }) =>
  request('GET', `${roles.gateway[0].url}/deposits`, signal);
const balanceOf = (deposit) =>
  deposit?.status === 'captured' ? deposit.amount - deposit.refunded : 0;

function checkResponse({ kind, args, result }, rentals) {
  assert.ok(result, `${kind} did not find ${args.id}`);
  const rental = rentals.find(({ id }) => id === result.id);
  assert.ok(rental, `${result.id} was lost`);
  const message = `${kind} returned ${JSON.stringify(result)}, but the rental is ${JSON.stringify(rental)}`;
  assert.deepEqual(rental.history.slice(0, result.history.length), result.history, message);
  assert.ok(rental.days <= result.days, message);
  const isOpen = ['pending', 'confirmed'].includes(result.state);
  if (kind === 'cancel') assert.ok(!isOpen, message);
  if (kind === 'return') assert.notEqual(result.state, 'confirmed', message);
  if (kind === 'shorten' && isOpen) assert.ok(result.days <= args.days, message);
}

function checkRequested({ id, state, days }, operations) {
  const own = operations.filter(
    ({ args, status }) => status !== 'failed' && (args.id ?? rentalId(args.key)) === id,
  );
  const wasSent = (kind) => own.some((operation) => operation.kind === kind);
  assert.ok(
    own.some(({ args }) => args.days === days),
    `no client asked for ${days} days in ${id}`,
  );
  if (state === 'canceled') assert.ok(wasSent('cancel'), `no client canceled ${id}`);
  if (state === 'returned') assert.ok(wasSent('return'), `no client returned ${id}`);
}

function checkDeposit({ id, item, days, state, deposit: shown }, deposit) {
  assert.notEqual(state, 'pending', `${id} is still pending`);
  if (state === 'unavailable') {
    assert.ok(!deposit, `${id} is unavailable, but has a deposit`);
    return;
  }
  assert.ok(deposit, `the deposit of ${id} was never requested`);
  const { status, refunded } = deposit;
  assert.deepEqual(
    shown,
    { status, refunded },
    `${id} shows ${JSON.stringify(shown)}, but the gateway has ${JSON.stringify(deposit)}`,
  );
  if (state === 'declined') assert.equal(status, 'declined', `${id} was declined without a reason`);
  const rent = days * ITEMS[item].rate;
  const expected = { confirmed: rent + BOND, returned: rent }[state] ?? 0;
  const kept = balanceOf(deposit);
  assert.equal(kept, expected, `${id} is ${state} and costs ${expected}, but the shop has ${kept}`);
}

const system = defineSystem({
  name: 'rentals',
  nodes: 2,
  role: 'api',
  node: {
    entry: file('api.mjs'),
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db[0].url }),
  },
  ready: '/health',
  roles: {
    db: { database: 'postgres', setup: migrate },
    gateway: {
      node: {
        entry: file('gateway.mjs'),
        env: ({ port, nodes }) => ({ PORT: port, SHOP_URLS: nodes.map(({ url }) => url).join() }),
      },
      ready: '/health',
      // The gateway keeps its deposits in memory, so it cannot tolerate a crash.
      faults: ['partition', 'client-link', 'pause'],
    },
    worker: {
      nodes: 2,
      listens: false,
      node: {
        entry: file('worker.mjs'),
        env: ({ roles }) => ({ DATABASE_URL: roles.db[0].url, GATEWAY_URL: roles.gateway[0].url }),
      },
    },
  },
  operations: {
    reserve: {
      key: fresh(),
      item: fc.constantFrom('van', 'bike'),
      firstDay: fc.integer({ min: 1, max: 6 }),
      days: fc.integer({ min: 2, max: 4 }),
      card: fc.constantFrom('instant', 'approval', 'empty'),
    },
    shorten: { id, days: fc.integer({ min: 1, max: 3 }) },
    cancel: { id },
    return: { id },
    read: { id },
  },
  perform({ url, signal }, { kind, key, id, ...body }) {
    if (kind === 'reserve') return request('PUT', `${url}/rentals/${rentalId(key)}`, signal, body);
    if (kind === 'read') return request('GET', `${url}/rentals/${id}`, signal);
    return request('POST', `${url}/rentals/${id}/${kind}`, signal, body);
  },
  timeoutMs: 2000,
  retries: 2,
  settleMs: 15_000,
  rules: {
    async 'no vehicle is rented out twice'(settled) {
      const renters = {};
      for (const { id, item, firstDay, days, state } of await getRentals(settled)) {
        if (!['pending', 'confirmed', 'returned'].includes(state)) continue;
        for (let day = firstDay; day < firstDay + days; day++) {
          const ids = (renters[`${item} ${day}`] ??= []);
          ids.push(id);
          assert.ok(ids.length <= ITEMS[item].units, `${ids} share a ${item} on day ${day}`);
        }
      }
      return true;
    },
    async 'the rentals follow the requests'(settled) {
      const rentals = await getRentals(settled);
      for (const operation of settled.operations)
        if (operation.status === 'acknowledged') checkResponse(operation, rentals);
      for (const rental of rentals) {
        checkRequested(rental, settled.operations);
        const { id, history } = rental;
        for (const [index, state] of history.entries())
          assert.ok(
            NEXT_STATES[history[index - 1] ?? 'start']?.includes(state),
            `${id} went through ${history}`,
          );
      }
      return true;
    },
    async 'each customer pays the right amount'(settled) {
      const rentals = await getRentals(settled);
      const deposits = new Map((await getDeposits(settled)).map((each) => [each.id, each]));
      for (const rental of rentals) checkDeposit(rental, deposits.get(rental.id));
      for (const id of deposits.keys())
        assert.ok(
          rentals.some((rental) => rental.id === id),
          `the deposit ${id} has no rental`,
        );
      return true;
    },
    async 'the revenue report agrees with the gateway'(settled) {
      const rentals = await getRentals(settled);
      const deposits = await getDeposits(settled);
      const report = await request('GET', `${settled.nodes[1].url}/revenue`, settled.signal);
      for (const item of Object.keys(ITEMS)) {
        const total = rentals
          .filter((rental) => rental.item === item)
          .reduce((sum, { id }) => sum + balanceOf(deposits.find((each) => each.id === id)), 0);
        assert.equal(report[item], total, `${item} earned ${total}, but shows ${report[item]}`);
      }
      return true;
    },
  },
});

await testSystem(system);
