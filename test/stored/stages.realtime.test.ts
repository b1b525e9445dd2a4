// Checks the stored default campaigns, whose stages run on real processes.

import { afterAll, describe, expect, it } from 'vitest';
import { createCliHarness } from '../cli/cli-harness.ts';
import { releasesWith, unpack } from './releases.ts';

const PASSED = { cases: 2, verdicts: { violation: 0, unknown: 0 } };
const STAGES = [
  { ...PASSED, host: 'sim' },
  { ...PASSED, host: 'live' },
];

describe.each(releasesWith('default'))('a default campaign of %s', (release) => {
  const cli = createCliHarness();
  afterAll(cli.clear);

  it('is reported with its stages', async () => {
    unpack(release, 'default', cli.folder);
    for (const folder of ['default', 'default/deployed/sim', 'default/deployed/live']) {
      const { code, stderr } = await cli.run('report', folder);
      expect(code, stderr).toBe(0);
      expect(cli.read(`${folder}/report.html`)).toContain('kvpaxos:deployed');
    }
  });

  it('runs its remaining stage after it was killed', { tags: 'search' }, async () => {
    unpack(release, 'killed-default', cli.folder);
    const command = 'run --resume killed-default --workers 1 --json';
    const { code, stdout, stderr } = await cli.runWith({ env: process.env }, ...command.split(' '));
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      ...PASSED,
      cases: 6,
      firstStage: PASSED,
      seed: 1,
      deployed: STAGES,
    });
  });
});
