/**
 * Searches for race conditions in an asynchronous object by running generated calls under many
 * schedules. The first failing run is shrunk and thrown as an error.
 */

import { performance } from 'node:perf_hooks';
import { describeEvidence } from '../index.ts';
import {
  decidesOnData,
  describeClockGap,
  serviceGaps,
  serviceLimits,
  dataRemarks,
} from './conclusion.ts';
import { InconclusiveError } from './evidence.ts';
import { ExhaustiveScheduler } from './exhaustive.ts';
import { FailureReporter } from './failure-reporter.ts';
import type { CaseSize } from './generate.ts';
import { CaseGenerator } from './generate.ts';
import { describeIncompleteSearch } from './hints.ts';
import { runExclusively } from './install.ts';
import { DEFAULT_STEP_LIMITS, describeLimits } from './limits.ts';
import { ignoredOptions, resolveAliases } from './options.ts';
import type { AnyRaceOptions } from './options.ts';
import type { Schedule } from './pending-event.ts';
import type { Plan } from './plan.ts';
import { planCalls, generateRenamedPlans, hasMode, withMode } from './plan.ts';
import { parsePlan } from './replay-string.ts';
import { Runner } from './runner.ts';
import { loadReplayString, testName } from './saved-failures.ts';
import type { FailedRun, CheckedRun } from './shrink.ts';
import type { Slow } from './slow.ts';
import type { RaceOptions, RaceResult } from './types.ts';
import { validatePlanMethods, validateRaceOptions } from './validate.ts';

/**
 * Unless `runs` is set, the search stops after `runs` runs or `ms` milliseconds, because test runners
 * typically time out after 2 to 5 seconds. Fewer than `minRuns` are no pass, and fewer than
 * `recommendedRuns` cause a warning, because short searches miss many bugs.
 */
const BUDGETS = {
  simulated: { runs: 1_000, ms: 1_500, minRuns: 0, recommendedRuns: 250, callsPerClient: 3 },
  services: { runs: 300, ms: 2_500, minRuns: 20, recommendedRuns: 35, callsPerClient: 2 },
} as const;
/**
 * A search that has reached its limit continues up to this many runs while its result would be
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
/** The number of cases generated per batch. */
const CASE_BATCH_SIZE = 50;
/** Every nth case calls only the methods whose results hide their writes, so that all its data counts. */
const SILENT_CASE_INTERVAL = 6;
/** The default run limit for an exhaustive search. */
const DEFAULT_EXHAUSTIVE_RUNS = 100_000;
/** The size of the cases that `exhaustive: true` explores exhaustively. */
const EXHAUSTIVE_CASE_SIZE = { clients: 2, callsPerClient: 2 } as const;
const EXHAUSTIVE_CASE_COUNT = 100;
/**
 * A search with services ends by running its cases again with real concurrency. These runs take
 * `share` of its runs and time. A short search exceeds its budget, because it needs `minRuns` of them
 * and keeps as many scheduled ones. Their timers are real until they have taken `realTimeMs`.
 */
const CONCURRENT = { share: 0.3, minRuns: 30, realTimeMs: 500 } as const;

