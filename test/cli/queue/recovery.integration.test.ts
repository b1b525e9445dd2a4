// Tests that killing or interrupting a worker or the coordinator does not change the result of a
// Redis campaign.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { spawnLinlab, until } from '../child-processes.ts';
import {
  baseline,
  cli,
  normalizedOutputOf,
  MUTANT_CAMPAIGN,
  redis,
  startWorker,
} from './campaign.ts';
import { missing } from '../../support/prerequisites.ts';

describe.skipIf(missing('redis'))('a campaign on Redis', () => {
  it('counts every case exactly once when workers are killed', { tags: 'search' }, async () => {
    const running = cli.run(...MUTANT_CAMPAIGN, '--backend', redis.url, '--out', 'killed');
    const before = await redis.countCompleted();
    for (const done of [0, 1]) {
      const victim = startWorker();
      // Wait until the worker is running a batch.
      await until(async () => (await redis.countCompleted()) >= before + done);
      await until(async () => (await redis.count('active')) > 0);
      victim.kill('SIGKILL');
      await victim.ended;
    }
    startWorker();
    const result = await running;
    expect(result.stderr).toContain('because their worker stopped responding');
    expect(normalizedOutputOf(result)).toEqual(baseline);
    expect(await redis.batches()).toEqual([]);
  });

  it(
    'resumes after the coordinator is killed with batches in flight',
    { tags: 'search' },
    async () => {
      const argv = [...MUTANT_CAMPAIGN, '--backend', redis.url, '--out', 'cut'];
      const worker = startWorker();
      const child = spawnLinlab(cli.folder, ...argv);
      const progress = join(cli.folder, 'cut/progress.json');
      // Otherwise the second batch would end while the first one's failure is shrunk.
      await until(() => /case \d+ failed/.test(child.stderr()) || !child.isRunning());
      worker.kill('SIGSTOP');
      await until(() => existsSync(progress) || !child.isRunning());
      child.kill('SIGKILL');
      await child.ended;
      worker.kill('SIGCONT');
      expect(existsSync(join(cli.folder, 'cut/campaign.json'))).toBe(false);
      const resumeResult = await cli.run(
        'run',
        '--resume',
        'cut',
        '--backend',
        redis.url,
        '--json',
      );
      expect(normalizedOutputOf(resumeResult)).toEqual(baseline);
    },
  );

  it('gives the same result for a shard as a local run', { tags: 'search' }, async () => {
    const shardArgs = [...MUTANT_CAMPAIGN, '--shard', '2/3', '--no-shrink'];
    startWorker();
    const redisResult = await cli.run(
      ...shardArgs,
      '--backend',
      redis.url,
      '--out',
      'part-of-queue',
    );
    const localResult = await cli.run(...shardArgs, '--workers', '1', '--out', 'part-here');
    expect(normalizedOutputOf(redisResult)).toEqual(normalizedOutputOf(localResult));
  });
});

describe.skipIf(missing('redis'))('interrupting a Redis campaign', () => {
  it('an interrupted coordinator removes its waiting batches from the queue', async () => {
    const stop = new AbortController();
    const interrupt = { listenForInterrupt: () => stop.signal };
    const argv = [...MUTANT_CAMPAIGN, '--backend', redis.url, '--out', 'stopped'];
    const running = cli.runWith(interrupt, ...argv);
    await until(async () => (await redis.count('wait')) > 1);
    stop.abort();
    const result = await running;
    expect(result.code).toBe(130);
    expect(result.stderr).toContain('waiting for workers');
    expect(result.stderr).toContain(`run --resume stopped --backend ${redis.url}`);
    expect(await redis.batches()).toEqual([]);
    const resumeResult = await cli.run('run', '--resume', 'stopped', '--workers', '1', '--json');
    expect(normalizedOutputOf(resumeResult)).toEqual(baseline);
  });

  it('an interrupted worker finishes its current batch', { tags: 'search' }, async () => {
    const stop = new AbortController();
    const interrupt = { listenForInterrupt: () => stop.signal };
    const argv = ['worker', '--backend', redis.url, '--workers', '1'];
    const running = cli.run(...MUTANT_CAMPAIGN, '--backend', redis.url, '--out', 'two-shifts');
    const pendingWorker = cli.runWith(interrupt, ...argv);
    await until(async () => (await redis.count('active')) > 0);
    stop.abort();
    const workerResult = await pendingWorker;
    expect(workerResult.code).toBe(130);
    expect(workerResult.stdout).toMatch(/^[1-9]\d* cases executed\n$/);
    expect(await redis.count('active')).toBe(0);
    startWorker();
    const result = await running;
    expect(normalizedOutputOf(result)).toEqual(baseline);
    expect(result.stderr).not.toContain('retrying');
  });
});
