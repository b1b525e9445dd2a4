import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { createAuctionHouse, migrate } from '../auctions/auctions.mjs';
import { change, interleave, prove, proxyTo } from './support.mjs';

const proxy = await proxyTo(process.env.SERVICE);
const pool = new pg.Pool({ connectionString: proxy.url });
await migrate(pool);
const { deposit, withdraw, list, bid, close, cancel, account, lot } = createAuctionHouse(pool);
const names = ['ann', 'bob', 'cat'];

const clear = () => pool.query('delete from accounts; delete from lots; delete from bids');

async function setUp() {
  await clear();
  for (const name of names) await deposit(name, 30);
  await list('vase', 'cat');
}

async function setUpBids() {
  await setUp();
  await list('lamp', 'cat');
  await bid('vase', 'ann', 10);
  await bid('lamp', 'bob', 10);
}

/** Completes a bid and starts a read while the response to an earlier read is delayed. */
async function readAfterBid() {
  await setUp();
  const resume = await new Promise((resolve) => {
    proxy.onResponse = () => {
      proxy.onResponse = null;
      return new Promise(resolve);
    };
    void lot('vase');
  });
  assert.equal(await bid('vase', 'ann', 10), 'accepted');
  const [{ price }] = await Promise.all([lot('vase'), sleep(10).then(resume)]);
  return price === 10 ? null : `The price is ${price} after an accepted bid of 10.`;
}

const observe = () => Promise.all([...names.map(account), ...['clock', 'lamp', 'vase'].map(lot)]);
const race = (prepare, first, second) => () => interleave(proxy, prepare, [first, second], observe);
const firstBid = () => bid('vase', 'ann', 10);

const scenarios = {
  'first-deposit': race(
    clear,
    () => deposit('ann', 10),
    () => deposit('ann', 20),
  ),
  withdrawal: race(setUp, () => withdraw('ann', 30), firstBid),
  'shared-lock': race(
    setUp,
    () => list('lamp', 'cat'),
    () => list('clock', 'cat'),
  ),
  'leader-lock': race(
    setUpBids,
    () => bid('vase', 'bob', 20),
    () => bid('lamp', 'ann', 20),
  ),
  history: race(setUp, firstBid, () => lot('vase')),
  'skip-locked': race(setUp, firstBid, () => bid('vase', 'bob', 20)),
  subquery: race(setUp, firstBid, () => cancel('vase')),
  'shared-read': readAfterBid,
};

// Sequential calls behave the same with every change.
await setUpBids();
assert.equal(await list('clock', 'cat'), 'limit');
assert.equal(await withdraw('ann', 30), false);
assert.equal(await bid('vase', 'bob', 20), 'accepted');
assert.equal(await withdraw('ann', 30), true);
assert.equal(await cancel('vase'), false);
assert.deepEqual(await close('vase'), { winner: 'bob', price: 20 });
assert.deepEqual(await account('bob'), { balance: 10, held: 10, won: ['vase'] });
assert.deepEqual((await lot('vase')).bidders, ['ann', 'bob']);
assert.equal(await deposit('cat', 10), 60);
assert.equal(await list('clock', 'cat'), 'listed');
assert.equal(await cancel('clock'), true);

await prove(scenarios[change]);
