// Campaigns whose Redis goes away for good, or falls silent.

import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { newDesk } from '../captured.ts';
import { spawnLinlab, until } from '../spawned.ts';
import type { TestRedis } from './redis.ts';
import { startRedis } from './redis.ts';
import { workerOf } from './workers.ts';
import { missing } from '../../setup/prerequisites.ts';

const desk = newDesk();
let redis: TestRedis;
beforeEach(async () => {
  redis = await startRedis();
  return () => redis.stop();
});
afterAll(desk.clear);

describe.skipIf(missing('redis'))('a campaign on Redis', () => {
  it('keeps what was found when the Redis does not come back', async () => {
    const argv = ['run', '--host', 'sim', '--cases', '20000', '--seed', '3', '--out', 'lost'];
    const running = spawnLinlab(desk.folder, ...argv, '--backend', redis.url);
    const worker = workerOf(desk, redis);
    await until(async () => (await redis.done()) > 5);
    await redis.stop();
    expect(await running.ended).toBe(255);
    expect(running.stderr()).toContain('is lost; trying again for 30 s');
    expect(running.stderr()).toContain(`run --resume lost --backend ${redis.url}`);
    expect(await worker.ended).toBe(255);
    expect(worker.stderr()).toContain('did not come back');
    const { sum } = JSON.parse(desk.read('lost/progress.json')) as { sum: { cases: number } };
    expect(sum.cases).toBeGreaterThan(0);
  });

  it('ends everybody when the Redis answers nothing more, connected as it is', async () => {
    const argv = ['run', '--host', 'sim', '--cases', '20000', '--seed', '3', '--out', 'silent'];
    const running = spawnLinlab(desk.folder, ...argv, '--backend', redis.url);
    const worker = workerOf(desk, redis);
    await until(async () => (await redis.done()) > 2);
    redis.freeze();
    expect(await running.ended).toBe(255);
    expect(await worker.ended).toBe(255);
  });
});
