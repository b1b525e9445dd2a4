// Checks that every accepted order is announced. Requires PostgreSQL, Redis and `npm install pg ioredis`.

import { type ClusterNode, defineSystem, fresh } from 'linlab';
import { models } from 'linlab/porcupine';
import pg from 'pg';

const program = (name: string) => ({
  entry: new URL(`./deployment-${name}.mjs`, import.meta.url),
  env: ({ port, roles: { db, broker } }: ClusterNode) => ({
    PORT: port,
    DATABASE_URL: String(db?.[0]?.url),
    REDIS_URL: String(broker?.[0]?.url),
  }),
});

async function migrate({ url }: { url: string }): Promise<void> {
  const pool = new pg.Pool({ connectionString: url });
  await pool.query(`create table orders (id uuid primary key default gen_random_uuid(), item text);
    create table outbox (id serial primary key, item text, created timestamptz default now())`);
  await pool.end();
}

export const system = defineSystem({
  name: 'deployment',
  guarantees: ['at-least-once'],
  settleMs: 10_000,
  // `add` places an order, and `read` returns the announcements.
  model: models.setall,
  operations: { add: { element: fresh() }, read: {} },
  nodes: 2,
  node: program('server'),
  roles: {
    db: { database: 'postgres', setup: migrate },
    broker: { database: 'redis' },
    worker: { node: program('worker'), listens: false },
  },
  async perform({ url, signal }, operation) {
    const request = operation.kind === 'add' ? { method: 'POST', body: operation.element } : {};
    const response = await fetch(url, { ...request, signal });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  },
});
