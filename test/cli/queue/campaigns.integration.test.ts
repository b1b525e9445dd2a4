// Tests that a campaign distributed through Redis gives the same result as a single process.

import { describe, expect, it } from 'vitest';
import {
  baseline,
  CAMPAIGN,
  CASES,
  cli,
  normalizedOutputOf,
  MUTANT_CAMPAIGN,
  redis,
  startWorker,
} from './campaign.ts';
import { missing } from '../../support/prerequisites.ts';

describe.skipIf(missing('redis'))('a campaign on Redis', () => {
  it('gives the same result as one or two local workers', async () => {
    const parallelResult = await cli.run(...MUTANT_CAMPAIGN, '--workers', '2', '--out', 'shared');
    expect(normalizedOutputOf(parallelResult)).toEqual(baseline);
    for (let index = 0; index < 2; index++) startWorker();
    const redisResult = await cli.run(
      ...MUTANT_CAMPAIGN,
      '--backend',
      redis.url,
      '--out',
      'queued',
    );
    expect(redisResult.code).toBe(1);
    expect(normalizedOutputOf(redisResult)).toEqual(baseline);
    expect(baseline.cases).toBe(CASES);
    expect(baseline.findings.length).toBeGreaterThan(0);
    expect(redisResult.stderr).toContain('found ');
    expect(await redis.batches()).toEqual([]);
  });

  it('saves the same undecided cases as a single process', { tags: 'search' }, async () => {
    const argv = [...CAMPAIGN, '--check-budget', '12'];
    const localResult = await cli.run(...argv, '--workers', '1', '--out', 'unknown-here');
    startWorker();
    const redisResult = await cli.run(...argv, '--backend', redis.url, '--out', 'unknown-queue');
    expect(redisResult.code).toBe(2);
    expect(normalizedOutputOf(redisResult)).toEqual(normalizedOutputOf(localResult));
    expect(normalizedOutputOf(redisResult).unknowns).not.toHaveLength(0);
    expect(cli.read('unknown-queue/again.txt')).toContain(`--backend ${redis.url}`);
  });
});

describe.skipIf(missing('redis'))('timeouts with the Redis backend', () => {
  it('a worker exits after --idle seconds without work', async () => {
    const argv = ['worker', '--backend', redis.url, '--workers', '1', '--idle', '0.1'];
    const result = await cli.run(...argv);
    expect([result.code, result.stdout]).toEqual([0, '0 cases executed\n']);
  });

  it('a campaign stops at its time limit even if no worker has joined', async () => {
    const argv = ['run', '--host', 'sim', '--time', '1', '--backend', redis.url, '--out', 'late'];
    const result = await cli.run(...argv);
    expect(result.stdout).toContain('0 cases');
    expect(await redis.batches()).toEqual([]);
  });
});
