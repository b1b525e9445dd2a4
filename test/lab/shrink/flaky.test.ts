// Tests the shrinking of flaky failures, which runs each candidate several times. The stub systems
// fail at a known rate.

import { describe, expect, test } from 'vitest';
import type { FlakyShrinkRequest, FlakyShrinkResult } from '../../../src/lab/shrink/flaky.ts';
import { shrinkFlaky } from '../../kvpaxos/store-shrinker.ts';
import { sizeOf } from '../../../src/lab/shrink/parts.ts';
import {
  createSequentialTest,
  RUNS_TO_ACCEPT_MIN,
} from '../../../src/lab/shrink/sequential-test.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { FlakySystem } from './flaky-system.ts';
import { LARGE_SCENARIO, biasedCoin, flakySystem } from './flaky-system.ts';

const SEEDS = Array.from({ length: 25 }, (_, seed) => seed);

/** Returns whether a scenario can trigger the bug, which requires an append and a leader crash. */
function hasCause({ clients, faults }: Scenario): boolean {
  const appends = clients.some(({ operations }) =>
    operations.some(({ operation }) => operation.kind === 'append'),
  );
  return appends && faults.some((fault) => fault.kind === 'crash' && fault.target === 'leader');
}

const failsAtRate =
  (rate: number) =>
  (scenario: Scenario): number =>
    hasCause(scenario) ? rate : 0;

function shrinkOn(
  { execute }: FlakySystem,
  changes: Partial<FlakyShrinkRequest> = {},
): Promise<FlakyShrinkResult | null> {
  return shrinkFlaky({
    scenario: LARGE_SCENARIO,
    signature: 'invariant:chosen-once',
    guarantees: ['linearizable'],
    execute,
    times: 20,
    runsMax: 2000,
    msMax: Infinity,
    elapsedMs: () => 0,
    signal: new AbortController().signal,
    ...changes,
  });
}

describe('createSequentialTest', () => {
  /**
   * Tests a candidate with the given failure rate 200 times. Returns the fraction accepted and the
   * total number of runs.
   */
  async function measureAcceptance(
    rate: number,
    targetRate: number,
  ): Promise<{ share: number; runs: number }> {
    const toss = biasedCoin(rate, 3);
    let [acceptedCount, runs] = [0, 0];
    for (let nth = 0; nth < 200; nth++) {
      const isAccepted = await createSequentialTest(
        targetRate,
        20,
      )(() => {
        runs++;
        return Promise.resolve(toss());
      });
      if (isAccepted) acceptedCount++;
    }
    return { share: acceptedCount / 200, runs };
  }

  test.each([0.3, 0.5, 0.9])(
    'usually accepts a candidate that fails at the target rate of %d, and rejects much rarer failures',
    async (rate) => {
      expect((await measureAcceptance(rate, rate)).share).toBeGreaterThan(0.7);
      expect((await measureAcceptance(rate / 5, rate)).share).toBeLessThan(0.1);
      expect((await measureAcceptance(0, rate)).share).toBe(0);
    },
  );

  test('decides within three runs if a candidate always or never fails', async () => {
    expect((await measureAcceptance(1, 0.9)).runs).toBeLessThanOrEqual(200 * 3);
    expect((await measureAcceptance(0, 0.9)).runs).toBeLessThanOrEqual(200 * 3);
  });

  test('rejects a candidate if the budget runs out before a decision', async () => {
    const results = [true, true, null];
    const runOnce = (): Promise<boolean | null> => Promise.resolve(results.shift() ?? null);
    expect(await createSequentialTest(0.5, 20)(runOnce)).toBe(false);
    expect(await createSequentialTest(0.5, RUNS_TO_ACCEPT_MIN)(() => Promise.resolve(true))).toBe(
      true,
    );
  });
});

describe('shrinkFlaky', () => {
  test.each([1, 0.6, 0.25])(
    'preserves the cause of a failure that occurs at a rate of %d',
    { tags: 'slow' },
    async (rate) => {
      let coveredCount = 0;
      let smallCount = 0;
      for (const seed of SEEDS) {
        const flaky = flakySystem(failsAtRate(rate), seed);
        const result = await shrinkOn(flaky);
        if (result === null) continue;
        expect(hasCause(result.scenario)).toBe(true);
        expect(result.rate.reproduced).toBeGreaterThan(0);
        expect(flaky.runs()).toBe(result.runs);
        const { operations, faults } = sizeOf(result.scenario);
        expect(operations).toBeLessThanOrEqual(12);
        if (operations + faults <= 4) smallCount++;
        if (result.rate.low <= rate && rate <= result.rate.high) coveredCount++;
      }
      expect(coveredCount).toBeGreaterThan(SEEDS.length * 0.8);
      expect(smallCount).toBeGreaterThan(SEEDS.length * (rate < 0.5 ? 0.4 : 0.9));
    },
  );

  test('avoids smaller scenarios that fail much less often', { tags: 'slow' }, async () => {
    // With fewer than six operations, the failure rate drops from 80% to 4%.
    const rate = (scenario: Scenario): number =>
      hasCause(scenario) ? (sizeOf(scenario).operations >= 6 ? 0.8 : 0.04) : 0;
    let reliableCount = 0;
    for (const seed of SEEDS) {
      const result = await shrinkOn(flakySystem(rate, seed));
      if (result !== null && rate(result.scenario) === 0.8) reliableCount++;
    }
    expect(reliableCount).toBeGreaterThan(SEEDS.length * 0.8);
  });

  test.each([20, 27, 60, 200])(
    'stays within a budget of %i runs',
    { tags: 'slow' },
    async (runsMax) => {
      for (const seed of SEEDS) {
        const flaky = flakySystem(failsAtRate(0.6), seed);
        const result = await shrinkOn(flaky, { runsMax });
        expect(flaky.runs()).toBeLessThanOrEqual(runsMax);
        if (result === null) expect.fail('expected the failure to reproduce');
        expect(hasCause(result.scenario)).toBe(true);
        if (runsMax < 200) expect(result.finished).toBe(false);
      }
    },
  );

  test('stays within the time limit and still measures the final failure rate', async () => {
    const flaky = flakySystem(failsAtRate(0.6), 4);
    const time = { elapsedMs: () => 10 * flaky.runs(), msMax: 1000 };
    const result = await shrinkOn(flaky, time);
    expect(flaky.runs()).toBeLessThanOrEqual(100);
    expect(result).toMatchObject({ finished: false, rate: { runs: 20 } });
  });

  test('returns a scenario that is known to fail when it is interrupted', async () => {
    const stop = new AbortController();
    const flaky = flakySystem(failsAtRate(0.6), 4);
    const execute: FlakySystem['execute'] = (scenario) => {
      if (flaky.runs() === 80) stop.abort();
      return flaky.execute(scenario);
    };
    const result = await shrinkOn({ ...flaky, execute }, { signal: stop.signal });
    if (result === null) expect.fail('expected the failure to reproduce before the interrupt');
    expect(flaky.runs()).toBe(81);
    expect(result.rate.reproduced).toBeGreaterThan(0);
    expect(hasCause(result.scenario)).toBe(true);
    expect(sizeOf(result.scenario).operations).toBeLessThan(12);
  });

  test('returns null if the scenario never fails', async () => {
    const flaky = flakySystem(() => 0, 1);
    expect(await shrinkOn(flaky)).toBeNull();
    expect(flaky.runs()).toBe(20);
  });
});
