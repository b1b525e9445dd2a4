/**
 * Searches for race conditions in an asynchronous object by running generated calls under many
 * schedules. The first failing run is shrunk and thrown as an error.
 */

import { performance } from 'node:perf_hooks';
import { describeEvidence } from '../index.ts';
import { BlindCases } from './search/blind-cases.ts';
import { Budget } from './search/budget.ts';
import {
  decidesOnData,
  describeClockGap,
  serviceGaps,
  serviceLimits,
  dataRemarks,
} from './outcome/conclusion.ts';
import type { PlanProgress } from './search/coverage.ts';
import { Arguments } from './search/directed/arguments.ts';
import { DirectedSearch } from './search/directed/search.ts';
import { InconclusiveError } from './outcome/evidence.ts';
import { searchExhaustively } from './search/exhaustive-search.ts';
import { FailureReporter } from './outcome/failure-reporter.ts';
import { CaseGenerator } from './search/generate.ts';
import { runExclusively } from './engine/install.ts';
import { describeLimits } from './engine/limits.ts';
import { ignoredOptions, isThorough, resolveAliases } from './options.ts';
import type { AnyRaceOptions } from './options.ts';
import type { Schedule } from './engine/pending-event.ts';
import type { Plan } from './engine/plan.ts';
import { clientsOf, isSetup, withMode } from './engine/plan.ts';
import { assertSupportedRuntime } from './engine/platform.ts';
import { loadPlan, replayPlan } from './outcome/replay.ts';
import { Runner } from './runner.ts';
import { loadReplayString, testName } from './outcome/saved-failures.ts';
import type { FailedRun, CheckedRun } from './outcome/shrink.ts';
import type { Slow } from './engine/slow.ts';
import type { RaceOptions, RaceResult } from './types.ts';
import { JobSamples } from './search/unfinished-jobs.ts';
import { validateRaceOptions } from './validate.ts';

/**
 * A search that has reached its limit continues up to this many blind runs while its result would be
 * inconclusive.
 */
const RUNS_FOR_EVIDENCE = 30;
const DEFAULT_CLIENTS = 3;
/**
 * The number of alternative schedules to try for a saved failure that passes under its recorded
 * schedule.
 */
const SAVED_FAILURE_SCHEDULES = 200;
/** The time limit for those schedules if the run does real I/O. */
const SAVED_FAILURE_MS = 1_000;
/** The runs with real concurrency use real timers until they have waited this long. */
const CONCURRENT_REAL_TIME_MS = 500;

/**
 * Tests an asynchronous object for race conditions by calling it from concurrent clients under many
 * schedules.
 *
 * Resolves if every run is linearizable, which means that the results are consistent with the calls
 * taking effect one at a time. Rejects with a RaceError that shows a shrunk counterexample if a run
 * is not linearizable, hangs or has an uncaught error. Rejects with an InconclusiveError if the
 * runs could not have detected a failure.
 *
 * @example
 * ```ts
 * test('the cache is linearizable', () =>
 *   race({
 *     object: (slow) => new CachedStore(slow(new Database())),
 *     calls: { get: [fc.string()], put: [fc.string(), fc.string()] },
 *   }));
 * ```
 */
export function race<C extends object, const I = unknown>(
  test: RaceOptions<C, I, Slow & { readonly slow: Slow; readonly instance: number }>,
): Promise<RaceResult> {
  const name = test.name ?? testName();
  return runExclusively(async () => {
    assertSupportedRuntime();
    const options = resolveAliases(test);
    validateRaceOptions(options);
    for (const warning of ignoredOptions(options, name)) console.warn(`race: ${warning}`);
    return new Search(options, name).run();
  });
}

class Search {
  readonly #test: AnyRaceOptions;
  readonly #name: string | null;
  readonly #runner: Runner;
  readonly #reporter: FailureReporter;
  readonly #cases: CaseGenerator;
  readonly #budget: Budget;
  readonly #blindCases: BlindCases;
  readonly #jobSamples = new JobSamples();
  /** With services: the cases that have passed, with the time that each skipped. */
  readonly #passed = new Map<Plan['calls'], { readonly plan: Plan; readonly skippedMs: number }>();
  /** A difference in the data, which counts only if the results turn out to reveal nothing. */
  #dataFailure: { readonly failure: FailedRun; readonly runNumber: number } | null = null;
  #variedCount = 0;

