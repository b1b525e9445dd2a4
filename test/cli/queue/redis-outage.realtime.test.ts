// Tests campaigns whose Redis server stops permanently or becomes unresponsive.

import { resolve } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { createCliHarness } from '../cli-harness.ts';
import { spawnLinlab, until } from '../child-processes.ts';
import type { TestRedis } from './redis.ts';
import { startRedis } from './redis.ts';
import { spawnWorker } from './workers.ts';
import { missing } from '../../support/prerequisites.ts';

const SYSTEM = resolve(import.meta.dirname, '../fixtures/short-cases.ts');
const CAMPAIGN = ['run', '--system', SYSTEM, '--host', 'sim', '--cases', '20000', '--seed', '3'];

const cli = createCliHarness();
let redis: TestRedis;
beforeEach(async () => {
  redis = await startRedis();
  return () => redis.stop();
});
afterAll(cli.clear);

describe.skipIf(missing('redis'))('a campaign on Redis', () => {
  it('saves its progress and exits with code 255 when Redis stays down', async () => {
    const argv = [...CAMPAIGN, '--out', 'lost'];
    const coordinator = spawnLinlab(cli.folder, ...argv, '--backend', redis.url);
    const worker = spawnWorker(cli, redis);
    await until(async () => (await redis.countCompleted()) > 2);
    await redis.stop();
    expect(await coordinator.ended).toBe(255);
    expect(coordinator.stderr()).toMatch(/lost the connection to \S+; retrying for up to 30 s/);
    expect(coordinator.stderr()).toContain(`run --resume lost --backend ${redis.url}`);
    expect(await worker.ended).toBe(255);
    expect(worker.stderr()).toContain('could not reconnect');
    const { sum } = JSON.parse(cli.read('lost/progress.json')) as { sum: { cases: number } };
    expect(sum.cases).toBeGreaterThan(0);
  });

  it(
    'the coordinator and the worker exit when Redis is unresponsive but still connected',
    { tags: 'search' },
    async () => {
      const argv = [...CAMPAIGN, '--out', 'silent'];
      const coordinator = spawnLinlab(cli.folder, ...argv, '--backend', redis.url);
      const worker = spawnWorker(cli, redis);
      await until(async () => (await redis.countCompleted()) > 2);
      redis.freeze();
      expect(await coordinator.ended).toBe(255);
      expect(await worker.ended).toBe(255);
    },
  );
});
