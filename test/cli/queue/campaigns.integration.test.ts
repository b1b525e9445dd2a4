// Campaigns on Redis end with exactly what one process gives that runs them in one go: whoever executes
// their cases. Who dies or is interrupted meanwhile: deaths.integration.test.ts.

import { describe, expect, it } from 'vitest';
import {
  alone,
  CAMPAIGN,
  CASES,
  desk,
  essenceOf,
  OF_PLANTED,
  redis,
  startWorker,
} from './campaign.ts';
import { missing } from '../../setup/prerequisites.ts';

describe.skipIf(missing('redis'))('a campaign on Redis', () => {
  it('finds what one process finds, and what two on this machine find', async () => {
    const shared = await desk.run(...OF_PLANTED, '--workers', '2', '--out', 'shared');
    expect(essenceOf(shared)).toEqual(alone);
    for (let nth = 0; nth < 2; nth++) startWorker();
    const queued = await desk.run(...OF_PLANTED, '--backend', redis.url, '--out', 'queued');
    expect(queued.code).toBe(1);
    expect(essenceOf(queued)).toEqual(alone);
    expect(alone.cases).toBe(CASES);
    expect(alone.findings.length).toBeGreaterThan(0);
    expect(queued.stderr).toContain('found ');
    expect(await redis.batches()).toEqual([]);
  });

  it('keeps the cases that the checker gave up on, as one process does', async () => {
    const argv = [...CAMPAIGN, '--check-budget', '12'];
    const here = await desk.run(...argv, '--workers', '1', '--out', 'unknown-here');
    startWorker();
    const queued = await desk.run(...argv, '--backend', redis.url, '--out', 'unknown-queue');
    expect(queued.code).toBe(2);
    expect(essenceOf(queued)).toEqual(essenceOf(here));
    expect(essenceOf(queued).unknowns).not.toHaveLength(0);
    expect(desk.read('unknown-queue/again.txt')).toContain(`--backend ${redis.url}`);
  });
});

describe.skipIf(missing('redis'))('nobody has to interrupt', () => {
  it('a worker that may go when there is nothing to do', async () => {
    const argv = ['worker', '--backend', redis.url, '--workers', '1', '--idle', '0.1'];
    const ended = await desk.run(...argv);
    expect([ended.code, ended.stdout]).toEqual([0, '0 cases executed\n']);
  });

  it('a campaign whose time is up while nobody works', async () => {
    const argv = ['run', '--host', 'sim', '--time', '1', '--backend', redis.url, '--out', 'late'];
    const ended = await desk.run(...argv);
    expect(ended.stdout).toContain('0 cases');
    expect(await redis.batches()).toEqual([]);
  });
});
