/** Counts the runs of a search, and divides its runs and its time between its phases. */

import type { AnyRaceOptions } from '../options.ts';

/**
 * Unless `runs` is set, the search stops after `runs` runs or `ms` milliseconds, because test runners
 * typically time out after 2 to 5 seconds. Fewer than `minRuns` are no pass, and fewer than
 * `recommendedRuns` cause a warning, because short searches miss many bugs.
 */
const BUDGETS = {
  simulated: {
    runs: 1_000,
    ms: 1_500,
    minRuns: 0,
    recommendedRuns: 250,
    callsPerClient: 3,
    preemptions: 3,
  },
  services: {
    runs: 300,
    ms: 2_500,
    minRuns: 20,
    recommendedRuns: 35,
    callsPerClient: 2,
    preemptions: 2,
  },
} as const;

/**
 * A search with services ends by running its cases again with real concurrency. These runs take
 * `share` of its runs and time. Without a time limit there are at least `runs` of them, and as
 * many scheduled runs are kept.
 */
const CONCURRENT = { share: 0.3, runs: 30 } as const;

/**
 * The runs that overlap the startup are not counted, so that they take none from the others. Beyond
 * `minRuns`, they add at most `share` to the runs, and take at most `time` of a time limit.
 */
const STARTUP = { share: 0.3, minRuns: 10, time: 0.2 } as const;

/** The parts of `minRuns` that the time limit cannot take away. Learning may use the rest. */
const RESERVED = { scheduled: 10, blind: 2, concurrent: 4 } as const;

export const budgetOf = ({ services }: AnyRaceOptions): (typeof BUDGETS)[keyof typeof BUDGETS] =>
  BUDGETS[services === undefined ? 'simulated' : 'services'];

const concurrentRunsOf = (runs: number): number =>
  Math.max(CONCURRENT.runs, Math.floor(runs * CONCURRENT.share));

export class Budget {
  readonly defaults: ReturnType<typeof budgetOf>;
  /** The blind runs are among the scheduled ones. */
  readonly counts = { learning: 0, scheduled: 0, blind: 0, concurrent: 0 };
  readonly #test: AnyRaceOptions;
  readonly #hasServices: boolean;
  readonly #elapsedMs: () => number;

  constructor(test: AnyRaceOptions, elapsedMs: () => number) {
    this.#test = test;
    this.#hasServices = test.services !== undefined;
    this.#elapsedMs = elapsedMs;
    this.defaults = budgetOf(test);
  }

  get #hasTimeLimit(): boolean {
    return this.#test.runs === undefined && !this.#test.exhaustive;
  }

  get runsMax(): number {
    return this.#test.exhaustive ? this.counts.scheduled : (this.#test.runs ?? this.defaults.runs);
  }

  /** Every run resets the services, so every run counts if the search must fit a test's timeout. */
  get #countsAll(): boolean {
    return this.#hasServices && this.#hasTimeLimit;
  }

  get #earlyRuns(): number {
    return this.counts.scheduled + (this.#countsAll ? this.counts.learning : 0);
  }

  #hasUsed(share: number): boolean {
    return this.#hasTimeLimit && this.#elapsedMs() > this.defaults.ms * share;
  }

  /** Real concurrency cannot make up for too few scheduled runs. */
  get hasMinimum(): boolean {
    const { scheduled } = this.counts;
    const { minRuns } = this.defaults;
    if (!this.#countsAll) return scheduled >= minRuns;
    return scheduled >= RESERVED.scheduled && this.#earlyRuns >= minRuns - RESERVED.concurrent;
  }

  get #earlyRunsMax(): number {
    const all = this.runsMax;
    return this.#hasServices
      ? Math.max(Math.min(all, CONCURRENT.runs), all - concurrentRunsOf(all))
      : all;
  }

  /** Whether the scheduled runs that even the slowest service gets are over. */
  get isPastOpening(): boolean {
    return this.counts.scheduled >= RESERVED.scheduled;
  }

  /** The directed search starts its random cases late, so a short search would have none. */
  get isBlindRunDue(): boolean {
    const { scheduled, blind } = this.counts;
    const opening = Math.min(RESERVED.scheduled, this.#earlyRunsMax);
    return blind < RESERVED.blind && scheduled - blind >= opening - RESERVED.blind;
  }

  get hasScheduledRuns(): boolean {
    return this.#earlyRuns < this.#earlyRunsMax;
  }

  get hasScheduledTime(): boolean {
    const share = this.#hasServices ? 1 - CONCURRENT.share : 1;
    return this.counts.scheduled === 0 || !this.hasMinimum || !this.#hasUsed(share);
  }

  /** `count` is the number of such runs so far. */
  allowsStartupRun(count: number): boolean {
    if (count < STARTUP.minRuns || this.#test.thorough === true) return true;
    const timeShare = 1 - CONCURRENT.share + STARTUP.time;
    return count < this.runsMax * STARTUP.share && !this.#hasUsed(timeShare);
  }

  allowsConcurrentRun(caseCount: number): boolean {
    const { concurrent } = this.counts;
    const max = Math.max(concurrentRunsOf(this.runsMax), this.#test.thorough ? caseCount : 0);
    return concurrent < RESERVED.concurrent || (concurrent < max && !this.#hasUsed(1));
  }

  get lacksConcurrentRuns(): boolean {
    return this.counts.concurrent < CONCURRENT.runs;
  }

  /** The number of runs in the result. */
  get total(): number {
    const { scheduled, concurrent } = this.counts;
    const counted = this.hasMinimum ? Math.min(this.runsMax, this.#earlyRuns + concurrent) : 0;
    return Math.max(scheduled, counted);
  }
}
