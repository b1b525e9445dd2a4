// Each payout must reach a final state that agrees with the bank and with the merchant's balance.

import { defineSystem, fc, fresh, resultOf, testSystem } from 'linlab';
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import pg from 'pg';

const file = (name) => new URL(name, import.meta.url);

const merchants = ['acme', 'bolt'];
const merchant = fc.constantFrom(...merchants);
const amount = fc.constantFrom(40, 10, 60);
const account = fc.constantFrom('checking', 'closed');
const sharedId = fc.constantFrom('p1', 'p2', 'p3');

const laterStates = {
  queued: ['canceled', 'sending', 'sent', 'paid', 'refunded'],
  sending: ['sent', 'paid', 'refunded'],
  sent: ['paid', 'refunded'],
  declined: [],
  canceled: [],
  paid: [],
  refunded: [],
};

// A `fresh()` value contains a period, which an ID must not contain.
const payoutId = ({ id }) => id.replace(/[^\w-]/g, '_');
const total = (payouts) => payouts.reduce((sum, { amount }) => sum + amount, 0);

async function migrate({ url }) {
  const pool = new pg.Pool({ connectionString: url });
  await pool.query(await readFile(file('schema.sql'), 'utf8'));
  await pool.end();
}

// Returns the body of the response, or null for status 404.
async function request(url, options) {
  const response = await fetch(url, options);
  const text = await response.text();
  if (response.status === 404) return null;
  if (response.status !== 200) throw new Error(`HTTP ${response.status}: ${text}`);
  return JSON.parse(text);
}

function checkBalance({ args, result }) {
  assert.ok(result, `${args.merchant} does not exist`);
  const debits = result.payouts.filter(
    ({ state }) => !['declined', 'canceled', 'refunded'].includes(state),
  );
  const message = `${args.merchant} has a balance of ${result.balance}`;
  assert.equal(result.balance, 100 - total(debits), `${message} and debits of ${total(debits)}`);
  assert.ok(result.balance >= 0, message);
}

// Checks that the responses never lose a payout or move its state backward.
function checkStates(responses, payouts) {
  const ids = responses.flatMap(({ kind, result }) =>
    kind === 'read' ? result.payouts.map(({ id }) => id) : result.state ? [result.id] : [],
  );
  for (const id of new Set(ids)) {
    const payout = payouts.find((payout) => payout.id === id);
    assert.ok(payout, `${id} was lost`);
    const observations = responses.flatMap(({ kind, args, result, startMs, endMs }) => {
      if (kind === 'read' ? args.merchant !== payout.merchant : result.id !== id) return [];
      const entry = kind === 'read' ? result.payouts.find((other) => other.id === id) : result;
      return [{ state: entry?.state, startMs, endMs }];
    });
    for (const first of observations.filter(({ state }) => state))
      for (const { state } of observations.filter(({ startMs }) => first.endMs < startMs))
        assert.ok(
          state === first.state || laterStates[first.state]?.includes(state),
          `${id} was ${first.state} and later ${state ?? 'missing'}`,
        );
  }
}

// Checks that the clients' requests explain each payout.
function checkRequests(operations, payouts) {
  for (const payout of payouts) {
    const { id, state } = payout;
    const requests = operations.filter(
      ({ kind, args, status }) => kind !== 'read' && status !== 'failed' && payoutId(args) === id,
    );
    const firstEndMs = Math.min(
      ...requests.filter(({ result }) => result?.state).map(({ endMs }) => endMs),
    );
    assert.ok(
      requests.some(
        ({ args, startMs }) =>
          startMs <= firstEndMs &&
          ['merchant', 'amount', 'account'].every((field) => args[field] === payout[field]),
      ),
      `${id} does not match the request that created it`,
    );
    const cancellations = requests.filter(({ kind }) => kind.startsWith('cancel'));
    for (const { result } of cancellations)
      assert.notEqual(result?.state, 'queued', `${id} stayed queued after a cancellation`);
    if (state === 'canceled') assert.ok(cancellations.length, `no client canceled ${id}`);
    if (state === 'declined') {
      const debits = payouts.filter(
        (other) => other.merchant === payout.merchant && other.state !== 'declined',
      );
      assert.ok(total(debits) + payout.amount > 100, `${id} was declined despite enough funds`);
    }
  }
}

