// Tests a Redis server that accepts connections but rejects commands. linlab reports the cause
// once, retries for a limited time and then fails.

import { Redis } from 'ioredis';
import { afterAll, describe, expect, it } from 'vitest';
import { parseRedisAddress } from '../../../src/runner/queue/address.ts';
import { runQueueWorker } from '../../../src/runner/queue/queue-worker.ts';
import { redisBackend } from '../../../src/runner/queue/redis-backend.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { LINEARIZABLE } from '../../../src/lab/scenario/guarantee.ts';
import { createCliHarness } from '../cli-harness.ts';
import { until } from '../child-processes.ts';
import type { TestRedis } from './redis.ts';
import { startRedis } from './redis.ts';
import { missing } from '../../support/prerequisites.ts';

const cli = createCliHarness();
const servers: TestRedis[] = [];
afterAll(async () => {
  await Promise.all(servers.map((server) => server.stop()));
  cli.clear();
});

async function startRedisWith(...extraArgs: string[]): Promise<TestRedis> {
  const redis = await startRedis({ extraArgs });
  servers.push(redis);
  return redis;
}

const RUN = ['run', '--host', 'sim', '--seed', '4', '--cases', '40', '--out', 'never'];

async function sendCommand(redis: TestRedis, ...command: string[]): Promise<void> {
  const client = new Redis(redis.port);
  await client.call(...(command as [string]));
  client.disconnect();
}

describe.skipIf(missing('redis'))('a Redis server that rejects commands at startup', () => {
  it.each([
    ['full', ['--maxmemory', '1', '--maxmemory-policy', 'noeviction'], /its memory is full.*OOM/],
    ['a replica', ['--replicaof', '127.0.0.1'], /it is a read-only replica.*READONLY/],
    ['a cluster that is down', ['--cluster-enabled', 'yes'], /the cluster is down.*CLUSTERDOWN/],
  ])('run and worker report the cause when Redis is %s', async (_, extraArgs, reason) => {
    const primaryPort = extraArgs.includes('--replicaof')
      ? [String((await startRedisWith()).port)]
      : [];
    const redis = await startRedisWith(...extraArgs, ...primaryPort);
    for (const argv of [RUN, ['worker', '--workers', '1']]) {
      const result = await cli.run(...argv, '--backend', redis.url);
      expect(result.stderr).toMatch(reason);
      expect(result.code).toBe(255);
    }
  });
});

it.skipIf(missing('redis'))(
  'runs a campaign on a Redis cluster that stores all linlab keys on one node',
  { tags: 'search' },
  async () => {
    const redis = await startRedisWith('--cluster-enabled', 'yes');
    await sendCommand(redis, 'CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    const client = new Redis(redis.port);
    await until(async () => (await client.cluster('INFO')).includes('cluster_state:ok'));
    client.disconnect();
    const worker = cli.run(...['worker', '--workers', '1', '--backend', redis.url, '--idle', '4']);
    const result = await cli.run(...RUN, '--backend', redis.url);
    expect(result.stderr).not.toContain('CROSSSLOT');
    expect(result.code).toBe(0);
    await worker;
  },
);

it.skipIf(missing('redis'))(
  'the coordinator and the worker fail without flooding the log when Redis runs out of memory',
  async () => {
    const redis = await startRedisWith();
    const address = { ...parseRedisAddress(redis.url), retryTimeoutMs: 2500 };
    const messages: string[] = [];
    const log = (text: string): void => void messages.push(text);
    const signal = new AbortController().signal;
    const rest = { processes: 1, cwd: cli.folder, idleMs: null, signal, onBatch: () => undefined };
    const worker = runQueueWorker({ address, log, ...rest }).catch((error: unknown) => error);
    await until(() => messages.some((text) => text.startsWith('waiting for cases')));
    await sendCommand(redis, 'CONFIG', 'SET', 'maxmemory', '1');
    expect(String(await worker)).toMatch(/rejected commands for 2\.5 s: its memory is full/);
    expect(messages.length).toBeLessThan(5);

    await sendCommand(redis, 'CONFIG', 'SET', 'maxmemory', '0');
    const task = {
      system: 'kvpaxos',
      seed: 1,
      replicas: 3,
      limits: DEFAULT_LIMITS,
      statesMax: null,
      guarantees: LINEARIZABLE,
      campaign: 'c',
      version: '0',
      fingerprint: 'f',
    };
    const backend = await redisBackend(address, task, log);
    await sendCommand(redis, 'CONFIG', 'SET', 'maxmemory', '1');
    const run = backend.run([1], null).catch((error: unknown) => error);
    expect(String(await run)).toMatch(/rejected commands for 2\.5 s: its memory is full/);
    await backend.stop();
    expect(messages.length).toBeLessThan(10);
  },
);
