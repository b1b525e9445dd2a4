// A campaign without limits passes only after it has applied every enabled fault.

import type { CampaignOptions, SystemUnderTest } from 'linlab';
import { InconclusiveError, runCampaign as runLibraryCampaign } from 'linlab';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { describeGaps } from '../../../src/lab/campaign/inconclusive.ts';
import { libraryFrontEnd } from '../../../src/lab/campaign/library.ts';
import { resolveOptions } from '../../../src/lab/campaign/options.ts';
import { campaignVerdict, describePartialPass } from '../../../src/lab/campaign/verdict.ts';
import { forgetfulSystem, intercept, mapSystem, requestFor } from './map-system.ts';

const FAULTS = ['crash', 'pause'] as const;
const correct = mapSystem({ faults: FAULTS });

/** No `pause` starts before this case. */
const pausingFrom = (first: number): SystemUnderTest =>
  intercept(correct, async (scenario, execute) => {
    const outcome = await execute(scenario);
    if ((scenario.provenance?.case ?? 0) >= first) return outcome;
    const faultPeriods = outcome.faultPeriods.filter(
      ({ fault }) => scenario.faults[fault]?.kind !== 'pause',
    );
    return { ...outcome, faultPeriods };
  });

it.each<[Partial<CampaignOptions>, boolean]>([
  [{}, true],
  [{ findingsMax: 1 }, true],
  [{ casesMax: 200 }, false],
  [{ secondsMax: 60 }, false],
  [{ plateauCases: 10 }, false],
])('the options %o wait for the faults: %s', async (limits, awaitsFaults) => {
  const options = { system: correct, ...limits };
  expect(await resolveOptions(options, libraryFrontEnd('test', []))).toMatchObject({
    awaitsFaults,
  });
});

describe('a campaign that reaches its limit before a fault has run', () => {
  it('continues until the fault has run, if the limit is a default', async () => {
    const result = await runCampaign(requestFor(pausingFrom(22), { awaitsFaults: true }));
    expect(result.evidence?.faults['pause']).toBeGreaterThan(0);
    expect(result.cases).toBe(20 + (result.extraCases ?? 0));
    expect(result.cases).toBeLessThan(30);
    expect([campaignVerdict(result), describePartialPass(result)]).toEqual(['linearizable', null]);
  });

  it('continues after a default time limit too', async () => {
    const limits = { casesMax: null, secondsMax: 0, awaitsFaults: true };
    const { evidence, cases, extraCases } = await runCampaign(requestFor(correct, limits));
    expect(Object.values(evidence?.faults ?? { none: 0 })).not.toContain(0);
    expect(extraCases).toBe(cases);
  });

  it('obeys an explicit limit, and names the fault', async () => {
    const result = await runCampaign(requestFor(pausingFrom(22)));
    expect([result.cases, describePartialPass(result)]).toEqual([
      20,
      'partial pass: never applied pause',
    ]);
  });

  it('ends undecided if no case can apply the fault', { tags: 'slow' }, async () => {
    const result = await runCampaign(requestFor(pausingFrom(Infinity), { awaitsFaults: true }));
    expect([campaignVerdict(result), ...describeGaps(result)]).toEqual([
      'unknown',
      "no case could apply pause; to test without it, set `faults: ['crash']`",
    ]);
  });

  it('runs no extra case after a violation', async () => {
    const system = { ...forgetfulSystem(), faults: FAULTS };
    const withoutFaults = intercept(system, (scenario, execute) =>
      execute({ ...scenario, faults: [] }),
    );
    const changes = { casesMax: 3, findingsMax: null, shrink: false, awaitsFaults: true };
    const { cases, verdicts } = await runCampaign(requestFor(withoutFaults, changes));
    expect([cases, verdicts.violation > 0]).toEqual([3, true]);
  });
});

describe('a fault that the machine cannot inject', () => {
  function campaignWithout(isListed: boolean, options: Partial<CampaignOptions> = {}) {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    const impossible = async (kinds: readonly string[]) =>
      kinds.includes('pause') ? [{ fault: 'pause' as const, why: 'no signals', isListed }] : [];
    const system = { ...correct, impossible };
    return runLibraryCampaign({ system, seed: 1, casesMax: 20, ...options });
  }

  it('leaves the test undecided if the definition lists it', async () => {
    const error: unknown = await campaignWithout(true).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(InconclusiveError);
    expect(String(error)).toContain("(no signals); to test without it, set `faults: ['crash']`");
  });

  it('is skipped if it is only a default, or if the user selects other faults', async () => {
    const results = [
      await campaignWithout(false),
      await campaignWithout(true, { limits: { faults: ['crash'] } }),
    ];
    expect(results.map(campaignVerdict)).toEqual(['linearizable', 'linearizable']);
  });
});
