/** Counts the runs of a search, and divides its runs and its time between its phases. */

import { performance } from 'node:perf_hooks';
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

/** The parts of `minRuns` that the time limit cannot take away. Learning may use the rest. */
const RESERVED = { scheduled: 10, blind: 2, concurrent: 4 } as const;

/**
 * A late search makes blind runs if directed ones cost `blind` times as much. A smaller ratio may be
 * chance. Above `small`, it also shrinks their cases, to regain the time of the first directed runs.
 */
const LATE_COST_RATIO = { blind: 1.25, small: 2 } as const;

/** The first directed run may open connections and compile code, so its cost alone says little. */
const DIRECTED_SAMPLES = 2;

const medianOf = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? 0;

const concurrentRunsOf = (runs: number): number =>
  Math.max(CONCURRENT.runs, Math.floor(runs * CONCURRENT.share));

export class Budget {
  readonly defaults: (typeof BUDGETS)[keyof typeof BUDGETS];
  /** The blind runs are among the scheduled ones. */
  readonly counts = { learning: 0, scheduled: 0, blind: 0, concurrent: 0 };
  /** The duration of each of the first scheduled runs, including its check. */
  readonly #costsMs: Record<'blind' | 'directed', number[]> = { blind: [], directed: [] };
  readonly #test: AnyRaceOptions;
  readonly #hasServices: boolean;
  #startMs = 0;

  constructor(test: AnyRaceOptions) {
    this.#test = test;
    this.#hasServices = test.services !== undefined;
    this.defaults = BUDGETS[this.#hasServices ? 'services' : 'simulated'];
  }

  start(): void {
    this.#startMs = performance.now();
  }

  get #hasTimeLimit(): boolean {
    return this.#test.runs === undefined && !this.#test.exhaustive;
  }

  get #runsMax(): number {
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
    return this.#hasTimeLimit && performance.now() - this.#startMs > this.defaults.ms * share;
  }

  /** Real concurrency cannot make up for too few scheduled runs. */
  get hasMinimum(): boolean {
    const [{ scheduled }, { minRuns }] = [this.counts, this.defaults];
    if (!this.#countsAll) return scheduled >= minRuns;
    return scheduled >= RESERVED.scheduled && this.#earlyRuns >= minRuns - RESERVED.concurrent;
  }

  get #earlyRunsMax(): number {
    const all = this.#runsMax;
    return this.#hasServices
      ? Math.max(Math.min(all, CONCURRENT.runs), all - concurrentRunsOf(all))
      : all;
  }

  /** Makes one step of the search, and records its cost. */
  async measure(step: () => Promise<void>): Promise<void> {
    if (!this.#countsAll) return step();
    const [{ scheduled, blind }, startMs] = [this.counts, performance.now()];
    await step();
    if (this.counts.scheduled === scheduled || scheduled >= this.defaults.minRuns) return;
    const kind = this.counts.blind > blind ? 'blind' : 'directed';
    this.#costsMs[kind].push(performance.now() - startMs);
  }

  /** Whether the rest of `minRuns` would exceed the time limit after another directed run. */
  get isLate(): boolean {
    const { blind, directed } = this.#costsMs;
    if (directed.length < DIRECTED_SAMPLES) return false;
    // The wait for workers to recover from a crash makes a run slow, but no less useful.
    if (this.#test.crashes === true) return false;
    const runMs = medianOf(blind.length < RESERVED.blind ? directed : blind);
    const runsLeft = Math.max(RESERVED.concurrent, this.defaults.minRuns - this.#earlyRuns);
    return this.#hasUsed(1 - (medianOf(directed) + (runsLeft - 1) * runMs) / this.defaults.ms);
  }

  #isLateAndExceeds(ratio: number): boolean {
    const { blind, directed } = this.#costsMs;
    return (
      blind.length >= RESERVED.blind && this.isLate && medianOf(directed) > ratio * medianOf(blind)
    );
  }

  /** Whether only small cases still fit, as when random calls return early and planned ones need a long setup. */
  get needsSmallCases(): boolean {
    return this.#isLateAndExceeds(LATE_COST_RATIO.small);
  }

  /** The directed search starts its random cases late, so a short search would have none. */
  get isBlindRunDue(): boolean {
    const { scheduled, blind } = this.counts;
    if (blind >= RESERVED.blind) return this.#isLateAndExceeds(LATE_COST_RATIO.blind);
    const isEnding = this.#countsAll && this.#hasUsed(1 - CONCURRENT.share);
    return isEnding || this.isLate || scheduled >= this.#earlyRunsMax - RESERVED.blind;
  }

  get hasScheduledRuns(): boolean {
    return this.#earlyRuns < this.#earlyRunsMax;
  }

  get hasScheduledTime(): boolean {
    const share = this.#hasServices ? 1 - CONCURRENT.share : 1;
    if (this.#countsAll && this.counts.blind < RESERVED.blind) return true;
    return this.counts.scheduled === 0 || !this.hasMinimum || !this.#hasUsed(share);
  }

  allowsConcurrentRun(caseCount: number): boolean {
    const { concurrent } = this.counts;
    const max = Math.max(concurrentRunsOf(this.#runsMax), this.#test.thorough ? caseCount : 0);
    return concurrent < RESERVED.concurrent || (concurrent < max && !this.#hasUsed(1));
  }

  get lacksConcurrentRuns(): boolean {
    return this.counts.concurrent < CONCURRENT.runs;
  }

  /** The number of runs in the result. */
  get total(): number {
    const { scheduled, concurrent } = this.counts;
    const counted = this.hasMinimum ? Math.min(this.#runsMax, this.#earlyRuns + concurrent) : 0;
    return Math.max(scheduled, counted);
  }

  /** Describes the runs that had no concurrent schedule. */
  get remarks(): string[] {
    const { learning, concurrent } = this.counts;
    return [
      ...(this.#countsAll && learning > 0 ? [`${learning} sequential runs for learning`] : []),
      ...(concurrent > 0 ? [`${concurrent} runs with real concurrency`] : []),
    ];
  }
}
