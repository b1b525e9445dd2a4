/** Repeats cases with real concurrency, to find races that no schedule reaches, such as those inside one statement. */

import type { Plan } from '../engine/plan.ts';
import { clientsOf, isSetup, withMode } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { CheckedRun } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';
import type { Budget } from './budget.ts';

/** The runs use real timers until they have waited this long. */
const REAL_TIME_MS = 500;

export class ConcurrentSearch {
  readonly #test: AnyRaceOptions;
  readonly #runner: Runner;
  readonly #budget: Budget;
  readonly #cases = new Map<Plan['calls'], { readonly plan: Plan; readonly skippedMs: number }>();

  constructor(test: AnyRaceOptions, runner: Runner, budget: Budget) {
    this.#test = test;
    this.#runner = runner;
    this.#budget = budget;
  }

  /** Adds the case of a run that has passed under a schedule. */
  add({ plan: { calls, last }, skippedMs }: Run): void {
    const hasRivals = clientsOf(calls.filter((call) => !isSetup(call))).length > 1;
    if (!hasRivals && this.#test.clients !== 1 && !this.#test.exhaustive) return;
    this.#cases.set(calls, { plan: withMode({ calls, last, order: [] }, 'concurrent'), skippedMs });
  }

  async *findFailures(isOver: () => boolean): AsyncIterable<CheckedRun> {
    const runner = this.#runner;
    const budget = this.#budget;
    const { size } = this.#cases;
    if (runner.services === null) return;
    const { clock } = runner.services;
    const hasWaitedLong = runner.watchWaiting();
    let realTimeMs = REAL_TIME_MS;
    while (this.#cases.size > 0)
      for (const { plan, skippedMs } of this.#cases.values()) {
        if (!budget.allowsConcurrentRun(size)) {
          if (budget.lacksConcurrentRuns) runner.limits.reached.add('concurrency');
          return;
        }
        if (clock.hasGivenUp || hasWaitedLong() || isOver()) return;
        const { waitedMs } = clock;
        const isRealTime = skippedMs > 0 && skippedMs <= realTimeMs;
        const attempt = await runner.attemptFully(plan, undefined, { isRealTime });
        realTimeMs -= clock.waitedMs - waitedMs;
        budget.counts.concurrent++;
        if (attempt.fault === null && runner.judge.ambiguitiesOf(attempt.run).size === 0) continue;
        // A failure that needs real time would not recur without it.
        if (attempt.fault !== null && clock.waitedMs > waitedMs && !runner.isRealTime) {
          runner.useRealTime();
          if ((await runner.recheck(attempt.run, 0)) === null) continue;
        }
        yield attempt;
      }
  }
}
