// Each accepted sandbox must get exactly one machine, which runs until the sandbox is deleted.

import { defineSystem, fresh, resultOf, testSystem } from 'linlab';
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import pg from 'pg';

const file = (name) => new URL(name, import.meta.url);

async function migrate({ url }) {
  const pool = new pg.Pool({ connectionString: url });
  await pool.query(await readFile(file('schema.sql'), 'utf8'));
  await pool.end();
}

async function list({ url }, collection) {
  const response = await fetch(`${url}/${collection}`);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

const system = defineSystem({
  name: 'sandboxes',
  node: {
    entry: file('api.mjs'),
    env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db[0].url }),
  },
  roles: {
    db: { database: 'postgres', setup: migrate },
    cloud: {
      node: { entry: file('cloud.mjs'), env: ({ port }) => ({ PORT: port }) },
      // The stand-in keeps its machines in memory, so it cannot tolerate a crash.
      faults: ['partition', 'client-link', 'pause'],
    },
    worker: {
      nodes: 2,
      listens: false,
      node: {
        entry: file('worker.mjs'),
        env: ({ roles }) => ({ DATABASE_URL: roles.db[0].url, CLOUD_URL: roles.cloud[0].url }),
      },
    },
  },
  operations: { create: { name: fresh() }, delete: { name: resultOf('create', 'name') } },
  async perform({ url, signal }, { kind, name }) {
    const method = kind === 'create' ? 'PUT' : 'DELETE';
    const response = await fetch(`${url}/sandboxes/${name}`, { method, signal });
    const body = await response.text();
    if (response.status !== 202) throw new Error(`HTTP ${response.status}: ${body}`);
    return { name };
  },
  retries: 2,
  settleMs: 10_000,
  rules: {
    async 'an accepted sandbox is never lost'({ acknowledged, nodes }) {
      const names = (await list(nodes[0], 'sandboxes')).map(({ name }) => name);
      for (const { args } of acknowledged('create'))
        assert.ok(names.includes(args.name), `${args.name} was lost`);
    },
    async 'each sandbox reaches the requested state'({ operations, nodes }) {
      for (const { name, state } of await list(nodes[0], 'sandboxes')) {
        const deletions = operations
          .filter(({ kind, args }) => kind === 'delete' && args.name === name)
          .map(({ status }) => status);
        const states = deletions.includes('acknowledged') ? ['deleted'] : ['running'];
        if (deletions.includes('unknown')) states.push('deleted');
        assert.ok(states.includes(state), `${name} is ${state}, expected ${states[0]}`);
      }
    },
    async 'each sandbox has one machine in the same state'({ nodes, roles }) {
      const machines = await list(roles.cloud[0], 'machines');
      for (const { name, state, machine } of await list(nodes[0], 'sandboxes')) {
        const matches = machines.filter(({ label }) => label === name);
        assert.equal(matches.length, 1, `${name} has ${matches.length} machines`);
        const [{ id, running }] = matches;
        assert.equal(running, state === 'running', `${name} is ${state}, unlike its machine`);
        if (running) assert.equal(machine, id, `${name} refers to the wrong machine`);
      }
    },
  },
});

await testSystem(system);
