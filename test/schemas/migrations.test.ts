// Tests the parts of old campaign files that the stored fixtures do not contain.

import { describe, expect, it } from 'vitest';
import { parseProgress } from '../../src/builtin/campaign-formats.ts';
import { EMPTY_SUM } from '../../src/lab/campaign/execution/batch.ts';
import { emptyEvidence } from '../../src/lab/campaign/statistics/evidence.ts';
import { campaignVerdict } from '../../src/lab/campaign/verdict.ts';
import { PORTFOLIO } from '../../src/lab/generate/strategies.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { PLAN_VERSION } from '../../src/schemas/progress.ts';
import { mapSystem } from '../lab/campaign/map-system.ts';
import { gapsFor, NO_STATISTICS } from '../report/statistics.ts';

const OUTSIDE = 'n0 uses db. Real processes would reach that server, and could change its data';

const TOTALS = {
  format: 'linlab/campaign@1',
  system: 'kvpaxos',
  host: 'sim',
  seed: 1,
  cases: 0,
  casesPerSecond: 0,
  operations: 0,
  virtualSeconds: 0,
  verdicts: { linearizable: 0, violation: 0, unknown: 0 },
  findings: [],
  out: 'out',
};

const DOUBTFUL = {
  evidence: {
    ...emptyEvidence(mapSystem()),
    doubts: [{ id: 'exit:n', observation: 'n0 exited', remedy: 'Add `exitsOnPurpose`' }],
  },
  result: {
    scenario: 'corpus/a.json',
    verdict: 'linearizable',
    signature: null,
    doubts: [{ id: 'results', observation: 'nothing succeeded', remedy: 'Check `perform`' }],
  },
};

const GAPS = [
  { reason: 'n0 exited', remedy: 'Add `exitsOnPurpose`' },
  { reason: 'nothing succeeded', remedy: 'Check `perform`' },
];

const campaignWith = (fields: object) =>
  parseCampaign(JSON.stringify({ ...TOTALS, ...NO_STATISTICS, ...fields }), 'campaign.json');

const findingWith = (liveError: string) => ({
  signature: 'crash',
  anomaly: 'crash',
  firstCase: 0,
  scenario: 'out/findings/01-crash.json',
  shrunk: { operations: 1, faults: 0, overrides: 0, replicas: 1, clients: 1 },
  shrinkRuns: 0,
  shrinkMs: 0,
  shrunkToTheEnd: true,
  confirmed: { zeromq: null, live: null, liveError },
});

describe('an old campaign result', () => {
  it('stays inconclusive, and gets no evidence, if it has only `vacuous`', () => {
    const campaign = campaignWith({ vacuous: ['the leader never changed'] });
    expect(campaign.inconclusive).toMatchObject([{ reason: 'the leader never changed' }]);
    expect([campaignVerdict(campaign), campaign.evidence]).toEqual(['unknown', undefined]);
  });

  it('keeps its remedies if it has `inconclusive` too', () => {
    const inconclusive = gapsFor('no overlap');
    const campaign = campaignWith({ inconclusive, vacuous: ['no overlap'] });
    expect(campaign.inconclusive).toEqual(inconclusive);
  });

  it('is undecided if it passed with doubts, which keep their remedies', () => {
    const campaign = campaignWith({ evidence: DOUBTFUL.evidence, corpus: [DOUBTFUL.result] });
    expect(campaign.inconclusive).toMatchObject(GAPS);
    expect(campaignVerdict(campaign)).toBe('unknown');
  });

  it('keeps a stage that stopped without statistics', () => {
    const campaign = campaignWith({ deployed: [{ ...TOTALS, rerun: 'run', error: 'no port' }] });
    expect(campaignVerdict(campaign)).toBe('unknown');
  });

  it('is rejected if a stage with cases has no statistics', () => {
    const deployed = [{ ...TOTALS, cases: 3, rerun: 'run' }];
    expect(() => campaignWith({ deployed })).toThrow('coverage');
  });

  it.each([
    ['a run takes 130 s', 'too-slow'],
    ['a run takes as long as `settleMs`, which is not set', 'no-settle-time'],
    [OUTSIDE, 'outside-server'],
    ['the campaign was interrupted', undefined],
  ])('gives a finding with the error "%s" the reason %s', (liveError, reason) => {
    const { findings } = campaignWith({ findings: [findingWith(liveError)] });
    expect(findings[0]?.confirmed.liveSkipped).toBe(reason);
  });
});

describe('an old checkpoint', () => {
  const scenario = { format: 'linlab/scenario@1', replicas: 1, clients: [{ operations: [] }] };
  const progressWith = (fields: object) =>
    parseProgress(
      JSON.stringify({
        format: 'linlab/progress@1',
        id: 'a',
        system: 'app',
        systemGiven: 'app.ts',
        host: 'sim',
        seed: 1,
        replicas: 1,
        strategies: ['random-walk'],
        shard: { index: 1, of: 2 },
        guarantees: ['linearizable'],
        casesMax: null,
        secondsMax: null,
        findingsMax: null,
        plateauCases: null,
        plateauChance: null,
        statesMax: null,
        corpus: null,
        commits: [],
        spentMs: 0,
        runningMs: 0,
        sum: { ...EMPTY_SUM, cases: 7 },
        knowledge: null,
        findings: [],
        others: [],
        unknowns: [],
        ...fields,
      }),
      'progress.json',
    );

  it.each([
    [PLAN_VERSION - 1, 14],
    [PLAN_VERSION, 0],
  ])('with plan version %i continues a plan that starts at case %i', (planVersion, planStart) => {
    expect(progressWith({ planVersion, planStart: 0 }).planStart).toBe(planStart);
  });

  it.each(['pos', 'everything'])(
    'with the strategy %s continues with the standard mix and a new plan',
    (name) => {
      const fields = { strategies: ['scenes', name], planVersion: PLAN_VERSION, planStart: 0 };
      expect(progressWith(fields)).toMatchObject({ strategies: PORTFOLIO, planStart: 14 });
    },
  );

  it('keeps its doubts as gaps', () => {
    const corpus = { folder: 'corpus', recordsStatus: false, results: [DOUBTFUL.result] };
    const { sum } = progressWith({ sum: { ...EMPTY_SUM, evidence: DOUBTFUL.evidence }, corpus });
    expect(sum.evidence?.gaps).toEqual(GAPS);
  });

  it('marks only the cases that contacted an outside server', () => {
    const broken = [OUTSIDE, 'n0 uses a thread'].map((message) => {
      return { case: 0, code: 'unsupported', message, detail: null, scenario };
    });
    const { sum } = progressWith({ sum: { ...EMPTY_SUM, broken } });
    expect(sum.broken.map(({ isOutside }) => isOutside)).toEqual([true, undefined]);
  });
});