const concurrentRunsOf = (runs: number): number =>
  Math.max(CONCURRENT.minRuns, Math.floor(runs * CONCURRENT.share));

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
  readonly #budget: (typeof BUDGETS)[keyof typeof BUDGETS];
  /** With services: the cases that have passed, with the time that each skipped. */
  readonly #passed: { readonly plan: Plan; readonly skippedMs: number }[] = [];
  /** A difference in the data, which counts only if the results turn out to reveal nothing. */
  #dataFailure: { readonly failure: FailedRun; readonly runNumber: number } | null = null;
  #concurrentRuns = 0;

  constructor(test: AnyRaceOptions, name: string | null) {
    this.#test = test;
    this.#name = name;
    this.#runner = new Runner(test);
    this.#cases = new CaseGenerator(test.calls, test.then ?? {});
    this.#reporter = new FailureReporter(test, name, this.#runner, this.#cases);
    this.#budget = BUDGETS[this.#runner.services === null ? 'simulated' : 'services'];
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
      const plan = parsePlan(replay);
      validatePlanMethods('replay', plan, this.#runner.methods);
      // The reporter returns if real time refutes the failure, or if the failure does not recur.
      while (this.#runner.evidence.unrepeatedFailure === null) {
        const { run, fault } = await this.#replay(plan, false);
        if (fault === null) {
          this.#runner.evidence.addRun(run);
          break;
        }
        await this.#reporter.reportReplay({ run, fault });
      }
      return this.#conclude({ runs: 1, complete: false }, true);
    }
    await this.#recheckSavedFailure();
    this.#runner.limitDelays();
    const startMs = performance.now();
    const result =
      exhaustive === false
        ? await this.#searchRandomly()
        : await this.#searchExhaustively(exhaustive === true ? null : planCalls(exhaustive));
    await this.#reportDataFailure();
    const { runs = this.#budget.runs } = exhaustive === false ? this.#test : result;
    const hasTimeLimit = exhaustive === false && this.#test.runs === undefined;
    const endMs = hasTimeLimit ? startMs + this.#budget.ms : Infinity;
    await this.#searchConcurrently(result.runs, concurrentRunsOf(runs), endMs);
    await this.#reportDataFailure();
    // Real concurrency cannot make up for too few scheduled runs.
    const counted =
      result.runs < this.#budget.minRuns ? 0 : Math.min(runs, result.runs + this.#concurrentRuns);
    return this.#conclude({ ...result, runs: Math.max(result.runs, counted) }, result.runs === 0);
  }

  /**
   * Prints the summary of a search without failures, or throws if it is inconclusive. A replay
   * covers only one case, so a single completed call is enough evidence.
   */
  async #conclude(result: RaceResult, isReplay: boolean): Promise<RaceResult> {
    await this.#runner.services?.finishRun();
    const { evidence } = this.#runner.evidence;
    const gaps = isReplay && evidence.completed > 0 ? [] : this.#gaps();
    const { services, dataCheck } = this.#runner;
    const { minRuns } = this.#budget;
    const isShort = !isReplay && !this.#test.exhaustive && result.runs < minRuns;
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
      ...(this.#concurrentRuns > 0 ? [`${this.#concurrentRuns} runs with real concurrency`] : []),
      ...dataRemarks(this.#test, this.#runner),
      ...(services?.clock.isRealTime ? ['timers ran in real time'] : []),
      ...limits,
    ];
    const reached = remarks.map((remark) => `; ${remark.replace(/\.$/, '')}`).join('');
    process.stderr.write(
      `race${name}: ${verdict}, ${runs}, ${describeEvidence(evidence)}${generated}${reached}\n`,
    );
    return Object.defineProperties(result, {
      evidence: { value: evidence },
      limits: { value: limits },
    });
  }

  #gaps(): string[] {
    return [...this.#runner.evidence.gaps(), ...serviceGaps(this.#test, this.#runner)];
  }

  /** Finds the races that no schedule reaches, such as those inside one statement. */
  async #searchConcurrently(runs: number, countMax: number, endMs: number): Promise<void> {
    const { services, evidence } = this.#runner;
    const cases = [...this.#passed];
    if (services === null || runs === 0 || cases.length === 0) return;
    const { clock } = services;
    const hasWaitedLong = this.#runner.watchWaiting();
    let realTimeMs: number = CONCURRENT.realTimeMs;
    for (;;)
      for (const { plan, skippedMs } of cases) {
        const count = this.#concurrentRuns;
        if (count >= CONCURRENT.minRuns && (count >= countMax || performance.now() > endMs)) return;
        if (clock.hasGivenUp || hasWaitedLong() || evidence.unrepeatedFailure !== null) return;
        const { waitedMs } = clock;
        clock.isNextRunRealTime = skippedMs > 0 && skippedMs <= realTimeMs;
        const attempt = await this.#attempt(withMode(plan, 'concurrent'));
        realTimeMs -= clock.waitedMs - waitedMs;
        const runNumber = runs + ++this.#concurrentRuns;
        if (attempt.fault === null) continue;
        // A failure that needs real time would not recur without it.
        if (clock.waitedMs > waitedMs && !clock.isRealTime) {
          this.#runner.useRealTime();
          if ((await this.#runner.recheck(attempt.run, 0)) === null) continue;
        }
        await this.#record(attempt, runNumber);
      }
  }

  async #searchRandomly(): Promise<RaceResult> {
    const {
      runs: allRuns = this.#budget.runs,
      clients = DEFAULT_CLIENTS,
      allowInconclusive = false,
    } = this.#test;
    const hasServices = this.#runner.services !== null;
    const runs = hasServices
      ? Math.max(Math.min(allRuns, CONCURRENT.minRuns), allRuns - concurrentRunsOf(allRuns))
      : allRuns;
    const limitMs = this.#budget.ms * (hasServices ? 1 - CONCURRENT.share : 1);
    const size = { clients, callsPerClient: this.#budget.callsPerClient };
    const startMs = performance.now();
    let runCount = 0;
    const isOutOfTime = (): boolean =>
      this.#test.runs === undefined &&
      runCount >= this.#budget.minRuns &&
      performance.now() - startMs > limitMs;
    const needsEvidence = (): boolean =>
      !allowInconclusive && runCount < RUNS_FOR_EVIDENCE && this.#gaps().length > 0;
    const clock = this.#runner.services?.clock;
    if (runs === 0) return { runs, complete: false };
    for (;;) {
      for (const generated of await this.#cases.generate(
        size,
        this.#runner.seed + runCount,
        CASE_BATCH_SIZE,
      )) {
        const plan = (await this.#silentCase(size, runCount)) ?? generated;
        const attempt = await this.#attempt(plan, () =>
          this.#runner.randomSchedule(this.#runner.seed + runCount, runCount % 3 === 2),
        );
        await this.#record(attempt, ++runCount);
        if (clock && runCount < runs && (clock.hasGivenUp || clock.waitedMs > clock.waitMsMax)) {
          this.#runner.limits.reached.add('waiting');
          return { runs: runCount, complete: false };
        }
        if ((runCount < runs && !isOutOfTime()) || needsEvidence()) continue;
        if (runCount < runs) this.#runner.limits.reached.add('time');
        if (runCount < Math.min(runs, this.#budget.recommendedRuns))
          this.#runner.evidence.recordTimeLimit(runCount);
        return { runs: runCount, complete: false };
      }
      this.#runner.sequentialModel?.clearCache('too many');
    }
  }

  async #silentCase(size: CaseSize, runCount: number): Promise<Plan | undefined> {
    const runner = this.#runner;
    const isMixed =
      decidesOnData(this.#test) && runner.observations.hasVaried && runner.silentWriters.length > 0;
    if (!isMixed || runCount % SILENT_CASE_INTERVAL !== 0) return undefined;
    return (await this.#cases.generate(size, runner.seed + runCount, 1, runner.silentWriters))[0];
  }

  async #searchExhaustively(calls: Plan['calls'] | null): Promise<RaceResult> {
    const { runs: runsMax = DEFAULT_EXHAUSTIVE_RUNS, clients = EXHAUSTIVE_CASE_SIZE.clients } =
      this.#test;
    const size = {
      ...EXHAUSTIVE_CASE_SIZE,
      clients: Math.min(clients, EXHAUSTIVE_CASE_SIZE.clients),
    };
    const plans =
      calls === null
        ? await this.#cases.generate(size, this.#runner.seed, EXHAUSTIVE_CASE_COUNT)
        : [{ calls, last: await this.#cases.finalCalls(calls, this.#runner.seed), order: [] }];
    const { knownFacts, limits } = this.#runner;
    let runs = 0;
    for (const plan of plans) {
      for (let scheduler = new ExhaustiveScheduler(), isFirst = true; ;) {
        if (runs >= runsMax) throw new Error(describeIncompleteSearch(runs));
        const [facts, steps] = [knownFacts.size, limits.steps];
        const attempt = await this.#runner.attempt(
          plan,
          this.#runner.limitIdling(scheduler.schedule),
        );
        await this.#record(attempt, ++runs);
        // Only the first run shows how many steps a case needs. Later ones prolong its retry loops.
        limits.adapt(attempt.run.limitsReached, isFirst);
        // A new limit, or a new fact about a dependency, changes the events of the case.
        isFirst = knownFacts.size !== facts || limits.steps !== steps;
        if (!isFirst && scheduler.hasDiverged) limits.reached.add('divergence');
        if (isFirst) scheduler = new ExhaustiveScheduler();
        else if (!scheduler.advance()) break;
      }
    }
    return { runs, complete: [...limits.reached].every((limit) => limit === 'saved failure') };
  }

  /** Runs a plan, and repeats it if it passes at a step limit that can be raised. */
  async #attempt(plan: Plan, createSchedule?: () => Schedule): Promise<CheckedRun> {
    for (;;) {
      const attempt = await this.#runner.attempt(plan, createSchedule?.());
      if (attempt.fault !== null || !this.#runner.limits.adapt(attempt.run.limitsReached, true))
        return attempt;
    }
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
    const variedCount = varied.size;
    runner.addPassedRun(run);
    if (runner.services === null || runNumber === null) return;
    const { calls, last } = run.plan;
    this.#passed.push({ plan: { calls, last, order: [] }, skippedMs: run.skippedMs });
    // A method whose results have begun to vary may account for the difference.
    if (
      this.#dataFailure !== null &&
      varied.size > variedCount &&
      (await runner.check(this.#dataFailure.failure.run)) === null
    )
      this.#dataFailure = null;
    runner.comparesData = this.#needsData && this.#dataFailure === null;
    // If some results vary, the others get the rest of the search to do so too.
    if (runNumber >= this.#budget.minRuns && varied.size === 0) await this.#reportDataFailure();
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
    const plan = parsePlan(replay);
    validatePlanMethods(String(file), plan, this.#runner.methods);
    const replayed = await this.#replay(plan, true);
    await this.#record(replayed, null);
    this.#runner.limitDelays();
    const deadlineMs = replayed.run.isReal ? performance.now() + SAVED_FAILURE_MS : Infinity;
    for (let seed = 0; seed < SAVED_FAILURE_SCHEDULES; seed++) {
      if (performance.now() > deadlineMs)
        return void this.#runner.limits.reached.add('saved failure');
      const createSchedule = (): Schedule => this.#runner.randomSchedule(seed, seed % 3 === 2);
      await this.#record(await this.#attempt(plan, createSchedule), null);
    }
  }

  /**
   * Replays a saved plan. If it passes, tries substituting similar events for the steps that no
   * longer match an event, or for all steps if `variesAll` is true.
   */
  async #replay(plan: Plan, variesAll: boolean): Promise<CheckedRun> {
    if (hasMode(plan, 'data')) this.#runner.comparesData = this.#test.compareData !== false;
    const exact = await this.#attempt(plan);
    if (exact.fault !== null) return { ...exact, run: { ...exact.run, plan } };
    const { setupSteps, trace } = exact.run;
    if (setupSteps > 0 && trace.length > DEFAULT_STEP_LIMITS.schedule) {
      const attempt = await this.#runner.attemptWithOldLimit(plan, setupSteps);
      if (attempt.fault !== null) return attempt;
    }
    const events = exact.run.plan.order;
    const steps = plan.order.filter(
      (step) => variesAll || !events.some(({ name }) => name === step.name),
    );
    const isReal = exact.run.hasRealOverlap || this.#runner.services !== null;
    const repeated = isReal ? await this.#runner.repeat(plan) : null;
    if (repeated !== null) return repeated;
    for (const other of [...generateRenamedPlans(plan, steps, events)].slice(
      0,
      SAVED_FAILURE_SCHEDULES,
    )) {
      const attempt = await this.#runner.attempt(other);
      if (attempt.fault !== null) return attempt;
    }
    return exact;
  }
}
