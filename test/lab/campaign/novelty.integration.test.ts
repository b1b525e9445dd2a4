// A coverage-guided campaign must give the same result regardless of batch size, completion order
// and interrupts.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Backend } from '../../../src/lab/campaign/execution/backend.ts';
import { localBackend } from '../../../src/lab/campaign/execution/backend.ts';
import { EMPTY_SUM } from '../../../src/lab/campaign/execution/batch.ts';
import type {
  CampaignRequest,
  CampaignResult,
  CampaignState,
} from '../../../src/lab/campaign/campaign.ts';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { EPOCH_CASES } from '../../../src/lab/campaign/execution/epoch.ts';
import type { NoveltyState, YieldByStrategy } from '../../../src/lab/campaign/execution/novelty.ts';
import {
  newNoveltySearch,
  findNewCoverage,
  INITIAL_NOVELTY_STATE,
  strategySharesOf,
} from '../../../src/lab/campaign/execution/novelty.ts';
import { newCoverageByStrategy } from '../../../src/lab/campaign/statistics/coverage-attribution.ts';
import { searchCases } from '../../../src/lab/campaign/search.ts';
import {
  DEFAULT_LIMITS,
  defaultPlan,
  generateScenario,
} from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import type { Plan } from '../../../src/lab/generate/generate.ts';
import type { CampaignStrategy } from '../../../src/lab/generate/strategies.ts';
import { CAMPAIGN_STRATEGIES, NOVELTY, PORTFOLIO } from '../../../src/lab/generate/strategies.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import { roundTripState } from './saved-state.ts';
import { findSystem } from '../../../src/kvpaxos/testing/registry.ts';
import { withStableCases } from '../../cli/fixtures/stable-cases.ts';

const mutant = findSystem('kvpaxos:stale-snapshot');
if (mutant === undefined) throw new Error('no such mutant');
/** This mutant fails often and shrinks quickly, so the tests can also compare findings. */
const MUTANT_SYSTEM: SystemUnderTest = { ...withStableCases(mutant), hosts: ['sim'] };
const SEED = 5;
const CASES = 2 * EPOCH_CASES + 40;
const strategies: readonly CampaignStrategy[] = [...PORTFOLIO, NOVELTY];
const limits = { ...DEFAULT_LIMITS, strategies, operationsMin: 8, operationsMax: 12 };
const generator = newGenerator({ ...limits, replicas: 3, faults: MUTANT_SYSTEM.faults });

async function runTestCampaign(changes: Partial<CampaignRequest> = {}): Promise<CampaignResult> {
  return runCampaign({
    system: MUTANT_SYSTEM,
    host: 'sim',
    seed: SEED,
    casesMax: CASES,
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    replicas: 3,
    guarantees: ['linearizable'],
    limits,
    shard: { index: 1, of: 1 },
    backend: null,
    before: null,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    statesMax: null,
    onUnknown: () => undefined,
    findingsMax: null,
    onFinding: () => undefined,
    onState: () => undefined,
    ...changes,
  });
}

/** Returns the fields of a result that do not depend on timing. */
function deterministicFields({
  casesPerSecond: _rate,
  interrupted: _stopped,
  ...rest
}: CampaignResult) {
  const findings = rest.findings.map(
    ({ shrinkMs: _ms, original: _original, ...finding }) => finding,
  );
  return { ...rest, ended: null, findings };
}

async function recordingBackend(batchSize: number, plans: Map<number, Plan>): Promise<Backend> {
  const running = await MUTANT_SYSTEM.start('sim');
  const local = localBackend(
    running,
    { generator, seed: SEED, guarantees: ['linearizable'] },
    batchSize,
  );
  const run: Backend['run'] = (cases, batchPlans) => {
    cases.forEach((index, nth) => {
      const plan = batchPlans?.[nth];
      if (plan !== undefined) plans.set(index, plan);
    });
    return local.run(cases, batchPlans);
  };
  return { ...local, run };
}

