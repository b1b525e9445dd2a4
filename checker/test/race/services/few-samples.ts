/** Makes failures cheaper to confirm, for tests in which no value varies only rarely. */

import { beforeEach, vi } from 'vitest';
import { Runner, SAMPLES } from '../../../src/race/runner.ts';
import { runs } from '../../../../test/support/runs.ts';

/** Outside the search tier, the later rounds of a confirmation reuse the samples of the fourth. */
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
}
