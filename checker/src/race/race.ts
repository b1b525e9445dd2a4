/**
 * Searches for race conditions in an asynchronous object by running generated calls under many
 * schedules. The first failing run is shrunk and thrown as an error.
 */

import { performance } from 'node:perf_hooks';
import { describeEvidence } from '../index.ts';
import { budgetOf } from './search/budget.ts';
import { describeClockGap, serviceGaps, serviceLimits, dataRemarks } from './outcome/conclusion.ts';
import { describeServiceLimit } from './report/service-limits.ts';
import { describeIncompleteSearch } from './report/hints.ts';
import type { SearchProgress } from './search/search.ts';
import { Search } from './search/search.ts';
import { InconclusiveError } from './outcome/evidence.ts';
import { FailureReporter } from './outcome/failure-reporter.ts';
import { CaseGenerator } from './search/generate.ts';
import { runExclusively } from './engine/install.ts';
import { describeLimits } from './engine/limits.ts';
import { ignoredOptions, isThorough, resolveAliases } from './options.ts';
import type { AnyRaceOptions } from './options.ts';
import type { Schedule } from './engine/pending-event.ts';
import { assertSupportedRuntime } from './engine/platform.ts';
import { loadPlan, replayPlan } from './outcome/replay.ts';
import { Runner } from './runner.ts';
import { loadReplayString, testName } from './outcome/saved-failures.ts';
import type { FailedRun, CheckedRun } from './oracle/check-run.ts';
import type { Slow } from './engine/slow.ts';
import type { RaceOptions, RaceResult } from './types.ts';
import { validateRaceOptions } from './validate.ts';

/**
 * The number of alternative schedules to try for a saved failure that passes under its recorded
 * schedule.
 */
const SAVED_FAILURE_SCHEDULES = 200;
/** The time limit for those schedules if the run does real I/O. */
const SAVED_FAILURE_MS = 1_000;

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
    return new Race(options, name).run();
  });
}

class Race {
  readonly #test: AnyRaceOptions;
  readonly #name: string | null;
  readonly #runner: Runner;
  readonly #reporter: FailureReporter;
  readonly #cases: CaseGenerator;
  readonly #budget: ReturnType<typeof budgetOf>;
  /** A difference in the data, which counts only if the results turn out to reveal nothing. */
  #dataFailure: { readonly failure: FailedRun; readonly runNumber: number } | null = null;
  #variedCount = 0;

  constructor(options: AnyRaceOptions, name: string | null) {
    this.#budget = budgetOf(options);
    const thorough = isThorough(options) && !options.exhaustive;
    // Setting `runs` removes every time limit.
    const test = Object.assign(
      options,
      { thorough },
      thorough && { runs: options.runs ?? this.#budget.runs },
    );
    this.#test = test;
    this.#name = name;
    this.#runner = new Runner(test);
    this.#cases = new CaseGenerator(test.calls, test.then ?? {}, this.#runner.setup);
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
        const { run, fault } = await replayPlan(this.#runner, plan, false);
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
    const startMs = performance.now();
    const { evidence, limits } = this.#runner;
    const search: Search = new Search(this.#test, this.#runner, this.#cases, {
      record: (attempt, runNumber) => this.#record(attempt, runNumber),
      elapsedMs: () => performance.now() - startMs,
      // Results get `minRuns` to vary before a difference in the data counts, however slow the machine is.
      needsEvidence: () =>
        (this.#dataFailure !== null && counts.scheduled < this.#budget.minRuns) ||
        (this.#test.allowInconclusive !== true && this.#gaps().length > 0),
      isOver: () => counts.concurrent > 0 && evidence.unrepeatedFailure !== null,
    });
    const { counts } = search.progress;
    await search.run();
    await this.#reportDataFailure();
    const { runs, complete, plan } = search.progress;
    if (exhaustive && plan.hasWork) throw new Error(describeIncompleteSearch(runs));
    if (limits.reached.has('time') && counts.scheduled < this.#budget.recommendedRuns)
      evidence.recordTimeLimit(counts.scheduled);
    return this.#conclude({ runs, complete }, this.#test.runs === 0 ? undefined : search.progress);
  }

  /**
   * Prints the summary of a search without failures, or throws if it is inconclusive. A replay
   * covers only one case, so a single completed call is enough evidence.
   */
  async #conclude(result: RaceResult, progress?: SearchProgress): Promise<RaceResult> {
    const isReplay = progress === undefined;
    await this.#runner.services?.finishRun();
    const { evidence } = this.#runner.evidence;
    const gaps = isReplay && evidence.completed > 0 ? [] : this.#gaps();
    const { services, dataCheck } = this.#runner;
    const { minRuns } = this.#budget;
    const isShort = !isReplay && !this.#test.exhaustive && !progress.hasMinimum;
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
      throw new InconclusiveError(
        [...gaps, ...(services?.unchecked.map(describeServiceLimit) ?? [])],
        evidence,
      );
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
    const paths =
      this.#runner.judge.unchecked.find(({ code }) => code === 'generated-values')?.names ?? [];
    const generated = paths.length === 0 ? '' : `; generated values in ${paths.join(', ')}`;
    const limits = [
      ...describeLimits(this.#runner.limits.reached),
      ...serviceLimits(this.#test, this.#runner),
    ];
    const { learning = 0, concurrent = 0 } = progress?.counts ?? {};
    const remarks = [
      ...(services && this.#test.runs === undefined && learning > 0
        ? [`${learning} sequential runs for learning`]
        : []),
      ...(concurrent > 0 ? [`${concurrent} runs with real concurrency`] : []),
      ...dataRemarks(this.#test, this.#runner),
      ...(services?.clock.isRealTime ? ['timers ran in real time'] : []),
      ...limits,
    ];
    const reached = remarks.map((remark) => `; ${remark.replace(/\.$/, '')}`).join('');
    const { coverage, text } =
      (progress && this.#runner.coverage.summarize(Object.keys(this.#test.calls), progress.plan)) ??
      {};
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

  /** Reports a failed run, or counts a passed one as evidence. */
  async #record(attempt: CheckedRun, runNumber: number | null): Promise<void> {
    const { run, fault } = attempt;
    const runner = this.#runner;
    const isTentative = fault?.kind === 'data' && this.#test.compareData !== true;
    if (fault !== null && run.hasLagged && (await runner.repeat(run.plan, fault.kind)) === null)
      return void runner.limits.reached.add('lag');
    if (isTentative && runNumber !== null)
      this.#dataFailure ??= { failure: { run, fault }, runNumber };
    else if (fault !== null) return this.#reporter.report({ run, fault }, runNumber);
    const { varied } = runner.observations;
    runner.addPassedRun(run);
    if (runner.services === null || runNumber === null) return;
    // A method whose results have begun to vary may account for the difference.
    if (
      this.#dataFailure !== null &&
      varied.size > this.#variedCount &&
      (await runner.check(this.#dataFailure.failure.run)) === null
    )
      this.#dataFailure = null;
    this.#variedCount = varied.size;
    // If some results vary, the others get the rest of the search to do so too.
    if (runNumber >= this.#budget.minRuns && varied.size === 0) await this.#reportDataFailure();
  }

  async #reportDataFailure(): Promise<void> {
    const found = this.#dataFailure;
    this.#dataFailure = null;
    if (found === null || !this.#runner.comparesData) return;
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
    const replayed = await replayPlan(this.#runner, plan, true);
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
