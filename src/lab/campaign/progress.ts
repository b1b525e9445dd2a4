// Builds the progress reports of a running campaign.

import type { Verdict } from '../run/check-run.ts';
import type { Tally } from './statistics/tally.ts';
import { cachedDiscovery, ratePerSecond } from './statistics/tally.ts';

/** A progress report of a running campaign. Times are in seconds since its start. */
export interface Progress {
  readonly phase: 'starting' | 'running' | 'shrinking' | 'confirming' | 'repeating' | 'stopping';
  readonly cases: number;
  readonly casesMax: number | null;
  readonly seconds: number;
  readonly secondsMax: number | null;
  readonly casesPerSecond: number;
  readonly virtualSeconds: number;
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly findings: number;
  /** The number of distinct coverage points reached so far. */
  readonly marks: number;
  /** The number of distinct abstract cluster states reached so far. */
  readonly states: number;
  /**
   * The estimated probability that the next case reaches a new abstract state. Null if no states
   * were observed.
   */
  readonly chanceOfNew: number | null;
  /** Advice on making the campaign faster. Only one report has it. Default: none. */
  readonly hint?: string;
  /** Describes a run that has been waiting for more than five seconds, and when that wait ends. Default: none. */
  readonly waiting?: string;
}

export function progressOf(
  { casesMax, secondsMax }: Pick<Progress, 'casesMax' | 'secondsMax'>,
  tally: Tally,
  phase: Progress['phase'],
): Progress {
  const { cases, virtualMs, verdicts, coverage } = tally.sum;
  const states = cachedDiscovery(tally);
  return {
    phase,
    cases,
    casesMax: casesMax && casesMax + tally.extraCases,
    seconds: (performance.now() - tally.startedAt) / 1000,
    secondsMax: secondsMax === null ? null : secondsMax + tally.extraSeconds,
    casesPerSecond: ratePerSecond(tally),
    virtualSeconds: virtualMs / 1000,
    verdicts,
    findings: tally.findings.size,
    marks: Object.keys(coverage.marks).length,
    states: states.seen,
    chanceOfNew: states.seen === 0 ? null : states.chance,
  };
}

/**
 * Estimates the seconds until the time limit or the case limit is reached. Returns null if no
 * estimate is available.
 */
export function secondsLeft(progress: Progress): number | null {
  const { cases, casesMax, seconds, secondsMax, casesPerSecond } = progress;
  const byTime = secondsMax === null ? null : Math.max(0, secondsMax - seconds);
  const byCases =
    casesMax === null || casesPerSecond === 0 ? null : (casesMax - cases) / casesPerSecond;
  if (byTime === null || byCases === null) return byTime ?? byCases;
  return Math.min(byTime, byCases);
}

/**
 * Returns the used fraction of the limit that is nearest, or null without a limit. A campaign is
 * `finishing` once it has reached a limit, because its last cases and findings may still take minutes.
 */
export function fractionDone(progress: Progress): number | 'finishing' | null {
  const { phase, cases, casesMax, seconds, secondsMax } = progress;
  if (casesMax === null && secondsMax === null) return null;
  const byCases = casesMax === null ? 0 : cases / casesMax;
  const byTime = secondsMax === null || phase === 'starting' ? 0 : seconds / secondsMax;
  const fraction = Math.max(byCases, byTime);
  return fraction < 1 ? fraction : 'finishing';
}
