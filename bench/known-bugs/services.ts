// Gives each test an empty scratch service.

import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import type { TestServer } from '../../test/support/database-servers.ts';
import { startMongodb, startPostgres, startRedis } from '../../test/support/database-servers.ts';
import type { KnownBug } from './cases.ts';

/** These servers start slowly, so tests share them and get a new database each. */
const shared = new Map<KnownBug['kind'], TestServer>();

export async function openService(kind: KnownBug['kind']): Promise<TestServer | null> {
  // An idle server would use up the CPU budget of a test that does not need it.
  if (!shared.has(kind)) await stopSharedServers();
  if (kind === 'redis') return startRedis();
  if (kind === 'directory') {
    const url = await mkdtemp(join(tmpdir(), 'known-bug-'));
    return { url, stop: () => rm(url, { recursive: true }) };
  }
  if (kind !== 'postgres' && kind !== 'mongodb') return null;
  const server =
    shared.get(kind) ?? (await (kind === 'postgres' ? startPostgres() : startMongodb()));
  shared.set(kind, server);
  const database = randomUUID();
  if (kind === 'postgres') {
    const admin = new pg.Pool({ connectionString: server.url });
    await admin.query(`create database "${database}"`).finally(() => admin.end());
  }
  const url = new URL(server.url);
  url.pathname = database;
  return { url: url.href, stop: async () => {} };
}

export async function stopSharedServers(): Promise<void> {
  for (const server of shared.values()) await server.stop();
  shared.clear();
}
