// Tests long Redis campaigns whose workers are killed mid-batch.

import { setTimeout as wait } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { STALLS_MAX } from '../../../src/runner/queue/batch-job.ts';
import { parseCampaign } from '../../../src/schemas/output.ts';
import type { CliHarness } from '../cli-harness.ts';
import { createCliHarness } from '../cli-harness.ts';
import type { ProcessHandle } from '../child-processes.ts';
import { normalizeCampaign, spawnLinlab, until } from '../child-processes.ts';
import type { TestRedis } from './redis.ts';
import { startRedis } from './redis.ts';
import { spawnWorker } from './workers.ts';
import { missing } from '../../support/prerequisites.ts';

const KILL_EVERY_MS = 5_000;

let cli: CliHarness;
let redis: TestRedis;
const startWorker = (): ProcessHandle => spawnWorker(cli, redis);

beforeEach(async () => {
  cli = createCliHarness();
  redis = await startRedis();
});
afterEach(async () => {
  await redis.stop();
  cli.clear();
});

describe.skipIf(missing('redis'))('a campaign on Redis', () => {
  it('gives the same result when a worker is killed every five seconds', async () => {
    const argv = ['run', '--system', 'kvpaxos:minority-quorum', '--host', 'sim', '--json'];
    const campaign = [...argv, '--seed', '3', '--cases', '5000'];
    const baseline = await cli.run(...campaign, '--workers', '2', '--out', 'undisturbed');
    const running = spawnLinlab(
      ...([cli.folder, ...campaign, '--backend', redis.url, '--out', 'disturbed'] as const),
    );
    const workers = [startWorker(), startWorker()];
    let kills = 0;
    while (running.isRunning()) {
      await Promise.race([running.ended, wait(KILL_EVERY_MS)]);
      // The campaign fails if too many workers die on the same batch, which can happen on an
      // overloaded machine. Delay the next kill while any batch is at that limit.
      await until(async () => !running.isRunning() || (await redis.maxStalls()) < STALLS_MAX);
      if (!running.isRunning()) break;
      workers.shift()?.kill('SIGKILL');
      kills++;
      workers.push(startWorker());
    }
    expect(JSON.parse(running.stdout()), running.stdout()).not.toHaveProperty(
      'format',
      'linlab/error@1',
    );
    expect(kills).toBeGreaterThan(2);
    const expected = normalizeCampaign(parseCampaign(baseline.stdout, 'stdout'));
    expect(normalizeCampaign(parseCampaign(running.stdout(), 'stdout'))).toEqual(expected);
    expect(expected.cases).toBe(5000);
    expect(expected.findings.length).toBeGreaterThan(0);
    expect(await redis.batches()).toEqual([]);
  });
});
