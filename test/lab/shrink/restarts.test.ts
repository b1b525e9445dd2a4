// Tests how shrinking starts again from other failing cases.

import { runCampaign } from 'linlab';
import { expect, it, vi } from 'vitest';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { DEFAULT_SHRINK_HOOKS } from '../../../src/lab/shrink/hooks.ts';
import { countParts } from '../../../src/lab/shrink/parts.ts';
import { shrink } from '../../../src/lab/shrink/shrink.ts';
import { scenario } from '../../systems/server/store.ts';
import { mapSystem, requestFor } from '../campaign/map-system.ts';
import { readAfter, scriptedOutcome } from './scripted-system.ts';

/** Returns a case that fails as long as it has `parts` operations. No pass changes its `name` or `about`. */
const caseNeeding = (parts: number, anomaly = 'bug'): Scenario => ({
  ...scenario([Array.from({ length: 8 }, () => readAfter(0))], []),
  replicas: 1,
  name: String(parts),
  about: anomaly,
});

const PASSING = caseNeeding(Infinity);

async function execute(candidate: Scenario): Promise<RunOutcome> {
  const outcome = { ...scriptedOutcome(candidate, false), steps: 1 };
  if (countParts(candidate) < Number(candidate.name)) return outcome;
  return { ...outcome, complaint: { anomaly: String(candidate.about), sentence: '', core: [] } };
}

const shrinkWith = (parts: number, options: Partial<Parameters<typeof shrink>[0]>) =>
  shrink({ scenario: caseNeeding(parts), signature: 'bug', execute, ...options });

const casesOf = (...cases: Scenario[]) => vi.fn((nth: number) => cases[nth] ?? PASSING);

it('keeps the smallest result, and stops at the first small one', async () => {
  const otherCase = casesOf(PASSING, caseNeeding(7), caseNeeding(3), caseNeeding(1));
  const result = await shrinkWith(6, { otherCase });
  expect([countParts(result.scenario), result.finished]).toEqual([3, true]);
  expect(otherCase).toHaveBeenCalledTimes(3);
});

it('keeps the first result if no other is smaller, after a limited number of cases', async () => {
  const otherCase = casesOf(caseNeeding(7), { ...caseNeeding(6), name: '06' });
  const { scenario: first, runs } = await shrinkWith(6, {});
  const result = await shrinkWith(6, { otherCase });
  expect(result).toMatchObject({ scenario: first, finished: true });
  expect(result.runs).toBeGreaterThan(runs);
  expect(otherCase).toHaveBeenCalledTimes(500);
});

it('restarts even if the first case has used up the budget', async () => {
  const result = await shrinkWith(6, { otherCase: casesOf(caseNeeding(2)), runsMax: 1 });
  expect([countParts(result.scenario), result.finished]).toEqual([2, true]);
});

it('prefers listed operations to a load that the host adds', async () => {
  const hasUnlistedLoad = ({ name }: Scenario) => name === '1';
  const shrinking = { ...DEFAULT_SHRINK_HOOKS, hasUnlistedLoad };
  const result = await shrinkWith(1, { shrinking, otherCase: casesOf(caseNeeding(3)) });
  expect(countParts(result.scenario)).toBe(3);
});

it('neither adopts nor reports a case with another signature', async () => {
  const result = await shrinkWith(6, { otherCase: casesOf(caseNeeding(1, 'another bug')) });
  expect([countParts(result.scenario), result.slipped.size]).toEqual([6, 0]);
});

it.each([
  ['the result is small', 4, {}],
  ['runs are expensive', 6, { hasExpensiveRuns: true }],
])('tries no other case if %s', async (_, parts, options) => {
  const otherCase = casesOf(caseNeeding(1));
  await shrinkWith(parts, { ...options, otherCase });
  expect(otherCase).not.toHaveBeenCalled();
});

it('tries no further case once it must stop', async () => {
  const otherCase = casesOf();
  await shrinkWith(6, { otherCase, shouldStop: () => otherCase.mock.calls.length >= 3 });
  expect(otherCase).toHaveBeenCalledTimes(3);
});

it('skips a case whose generation throws', async () => {
  const otherCase = casesOf(PASSING, caseNeeding(2)).mockImplementationOnce(() => {
    throw new Error('boom');
  });
  const onError = vi.fn();
  expect(countParts((await shrinkWith(6, { otherCase, onError })).scenario)).toBe(2);
  expect(onError).toHaveBeenCalledOnce();
});

it('a campaign restarts from a case beyond its limit, and does not count it', async () => {
  const cases = [PASSING, caseNeeding(6), PASSING, PASSING, caseNeeding(2)];
  const system: SystemUnderTest = {
    ...mapSystem(),
    cases: async () => ({
      interpret: (_, { index = 0 }) => cases[index] ?? PASSING,
      features: () => [],
    }),
    start: async () => ({ execute, stop: async () => undefined }),
  };
  const result = await runCampaign(requestFor(system, { casesMax: 3 }));
  expect(result).toMatchObject({
    cases: 3,
    verdicts: { violation: 1 },
    findings: [
      { firstCase: 1, original: cases[1], scenario: { name: '2', provenance: { case: 1 } } },
    ],
  });
});
