import express from 'express';
import { first, pool, refund, setState, transaction } from './common.mjs';

const STATEMENT = `
  select balance, array(
    select json_build_object('id', id, 'amount', amount, 'account', account, 'state', state)
    from payouts where merchant = $1 order by id
  ) as payouts from merchants where name = $1`;

async function create(db, id, { merchant, amount, account }) {
  const payout = await first(
    db,
    `insert into payouts (id, merchant, amount, account) values ($1, $2, $3, $4)
     on conflict do nothing returning *`,
    [id, merchant, amount, account],
  );
  if (!payout) return first(db, 'select * from payouts where id = $1', [id]);
  const { rowCount } = await db.query(
    'update merchants set balance = balance - $2 where name = $1 and balance >= $2',
    [merchant, amount],
  );
  return rowCount === 1 ? payout : setState(db, id, 'declined');
}

async function cancel(db, id) {
  const payout = await first(db, 'select * from payouts where id = $1 for update', [id]);
  if (payout?.state !== 'queued') return payout;
  await refund(db, payout);
  return setState(db, id, 'canceled');
}

const isName = (value) => typeof value === 'string' && /^[\w-]+$/.test(value);
const isValid = (id, { merchant, amount, account } = {}) =>
  [id, merchant, account].every(isName) && Number.isInteger(amount) && amount > 0 && amount <= 1e6;

const app = express().use(express.json());
app.get('/health', (request, response) => response.json({}));
app.get('/merchants/:name', async ({ params }, response) => {
  const statement = await first(pool, STATEMENT, [params.name]);
  response.status(statement ? 200 : 404).json(statement ?? {});
});
app.put('/payouts/:id', async ({ params, body }, response) => {
  if (!isValid(params.id, body)) return response.status(400).json({});
  const { state } = await transaction((db) => create(db, params.id, body));
  return response.json({ state });
});
app.post('/payouts/:id/cancel', async ({ params }, response) => {
  const payout = await transaction((db) => cancel(db, params.id));
  response.status(payout ? 200 : 404).json({ state: payout?.state });
});
app.use((error, request, response, _next) =>
  response.status(error.status ?? 503).json({ error: error.message }),
);
app.listen(Number(process.env.PORT));
