/**
 * Recognizes a failure that needs few samples of its sequential calls. A random value with probability p
 * escapes 6 samples and then occurs in 4 runs with probability (1 - p)^6 p^4, which is at most 0.12%.
 */

import type { Provenance } from '../engine/provenance.ts';
import type { FailedRun } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';

export const STEADY_SAMPLES = 6;
const REPEATS = 4;

/** Returns whether every repeated run has the same wrong values. Adds those runs to `occurrences`. */
export async function isSteady(
  runner: Runner,
  failure: FailedRun,
  occurrences: Provenance[],
): Promise<boolean> {
  const { plan, isConcurrent, hasUsedRandomness } = failure.run;
  // `Math.random` has the same seed in each repeated run, so even its rare values recur.
  if (isConcurrent || hasUsedRandomness) return false;
  for (let count = 0; count < REPEATS; count++) {
    const { run, fault } = await runner.attemptOnce(plan);
    if (fault === null || !(await runner.judge.isSameFailure(failure, { run, fault })))
      return false;
    occurrences.push(run.provenance);
  }
  return true;
}
