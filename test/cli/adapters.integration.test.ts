// Tests the linlab process with an adapter that leaks a timer, throws outside operations or is
// slow.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';
import { linlabArgv } from './child-processes.ts';
import { sampleOf } from '../support/runs.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SYSTEM = join(import.meta.dirname, 'fixtures/untidy-adapter.ts');

/** Runs a campaign and starts reading its stdout `readDelayMs` after the report is written. */
async function run(behavior: string, flags: readonly string[], readDelayMs = 0) {
  const argv = ['run', '--system', SYSTEM, '--seed', '1', '--json', '--out', behavior, ...flags];
  const env = { ...process.env, UNTIDY: behavior };
  const child = spawn(process.execPath, linlabArgv(...argv), { cwd: cli.folder, env });
  onTestFinished(() => void child.kill('SIGKILL'));
  const closed = once(child, 'close');
  const stderr = text(child.stderr);
  // Node discards the output of a child that exits while its stream has no listener.
  child.stdout.on('readable', () => undefined);
  const report = join(cli.folder, behavior, 'report.html');
  await expect.poll(() => existsSync(report), { timeout: 100_000 }).toBe(true);
  await sleep(readDelayMs);
  const campaign = parseCampaign((await text(child.stdout)).trim(), 'stdout');
  await closed;
  return { code: child.exitCode, campaign, stderr: await stderr };
}

it('exits despite a leaked timer, once a slow reader has consumed all output', async () => {
  const { code, campaign } = await run('print', ['--cases', '4'], 700);
  expect([code, campaign.cases]).toEqual([0, 4]);
});

it.each(
  sampleOf([
    ['emit', '1'],
    ['reject', '2'],
  ]),
)(
  'reports a campaign as inconclusive after an uncaught error (error source: %s, workers: %s)',
  { tags: 'sampled' },
  async (behavior, workers) => {
    const { code, campaign, stderr } = await run(behavior, ['--cases', '4', '--workers', workers]);
    expect([code, campaign.verdicts.linearizable]).toEqual([2, 4]);
    expect(campaign.inconclusive?.map(({ reason }) => reason)).toEqual([
      'an error was not caught (Error: reset)',
    ]);
    expect(stderr.match(/warning: uncaught Error: reset/g)).toHaveLength(1);
  },
);

it('stops assigning cases to workers after the time limit', { tags: 'search' }, async () => {
  const { campaign } = await run('wait', ['--time', '0.5', '--workers', '2']);
  expect(campaign.cases).toBeLessThanOrEqual(2);
});
