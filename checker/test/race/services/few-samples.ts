/** Makes races cheaper in the gate, for tests in which no value varies only rarely. */

import { beforeEach, vi } from 'vitest';
import { Runner, SAMPLES } from '../../../src/race/runner.ts';
import { Budget } from '../../../src/race/search/budget.ts';
import { deepOnly, runs } from '../../../../test/support/runs.ts';

const [CONCURRENT_RUNS_MAX = 5] = deepOnly(Infinity);

/**
 * Outside the search tier, the later rounds of a confirmation reuse the samples of the fourth, and a
 * search ends with 5 runs with real concurrency instead of 30.
 */
export function useFewSamples(): void {
  beforeEach(() => {
    const recheck = Reflect.get(Runner.prototype, 'recheck');
    const spy = vi.spyOn(Runner.prototype, 'recheck').mockImplementation(function (
      this: Runner,
      run,
      round,
    ) {
      return recheck.call(
        this,
        run,
        typeof round === 'number' ? Math.min(round, runs(SAMPLES, 4)) : round,
      );
    });
    return () => spy.mockRestore();
  });
  beforeEach(() => {
    const allows = Reflect.get(Budget.prototype, 'allowsConcurrentRun');
    const spy = vi.spyOn(Budget.prototype, 'allowsConcurrentRun').mockImplementation(function (
      this: Budget,
      caseCount,
    ) {
      return this.counts.concurrent < CONCURRENT_RUNS_MAX && allows.call(this, caseCount);
    });
    return () => spy.mockRestore();
  });
}
