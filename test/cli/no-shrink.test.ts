// Tests that `run --no-shrink` saves and reports failures as they were generated.

// @module-tag slow

import { resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';
import { sampleOf } from '../support/runs.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const fixture = (name: string): string => resolve(import.meta.dirname, `fixtures/${name}.ts`);
const RUN = ['run', '--seed', '2', '--cases', '300', '--findings', '1', '--no-shrink'];

const findingsIn = (out: string) => parseCampaign(cli.read(`${out}/campaign.json`), out).findings;

describe('run --no-shrink', () => {
  it.each(
    sampleOf([
      ['deterministic', 'fails-in-several-ways', '1'],
      ['worker', 'fails-in-several-ways', '2'],
      ['nondeterministic', 'stable-nondeterministic', '1'],
      ['live', 'flaky-system', '1'],
    ]),
  )(
    'saves a %s failure that replays, and says how to shrink it',
    { tags: 'sampled' },
    async (out, name, workers) => {
      const system = ['--system', fixture(name)];
      const { code, stdout } = await cli.run(...RUN, ...system, '--workers', workers, '--out', out);
      expect(code).toBe(1);
      expect(findingsIn(out)).toMatchObject([{ shrinkRuns: 0, shrunkToTheEnd: false }]);
      const scenario = findingsIn(out)[0]?.scenario ?? '';
      expect(stdout).toContain(', not shrunk;');
      expect(stdout).toContain(`to shrink it: npx linlab shrink ${scenario} ${system.join(' ')}`);
      expect(stdout).toMatch(/^rerun: .* --no-shrink/m);
      expect((await cli.run('replay', scenario, ...system, '--times', '10')).code).toBe(1);
      for (const page of ['report.html', 'summary.md']) {
        expect(cli.read(`${out}/${page}`)).not.toMatch(/shrunk to/i);
      }
    },
  );

  it('still applies after --resume', async () => {
    const interrupted = { listenForInterrupt: () => AbortSignal.abort() };
    const system = ['--system', fixture('fails-in-several-ways')];
    await cli.runWith(interrupted, ...RUN, ...system, '--out', 'resumed');
    expect(findingsIn('resumed')).toEqual([]);
    const { stdout } = await cli.run('run', '--resume', 'resumed');
    expect(findingsIn('resumed')).toMatchObject([{ shrinkRuns: 0 }]);
    expect(stdout).toMatch(/^rerun: .* --no-shrink/m);
  });
});
