// Tests that workers shut down when Redis is unavailable, after a timeout or on SIGTERM.

import { resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseRedisAddress } from '../../../src/runner/queue/address.ts';
import { runQueueWorker } from '../../../src/runner/queue/queue-worker.ts';
import type { CliHarness } from '../cli-harness.ts';
import { createCliHarness } from '../cli-harness.ts';
import type { ProcessHandle } from '../child-processes.ts';
import { spawnLinlab, until } from '../child-processes.ts';
import type { TestRedis } from './redis.ts';
import { startRedis } from './redis.ts';
import { missing } from '../../support/prerequisites.ts';

const HANGING_SYSTEM = resolve(import.meta.dirname, '../fixtures/hangs-in-worker.ts');
/** A generous timeout that only detects hangs. */
const TIMEOUT_MS = 60_000;

let cli: CliHarness;
let redis: TestRedis;
const children: ProcessHandle[] = [];

function start(...argv: string[]): ProcessHandle {
  const child = spawnLinlab(cli.folder, ...argv, '--backend', redis.url);
  children.push(child);
  return child;
}

async function startWorker(): Promise<ProcessHandle> {
  const worker = start('worker', '--workers', '1');
  await until(() => worker.stderr().includes('waiting for cases') || !worker.isRunning());
  return worker;
}

beforeEach(async () => {
  cli = createCliHarness();
  redis = await startRedis();
});
afterEach(async () => {
  for (const child of children) child.kill('SIGKILL');
  for (const child of children.splice(0)) await child.ended;
  await redis.stop();
  cli.clear();
});

describe.skipIf(missing('redis'))('a worker that loses its Redis connection', () => {
  it('fails when it cannot reconnect within the retry timeout', async () => {
    const messages: string[] = [];
    const pendingWorker = runQueueWorker({
      address: { ...parseRedisAddress(redis.url), retryTimeoutMs: 300 },
      processes: 1,
      cwd: cli.folder,
      idleMs: null,
      signal: new AbortController().signal,
      log: (text) => void messages.push(text),
      onBatch: () => undefined,
    });
    const rejection = expect(pendingWorker).rejects.toThrow('could not reconnect');
    await until(() => messages.length > 0);
    await redis.stop();
    await rejection;
    expect(messages.at(-1)).toMatch(/lost the connection to \S+; retrying/);
  });

  it(
    'exits on SIGTERM while Redis is down',
    async () => {
      const worker = await startWorker();
      await redis.stop();
      await until(() => worker.stderr().includes('lost the connection') || !worker.isRunning());
      worker.kill('SIGTERM');
      expect(await worker.ended).toBe(130);
      expect(worker.stdout()).toBe('0 cases executed\n');
    },
    TIMEOUT_MS,
  );

  it(
    'abandons its batch during shutdown when Redis is down',
    { tags: 'search', timeout: TIMEOUT_MS },
    async () => {
      const worker = await startWorker();
      start('run', '--host', 'sim', '--cases', '32', '--system', HANGING_SYSTEM);
      await until(async () => (await redis.count('active')) > 0);
      worker.kill('SIGTERM');
      await until(() => worker.stderr().includes('finishing the current case'));
      await redis.stop();
      expect(await worker.ended).toBe(130);
    },
  );

  it(
    'exits on SIGTERM when Redis is unresponsive but still connected',
    async () => {
      const worker = await startWorker();
      redis.freeze();
      worker.kill('SIGTERM');
      expect(await worker.ended).toBe(130);
    },
    TIMEOUT_MS,
  );
});
