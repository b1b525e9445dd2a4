// The documented bounds on when a key with a TTL expires, as clients can observe it.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Settings } from '../../protocol/settings.ts';
import { clockSkewMsOf, expiryGraceMs } from '../../protocol/settings.ts';
import type { ExpiryWindow } from './operations.ts';

/** The facts about a run that the bounds depend on. */
export interface RunClocks {
  readonly cluster: Pick<NonNullable<Scenario['cluster']>, 'clocksPerMille' | 'clockOffsetsMs'>;
  readonly settings: Settings;
  /** The number of times that a replica became leader, or an upper bound. */
  readonly terms: number;
  /** The time from the start of the cluster to the start of its last term, or an upper bound. */
  readonly lastTermMs: number;
  /** The error of the history's timestamps and of the clocks' readings. */
  readonly toleranceMs: number;
}

/** Returns the window for a write with a TTL that took effect between `fromMs` and `toMs`. */
export function expiryWindow(
  { cluster, settings, terms, lastTermMs, toleranceMs }: RunClocks,
  ttlMs: number,
  fromMs: number,
  toMs: number,
): ExpiryWindow {
  const rates = [0, ...(cluster.clocksPerMille ?? [])].map((drift) => 1 + drift / 1000);
  const slowest = Math.min(...rates);
  const fastest = Math.max(...rates);
  const offsetMs = Math.max(0, ...(cluster.clockOffsetsMs ?? []));
  const skewMaxMs = clockSkewMsOf(settings);
  const lateMs = expiryGraceMs(settings);
  // Even if clocks are wrong, log time advances at the rate of the leader's clock. A new leader
  // moves it by at most the tolerated skew.
  let earliestMs = fromMs + (ttlMs - (terms - 1) * skewMaxMs) / fastest;
  let latestMs =
    Math.max(toMs, lastTermMs) + (ttlMs + lateMs + (terms > 1 ? skewMaxMs : 0)) / slowest;
  // If no leader can have had a reason to distrust its clock, log time is the time on those clocks.
  if (offsetMs + fastest * lastTermMs < skewMaxMs) {
    earliestMs = Math.max(earliestMs, (fromMs * slowest + ttlMs - offsetMs) / fastest);
    latestMs = Math.min(latestMs, (toMs * fastest + ttlMs + lateMs + offsetMs) / slowest);
  }
  return { earliestMs: earliestMs - toleranceMs, latestMs: latestMs + toleranceMs };
}
