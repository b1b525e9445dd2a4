// Tests how the stages of the default campaign share its limits, its verdict and its reports.

import { describe, expect, it } from 'vitest';
import type { Stage } from '../../src/builtin/default-campaign.ts';
import { DEFAULT_STAGES, listUntested } from '../../src/builtin/default-campaign.ts';
import { limitsOf } from '../../src/cli/commands/run-stages.ts';
import { describeCounts } from '../../src/cli/output/format.ts';
import { emptyEvidence } from '../../src/lab/campaign/statistics/evidence.ts';
import { campaignVerdict } from '../../src/lab/campaign/verdict.ts';
import { rerunCommandOf } from '../../src/report/campaign/stages.ts';
import {
  formatCampaignMarkdown,
  formatGitHubAnnotations,
  formatJUnit,
  renderCampaignReport,
} from '../../src/report/report.ts';
import { resultJsonOf } from '../../src/runner/campaign/result-json.ts';
import type { StageOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { mapSystem } from '../lab/campaign/map-system.ts';
import { gapsFor, NO_STATISTICS } from '../report/statistics.ts';

const [SIM, LIVE] = DEFAULT_STAGES as [Stage, Stage];

describe('the limits of a stage', () => {
  const budget = (secondsMax: number | null, used: number, kind: 'time' | 'cases', of = 1) => ({
    config: { secondsMax, shard: { index: 1, of } },
    result: { cases: 1000, ended: { kind } },
    seconds: () => used,
  });

  it('divide the time that is left', () => {
    expect(limitsOf(budget(60, 30, 'time'), SIM)).toEqual({ time: 20 });
    expect(limitsOf(budget(60, 36, 'time'), SIM)).toEqual({ time: 16 });
    expect(limitsOf(budget(60, 52, 'time'), LIVE)).toEqual({ time: 8 });
  });

  it('allow two cases in each shard when the time is up', () => {
    expect(limitsOf(budget(1, 3, 'time'), SIM)).toEqual({ cases: 2 });
    expect(limitsOf(budget(1, 3, 'time', 4), LIVE)).toEqual({ cases: 8 });
  });

  it('follow the number of cases if that ended the first stage', () => {
    expect(limitsOf(budget(null, 500, 'cases'), SIM)).toEqual({ cases: 50 });
    expect(limitsOf(budget(null, 500, 'cases'), LIVE)).toEqual({ cases: 5 });
    expect(limitsOf(budget(600, 300, 'cases'), SIM)).toEqual({ cases: 50, time: 200 });
  });
});

describe('the code that a campaign did not run', () => {
  it.each([
    ['kvpaxos sim', [/socket, timer and file code.*--system kvpaxos:deployed/]],
    ['kvpaxos zeromq', [/socket, timer and file code/]],
    ['kvpaxos live', [/power loss.*--system kvpaxos:deployed/]],
    ['kvpaxos:deployed sim', [/watches.*--system kvpaxos\)/, /--host live/]],
    ['kvpaxos:deployed live', [/watches/]],
    ['kvpaxos zeromq, kvpaxos:deployed sim', [/--host live/]],
    ['kvpaxos zeromq, kvpaxos:deployed sim, kvpaxos:deployed live', []],
    ['my-store sim', []],
  ])('is named for %s', (stages, expected) => {
    const campaigns = stages.split(', ').map((stage) => {
      const [system = '', host = ''] = stage.split(' ');
      return { system, host, cases: 1, verdicts: { unknown: 0 } };
    });
    expect(listUntested(campaigns)).toEqual(expected.map((text) => expect.stringMatching(text)));
  });

  it('includes a stage that finished no case', () => {
    const own = { system: 'kvpaxos', host: 'zeromq', cases: 5, verdicts: { unknown: 0 } };
    const interrupted = { ...SIM, cases: 1, verdicts: { unknown: 1 } };
    expect(listUntested([own, interrupted])).toEqual(listUntested([own]));
  });
});

