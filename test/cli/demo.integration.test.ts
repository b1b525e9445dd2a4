// Tests the success criteria of `linlab demo` and runs a shortened demo.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { isCaught } from '../../src/cli/demo/demo.ts';
import { listCampaigns } from '../../src/cli/serve/campaigns.ts';
import type { FinishedCampaign } from '../../src/runner/campaign/campaign.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

/** The stub has only the fields that `isCaught` reads. */
const stubCampaign = ({ findings }: { findings: readonly (boolean | null)[] }) =>
  ({
    folder: { findings: findings.map((zeromq) => ({ confirmed: { zeromq } })) },
  }) as unknown as FinishedCampaign;

describe('linlab demo', () => {
  it.each([
    [[], false],
    [[null], false],
    [[false], false],
    [[false, true], true],
  ])(
    'isCaught requires a finding that was reproduced over ZeroMQ (reproduced: %j, result: %s)',
    (findings, expected) => {
      expect(isCaught(stubCampaign({ findings }))).toBe(expected);
    },
  );

  it(
    'passes unmodified kvpaxos over ZeroMQ, catches the mutant and explains its failure, however few cases fit in the time',
    { tags: 'search' },
    async () => {
      const { code, stdout } = await cli.run('demo', '--time', '0.001');
      expect(stdout).toContain('✓ unmodified kvpaxos passed, and the mutant was caught');
      expect(stdout).toMatch(/✓ kvpaxos:deployed on sim: .*\n✓ kvpaxos:deployed on live: /);
      expect(existsSync(join(cli.folder, 'reports/demo/deployed/sim.json'))).toBe(true);
      expect(stdout).toContain('✗ violation: stale-read (2 operations, 1 fault;');
      expect(stdout).toContain('reports/demo/report.html');
      expect(existsSync(join(cli.folder, 'reports/demo/report.html'))).toBe(true);
      expect(existsSync(join(cli.folder, 'reports/demo/sound/campaign.json'))).toBe(true);
      const listed = await listCampaigns(join(cli.folder, 'reports'));
      expect(listed.map(({ name }) => name).sort()).toEqual(['demo', 'demo/sound']);
      expect(code).toBe(0);
    },
  );

  it('exits with code 130 when interrupted', async () => {
    const overrides = { listenForInterrupt: (): AbortSignal => AbortSignal.abort() };
    const textResult = await cli.runWith(overrides, 'demo', '--host', 'sim');
    expect(textResult.code).toBe(130);
    expect(textResult.stdout).toContain('interrupted; part 3 of 3, the mutant, did not run');
    const json = await cli.runWith(overrides, 'demo', '--host', 'sim', '--json');
    expect(parseJsonOutput(json)).toMatchObject({
      format: 'linlab/demo@1',
      deployed: [],
      planted: null,
      ok: false,
    });
  });
});
