// Applies each event of the carrier's feed once, in order.

import { setTimeout as sleep } from 'node:timers/promises';
import { callCarrier } from './http.mjs';
import {
  findParcel,
  lockAccount,
  one,
  parcelIdOf,
  pool,
  postEntry,
  setState,
  transaction,
} from './store.mjs';

const POLL_MS = 500;

/** Returns false if the event is not the next one, because another tracker has applied it. */
async function advance(db, number) {
  const sql = 'update feed set position = $1 where position = $1 - 1';
  const { rowCount } = await db.query(sql, [number]);
  return rowCount === 1;
}

function apply({ number, kind, reference, amount }) {
  return transaction(async (db) => {
    if (!(await advance(db, number))) return;
    const { id, account } = await findParcel(db, parcelIdOf(reference));
    await lockAccount(db, account);
    if (kind === 'surcharge') await postEntry(db, account, 'surcharge', id, -amount);
    if (kind === 'delivery') await setState(db, id, 'delivered');
  });
}

for (;;) {
  try {
    const { position } = await one(pool, 'select position from feed');
    for (const event of await callCarrier('GET', `/events/${position}`)) await apply(event);
  } catch (error) {
    console.error(`Feed: ${error.message}`);
  }
  await sleep(POLL_MS);
}
