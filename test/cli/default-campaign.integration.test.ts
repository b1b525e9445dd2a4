// Tests `linlab run` without `--system` and `--host` on the unmodified store.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseRun } from '../../src/builtin/formats.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { DEFAULT_LIMITS, generateDraft, newGenerator } from '../../src/lab/generate/generate.ts';
import { generatorSettingsFor } from '../../src/lab/generate/settings.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';
import { expectServedWhole } from './serve/whole-campaign.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const savedCampaign = (): CampaignOutput => parseCampaign(cli.read('out/campaign.json'), 'out');

describe('a default campaign that is interrupted in its second stage', () => {
  let interrupted: CampaignOutput;
  let first: CliResult;
  let resumed: CliResult;

  beforeAll(async () => {
    const interrupt = new AbortController();
    const stderr = cli.sink((text) => {
      if (text.startsWith('kvpaxos:deployed on sim')) interrupt.abort();
    });
    const io = { stderr, listenForInterrupt: () => interrupt.signal };
    first = await cli.runWith(io, 'run', '--seed', '1', '--cases', '3', '--out', 'out');
    interrupted = savedCampaign();
    resumed = await cli.run('run', '--resume', 'out');
  }, 300_000);

  it('exits with code 130, and names the code that has not run', () => {
    expect(first.code).toBe(130);
    expect(first.stdout).toContain('not run: the socket, timer and file code');
    expect(interrupted).toMatchObject({ cases: 3, ended: { kind: 'interrupt' } });
  });

  it('resumes, and counts the cases of each stage apart', () => {
    expect(resumed.code, resumed.stdout).toBe(0);
    const campaign = savedCampaign();
    expect(campaign).toMatchObject({
      system: 'kvpaxos',
      host: 'zeromq',
      cases: 3,
      verdicts: { linearizable: 3 },
      ended: { kind: 'cases' },
      deployed: [
        { system: 'kvpaxos:deployed', host: 'sim', verdicts: { linearizable: 2 } },
        { system: 'kvpaxos:deployed', host: 'live', verdicts: { linearizable: 2 } },
      ],
    });
    expect(campaign.untested).toBeUndefined();
    expect(JSON.parse(cli.read('out/campaign.json'))).toMatchObject({
      verdict: 'linearizable',
      cases: 7,
    });
    expect(resumed.stdout.match(/^[✓✗?] .*/gm)).toEqual([
      expect.stringContaining(
        '✓ kvpaxos and kvpaxos:deployed: 7 linearizable, 0 violations, 0 unknown; 0 findings; partial pass',
      ),
    ]);
    expect(resumed.stdout).toContain('rerun:  npx linlab run --seed 1 --replicas 3 --cases 3');
  });

  it('writes one report, and leaves no checkpoint', () => {
    const files = readdirSync(join(cli.folder, 'out'), { recursive: true, encoding: 'utf8' });
    const matches = files.filter((file) => /\.(html|xml|md)$|(progress|live)\.json$/.test(file));
    expect(matches.sort()).toEqual(['junit.xml', 'report.html', 'summary.md']);
    expect(cli.read('out/report.html')).toContain('on live: 2 of 2 cases passed');
  });

  it('prints the seed from which fast-check generates the first case', async () => {
    const seed = Number(/\((-?\d+) for case 0\)/.exec(resumed.stdout)?.[1]);
    const settings = await generatorSettingsFor(CORRECT_STORE, 'zeromq', 3, undefined);
    const generator = newGenerator({ ...DEFAULT_LIMITS, ...settings });
    const drafts = fc.sample(generator.arbitrary, { seed, numRuns: 1 });
    expect(drafts).toEqual([generateDraft(generator, 1, 0)]);
  });

  it('keeps the passing case from before the interruption, with its messages and leaders', () => {
    const { trace } = parseRun(cli.read('out/passing.run.json'), 'example');
    expect(trace?.length).toBeGreaterThan(100);
    expect(cli.read('out/report.html')).toContain('One passing case');
    expect(cli.read('out/deployed/sim/passing.run.json')).toContain('"messages"');
  });

  it('is one campaign in linlab serve, whose zip and Delete include the stages', async () => {
    expect(await expectServedWhole(cli, 'out')).toContain('deployed/live/campaign.json');
  });

  it('is replaced with its stages by a campaign with an explicit host', async () => {
    const { stdout } = await cli.run('run', '--host', 'sim', '--cases', '1', '--out', 'out');
    expect(stdout).toMatch(/not run: .*\(--system kvpaxos:deployed\)/);
    expect(savedCampaign().deployed).toBeUndefined();
    expect(existsSync(join(cli.folder, 'out/deployed/sim'))).toBe(false);
  });
});

it(
  'passes with faults that only the first stage supports, and says that the others skip them',
  { tags: 'search', timeout: 300_000 },
  async () => {
    const flags = '--seed 1 --cases 6 --faults transfer --out transfers'.split(' ');
    const { code, stdout, stderr } = await cli.run('run', ...flags);
    expect(code, stdout).toBe(0);
    expect(stderr).toContain('kvpaxos:deployed on live runs without transfer');
  },
);