describe('a campaign whose own cases pass', () => {
  const passed = {
    ...NO_STATISTICS,
    format: 'linlab/campaign@1',
    seed: 1,
    cases: 5,
    casesPerSecond: 1,
    operations: 50,
    virtualSeconds: 1,
    verdicts: { linearizable: 5, violation: 0, unknown: 0 },
    findings: [] as never[],
    out: 'out',
  } as const;

  const campaignWith = (changes: Partial<StageOutput>) => ({
    ...passed,
    system: 'kvpaxos',
    host: 'zeromq' as const,
    deployed: [
      { ...passed, system: SIM.system, host: SIM.host, rerun: 'rerun the stage', ...changes },
    ],
  });

  it('passes with its stages, and counts their cases in the headline', () => {
    const campaign = campaignWith({});
    expect(campaignVerdict(campaign)).toBe('linearizable');
    expect(describeCounts(campaign)).toBe(
      'kvpaxos and kvpaxos:deployed: 10 linearizable, 0 violations, 0 unknown; 0 findings',
    );
    expect(rerunCommandOf(campaign, 'rerun all')).toBe('rerun all');
  });

  describe('and whose stages each lack a fault', () => {
    const evidenceWith = (faults: Record<string, number>) => ({
      ...emptyEvidence(mapSystem()),
      faults,
    });
    const campaign = {
      ...campaignWith({ evidence: evidenceWith({ crash: 0, tear: 3 }) }),
      evidence: evidenceWith({ crash: 2, wipe: 0 }),
    };
    const HEADLINE =
      'kvpaxos on zeromq never applied wipe; kvpaxos:deployed on sim never applied crash';

    it('has the counts and the faults of all stages in JSON', () => {
      expect(resultJsonOf(campaign)).toMatchObject({
        verdict: 'linearizable',
        cases: 10,
        operations: 100,
        verdicts: { linearizable: 10 },
        faults: ['crash', 'wipe', 'tear'],
        evidence: { faults: { crash: 2, tear: 3, wipe: 0 } },
        unappliedFaults: [
          { host: 'zeromq', faults: ['wipe'] },
          { host: 'sim', faults: ['crash'] },
        ],
        firstStage: { cases: 5 },
      });
    });

    it('is read back from that JSON with each stage apart', () => {
      const undecided = campaignWith({ inconclusive: gapsFor('no overlap') });
      for (const each of [campaign, undecided])
        expect(parseCampaign(JSON.stringify(resultJsonOf(each)), 'campaign.json')).toEqual(each);
    });

    it('has them in every report', async () => {
      const page = await renderCampaignReport(campaign, [], { command: 'all', version: '1' });
      expect(page).toContain(HEADLINE);
      expect(page).toMatch(/Cases<\/dt>\s*<dd>10,/);
      const [headline, ...rest] = formatCampaignMarkdown(campaign, []).split('\n');
      expect(headline).toContain(`in 10 cases; partial pass: ${HEADLINE}`);
      expect(rest.join()).toContain('5 faults applied');
      expect(formatJUnit(campaign, []).match(/never applied \w+/g)).toHaveLength(2);
    });
  });

  const others = [{ signature: 'stale-read', case: 1, scenario: 'out/others/01.json' }];
  const unknowns = [{ case: 1, why: 'the <budget> ran out', scenario: 'u.json', statesMax: 1 }];

  it.each([
    [
      'violation',
      'stale-read',
      { verdicts: { linearizable: 4, violation: 1, unknown: 0 }, others },
    ],
    ['unknown', 'ran out', { verdicts: { linearizable: 4, violation: 0, unknown: 1 }, unknowns }],
    ['unknown', 'no overlap', { inconclusive: gapsFor('no overlap') }],
    ['unknown', 'served no read', { error: 'the replicas <served no read>' }],
  ])('is a %s in every output if a stage says "%s"', async (verdict, text, changes) => {
    const campaign = campaignWith(changes);
    const sign = verdict === 'violation' ? '✗' : '?';
    expect(campaignVerdict(campaign)).toBe(verdict);
    expect(rerunCommandOf(campaign, 'rerun all')).toBe('rerun the stage');
    const markdown = formatCampaignMarkdown(campaign, []);
    expect([markdown[3], markdown]).toEqual([sign, expect.stringContaining(text)]);
    const page = await renderCampaignReport(campaign, [], { command: 'all', version: '1' });
    expect(page).toContain(`<header class="verdict ${verdict}">`);
    expect(page).toContain(text);
    expect(page + markdown).not.toMatch(/<budget>|<served/);
    expect(formatGitHubAnnotations(campaign, [])).toEqual([expect.stringMatching(/^::error/)]);
    const [, own, stage] = formatJUnit(campaign, []).split('<testsuite ');
    expect(own).not.toMatch(/<failure|<skipped/);
    expect(stage).toContain('<failure');
    expect(resultJsonOf(campaign).verdict).toBe(verdict);
  });

  it('passes if only a stage that accepts missing evidence lacks it', () => {
    const campaign = campaignWith({ inconclusive: gapsFor('no fault'), allowInconclusive: true });
    expect(campaignVerdict(campaign)).toBe('linearizable');
  });

  it('is rerun as a whole if its own cases are inconclusive too', () => {
    const campaign = {
      ...campaignWith({ inconclusive: gapsFor('no fault') }),
      inconclusive: gapsFor('no fault'),
    };
    expect(rerunCommandOf(campaign, 'rerun all')).toBe('rerun all');
  });

  it('accepts missing evidence with --allow-inconclusive, but not a stage that stopped', () => {
    const verdictWith = (changes: Partial<StageOutput>) =>
      campaignVerdict({ ...campaignWith(changes), allowInconclusive: true });
    expect(verdictWith({ inconclusive: gapsFor('no overlap') })).toBe('linearizable');
    expect(verdictWith({ error: 'no leader' })).toBe('unknown');
  });
});
