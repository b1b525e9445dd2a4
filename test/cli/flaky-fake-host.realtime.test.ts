// Tests that `replay`, `shrink` and `run` report the rate of a flaky failure, using a fake live
// host with a known failure rate.

import { resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { parseCampaign, parseReplay, parseShrink } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';
import { appendingClient, lossyScenario } from './lossy-scenarios.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const FLAKY_SYSTEM = ['--system', resolve(import.meta.dirname, 'fixtures/flaky-system.ts')];
const LIVE = ['--host', 'live'];

const APPENDS = lossyScenario(
  appendingClient('abcdef'),
  '  - operations:\n      - { operation: { kind: put, key: y, value: a } }',
);

describe('replay --times', () => {
  it('reports the failure rate and exits with code 1 if any run fails', async () => {
    cli.write('a.yaml', APPENDS);
    const argv = ['replay', 'a.yaml', ...FLAKY_SYSTEM, ...LIVE, '--times', '8'];
    const result = await cli.run(...argv, '--json');
    expect(result.code).toBe(1);
    const { verdict, rate } = parseReplay(result.stdout, 'stdout');
    expect([verdict, rate]).toEqual(['violation', expect.objectContaining({ runs: 8 })]);
    expect(rate?.reproduced).toBe(4);
    const textResult = await cli.run(...argv);
    expect(textResult.stdout).toContain('reproduced in 4 of 8 runs (95 % interval: 22 % to 78 %)');
    expect(textResult.stdout).toContain('  invariant:chosen-once: 4 runs');
  });

  it('warns that --step-budget has no effect on real processes', async () => {
    const { stderr } = await cli.run(
      'replay',
      'a.yaml',
      ...FLAKY_SYSTEM,
      ...LIVE,
      '--step-budget',
      '9',
    );
    expect(stderr).toContain('--step-budget has no effect');
  });

  it('exits with code 0 if no run fails', async () => {
    cli.write('get.yaml', APPENDS.replaceAll('append', 'put'));
    const result = await cli.run('replay', 'get.yaml', ...FLAKY_SYSTEM, ...LIVE, '--times', '5');
    expect(result.code).toBe(0);
    expect(result.stdout).toContain('reproduced in 0 of 5 runs');
  });
});

describe('shrinking a flaky failure', () => {
  it('reports the failure rate before and after shrinking, and stays within --budget', async () => {
    cli.write('b.yaml', APPENDS);
    const argv = ['shrink', 'b.yaml', ...FLAKY_SYSTEM, ...LIVE, '--times', '10', '--out', 'b.json'];
    const result = await cli.run(...argv, '--budget', '300', '--json');
    expect(result.code).toBe(1);
    const output = parseShrink(result.stdout, 'stdout');
    expect(output.shrunk).toMatchObject({ operations: 1, faults: 0, clients: 1 });
    expect(output).toMatchObject({ shrunkToTheEnd: true, rateBefore: { runs: 10, reproduced: 5 } });
    expect(output.rate?.reproduced).toBeGreaterThan(0);
    expect(output.shrinkRuns).toBeLessThanOrEqual(300);
    expect(parseScenario(cli.read('b.json'), 'b.json').expected).toBeUndefined();
    const lowBudgetOutput = parseShrink(
      (await cli.run(...argv, '--budget', '25', '--json')).stdout,
      'x',
    );
    expect(lowBudgetOutput.shrinkRuns).toBeLessThanOrEqual(25);
    expect(lowBudgetOutput.shrunkToTheEnd).toBe(false);
  });

  it.each([
    [['--host', 'sim', '--times', '5'], 'does not support --host sim. Supported hosts: live'],
    [['--host', 'live', '--times', '2'], '--times must be at least 3'],
    [['--host', 'live', '--budget', 'much'], 'Expected a number of runs'],
  ])('shrink rejects the flags %j', async (flags, reason) => {
    const result = await cli.run('shrink', 'b.yaml', ...FLAKY_SYSTEM, ...flags);
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(reason);
  });
});

describe('a campaign on the live host', () => {
  it('shows the failure rate of a finding in the terminal and in the reports', async () => {
    const argv = ['run', ...FLAKY_SYSTEM, ...LIVE, '--seed', '1', '--cases', '6', '--out', 'free'];
    const { stdout } = await cli.run(...argv);
    const rateText = 'reproduced in 5 of 10 runs (95 % interval: 24 % to 76 %)';
    expect(stdout).toContain(rateText);
    expect(stdout).toContain('--host live --times 10');
    const [finding] = parseCampaign(cli.read('free/campaign.json'), 'free').findings;
    expect(finding?.rate).toMatchObject({ runs: 10, reproduced: 5 });
    for (const page of ['report.html', 'summary.md']) {
      expect(cli.read(`free/${page}`)).toContain('5 of 10 runs');
    }
  });
});