  constructor(options: AnyRaceOptions, name: string | null) {
    this.#budget = new Budget(options);
    const thorough = isThorough(options) && !options.exhaustive;
    // Setting `runs` removes every time limit.
    const test = Object.assign(
      options,
      { thorough },
      thorough && { runs: options.runs ?? this.#budget.defaults.runs },
    );
    this.#test = test;
    this.#name = name;
    this.#runner = new Runner(test);
    this.#cases = new CaseGenerator(test.calls, test.then ?? {}, this.#runner.setup);
    this.#blindCases = new BlindCases(test, this.#runner, this.#cases, this.#budget);
    this.#reporter = new FailureReporter(test, name, this.#runner, this.#cases);
  }

  async run(): Promise<RaceResult> {
    const { services } = this.#runner;
    try {
      await services?.open();
      await this.#runner.checkInitialState();
      return await this.#search();
    } catch (error) {
      throw await this.#reporter.explain(error);
    } finally {
      await services?.close();
    }
  }

  async #search(): Promise<RaceResult> {
    const { replay, exhaustive = false } = this.#test;
    if (replay !== undefined) {
      const plan = loadPlan(this.#runner, 'replay', replay);
      // The reporter returns if real time refutes the failure, or if the failure does not recur.
      while (this.#runner.evidence.unrepeatedFailure === null) {
        const { run, fault } = await replayPlan(this.#runner, this.#test, plan, false);
        if (fault === null) {
          this.#runner.evidence.addRun(run);
          break;
        }
        await this.#reporter.reportReplay({ run, fault });
      }
      return this.#conclude({ runs: 1, complete: false });
    }
    await this.#recheckSavedFailure();
    this.#runner.limitDelays();
    this.#budget.start();
    const { progress, ...result } =
      exhaustive === false
        ? await this.#searchByConflicts()
        : await searchExhaustively(this.#test, this.#runner, this.#cases, this.#record.bind(this));
    await this.#reportDataFailure();
    this.#budget.counts.scheduled = result.runs;
    await this.#searchConcurrently();
    await this.#jobSamples.examine(this.#runner, (run) => this.#record(run, this.#budget.total));
    await this.#reportDataFailure();
    return this.#conclude({ ...result, runs: this.#budget.total }, progress);
  }

  /**
   * Prints the summary of a search without failures, or throws if it is inconclusive. A replay
   * covers only one case, so a single completed call is enough evidence.
   */
  async #conclude(result: RaceResult, progress?: PlanProgress): Promise<RaceResult> {
    const isReplay = progress === undefined;
    await this.#runner.services?.finishRun();
    const { evidence } = this.#runner.evidence;
    const gaps = isReplay && evidence.completed > 0 ? [] : this.#gaps();
    const { services, dataCheck } = this.#runner;
    const { minRuns } = this.#budget.defaults;
    const isShort = !isReplay && !this.#test.exhaustive && !this.#budget.hasMinimum;
    if (
      services?.clock.hasGivenUp ||
      (services && isShort && this.#runner.limits.reached.has('waiting'))
    )
      gaps.splice(0, Infinity, describeClockGap(services.clock.waitMsMax));
    else if (isShort)
      gaps.push(
        `${result.runs} runs are too few to find a race. Set \`runs\` to at least ${minRuns}.`,
      );
    if (gaps.length > 0 && this.#test.allowInconclusive !== true)
      throw new InconclusiveError([...gaps, ...(services?.limits ?? [])], evidence);
    const warning = isReplay
      ? null
      : this.#runner.evidence.weakEvidenceWarning(
          this.#test.inMemory === true,
          dataCheck?.hasCompared === true,
        );
    if (warning !== null) console.warn(warning);
    const name = this.#name === null ? '' : ` "${this.#name}"`;
    const verdict = gaps.length === 0 ? 'passed' : 'inconclusive (allowed)';
    const runs = `${result.runs} ${result.runs === 1 ? 'run' : 'runs'}`;
    const paths = this.#runner.generatedValues?.learnedPaths ?? [];
    const generated = paths.length === 0 ? '' : `; generated values in ${paths.join(', ')}`;
    const limits = [
      ...describeLimits(this.#runner.limits.reached),
      ...serviceLimits(this.#test, this.#runner),
    ];
    const remarks = [
      ...this.#budget.remarks,
      ...dataRemarks(this.#test, this.#runner),
      ...(services?.clock.isRealTime ? ['timers ran in real time'] : []),
      ...limits,
    ];
    const reached = remarks.map((remark) => `; ${remark.replace(/\.$/, '')}`).join('');
    const { coverage, text } =
      (progress && this.#runner.coverage.summarize(Object.keys(this.#test.calls), progress)) ?? {};
    process.stderr.write(
      `race${name}: ${verdict}, ${runs}, ${describeEvidence(evidence)}${generated}${reached}\n${text === undefined ? '' : `  coverage: ${text}\n`}`,
    );
    return Object.defineProperties(result, {
      evidence: { value: evidence },
      limits: { value: limits },
      coverage: { value: coverage },
    });
  }

  #gaps(): string[] {
    return [...this.#runner.evidence.gaps(), ...serviceGaps(this.#test, this.#runner)];
  }

  /** Finds the races that no schedule reaches, such as those inside one statement. */
  async #searchConcurrently(): Promise<void> {
    const { services, evidence, limits } = this.#runner;
    const { counts } = this.#budget;
    const cases = [...this.#passed.values()];
    if (services === null || counts.scheduled === 0 || cases.length === 0) return;
    // The small cases are the latest ones.
    if (this.#budget.needsSmallCases) cases.reverse();
    const { clock } = services;
    const hasWaitedLong = this.#runner.watchWaiting();
    let realTimeMs = CONCURRENT_REAL_TIME_MS;
    for (;;)
      for (const { plan, skippedMs } of cases) {
        if (!this.#budget.allowsConcurrentRun(cases.length)) {
          if (this.#budget.lacksConcurrentRuns) limits.reached.add('concurrency');
          return;
        }
        if (clock.hasGivenUp || hasWaitedLong() || evidence.unrepeatedFailure !== null) return;
        const { waitedMs } = clock;
        clock.isNextRunRealTime = skippedMs > 0 && skippedMs <= realTimeMs;
        const attempt = await this.#runner.attemptFully(withMode(plan, 'concurrent'));
        realTimeMs -= clock.waitedMs - waitedMs;
        const runNumber = counts.scheduled + ++counts.concurrent;
        if (attempt.fault === null) continue;
        // A failure that needs real time would not recur without it.
        if (clock.waitedMs > waitedMs && !clock.isRealTime) {
          this.#runner.useRealTime();
          if ((await this.#runner.recheck(attempt.run, 0)) === null) continue;
        }
        await this.#record(attempt, runNumber);
      }
  }

  async #searchByConflicts(): Promise<RaceResult & { readonly progress?: PlanProgress }> {
    const { runs, thorough = false } = this.#test;
    const { services, limits, evidence } = this.#runner;
    const budget = this.#budget;
    const { counts, defaults } = budget;
    if (runs === 0) return { runs, complete: false };
    // Results get `minRuns` to vary before a difference in the data counts, however slow the machine is.
    const hasTime = (): boolean =>
      budget.hasScheduledTime ||
      (this.#dataFailure !== null && counts.scheduled < defaults.minRuns);
    const clock = services?.clock;
    const hasWaitedLong = (): boolean =>
      clock !== undefined && (clock.hasGivenUp || (!thorough && clock.waitedMs > clock.waitMsMax));
    const search = await this.#createDirectedSearch();
    const hasWork = (): boolean => budget.hasScheduledRuns || (thorough && search.hasWork);
    while (hasWork() && hasTime() && !hasWaitedLong())
      await budget.measure(() => (budget.isBlindRunDue ? this.#runBlind() : search.step()));
    const needsEvidence = (): boolean =>
      this.#test.allowInconclusive !== true && !hasWaitedLong() && this.#gaps().length > 0;
    for (const method of this.#runner.methods)
      if (evidence.evidence.completedByType[method] === 0 && needsEvidence())
        await search.exercise(method);
    while (counts.blind < RUNS_FOR_EVIDENCE && needsEvidence()) await this.#runBlind();
    if (hasWork() && (hasWaitedLong() || !thorough))
      limits.reached.add(hasWaitedLong() ? 'waiting' : 'time');
    if (limits.reached.has('time') && counts.scheduled < defaults.recommendedRuns)
      evidence.recordTimeLimit(counts.scheduled);
    return { runs: counts.scheduled, complete: false, progress: search.progress };
  }

  async #createDirectedSearch(): Promise<DirectedSearch> {
    const [runner, cases] = [this.#runner, this.#cases];
    return new DirectedSearch({
      runner,
      cases,
      args: new Arguments(await cases.sampleArguments('calls', runner.seed)),
      finalArgs: new Arguments(await cases.sampleArguments('then', runner.seed)),
      clients: this.#test.clients ?? DEFAULT_CLIENTS,
      preemptions: this.#budget.defaults.preemptions,
      needsReaders: (methods) =>
        (runner.sequentialModel !== null || this.#test.model !== undefined) &&
        !(
          runner.comparesData &&
          runner.dataCheck?.hasCompared &&
          methods.every((method) => runner.silentWriters.includes(method))
        ),
      run: (plan, create) => this.#run(plan, create && (() => runner.limitIdling(create()))),
      record: (failure) => this.#record(failure, this.#budget.counts.scheduled),
      onLearningRun: () => void this.#budget.counts.learning++,
      runBlind: () => this.#runBlind(),
    });
  }

  /** Returns whether the run has passed under its schedule. */
  async #run(plan: Plan, createSchedule?: () => Schedule): Promise<boolean> {
    const attempt = await this.#runner.attemptFully(plan, createSchedule);
    await this.#record(attempt, ++this.#budget.counts.scheduled);
    this.#runner.sequentialModel?.clearCache('too many');
    const { run, fault } = attempt;
    return (fault === null || fault.kind === 'data') && !this.#runner.evidence.isUndecided(run);
  }

  /** Runs random calls under a random schedule. */
  async #runBlind(): Promise<void> {
    const runner = this.#runner;
    const count = this.#budget.counts.blind++;
    const plan = await this.#blindCases.next(count, this.#test.clients ?? DEFAULT_CLIENTS);
    await this.#run(plan, () => runner.randomSchedule(runner.seed + count, count % 3 === 2));
  }

  /** Reports a failed run, or counts a passed one as evidence. */
  async #record(attempt: CheckedRun, runNumber: number | null): Promise<void> {
    const { run, fault } = attempt;
    const runner = this.#runner;
    const isTentative = fault?.kind === 'data' && this.#test.compareData !== true;
    if (fault !== null && run.hasLagged && (await runner.repeat(run.plan, fault.kind)) === null)
      return void runner.limits.reached.add('lag');
    if (isTentative && runNumber !== null)
      this.#dataFailure = { failure: { run, fault }, runNumber };
    else if (fault !== null) return this.#reporter.report({ run, fault }, runNumber);
    const { varied } = runner.observations;
    runner.addPassedRun(run);
    if (runner.services === null || runNumber === null) return;
    if (runner.services.deployment !== null) this.#jobSamples.add(run);
    const { calls, last } = run.plan;
    if (
      this.#test.clients === 1 ||
      this.#test.exhaustive ||
      clientsOf(calls.filter((call) => !isSetup(call))).length > 1
    )
      this.#passed.set(calls, { plan: { calls, last, order: [] }, skippedMs: run.skippedMs });
    // A method whose results have begun to vary may account for the difference.
    if (
      this.#dataFailure !== null &&
      varied.size > this.#variedCount &&
      (await runner.check(this.#dataFailure.failure.run)) === null
    )
      this.#dataFailure = null;
    this.#variedCount = varied.size;
    runner.comparesData = this.#needsData && this.#dataFailure === null;
    // If some results vary, the others get the rest of the search to do so too.
    if (runNumber >= this.#budget.defaults.minRuns && varied.size === 0)
      await this.#reportDataFailure();
  }

  get #needsData(): boolean {
    return decidesOnData(this.#test)
      ? !this.#runner.observations.hasVaried || this.#runner.silentWriters.length > 0
      : this.#test.compareData === true;
  }

  async #reportDataFailure(): Promise<void> {
    const found = this.#dataFailure;
    this.#dataFailure = null;
    if (found === null || !this.#needsData) return;
    this.#runner.comparesData = true;
    await this.#reporter.report(found.failure, found.runNumber);
  }

  /**
   * Replays the test's saved failure, if there is one. The calls also run under other schedules,
   * because the code may have changed.
   */
  async #recheckSavedFailure(): Promise<void> {
    const file = this.#reporter.file;
    const replay = file === null ? null : loadReplayString(file);
    if (replay === null) return;
    const plan = loadPlan(this.#runner, String(file), replay);
    const replayed = await replayPlan(this.#runner, this.#test, plan, true);
    await this.#record(replayed, null);
    this.#runner.limitDelays();
    const deadlineMs = replayed.run.isReal ? performance.now() + SAVED_FAILURE_MS : Infinity;
    for (let seed = 0; seed < SAVED_FAILURE_SCHEDULES; seed++) {
      if (performance.now() > deadlineMs)
        return void this.#runner.limits.reached.add('saved failure');
      const createSchedule = (): Schedule => this.#runner.randomSchedule(seed, seed % 3 === 2);
      await this.#record(await this.#runner.attemptFully(plan, createSchedule), null);
    }
  }
}
