// Tests real servers. linlab must find their known anomalies and pass their safe configurations.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import type { RunningSystem, SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { executeAndCheck, clientStep, scenario } from '../server/store.ts';
import { missing } from '../../support/prerequisites.ts';

let running: RunningSystem | null = null;
afterEach(async () => {
  await running?.stop();
  running = null;
  delete process.env['ALONE'];
  delete process.env['FENCED'];
  delete process.env['SERIALIZABLE'];
  delete process.env['SYNCED'];
  delete process.env['READ_COMMITTED'];
});

/** Reloads and starts an example. The optional environment variable selects a variant of it. */
async function start(load: () => Promise<{ system: SystemUnderTest }>, variable?: string) {
  if (variable !== undefined) process.env[variable] = '1';
  vi.resetModules();
  const { system } = await load();
  running = await system.start('live');
}

const redis = () => import('../../../examples/redis.ts');
const redisLock = () => import('../../../examples/redis-lock.ts');
const redlock = () => import('../../../examples/redlock.ts');
const etcd = () => import('../../../examples/etcd.ts');
const postgres = () => import('../../../examples/postgres.ts');

const withRedis = it.skipIf(missing('redis'));
const withEtcd = it.skipIf(missing('etcd'));
const withPostgres = it.skipIf(missing('postgres'));

const isolate: Fault = {
  kind: 'partition',
  shape: { kind: 'isolate', target: 'leader' },
  atMs: 100,
  forMs: 2000,
};
const get = (afterMs: number) => ({ ...clientStep({ kind: 'get', key: 'x' }), afterMs });
const put = (afterMs: number, value: string) => ({
  ...clientStep({ kind: 'put', key: 'x', value }),
  afterMs,
});

/**
 * The isolated leader accepts one write, and its successor accepts another. The partition outlasts a
 * split vote, after which Sentinel waits 4 s before the next election.
 */
const TWO_WRITES = scenario(
  [
    [put(200, '1'), get(7500)],
    [put(7000, '2'), get(600)],
  ],
  [{ ...isolate, forMs: 8000 }],
);

/** A client reads from the isolated leader after its successor has accepted a write. */
const STALE_READ = scenario([[get(1900)], [put(1500, '1')]], [isolate]);

/** Runs a scenario up to `count` times, and stops at the first violation. */
async function collectVerdicts(scenario: Scenario, count = 15): Promise<string[]> {
  const results: string[] = [];
  for (let run = 0; run < count && !results.includes('violation'); run++) {
    results.push((await executeAndCheck(running as RunningSystem, scenario)).judgement.verdict);
  }
  return results;
}

withRedis('Redis loses an acknowledged write in a failover', async () => {
  await start(redis);
  expect(await collectVerdicts(TWO_WRITES)).toContain('violation');
});

it('the Redis example keeps the state in its configuration files across a restart', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'linlab-sentinel-'));
  onTestFinished(() => {
    vi.doUnmock('linlab');
    rmSync(dir, { recursive: true });
  });
  vi.doMock('linlab', async (original) => ({
    ...(await original<object>()),
    defineSystem: (definition: unknown) => definition,
  }));
  vi.resetModules();
  const { command } = (await redis()).system as unknown as { command: (node: object) => unknown };
  const files = ['sentinel.conf', 'redis.conf'].map((name) => join(dir, name));
  for (const file of files) writeFileSync(file, 'saved');
  expect(command({ id: 0, dir, ports: {}, nodes: [] })).toEqual(expect.arrayContaining(files));
  expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(['saved', 'saved']);
});

withRedis(
  'a single Redis server that syncs every write keeps its data across a crash',
  async () => {
    await start(redis, 'ALONE');
    const crash: Fault = { kind: 'crash', target: 0, atMs: 50, forMs: 50 };
    const writes = scenario([[put(0, '1'), put(60, '2'), get(100)]], [crash]);
    for (let run = 0; run < 2; run++) {
      const { judgement } = await executeAndCheck(running as RunningSystem, writes);
      expect(judgement.verdict).toBe('linearizable');
    }
  },
);

/** Pauses Redis for longer than the lock's TTL while a client holds the lock. */
const EXPIRED_LOCK = scenario(
  Array.from({ length: 3 }, () => [clientStep({ kind: 'add', amount: 1 })]),
  [{ kind: 'pause', target: 0, atMs: 15, forMs: 500 }],
);

withRedis(
  'a counter guarded by an expiring Redis lock loses updates unless it uses fencing tokens',
  async () => {
    await start(redisLock);
    expect(await collectVerdicts(EXPIRED_LOCK)).toContain('violation');
    await running?.stop();
    await start(redisLock, 'FENCED');
    expect(new Set(await collectVerdicts(EXPIRED_LOCK, 2))).toEqual(new Set(['linearizable']));
  },
);

/**
 * Ann holds the lock on the first two servers when the second one restarts. Bob then requests it
 * from the second and third.
 */
const LOST_LOCK = scenario(
  [
    [clientStep({ kind: 'acquire', owner: 'ann' })],
    [{ ...clientStep({ kind: 'acquire', owner: 'bob' }), afterMs: 800 }],
  ],
  [{ kind: 'crash', target: 1, atMs: 300, forMs: 50 }],
);

withRedis(
  'Redlock grants a lock twice after a server restart unless locks are synced to disk',
  async () => {
    await start(redlock);
    expect(await collectVerdicts(LOST_LOCK)).toContain('violation');
    await running?.stop();
    await start(redlock, 'SYNCED');
    expect(await collectVerdicts(LOST_LOCK, 1)).not.toContain('violation');
  },
);

withEtcd('etcd returns stale values only when serializable reads are enabled', async () => {
  await start(etcd);
  expect(await collectVerdicts(STALE_READ, 1)).not.toContain('violation');
  await running?.stop();
  await start(etcd, 'SERIALIZABLE');
  expect(await collectVerdicts(STALE_READ)).toContain('violation');
});

/** Four clients transfer money between the same accounts concurrently. */
const TRANSFERS = scenario(
  Array.from({ length: 4 }, () =>
    Array.from({ length: 5 }, () =>
      clientStep({ kind: 'transfer', from: 'alice', to: 'bob', amount: 1 }),
    ),
  ),
);

withPostgres(
  'concurrent PostgreSQL transfers fail under READ COMMITTED and pass under SERIALIZABLE',
  async () => {
    await start(postgres);
    expect(new Set(await collectVerdicts(TRANSFERS, 2))).toEqual(new Set(['linearizable']));
    await running?.stop();
    await start(postgres, 'READ_COMMITTED');
    expect(await collectVerdicts(TRANSFERS)).toContain('violation');
  },
);
