// Tests the success criteria of `linlab demo` and runs a shortened demo.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { isCaught, hasPassed } from '../../src/cli/mutants/demo.ts';
import type { FinishedCampaign } from '../../src/runner/campaign/campaign.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

interface StubOptions {
  readonly cases?: number;
  readonly linearizable?: number;
  readonly broken?: number;
  readonly findings?: readonly (boolean | null)[];
  readonly vacuous?: readonly string[];
}

function stubCampaign(options: StubOptions): FinishedCampaign {
  const { cases = 9, linearizable = 9, broken = 0, findings = [], vacuous } = options;
  const verdicts = { linearizable, violation: 0, unknown: cases - linearizable };
  const result = { cases, verdicts, broken: Array.from({ length: broken }, () => ({ case: 0 })) };
  const folder = { findings: findings.map((zeromq) => ({ confirmed: { zeromq } })) };
  // The stub has only the fields that `hasPassed` and `isCaught` read.
  return { result, folder, output: { vacuous } } as unknown as FinishedCampaign;
}

describe('linlab demo', () => {
  it.each([
    [{}, true],
    [{ cases: 0, linearizable: 0 }, false],
    [{ linearizable: 8 }, false],
    [{ broken: 1 }, false],
    [{ findings: [true] }, false],
    [{ vacuous: ['the leader never changed'] }, false],
  ])('hasPassed for a campaign with %j returns %s', (options, expected) => {
    expect(hasPassed(stubCampaign(options))).toBe(expected);
  });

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

  it('passes unmodified kvpaxos over ZeroMQ, catches the mutant and explains its failure, however few cases fit in the time', async () => {
    const { code, stdout } = await cli.run('demo', '--time', '0.001');
    expect(stdout).toContain('✓ unmodified kvpaxos passed, and the mutant was caught');
    expect(stdout).toContain('Verdict: violation');
    expect(stdout).toContain('reports/demo/report.html');
    expect(existsSync(join(cli.folder, 'reports/demo/report.html'))).toBe(true);
    expect(existsSync(join(cli.folder, 'reports/demo/sound/campaign.json'))).toBe(true);
    expect(code).toBe(0);
  });

  it('exits with code 130 when interrupted', async () => {
    const overrides = { listenForInterrupt: (): AbortSignal => AbortSignal.abort() };
    const textResult = await cli.runWith(overrides, 'demo', '--host', 'sim');
    expect(textResult.code).toBe(130);
    expect(textResult.stdout).toContain('interrupted; part 2 of 2, the mutant, did not run');
    const json = await cli.runWith(overrides, 'demo', '--host', 'sim', '--json');
    expect(parseJsonOutput(json)).toMatchObject({
      format: 'linlab/demo@1',
      planted: null,
      ok: false,
    });
  });
});
