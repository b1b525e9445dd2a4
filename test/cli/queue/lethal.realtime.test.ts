// A campaign on Redis in which a batch kills every worker. It waits for most of its time, and others run meanwhile.

import { resolve } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { newDesk } from '../captured.ts';
import { spawnLinlab, until } from '../spawned.ts';
import { startRedis } from './redis.ts';
import { workerOf } from './workers.ts';
import { missing } from '../../setup/prerequisites.ts';

const LETHAL = resolve(import.meta.dirname, '../fixtures/never-ends-for-others.ts');

const desk = newDesk();
afterAll(desk.clear);

it.skipIf(missing('redis'))(
  'a campaign on Redis ends where a batch costs one worker after the other',
  async () => {
    const redis = await startRedis();
    onTestFinished(redis.stop);
    const argv = ['run', '--host', 'sim', '--cases', '32', '--system', LETHAL, '--out', 'lethal'];
    const running = spawnLinlab(desk.folder, ...argv, '--backend', redis.url);
    let holder: string | null = null;
    for (let lost = 0; lost < 5; lost++) {
      const victim = workerOf(desk, redis);
      // The batch stays with a dead worker for a while.
      await until(async () => {
        const now = await redis.holder();
        if (now === null || now === holder) return !running.isRunning();
        holder = now;
        return true;
      });
      expect(await redis.losses()).toBe(lost);
      victim.kill('SIGKILL');
      await victim.ended;
    }
    // BullMQ has the next worker take the batch in order to fail it: killed as well, it would leave that to the next.
    workerOf(desk, redis);
    expect(await running.ended).toBe(255);
    expect(running.stderr()).toContain('cases 0 to 31 ended 5 workers');
  },
);
