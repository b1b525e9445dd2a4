// Starts the services that the saved race failures of a release use.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestServer } from '../support/database-servers.ts';
import { startPostgres, startRedis } from '../support/database-servers.ts';

async function createDirectory(): Promise<TestServer> {
  const url = await mkdtemp(join(tmpdir(), 'linlab-stored-'));
  return { url, stop: () => rm(url, { recursive: true }) };
}

export const SERVICES = [
  { name: 'postgres', start: startPostgres },
  { name: 'redis', start: startRedis },
  { name: 'files', start: createDirectory },
] as const;
