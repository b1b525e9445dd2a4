// Tests which faults a campaign injects: those named by --faults, or by default all available ones.

import { resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const WITHOUT_FAKETIME = ['--system', resolve(import.meta.dirname, 'fixtures/ignores-faketime.ts')];
const readCampaign = (out: string) =>
  JSON.parse(cli.read(`${out}/campaign.json`)) as CampaignOutput;

it('is undecided without a listed fault that is unavailable, and records it in campaign.json', async () => {
  const flags = ['--cases', '1', '--out', 'skipped'];
  const { code, stdout, stderr } = await cli.run('run', ...WITHOUT_FAKETIME, ...flags);
  expect([code, stdout]).toEqual([2, expect.stringContaining("set `faults: ['crash']`")]);
  expect(stderr).toContain('\nfaults: crash\n');
  expect(stderr).toContain('skipped fault: cannot inject the fault clock: ');
  const { faults, leftOut } = readCampaign('skipped');
  expect([faults, leftOut?.map(({ fault }) => fault)]).toEqual([['crash'], ['clock']]);
});

it('prints a one-line error when --faults names an unavailable fault', async () => {
  const { code, stderr } = await cli.run('run', ...WITHOUT_FAKETIME, '--faults', 'clock');
  expect(code).toBe(254);
  expect(stderr).toMatch(/^linlab: --faults: cannot inject the fault clock: .*; .*\n$/);
});

it('rejects a misspelled fault name with a suggestion', async () => {
  const { code, stderr } = await cli.run('run', ...WITHOUT_FAKETIME, '--faults', 'crahs');
  expect([code, stderr]).toEqual([
    254,
    expect.stringContaining(
      "--faults: unknown fault 'crahs' (did you mean crash?); supported faults: ",
    ),
  ]);
});

it('injects only the faults named by --faults in the simulator', async () => {
  const flags = ['--faults', 'pause,crash', '--cases', '30', '--seed', '1', '--out', 'sim'];
  const { code, stdout } = await cli.run('run', '--host', 'sim', ...flags);
  expect([code, Object.keys(readCampaign('sim').mix?.planned ?? {}).sort()]).toEqual([
    0,
    ['crash', 'pause'],
  ]);
  expect(stdout).toMatch(/\nrerun: .* --faults pause,crash /);
});

it.each([[WITHOUT_FAKETIME], [['--host', 'sim']]])(
  'injects no faults with --faults none and reports an inconclusive result',
  async (system) => {
    const { code } = await cli.run(
      'run',
      ...system,
      '--faults',
      'none',
      '--cases',
      '4',
      '--out',
      'none',
    );
    expect([code, readCampaign('none').faults, readCampaign('none').mix?.planned]).toEqual([
      2,
      [],
      {},
    ]);
  },
);