/** Creates a backend that accepts several batches at once and completes them in reverse order. */
async function reversingBackend(width: number, plans: Map<number, Plan>): Promise<Backend> {
  const inner = await recordingBackend(8, plans);
  let last: Promise<unknown> = Promise.resolve();
  const waiting: (() => Promise<void>)[] = [];
  const drain = async (): Promise<void> => {
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) await next();
  };
  const run: Backend['run'] = (cases, batchPlans) =>
    new Promise((resolve) => {
      waiting.push(async () => resolve(await inner.run(cases, batchPlans)));
      last = last.then(() => new Promise((resume) => setImmediate(resume))).then(drain);
    });
  return { ...inner, width, ahead: width * 4, run };
}

describe('a coverage-guided campaign', () => {
  const plans = new Map<number, Plan>();
  const baseline = recordingBackend(8, plans).then((backend) => runTestCampaign({ backend }));

  test('generates the first 256 cases without coverage feedback and then starts mutating earlier cases', async () => {
    await baseline;
    for (let index = 0; index < EPOCH_CASES; index++) {
      expect(plans.get(index)).toEqual(defaultPlan(generator, SEED, index));
    }
    const later = [...plans].filter(([index]) => index >= EPOCH_CASES);
    const novel = later.filter(([, { arm }]) => arm === NOVELTY);
    expect(novel.length).toBeGreaterThan(10);
    for (const [index, { draft, parent }] of novel) {
      expect(draft).not.toBeNull();
      expect(parent).toBeLessThan(Math.floor(index / EPOCH_CASES) * EPOCH_CASES);
    }
  });

  test('gives the same result for any batch size and completion order', async () => {
    const otherPlans = new Map<number, Plan>();
    const oddBatchResult = await runTestCampaign({
      backend: await recordingBackend(37, otherPlans),
    });
    expect(deterministicFields(oddBatchResult)).toEqual(deterministicFields(await baseline));
    expect(otherPlans).toEqual(plans);
    const reversedPlans = new Map<number, Plan>();
    const reversedResult = await runTestCampaign({
      backend: await reversingBackend(5, reversedPlans),
    });
    expect(deterministicFields(reversedResult)).toEqual(deterministicFields(await baseline));
    expect(reversedPlans).toEqual(plans);
    expect(reversedResult.findings.length).toBeGreaterThan(0);
  });

  test('gives the same result when it is interrupted mid-epoch and resumed', async () => {
    const stop = new AbortController();
    const seen = new Map<number, Plan>();
    const first = await recordingBackend(8, seen);
    const run: Backend['run'] = (cases, batchPlans) => {
      if (cases.includes(EPOCH_CASES + 77)) stop.abort();
      return first.run(cases, batchPlans);
    };
    let state: CampaignState | null = null;
    const partialResult = await runTestCampaign({
      backend: { ...first, run },
      signal: stop.signal,
      onState: (newState) => (state = newState),
    });
    expect(partialResult.cases % EPOCH_CASES).not.toBe(0);
    if (state === null) expect.fail('onState was never called');
    const before = roundTripState(state);
    expect(before.knowledge).toEqual((state as CampaignState).knowledge);
    const resumed = await runTestCampaign({ before, backend: await recordingBackend(16, seen) });
    expect(deterministicFields(resumed)).toEqual(deterministicFields(await baseline));
    expect(seen).toEqual(plans);
  });

  test('explores deterministically within a single shard', async () => {
    const shard = { index: 2, of: 3 };
    const shardOptions = { shard, casesMax: EPOCH_CASES + 60 };
    const firstResult = await runTestCampaign(shardOptions);
    const secondResult = await runTestCampaign({
      ...shardOptions,
      backend: await reversingBackend(3, new Map()),
    });
    expect(deterministicFields(secondResult)).toEqual(deterministicFields(firstResult));
    expect(firstResult.mix.strategies[NOVELTY] ?? 0).toBeGreaterThan(0);
  });

  test('attributes each coverage item to the strategy that reached it first', async () => {
    const { states, firstSeen } = await baseline;
    const countByStrategy = newCoverageByStrategy(await baseline);
    const total = Object.values(countByStrategy).reduce((sum, count) => sum + count, 0);
    expect(total).toBe(Object.keys(states).length + Object.keys(firstSeen).length);
    expect(countByStrategy[NOVELTY]).toBeGreaterThan(0);
  });

  test('generates the same cases as searchCases', async () => {
    const running = await MUTANT_SYSTEM.start('sim');
    for await (const { index, scenario, drawn } of searchCases(running, generator, SEED)) {
      const { arm = null, draft = null } = plans.get(index) ?? {};
      expect(drawn.arm).toBe(arm);
      if (draft !== null) expect(drawn.draft).toEqual(draft);
      else if (index < EPOCH_CASES)
        expect(scenario).toEqual(generateScenario(generator, SEED, index));
      if (index >= EPOCH_CASES + 100) break;
    }
    await running.stop();
  });
});

