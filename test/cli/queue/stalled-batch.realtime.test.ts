// Tests a Redis campaign in which every worker dies on the same batch. The test mostly waits, so it
// has its own file and runs in parallel with others.

import { resolve } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { createCliHarness } from '../cli-harness.ts';
import { spawnLinlab, until } from '../child-processes.ts';
import { startRedis } from './redis.ts';
import { spawnWorker } from './workers.ts';
import { missing } from '../../support/prerequisites.ts';

const HANGING_SYSTEM = resolve(import.meta.dirname, '../fixtures/hangs-in-worker.ts');

const cli = createCliHarness();
afterAll(cli.clear);

it.skipIf(missing('redis'))(
  'a Redis campaign fails after five workers die on the same batch',
  { tags: 'search' },
  async () => {
    const redis = await startRedis();
    onTestFinished(redis.stop);
    const argv = [
      'run',
      '--host',
      'sim',
      '--cases',
      '32',
      '--system',
      HANGING_SYSTEM,
      '--out',
      'lethal',
    ];
    const coordinator = spawnLinlab(cli.folder, ...argv, '--backend', redis.url);
    let holder: string | null = null;
    for (let lost = 0; lost < 5; lost++) {
      const victim = spawnWorker(cli, redis);
      // The dead worker's lock takes a while to expire. Wait until the new worker holds the batch.
      await until(async () => {
        const currentHolder = await redis.lockToken();
        if (currentHolder === null || currentHolder === holder) return !coordinator.isRunning();
        holder = currentHolder;
        return true;
      });
      expect(await redis.maxStalls()).toBe(lost);
      victim.kill('SIGKILL');
      await victim.ended;
    }
    // BullMQ marks the batch as failed only when another worker picks it up, so this worker stays
    // alive.
    spawnWorker(cli, redis);
    expect(await coordinator.ended).toBe(255);
    expect(coordinator.stderr()).toContain(
      'cases 0 to 31 could not be completed: 5 workers stopped responding',
    );
  },
);
