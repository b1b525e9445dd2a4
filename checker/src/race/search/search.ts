/**
 * Chooses the runs of a test and hands each to its host. The scheduled runs form a sequence that only
 * the test and the seed determine. Time can end that sequence, but never chooses its next run.
 */

import type { Schedule } from '../engine/pending-event.ts';
import type { Plan } from '../engine/plan.ts';
import { createLockstepSchedule } from '../engine/schedules.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { CheckedRun } from '../oracle/check-run.ts';
import type { AttemptConditions, Runner } from '../runner.ts';
import { BlindCases } from './blind-cases.ts';
import { Budget } from './budget.ts';
import { ConcurrentSearch } from './concurrent.ts';
import type { PlanProgress } from './coverage.ts';
import { NO_PROGRESS } from './coverage.ts';
import { Arguments } from './directed/arguments.ts';
import { DirectedSearch } from './directed/search.ts';
import { searchExhaustively } from './exhaustive-search.ts';
import type { CaseGenerator } from './generate.ts';
import { Migrations } from './migrations.ts';
import { searchStartup } from './startup.ts';
import { JobSamples } from './unfinished-jobs.ts';

/** A search that lacks evidence exceeds its limits until it has made this many blind runs. */
const RUNS_FOR_EVIDENCE = 30;
const DEFAULT_CLIENTS = 3;

export interface SearchHost {
  readonly conditions: AttemptConditions;
  /** Returns whether wrong data from these methods fails a run, even if no call reads it. */
  failsOnData(methods: readonly string[]): boolean;
  /** Receives each checked run. The search continues after a failure, unless this method throws. */
  record(attempt: CheckedRun, runNumber: number): Promise<void>;
  /** Returns the time that counts toward the default time limit. */
  elapsedMs(): number;
  /** Returns whether a pass would be inconclusive. The answer steers the search, so it must not depend on time. */
  needsEvidence(): boolean;
  /** Returns whether the search should end, regardless of its remaining budget. */
  isOver(): boolean;
}

export interface SearchProgress {
  /** The runs that count toward `runsMax`. */
  readonly runs: number;
  readonly runsMax: number;
  readonly counts: Readonly<Budget['counts']>;
  /** Whether there were enough runs for a pass. */
  readonly hasMinimum: boolean;
  /** Whether an exhaustive search has covered all its cases. */
  readonly complete: boolean;
  readonly plan: PlanProgress;
}

export class Search {
  readonly #test: AnyRaceOptions;
  readonly #runner: Runner;
  readonly #cases: CaseGenerator;
  readonly #host: SearchHost;
  readonly #budget: Budget;
  readonly #concurrent: ConcurrentSearch;
  readonly #jobSamples = new JobSamples();
  readonly #migrations = new Migrations();
  #hasStartup = false;
  #strategy: { readonly progress: PlanProgress; readonly complete?: boolean } | undefined;

  constructor(test: AnyRaceOptions, runner: Runner, cases: CaseGenerator, host: SearchHost) {
    this.#test = test;
    this.#runner = runner;
    this.#cases = cases;
    this.#host = host;
    this.#budget = new Budget(test, () => host.elapsedMs());
    this.#concurrent = new ConcurrentSearch(test, runner, this.#budget);
  }

  get progress(): SearchProgress {
    const { total, runsMax, counts, hasMinimum } = this.#budget;
    const { progress = NO_PROGRESS, complete = false } = this.#strategy ?? {};
    return { runs: total, runsMax, counts, hasMinimum, complete, plan: progress };
  }

