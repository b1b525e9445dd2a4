// The parcels and the ledger must agree with the shops' requests and with the carrier's labels.

import { defineSystem, fc, fresh, resultOf, testSystem } from 'linlab';
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import pg from 'pg';

const file = (name) => new URL(name, import.meta.url);

const ACCOUNTS = ['acme', 'globex'];
const account = fc.constantFrom(...ACCOUNTS);
const service = fc.constantFrom('standard', 'express');
// The island has a surcharge, and the carrier refuses express parcels for the box.
const address = fc.constantFrom('Leeds', 'Isle of Skye', 'PO Box 12');
const id = resultOf('ship', 'id');

async function migrate({ url }) {
  const pool = new pg.Pool({ connectionString: url });
  await pool.query(await readFile(file('schema.sql'), 'utf8'));
  await pool.end();
}

async function request(method, url, signal, body) {
  const response = await fetch(url, { method, signal, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${text}`);
  return JSON.parse(text);
}

async function readState({ nodes, roles, signal }) {
  const accounts = await Promise.all(
    ACCOUNTS.map((name) => request('GET', `${nodes[0].url}/accounts/${name}`, signal)),
  );
  const labels = await request('GET', `${roles.carrier[0].url}/labels`, signal);
  return {
    accounts,
    parcels: accounts.flatMap(({ parcels }) => parcels),
    entries: accounts.flatMap(({ entries }) => entries),
    labelsOf: ({ id }) => labels.filter(({ reference }) => reference.startsWith(`${id}-`)),
  };
}

const sum = (items, field) => items.reduce((total, item) => total + item[field], 0);
const isBillable = ({ state }) => state === 'ready' || state === 'delivered';

function allowedEffects({ status, result }) {
  if (status === 'unknown') return [0, 1];
  return status === 'failed' || result.state === 'declined' ? [0] : [1];
}

// Compares a parcel that a response contained with its final state.
function checkResponse(earlier, parcels) {
  const parcel = parcels.find(({ id }) => id === earlier.id);
  assert.ok(parcel, `parcel ${earlier.id} was lost`);
  const message = `a client saw ${JSON.stringify(earlier)}, but the parcel is ${JSON.stringify(parcel)}`;
  assert.ok(parcel.revision >= earlier.revision, message);
  if (parcel.revision === earlier.revision) assert.equal(parcel.address, earlier.address, message);
  if (['pending', 'ready'].includes(earlier.state)) return;
  const isCollected = ['manifested', 'in-transit'].includes(earlier.state);
  assert.equal(parcel.state, isCollected ? 'delivered' : earlier.state, message);
  assert.equal(parcel.revision, earlier.revision, message);
}

function checkLabels({ id, state, revision, address }, labels) {
  const expected = {
    ready: [`valid for ${address}`],
    delivered: [`delivered for ${address}`],
    rejected: [],
    canceled: [],
  }[state];
  assert.ok(expected, `parcel ${id} is still ${state}`);
  const actual = labels
    .filter(({ status }) => status !== 'void' && status !== 'refused')
    .map((label) => `${label.status} for ${label.address}`);
  assert.deepEqual(actual, expected, `parcel ${id} is ${state}, but its labels are [${actual}]`);
  if (state === 'rejected')
    assert.ok(
      labels.some(
        ({ reference, status }) => reference === `${id}-${revision}` && status === 'refused',
      ),
      `parcel ${id} was rejected without a reason`,
    );
}

const worker = (entry, nodes) => ({
  nodes,
  listens: false,
  node: {
    entry: file(entry),
    env: ({ roles }) => ({ DATABASE_URL: roles.db[0].url, CARRIER_URL: roles.carrier[0].url }),
  },
});

const system = defineSystem({
  name: 'parcels',
  nodes: 2,
  role: 'api',
  node: {
    entry: file('api.mjs'),
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db[0].url }),
  },
  ready: '/health',
  roles: {
    db: { database: 'postgres', setup: migrate },
    carrier: {
      node: { entry: file('carrier.mjs'), env: ({ port }) => ({ PORT: port }) },
      ready: '/health',
      // The carrier keeps its labels in memory, so it cannot tolerate a crash.
      faults: ['partition', 'client-link', 'pause'],
    },
    relay: worker('relay.mjs', 2),
    tracker: worker('tracker.mjs', 1),
  },
  operations: {
    'top-up': { key: fresh(), account, amount: fc.constantFrom(500, 1000) },
    ship: { key: fresh(), account, service, address },
    pickup: { key: fresh(), account },
    redirect: { key: fresh(), id, address },
    cancel: { key: fresh(), id },
    read: { account },
  },
  perform({ url, signal }, { kind, account, id, ...body }) {
    if (kind === 'read') return request('GET', `${url}/accounts/${account}`, signal);
    const resource = account ? `accounts/${account}` : `parcels/${id}`;
    return request('POST', `${url}/${resource}/${kind}`, signal, body);
  },
  timeoutMs: 2000,
  retries: 2,
  settleMs: 10_000,
  rules: {
    async 'each request takes effect once'(settled) {
      const { parcels, entries } = await readState(settled);
      const keys = {
        ship: parcels.map(({ key }) => key),
        'top-up': entries.filter(({ kind }) => kind === 'top-up').map(({ reference }) => reference),
      };
      for (const operation of settled.operations.filter(({ kind }) => kind in keys)) {
        const { kind, args } = operation;
        const effects = keys[kind].filter((key) => key === args.key).length;
        const allowed = allowedEffects(operation);
        assert.ok(
          allowed.includes(effects),
          `${kind} ${args.key} took effect ${effects} times instead of ${allowed.join(' or ')}`,
        );
      }
    },
    async 'no accepted request is undone'(settled) {
      const { parcels } = await readState(settled);
      for (const { kind, args, status, result } of settled.operations) {
        if (status !== 'acknowledged' || kind === 'top-up' || result.state === 'declined') continue;
        for (const parcel of result.parcels ?? [result]) checkResponse(parcel, parcels);
        if (!['pending', 'ready'].includes(result.state)) continue;
        assert.notEqual(kind, 'cancel', `parcel ${result.id} was not canceled`);
        assert.equal(result.address, args.address, `parcel ${result.id} has the wrong address`);
      }
    },
    async 'the final parcels agree with the carrier'(settled) {
      const { parcels, labelsOf } = await readState(settled);
      for (const parcel of parcels) checkLabels(parcel, labelsOf(parcel));
      return true;
    },
    async 'an account pays for its labels and surcharges'(settled) {
      const { parcels, entries, labelsOf } = await readState(settled);
      for (const parcel of parcels) {
        const own = entries.filter(
          ({ kind, reference }) => kind !== 'top-up' && reference === String(parcel.id),
        );
        const cost = (isBillable(parcel) ? parcel.price : 0) + sum(labelsOf(parcel), 'surcharge');
        const total = sum(own, 'amount');
        assert.ok(
          total + cost === 0,
          `parcel ${parcel.id} costs ${cost}, but has entries of ${total}`,
        );
      }
    },
    async 'the ledger adds up, and postage never overdraws'(settled) {
      const { accounts } = await readState(settled);
      const reads = settled.acknowledged('read').map(({ result }) => result);
      for (const { id, balance, entries } of [...accounts, ...reads]) {
        assert.equal(
          balance,
          sum(entries, 'amount'),
          `the balance of ${id} differs from its ledger`,
        );
        for (const entry of entries.filter(({ kind }) => kind === 'postage'))
          assert.ok(entry.balance >= 0, `parcel ${entry.reference} overdrew ${id}`);
      }
    },
  },
});

await testSystem(system);
