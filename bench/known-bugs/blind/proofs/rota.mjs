// Each proof interleaves two calls, and compares the outcome with both serial orders.

import pg from 'pg';
import { createRota, migrate } from '../rota/rota.mjs';
import { change, interleave, prove, proxyTo } from './support.mjs';

const proxy = await proxyTo(process.env.SERVICE);
const pool = new pg.Pool({ connectionString: process.env.SERVICE });
const first = createRota(new pg.Pool({ connectionString: proxy.url }));
const second = createRota(pool);
await migrate(pool);

// The last two calls of each list race. The others prepare the state.
const calls = {
  capacity: ['join ann wed', 'join bob wed'],
  leave: ['bookLeave ann tue', 'join ann tue'],
  order: ['donateLeave ann bob', 'donateLeave bob ann'],
  snapshot: ['schedule ann', 'bookLeave ann tue'],
  refund: ['bookLeave ann tue', 'cancelLeave ann tue', 'cancelLeave ann tue'],
  cover: ['join bob tue', 'offer bob tue', 'cover ann tue', 'bookLeave ann tue'],
  move: ['join ann tue', 'move ann tue wed', 'publish tue'],
  crew: ['join ann tue', 'publish tue', 'cancelShift tue', 'join bob tue'],
}[change].map((call) => call.split(' '));

const run = (rota, [method, ...args]) => rota[method](...args);

async function setUp() {
  await pool.query(`
    delete from absences; delete from assignments; delete from shifts; delete from people;
    insert into people values ('ann', 1), ('bob', 1);
    insert into shifts (name, day, capacity) values ('tue', 'tue', 2), ('wed', 'wed', 1);
  `);
  for (const call of calls.slice(0, -2)) await run(second, call);
}

const observe = () =>
  Promise.all([
    second.schedule('ann'),
    second.schedule('bob'),
    second.roster('tue'),
    second.roster('wed'),
  ]);

const pair = [() => run(first, calls.at(-2)), () => run(second, calls.at(-1))];
await prove(() => interleave(proxy, setUp, pair, observe));
