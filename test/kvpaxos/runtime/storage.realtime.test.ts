// Tests that a replica with a small heap or disk refuses writes instead of crashing.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ownProgram } from '../../../src/runner/workers/own-program.ts';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { spawnProgram } from '../../cli/child-processes.ts';
import { freePort } from '../../cli/queue/redis.ts';
import { missing } from '../../support/prerequisites.ts';

const VALUE = 'v'.repeat(100_000);

/** Starts a single replica. `command` receives its data directory and ends with the Node binary. */
async function start(command: (dir: string) => string[], settings = {}) {
  const root = mkdtempSync(join(tmpdir(), 'linlab-test-'));
  const [dir, file] = [join(root, 'data'), join(root, 'r0.yaml')];
  mkdirSync(dir);
  const endpoint = async () => `tcp://127.0.0.1:${String(await freePort())}`;
  const address = { id: 0, peer: await endpoint(), client: await endpoint() };
  const identity = { format: 'kvpaxos/config@1', cluster: '00000000000000ab', replica: 0 };
  writeFileSync(
    file,
    JSON.stringify({ ...identity, dir, voters: [0], replicas: [address], settings }),
  );
  const { flags, file: kvpaxos } = ownProgram('kvpaxos');
  const [program = '', ...argv] = command(dir);
  const serve = ['serve', '--config', file, '--bootstrap'];
  const replica = spawnProgram(program, ...argv, ...flags, kvpaxos, ...serve);
  onTestFinished(async () => {
    replica.kill('SIGKILL');
    await replica.ended;
    rmSync(root, { recursive: true });
  });
  const client = await connect({ endpoints: address.client, timeoutMs: 30_000 });
  onTestFinished(() => client.close());
  return { client, replica };
}

/** Fills the store with up to 200 MB, and checks that it remains usable once it refuses a write. */
async function expectQuota(client: KvClient): Promise<number> {
  let count = 0;
  const fill = async () => {
    for (; count < 2000; count++) await client.put(`key${String(count)}`, VALUE);
  };
  await expect(fill()).rejects.toMatchObject({
    code: 'fail',
    message: expect.stringContaining('storage quota') as string,
  });
  expect(await client.get(`key${String(count)}`)).toBeNull();
  expect(await client.get('key0')).toBe(VALUE);
  await client.put('key0', VALUE.toUpperCase());
  await client.delete('key1');
  await client.put('new', VALUE);
  return count;
}

it('refuses writes above the configured quota, and warns shortly before', async () => {
  const { client, replica } = await start(() => [process.execPath], { quotaBytes: 2_100_000 });
  expect(await expectQuota(client)).toBe(10);
  await expect.poll(replica.stderr, { timeout: 30_000 }).toContain('of its quota of 2100000');
});

it('admits exactly the overlapping writes that fit the quota', async () => {
  const { client } = await start(() => [process.execPath], { quotaBytes: 100_000 });
  const putAll = async (keyOf: (index: number) => string) => {
    const calls = Array.from({ length: 20 }, (_, at) => client.put(keyOf(at), 'v'.repeat(10_000)));
    return (await Promise.allSettled(calls)).filter(({ status }) => status === 'fulfilled').length;
  };
  expect(await putAll(() => 'same')).toBe(20);
  expect(await putAll(String)).toBe(3);
});

it('refuses writes before a small heap is full', async () => {
  const { client } = await start(() => [process.execPath, '--max-old-space-size=64']);
  expect(await expectQuota(client)).toBeGreaterThan(10);
});

it.skipIf(missing('pid-namespaces'))(
  'compacts its log and refuses writes before a small disk is full',
  async () => {
    const mount = 'mount -t tmpfs -o size=32m tmpfs "$0" && exec "$@"';
    const { client } = await start((dir) => [
      ...['unshare', '-Urm', 'sh', '-c', mount, dir],
      process.execPath,
    ]);
    expect(await expectQuota(client)).toBeGreaterThan(10);
    for (let index = 0; index < 700; index++)
      await client.put('key0', String(index).padEnd(VALUE.length));
    expect(Number(await client.get('key0'))).toBe(699);
  },
);
