// Tests the output and the files of `linlab run` while a real server does not answer.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { spawnLinlab, until } from './child-processes.ts';
import { createCliHarness } from './cli-harness.ts';
import { sampleOf } from '../support/runs.ts';

const SYSTEM = join(import.meta.dirname, 'fixtures/stalling-server.ts');

function start(marker: string, ...flags: string[]) {
  const cli = createCliHarness();
  cli.write(marker, '');
  const argv = ['run', '--system', SYSTEM, '--seed', '1', '--out', 'out', ...flags];
  const child = spawnLinlab(cli.folder, ...argv);
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await child.ended;
    cli.clear();
  });
  return { cli, child };
}

it.each(sampleOf(['1', '2']))(
  'with %s workers, a stall is announced, and one interrupt saves it',
  { tags: 'sampled' },
  async (workers) => {
    const { cli, child } = start('plain', '--workers', workers, '--json');
    await until(() => /case \d+ waits for .*, until \d\d:\d\d:\d\d/.test(child.stderr()));
    await until(() => /case \d+: a stall is suspected/.test(child.stderr()));
    expect(readdirSync(join(cli.folder, 'out/unshrunk'))).toHaveLength(1);
    child.kill('SIGINT');
    expect(await child.ended).toBe(130);
    const { unknowns = [], verdicts } = parseCampaign(child.stdout().trim(), 'stdout');
    const [unfinished] = unknowns;
    expect(verdicts.violation).toBe(0);
    expect(unfinished?.why).toContain('stopped by an interrupt, while it waited for');
    for (const file of ['report.html', `nodes/case-${String(unfinished?.case)}/n0.log`])
      expect(existsSync(join(cli.folder, 'out', file))).toBe(true);
    expect(JSON.parse(cli.read('out/progress.json')).sum.cases).toBe(unfinished?.case);
  },
);

it('a wrong result is reported once, without the wait for the stalled server', async () => {
  const { child } = start('misreads', '--cases', '1', '--no-shrink', '--findings', '1');
  await until(() => child.stderr().includes('rerunning') || !child.isRunning());
  child.kill('SIGINT');
  await child.ended;
  expect(child.stderr().match(/case 0 failed/g)).toHaveLength(1);
  expect(child.stdout()).toContain('never written');
  expect(child.stderr()).not.toContain('answer again');
});
