// Concurrent calls must be atomic, conserve money, and keep the holds consistent with the lots.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import assert from 'node:assert/strict';
import pg from 'pg';
import { createAuctionHouse, migrate } from './auctions.mjs';

// Each instance has its own pool. Idle connections must not keep the script running.
const pools = [0, 1].map(
  () => new pg.Pool({ connectionString: process.env.SERVICE, allowExitOnIdle: true }),
);
await pools[0].query('drop table if exists bids, lots, accounts');
await migrate(pools[0]);

const accountNames = ['ann', 'bob', 'cat'];
const lotNames = ['clock', 'lamp', 'vase'];
const account = fc.constantFrom(...accountNames);
const lot = fc.constantFrom(...lotNames);
const amount = fc.constantFrom(10, 20, 30);

let netDeposits = 0;

// Creates an instance that records its deposits and withdrawals for the invariant.
function createInstance(pool) {
  const house = createAuctionHouse(pool);
  return {
    ...house,
    async deposit(name, amount) {
      const balance = await house.deposit(name, amount);
      netDeposits += amount;
      return balance;
    },
    async withdraw(name, amount) {
      const succeeded = await house.withdraw(name, amount);
      if (succeeded) netDeposits -= amount;
      return succeeded;
    },
  };
}

async function readAll(names, read) {
  const records = [];
  for (const name of names) {
    const record = await read(name);
    if (record) records.push({ ...record, name });
  }
  return records;
}

const sum = (records, field) => records.reduce((total, record) => total + record[field], 0);

await race({
  name: 'auctions',
  services: [process.env.SERVICE],
  async reset() {
    await pools[0].query('delete from bids; delete from lots; delete from accounts');
    netDeposits = 0;
  },
  instances: 2,
  object: ({ instance }) => createInstance(pools[instance]),
  // The baseline compares the results next to an invariant only if it has a reference.
  reference: () => createInstance(pools[0]),
  calls: {
    deposit: [account, amount],
    withdraw: [account, amount],
    list: [lot, account],
    bid: [lot, account, amount],
    close: [lot],
    cancel: [lot],
    account: [account],
    lot: [lot],
  },
  compareData: true,
  async invariant() {
    const house = createAuctionHouse(pools[0]);
    const accounts = await readAll(accountNames, (name) => house.account(name));
    const lots = await readAll(lotNames, (name) => house.lot(name));
    assert.equal(sum(accounts, 'balance'), netDeposits, 'the balances do not add up');
    const openLots = lots.filter(({ state }) => state === 'open');
    for (const { name, balance, held, won } of accounts) {
      const leads = openLots.filter(({ leader }) => leader === name);
      assert.equal(held, sum(leads, 'price'), `${name} holds the wrong amount`);
      assert.ok(held <= balance, `${name} holds more than the balance`);
      const purchases = lots.filter(({ state, leader }) => state === 'sold' && leader === name);
      assert.deepEqual(
        won,
        purchases.map(({ name }) => name),
        `${name} won the wrong lots`,
      );
      const offers = openLots.filter(({ seller }) => seller === name);
      assert.ok(offers.length <= 2, `${name} has more than two open lots`);
    }
    for (const { name, state, leader, bidders } of lots) {
      assert.equal(leader, bidders.at(-1) ?? null, `the last bidder does not lead ${name}`);
      if (state === 'sold') assert.ok(leader, `${name} was sold without a bid`);
      if (state === 'canceled') assert.deepEqual(bidders, [], `${name} was canceled with bids`);
    }
  },
  runs: 300,
});
