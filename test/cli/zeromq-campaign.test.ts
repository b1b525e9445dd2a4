// Follows one bug from a campaign on the default host to its shrunk scenario, replay and report.

import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign, parseReplay } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

describe('a campaign over ZeroMQ', () => {
  let result: CliResult;
  let campaign: CampaignOutput;
  let scenarioPath: string;

  beforeAll(async () => {
    const system = join(import.meta.dirname, 'fixtures/stable-no-dedup.ts');
    const flags = '--cases 4 --findings 1 --workers 1 --out bug --json';
    result = await cli.run('run', '--system', system, ...flags.split(' '));
    campaign = parseCampaign(result.stdout, 'stdout');
    scenarioPath = campaign.findings[0]?.scenario ?? 'no finding';
  });

  it('finds the bug, shrinks it and confirms the shrunk scenario', () => {
    expect(result.code).toBe(1);
    expect(campaign).toMatchObject({
      host: 'zeromq',
      verdicts: { unknown: 0 },
      findings: [{ confirmed: { zeromq: true } }],
    });
    expect(campaign.findings[0]?.shrinkRuns).toBeGreaterThan(0);
    expect(campaign.findings[0]?.shrunk.operations).toBeLessThanOrEqual(4);
  });

  it('counts its processes and their messages', () => {
    const { processes, messages } = campaign.evidence?.zeromq ?? {};
    // The clients have a process of their own.
    expect(processes).toBe(1 + Math.max(...Object.keys(campaign.mix?.replicas ?? {}).map(Number)));
    expect(messages).toBeGreaterThan(2 * (campaign.coverage?.ok ?? Infinity));
  });

  it.each(['zeromq', 'sim'])('saves a scenario that replays exactly on %s', async (host) => {
    const { expected } = parseScenario(cli.read(scenarioPath), scenarioPath);
    const { code, stdout } = await cli.run('replay', scenarioPath, '--host', host, '--json');
    expect(code).toBe(1);
    expect(parseReplay(stdout, 'stdout')).toMatchObject({
      host,
      verdict: 'violation',
      matchesExpected: true,
      traceHash: expected?.traceHash,
    });
  });

  it('writes a report with the finding and its replay command', () => {
    const report = cli.read('bug/report.html');
    expect(report.includes('id="finding-1"')).toBe(true);
    const text = report.replaceAll(/<[^<>]*>/g, '');
    expect(/linlab replay (\S+\.json)/.exec(text)?.[1]).toBe(scenarioPath);
  });
});
