// Tests that concurrent writes of large values all succeed, although each is slow to replicate.

import { afterAll, expect, it } from 'vitest';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { createStoreCli, startDevCluster } from './cli-harness.ts';

const cli = createStoreCli();
afterAll(() => cli.cleanUp());

it(
  'a cluster accepts 16 concurrent puts of 1 MiB each',
  { tags: 'search', timeout: 120_000 },
  async () => {
    const dev = await startDevCluster(cli, '--port', '0');
    const client = await connect({ endpoints: dev.endpoints, timeoutMs: 100_000 });
    const value = 'x'.repeat(1 << 20);
    const keys = Array.from({ length: 16 }, (_, key) => `long-${String(key)}`);
    await Promise.all(keys.map((key) => client.put(key, value)));
    expect((await client.get('long-15'))?.length).toBe(value.length);
    await client.close();
    await dev.stop('SIGTERM');
  },
);
