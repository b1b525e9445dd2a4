// Shared setup for the Redis tests: a Redis server and a single-process campaign to compare with.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import type { CampaignOutput } from '../../../src/schemas/output.ts';
import { parseCampaign } from '../../../src/schemas/output.ts';
import type { CliResult } from '../cli-harness.ts';
import { createCliHarness } from '../cli-harness.ts';
import type { ProcessHandle } from '../child-processes.ts';
import { normalizeCampaign } from '../child-processes.ts';
import type { TestRedis } from './redis.ts';
import { startRedis } from './redis.ts';
import { spawnWorker } from './workers.ts';
import { sharedFixture } from '../../support/shared-fixture.ts';

export const CASES = 50;
export const CAMPAIGN = [
  'run',
  '--host',
  'sim',
  '--seed',
  '11',
  '--cases',
  String(CASES),
  '--json',
];
const MUTANT = resolve(import.meta.dirname, '../fixtures/simulated-only.ts');
export const MUTANT_CAMPAIGN = [...CAMPAIGN, '--system', MUTANT];

export const normalizedOutputOf = ({ stdout }: CliResult): CampaignOutput =>
  normalizeCampaign(parseCampaign(stdout, 'stdout'));

export const cli = createCliHarness();
export let redis: TestRedis;
/** The result of running the campaign in a single process. */
export let baseline: CampaignOutput;

export const startWorker = (): ProcessHandle => spawnWorker(cli, redis);

beforeAll(async () => {
  redis = await startRedis();
  const folder = await sharedFixture('single-process-campaign', (out) =>
    cli.run(...MUTANT_CAMPAIGN, '--workers', '1', '--out', out),
  );
  const file = resolve(folder, 'campaign.json');
  baseline = normalizeCampaign(parseCampaign(readFileSync(file, 'utf8'), file));
});
afterAll(async () => {
  await redis.stop();
  cli.clear();
});
