// Decides from repeated runs whether a scenario fails often enough. It uses Wald's sequential
// probability ratio test (1945), which stops as soon as the evidence is conclusive.

import type { Attempt } from './state.ts';

/**
 * The probability of a wrong decision when the true failure rate is one of the two hypothesized
 * rates.
 */
const ERROR_PROBABILITY = 0.05;

const BOUND = Math.log((1 - ERROR_PROBABILITY) / ERROR_PROBABILITY);

/**
 * The test distinguishes the target failure rate from a rate this many times lower. A candidate
 * whose true rate lies in between may be accepted or rejected.
 */
const RATE_RATIO = 4;

/**
 * The target rate is clamped, because outside this range a single run would carry too much or too
 * little weight.
 */
const RATE_MIN = 0.1;
const RATE_MAX = 0.9;

/** The minimum number of runs that the test needs to accept a candidate. */
export const RUNS_TO_ACCEPT_MIN = Math.ceil(BOUND / Math.log(RATE_RATIO));

/**
 * Returns a test that accepts candidates with a failure rate of about `rate` or more, using at most
 * `runsMax` runs each.
 */
export function createSequentialTest(
  rate: number,
  runsMax: number,
): (attempt: Attempt) => Promise<boolean> {
  const highRate = Math.min(RATE_MAX, Math.max(RATE_MIN, rate));
  const lowRate = highRate / RATE_RATIO;
  const gain = Math.log(highRate / lowRate);
  const loss = Math.log((1 - highRate) / (1 - lowRate));
  return async (attempt) => {
    let evidence = 0;
    for (let remaining = runsMax - 1; remaining >= 0; remaining--) {
      const reproduced = await attempt();
      if (reproduced === null) return false;
      evidence += reproduced ? gain : loss;
      if (evidence >= BOUND) return true;
      if (evidence <= -BOUND || evidence + remaining * gain < BOUND) return false;
    }
    return false;
  };
}
