import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { change, prove, proxyTo, serve, start } from './support.mjs';

const admin = new pg.Pool({ connectionString: process.env.SERVICE, max: 1 });
await admin.query(readFileSync('sandboxes/schema.sql', 'utf8'));
const cloud = await serve(['sandboxes/cloud.mjs']);
const toCloud = await proxyTo(cloud.url);
const toDatabase = await proxyTo(process.env.SERVICE);
const env = { DATABASE_URL: toDatabase.url, CLOUD_URL: toCloud.url };
const worker = start(['sandboxes/worker.mjs'], env);
const api = await serve(['sandboxes/api.mjs'], env);

async function send(method, name) {
  while (api.child.exitCode === null && !(await api.request(method, `/sandboxes/${name}`)))
    await sleep(100);
}

/** Describes what is still wrong after the promised ten seconds. */
async function settle(name, expected) {
  let problem;
  for (let attempt = 0; attempt < 40; attempt++) {
    await sleep(250);
    if (worker.exitCode !== null || api.child.exitCode !== null) return 'A program exited.';
    const { rows } = await admin.query('select state from sandboxes where name = $1', [name]);
    const machines = (await cloud.request('GET', '/machines')).filter(
      ({ label }) => label === name,
    );
    const hasMachine = machines.length === 1 && machines[0].running === (expected === 'running');
    if (rows[0]?.state === expected && hasMachine) return null;
    problem = JSON.stringify({ rows, machines });
  }
  return problem;
}

function cutOnce(proxy, hook, text) {
  proxy[hook] = (chunk) => {
    if (!chunk.includes(text)) return null;
    proxy[hook] = null;
    return 'cut';
  };
}

const faults = {
  transaction: () => cutOnce(toDatabase, 'onRequest', 'insert into jobs'),
  'early-reply': () => cutOnce(toDatabase, 'onRequest', 'commit'),
  key: () => cutOnce(toCloud, 'onResponse', 'HTTP'),
  'early-ack': () => cutOnce(toCloud, 'onRequest', 'POST'),
  'job-order': () => cutOnce(toCloud, 'onRequest', 'POST'),
  'pool-error': () =>
    admin.query(`select pg_terminate_backend(pid) from pg_stat_activity
      where datname = current_database() and pid <> pg_backend_pid()`),
};

await send('PUT', 'faultless');
assert.equal(await settle('faultless', 'running'), null);
await send('DELETE', 'faultless');
assert.equal(await settle('faultless', 'deleted'), null);

await prove(async () => {
  await faults[change]();
  await send('PUT', 'a');
  if (change !== 'job-order') return settle('a', 'running');
  await send('DELETE', 'a');
  return settle('a', 'deleted');
});
