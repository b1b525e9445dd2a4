import express from 'express';
import { pool, transaction } from './database.mjs';

const enqueue = (db, name, action) =>
  db.query('insert into jobs (sandbox, action) values ($1, $2)', [name, action]);

async function create(db, name) {
  const { rowCount } = await db.query(
    "insert into sandboxes (name, state) values ($1, 'starting') on conflict do nothing",
    [name],
  );
  if (rowCount === 1) await enqueue(db, name, 'start');
}

async function remove(db, name) {
  const { rows } = await db.query('select state from sandboxes where name = $1 for update', [name]);
  if (rows.length === 0) return false;
  if (['deleting', 'deleted'].includes(rows[0].state)) return true;
  await db.query("update sandboxes set state = 'deleting' where name = $1", [name]);
  await enqueue(db, name, 'stop');
  return true;
}

const app = express();
app.get('/health', (request, response) => response.json({}));
app.get('/sandboxes', async (request, response) => {
  response.json((await pool.query('select * from sandboxes order by name')).rows);
});
app.put('/sandboxes/:name', async (request, response) => {
  await transaction((db) => create(db, request.params.name));
  response.status(202).json({});
});
app.delete('/sandboxes/:name', async (request, response) => {
  const exists = await transaction((db) => remove(db, request.params.name));
  response.status(exists ? 202 : 404).json({});
});
app.use((error, request, response, _next) => response.status(503).json({ error: error.message }));
app.listen(Number(process.env.PORT));