describe('strategySharesOf', () => {
  const yields: fc.Arbitrary<YieldByStrategy> = fc.dictionary(
    fc.constantFrom(...CAMPAIGN_STRATEGIES),
    fc.record({ cases: fc.nat(300), news: fc.nat(5000) }),
  );

  test('returns shares that sum to 1 and gives each strategy at least half its initial share', () => {
    const portfolios = fc.constantFrom(strategies, CAMPAIGN_STRATEGIES, [NOVELTY, 'pct'] as const);
    fc.assert(
      fc.property(portfolios, fc.array(yields, { maxLength: 4 }), (portfolio, recentYields) => {
        const shares = strategySharesOf(portfolio, recentYields);
        expect([...shares.values()].reduce((sum, share) => sum + share, 0)).toBeCloseTo(1, 9);
        for (const arm of new Set<CampaignStrategy>(portfolio)) {
          const initialShare =
            portfolio.filter((strategy) => strategy === arm).length / portfolio.length;
          expect(shares.get(arm)).toBeGreaterThanOrEqual(initialShare / 2);
          expect(shares.get(arm)).toBeGreaterThanOrEqual(0.05);
        }
      }),
    );
  });

  test('gives a larger share to the strategy that found more new coverage', () => {
    const recentYields = [{ pct: { cases: 50, news: 5 }, novelty: { cases: 50, news: 100 } }];
    const shares = strategySharesOf(['pct', NOVELTY], recentYields);
    expect(shares.get(NOVELTY)).toBeGreaterThan(0.7);
  });
});

describe('exploration state', () => {
  const sumOf = (index: number, states: readonly string[]) => ({
    ...EMPTY_SUM,
    cases: 1,
    states: Object.fromEntries(states.map((state) => [state, [index, 1] as const])),
  });

  test('findNewCoverage groups unseen coverage items by the case that reached them', () => {
    const before = { ...sumOf(1, ['a']), firstSeen: { ok: 1 } };
    const batch = { ...sumOf(2, ['a', 'b']), firstSeen: { ok: 2, 'mark:x': 3 } };
    expect(findNewCoverage(before, batch)).toEqual(
      new Map([
        [2, ['b']],
        [3, ['mark:x']],
      ]),
    );
  });

  test('caps the corpus size and mutates cases with rare states more often', () => {
    const novelty = newNoveltySearch(generator, SEED, INITIAL_NOVELTY_STATE);
    const cases = Array.from({ length: EPOCH_CASES }, (_, index) => index);
    const casePlans = cases.map((index) => novelty.plan(index));
    novelty.recordBatch(
      cases,
      casePlans,
      new Map(cases.map((index) => [index, [`s${String(index)}`]])),
    );
    const seen = cases.map((index) => {
      return [`s${String(index)}`, [index, index === 7 ? 1 : 50]] as const;
    });
    novelty.advanceEpoch({ ...EMPTY_SUM, cases: EPOCH_CASES, states: Object.fromEntries(seen) });
    const { corpus, found }: NoveltyState = novelty.state();
    expect(found).toEqual([]);
    expect(corpus.length).toBe(128);
    expect(corpus[0]?.case).toBe(7);
    const parents = Array.from(
      { length: 2000 },
      (_, nth) => novelty.plan(EPOCH_CASES + nth).parent,
    );
    const novel = parents.filter((parent) => parent !== null);
    const share = novel.filter((parent) => parent === 7).length / novel.length;
    expect(share).toBeGreaterThan(0.2);
    expect(share).toBeLessThan(0.4);
  });
});