function checkTransfers(transfers, payouts) {
  for (const { id } of transfers)
    assert.ok(
      payouts.some((payout) => payout.id === id),
      `the transfer ${id} has no payout`,
    );
  for (const { id, state, amount, account } of payouts) {
    assert.equal(laterStates[state]?.length, 0, `${id} has not reached a final state`);
    const matches = transfers.filter((transfer) => transfer.id === id);
    const message = `${id} is ${state}, but its transfers are ${JSON.stringify(matches)}`;
    const statuses = { paid: ['settled'], refunded: ['rejected', 'void'] }[state];
    assert.equal(matches.length, statuses ? 1 : 0, message);
    const [transfer] = matches;
    if (statuses) assert.ok(statuses.includes(transfer.status), message);
    if (state === 'paid')
      assert.deepEqual([transfer.amount, transfer.account], [amount, account], message);
  }
}

const workers = (name) => ({
  nodes: 2,
  listens: false,
  node: {
    entry: file(name),
    env: ({ roles }) => ({ DATABASE_URL: roles.db[0].url, BANK_URL: roles.bank[0].url }),
  },
});

const system = defineSystem({
  name: 'payouts',
  nodes: 2,
  role: 'api',
  node: {
    entry: file('api.mjs'),
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db[0].url }),
  },
  ready: '/health',
  roles: {
    db: { database: 'postgres', setup: migrate },
    bank: {
      node: { entry: file('bank.mjs'), env: ({ port }) => ({ PORT: port }) },
      ready: '/health',
      // The bank keeps its transfers in memory, so it cannot tolerate a crash.
      faults: ['partition', 'client-link', 'pause'],
    },
    sender: workers('sender.mjs'),
    reconciler: workers('reconciler.mjs'),
  },
  operations: {
    create: { id: fresh(), merchant, amount, account },
    cancel: { id: resultOf('create', 'id') },
    // Shared IDs let clients reuse an ID, and cancel a payout before or during its creation.
    createShared: { id: sharedId, merchant, amount, account },
    cancelShared: { id: sharedId },
    read: { merchant },
  },
  async perform({ url, signal }, operation) {
    const { kind, merchant, amount, account } = operation;
    if (kind === 'read') return request(`${url}/merchants/${merchant}`, { signal });
    const id = payoutId(operation);
    if (kind.startsWith('cancel')) {
      const result = await request(`${url}/payouts/${id}/cancel`, { method: 'POST', signal });
      return { id, state: result?.state ?? null };
    }
    const { state } = await request(`${url}/payouts/${id}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ merchant, amount, account }),
      signal,
    });
    return { id, state };
  },
  timeoutMs: 2000,
  retries: 2,
  settleMs: 10_000,
  rules: {
    'each response has the correct balance'({ acknowledged }) {
      for (const read of acknowledged('read')) checkBalance(read);
      return true;
    },
    async 'the final payouts agree with the clients and the bank'({
      operations,
      nodes,
      roles,
      signal,
    }) {
      // Each merchant is read from a different node, so both nodes must have recovered.
      const reads = [];
      for (const [index, merchant] of merchants.entries()) {
        const result = await request(`${nodes[index].url}/merchants/${merchant}`, { signal });
        reads.push({
          kind: 'read',
          args: { merchant },
          result,
          startMs: Infinity,
          endMs: Infinity,
        });
      }
      for (const read of reads) checkBalance(read);
      const payouts = reads.flatMap(({ args, result }) =>
        result.payouts.map((payout) => ({ ...payout, ...args })),
      );
      const responses = operations.filter(({ status }) => status === 'acknowledged');
      checkStates([...responses, ...reads], payouts);
      checkRequests(operations, payouts);
      checkTransfers(await request(`${roles.bank[0].url}/transfers`, { signal }), payouts);
      return true;
    },
  },
});

await testSystem(system);