  async run(): Promise<void> {
    const test = this.#test;
    const runner = this.#runner;
    const host = this.#host;
    if (test.exhaustive) {
      this.#strategy = await searchExhaustively(test, runner, this.#cases, {
        record: (attempt) => this.#record(attempt),
        isOver: () => host.isOver(),
      });
      if (this.#strategy.progress.hasWork) return;
    } else if (test.runs !== 0) await this.#searchByConflicts();
    // These runs depend on real timing, so they come last, where they cannot affect a scheduled run.
    for await (const attempt of this.#concurrent.findFailures(() => host.isOver())) {
      const { scheduled, concurrent } = this.#budget.counts;
      await host.record(attempt, scheduled + concurrent);
    }
    if (!host.isOver())
      await this.#jobSamples.examine(runner, (run) => host.record(run, this.#budget.total));
  }

  async #searchByConflicts(): Promise<void> {
    const { thorough = false } = this.#test;
    const { services, limits, evidence, methods } = this.#runner;
    const budget = this.#budget;
    const host = this.#host;
    const clock = services?.clock;
    const search = (this.#strategy = await this.#createDirectedSearch());
    const hasWork = (): boolean => budget.hasScheduledRuns || (thorough && search.hasWork);
    const hasWaitedLong = (): boolean =>
      clock !== undefined && (clock.hasGivenUp || (!thorough && clock.waitedMs > clock.waitMsMax));
    const unexercised = new Set(methods);
    for (let step = 0; !hasWaitedLong(); step++) {
      if (host.isOver()) return;
      for (const method of unexercised)
        if (evidence.evidence.completedByType[method] !== 0) unexercised.delete(method);
      const [method] = unexercised;
      const needsEvidence =
        (method !== undefined || budget.counts.blind < RUNS_FOR_EVIDENCE) && host.needsEvidence();
      if (!needsEvidence && !(hasWork() && budget.hasScheduledTime)) break;
      // Evidence is sought early on every machine, because a slow one cannot end without it.
      const seeksEvidence = needsEvidence && (!hasWork() || budget.isPastOpening);
      if (seeksEvidence && method !== undefined) {
        unexercised.delete(method);
        await search.exercise(method);
      } else if (budget.isBlindRunDue || (seeksEvidence && (!hasWork() || step % 3 > 0)))
        await search.step('blind');
      else await search.step();
      const migration = this.#migrations.take();
      if (migration && budget.hasScheduledRuns && !host.isOver())
        await this.#run(migration, createLockstepSchedule);
    }
    if (hasWork()) limits.reached.add(hasWaitedLong() ? 'waiting' : 'time');
    // The calls of `setup` wait for the startup.
    if (!this.#hasStartup || this.#runner.setup.length > 0) return;
    await searchStartup(this.#runner, search, {
      clients: this.#test.clients ?? DEFAULT_CLIENTS,
      allowsRun: (count) => budget.allowsStartupRun(count) && !host.isOver() && !hasWaitedLong(),
      record: (attempt) => host.record(attempt, budget.counts.scheduled),
    });
  }

  async #createDirectedSearch(): Promise<DirectedSearch> {
    const runner = this.#runner;
    const cases = this.#cases;
    const { counts, defaults } = this.#budget;
    const { clients = DEFAULT_CLIENTS, model } = this.#test;
    const blindCases = new BlindCases(this.#test, runner, cases, { ...defaults, clients });
    return new DirectedSearch({
      runner,
      cases,
      args: new Arguments(await cases.sampleArguments('calls', runner.seed)),
      finalArgs: new Arguments(await cases.sampleArguments('then', runner.seed)),
      clients,
      preemptions: defaults.preemptions,
      hasInvariant: this.#test.invariant !== undefined,
      needsReaders: (methods) =>
        (runner.sequentialModel !== null || model !== undefined) &&
        !this.#host.failsOnData(methods),
      run: (plan, create) => this.#run(plan, create && (() => runner.limitIdling(create()))),
      record: (failure) => this.#host.record(failure, counts.scheduled),
      onLearningRun: () => void counts.learning++,
      runBlind: async () => {
        const count = counts.blind++;
        const plan = await blindCases.next(count);
        await this.#run(plan, () => runner.randomSchedule(runner.seed + count, count % 3 === 2));
        return plan;
      },
    });
  }

  async #run(plan: Plan, createSchedule?: () => Schedule): Promise<CheckedRun> {
    const attempt = await this.#runner.attemptFully(plan, createSchedule, this.#host.conditions);
    await this.#record(attempt);
    this.#runner.sequentialModel?.clearCache('too many');
    return attempt;
  }

  async #record(attempt: CheckedRun): Promise<void> {
    await this.#host.record(attempt, ++this.#budget.counts.scheduled);
    const { services } = this.#runner;
    this.#hasStartup ||= services !== null && attempt.run.hasStartup;
    if (services === null || (attempt.fault !== null && attempt.fault.kind !== 'data')) return;
    if (services.deployment !== null) this.#jobSamples.add(attempt.run);
    this.#concurrent.add(attempt.run);
    this.#migrations.add(attempt.run);
  }
}
