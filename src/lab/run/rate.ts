// Measures the failure rate of a nondeterministic scenario, with a confidence interval.

import { formatPercent } from '../../base/numbers.ts';
import type { RunCheckResult } from './check-run.ts';
import { isSameSignature } from './signature.ts';

/** A measured failure rate with its 95% confidence interval. */
export interface Rate {
  /** The number of runs that reached a verdict. */
  readonly runs: number;
  /** The number of runs that reproduced the failure. */
  readonly reproduced: number;
  /** The lower bound of the 95% confidence interval, from 0 to 1. */
  readonly low: number;
  /** The upper bound of the 95% confidence interval, from 0 to 1. */
  readonly high: number;
  /** Present if the runs counted a stall or a dead node after a few seconds, without the full wait. */
  readonly hasShortWait?: true | undefined;
}

/** The z-score of a two-sided 95% confidence interval. */
const Z_SCORE = 1.959964;

/**
 * Computes a failure rate with its Wilson score interval (Wilson, 1927), which stays accurate for
 * few runs and for rates near 0 or 1.
 */
export function failureRate(reproduced: number, runs: number): Rate {
  if (runs === 0) return { runs, reproduced, low: 0, high: 1 };
  const zSquared = Z_SCORE ** 2;
  const share = reproduced / runs;
  const scale = 1 + zSquared / runs;
  const middle = (share + zSquared / (2 * runs)) / scale;
  const spread = Math.sqrt((share * (1 - share)) / runs + zSquared / (4 * runs * runs));
  const halfWidth = (Z_SCORE * spread) / scale;
  return {
    runs,
    reproduced,
    low: reproduced === 0 ? 0 : middle - halfWidth,
    high: reproduced === runs ? 1 : middle + halfWidth,
  };
}

export const withShortWait = (rate: Rate): Rate => ({ ...rate, hasShortWait: true });

/** Formats a failure rate, such as `5 of 10 runs (95 % interval: 24 % to 76 %)`. */
export function describeRate({ runs, reproduced, low, high, hasShortWait }: Rate): string {
  if (runs === 0) return 'not measured';
  const interval = `${formatPercent(low)} to ${formatPercent(high)}`;
  const wait = hasShortWait ? ' that waited only a few seconds' : '';
  return `${String(reproduced)} of ${String(runs)} runs${wait} (95 % interval: ${interval})`;
}

/**
 * Returns whether a run failed with the expected signature. A null `expectedSignature` matches any
 * failure.
 */
export function isReproduced(
  { signature }: RunCheckResult,
  expectedSignature: string | null,
): boolean {
  return (
    signature !== null &&
    (expectedSignature === null || isSameSignature(signature, expectedSignature))
  );
}

/**
 * Calls `runOnce` up to `runsMax` times, or until `shouldStop` returns true. `runOnce` returns
 * whether the failure reproduced, or null for a run without a verdict, which is excluded from the
 * rate.
 */
export async function measureRate(
  runOnce: () => Promise<boolean | null>,
  runsMax: number,
  shouldStop: () => boolean,
): Promise<Rate> {
  let runs = 0;
  let reproduced = 0;
  for (let attempt = 0; attempt < runsMax && !shouldStop(); attempt++) {
    const didReproduce = await runOnce();
    if (didReproduce === null) continue;
    runs++;
    if (didReproduce) reproduced++;
  }
  return failureRate(reproduced, runs);
}
