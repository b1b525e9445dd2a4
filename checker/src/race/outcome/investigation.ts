/** Runs the replays and the search of a test, and gathers the facts from which its outcome is decided. */

import type { Evidence } from '../../internal/index.ts';
import { StalledError } from '../../wire/wait.ts';
import type { Schedule } from '../engine/pending-event.ts';
import type { Plan } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Runner } from '../runner.ts';
import { TimedOutError } from '../engine/timed-out-error.ts';
import { budgetOf } from '../search/budget.ts';
import { CaseGenerator } from '../search/generate.ts';
import type { SearchProgress } from '../search/search.ts';
import { Search } from '../search/search.ts';
import { ResetError } from '../services/resetter.ts';
import { UnrecoverableError } from '../services/unrecoverable-error.ts';
import type { Coverage } from '../types.ts';
import type { Baseline } from './baseline.ts';
import { hasComparedData, listChecked } from './checked.ts';
import type { Facts } from './decide.ts';
import { distinct } from './decide.ts';
import type { ExaminerListener } from './examiner.ts';
import { Examiner, TEST_MS } from './examiner.ts';
import type { Finding } from './finding.ts';
import { findGaps, findUnchecked } from './gaps.ts';
import { loadPlan, replayPlan } from './replay.ts';
import { loadReplayStrings } from './saved-failures.ts';
import { containsCalls } from './signature.ts';
import type { TriageListener } from './triage.ts';
import { Triage } from './triage.ts';
import type { Unchecked } from './unchecked.ts';
import { hasEffect } from './unchecked.ts';

/** A saved failure that passes also runs under this many other schedules, within `realMs` if it does real I/O. */
const SAVED_FAILURE = { schedules: 200, realMs: 1_000 } as const;
/** Without a budget of its own, a test that has failed ends after this many runs with nothing new. */
const QUIET_RUNS = 300;
/** Without `runs`, a search that has outlasted `TEST_MS` gets this long to examine its other failures. */
const OVERTIME_MS = 3_000;

/** Further runs cannot make up for one that had too many orders. */
const mayClose = ({ code }: Unchecked): boolean => code !== 'too-many-orders';

export interface Listener extends ExaminerListener, TriageListener {
  /** Is called after each run of the search. */
  onRun(search: Pick<Search, 'progress'>): void;
}

export interface Observed extends Facts<Finding> {
  readonly newlyAccepted: readonly Finding[];
  readonly evidence: Evidence;
  readonly coverage: Coverage | undefined;
  readonly hasComparedData: boolean;
  /** Null if the test only replayed failures. */
  readonly progress: SearchProgress | null;
}

export class Investigation {
  readonly #test: AnyRaceOptions;
  readonly #runner: Runner;
  readonly #baseline: Baseline;
  readonly #listener: Listener;
  readonly #cases: CaseGenerator;
  readonly #examiner: Examiner;
  readonly #triage: Triage;
  readonly #outdated: Unchecked[] = [];
  #search: Search | null = null;

  constructor(test: AnyRaceOptions, runner: Runner, baseline: Baseline, listener: Listener) {
    this.#test = test;
    this.#runner = runner;
    this.#baseline = baseline;
    this.#listener = listener;
    this.#cases = new CaseGenerator(test.calls, test.then ?? {}, runner.setup);
    const isTimed = test.runs === undefined && !this.#isAccepting;
    this.#examiner = new Examiner(test, runner, this.#cases, listener, isTimed);
    const harms = baseline.acceptedFile === null ? [] : baseline.harmsToAccept;
    this.#triage = new Triage(runner, this.#examiner, harms, listener);
  }

  /** Throws only for a mistake in the test, such as a `reset` that fails. */
  async run(): Promise<Observed> {
    const test = this.#test;
    const runner = this.#runner;
    try {
      await runner.services?.open();
      await runner.checkInitialState();
      await (test.replay === undefined ? this.#findAll() : this.#replay(test.replay));
      if (!this.#triage.hasFinding && !this.#isStopped)
        await (runner.services ?? runner.closer)?.finishRun();
    } catch (error) {
      await this.#abort(error);
    }
    const { findings, newlyAccepted, suspects } = this.#triage;
    const progress = this.#search?.progress ?? null;
    const unchecked = [
      ...this.#examiner.unresolved,
      ...this.#triage.questions,
      ...this.#outdated,
      ...findUnchecked(test, runner, progress),
    ];
    const left = distinct([...suspects.values()]).filter((each) => !this.#triage.isKnown(each));
    if (left.length > 0)
      unchecked.push({
        code: 'unexamined-failures',
        names: left.map(({ methods, damage }) => `${methods.join(' + ')} (${damage.join(', ')})`),
      });
    if (test.exhaustive && progress?.plan.hasWork && !this.#isStopped)
      unchecked.push({ code: 'incomplete-exhaustive', count: progress.runs });
    return {
      findings,
      newlyAccepted,
      recognized: [...runner.accepted.recognized.values()],
      unchecked,
      progress,
      evidence: runner.evidence.evidence,
      coverage: progress
        ? runner.coverage.summarize(Object.keys(test.calls), progress.plan)
        : undefined,
      hasComparedData: hasComparedData(listChecked(test, runner)),
    };
  }

  /** Whether findings will be accepted, so that none may be left out to save time. */
  get #isAccepting(): boolean {
    return this.#baseline.harmsToAccept.length > 0;
  }

  get #isStopped(): boolean {
    return this.#examiner.unresolved.some((each) => hasEffect(each, 'fatal'));
  }

  /** Records an error after which no further run is possible. */
  async #abort(error: unknown): Promise<void> {
    const examiner = this.#examiner;
    const { findings } = this.#triage;
    const { lastHang } = this.#runner;
    const broken = this.#runner.sharedClients?.blame(error);
    if (broken) {
      const fault = { kind: 'stuck', error: broken.message } as const;
      findings.push(await examiner.describe({ run: broken.run, fault }, 'broken-client'));
    } else if (error instanceof TimedOutError) {
      const fault = { kind: 'stuck', error: error.message } as const;
      findings.push(await examiner.describe({ run: error.run, fault }, 'timed-out'));
    } else if (error instanceof UnrecoverableError && lastHang !== null) {
      const finding = await examiner.describe(lastHang, 'unrecoverable');
      if (this.#runner.isPremature(lastHang))
        return void examiner.unresolved.push({ code: 'unfinished-jobs', finding });
      findings.push(finding);
    } else if (!(
      error instanceof UnrecoverableError ||
      error instanceof StalledError ||
      error instanceof ResetError ||
      findings.length > 0
    ))
      throw error;
    examiner.unresolved.push({
      code: 'aborted',
      detail: error instanceof Error ? error.message : String(error),
    });
  }

  async #replay(replay: string): Promise<void> {
    const plan = loadPlan(this.#runner, 'replay', replay);
    // Refuting a failure changes the conditions of the next attempt, such as its use of real time.
    while (this.#examiner.unresolved.length === 0) {
      const { run, fault } = await replayPlan(this.#runner, plan, false);
      if (fault === null) return this.#triage.record({ run, fault }, null);
      const finding = await this.#examiner.examineReplay({ run, fault });
      if (finding !== null) return void this.#triage.findings.push(finding);
    }
  }

  async #findAll(): Promise<void> {
    await this.#recheckBaseline();
    if (this.#test.runs !== 0 || this.#test.exhaustive) await this.#runSearch();
    const examiner = this.#examiner;
    const deadlineMs = examiner.elapsedMs > TEST_MS ? examiner.elapsedMs + OVERTIME_MS : TEST_MS;
    if (!this.#isStopped)
      await this.#triage.examineSuspects(() => examiner.isTimed && examiner.elapsedMs > deadlineMs);
  }

  async #runSearch(): Promise<void> {
    const test = this.#test;
    const runner = this.#runner;
    const triage = this.#triage;
    const { unresolved } = this.#examiner;
    const { minRuns } = budgetOf(test);
    const isAccepting = this.#isAccepting;
    let startMs = runner.now();
    const countFindings = (): number => triage.findings.length + triage.newlyAccepted.length;
    const search: Search = new Search(test, runner, this.#cases, {
      conditions: { isKnownHang: triage.isKnownHang },
      // Without `compareData`, wrong data waits for the results to vary, whereas a reader fails at once.
      failsOnData: (methods) =>
        test.compareData === true &&
        methods.every((method) => runner.silentWriters.includes(method)) &&
        hasComparedData(listChecked(test, runner)),
      record: async (attempt, runNumber) => {
        const count = countFindings();
        await triage.record(attempt, runNumber);
        // If some results vary, the others get the rest of the search to do so too.
        if (!triage.hasFinding && runNumber >= minRuns && !runner.observations.hasVaried)
          await triage.examineSuspects(() => true);
        // A later search will not examine this finding, and must not get further than this one.
        if (isAccepting && count !== countFindings()) startMs = runner.now();
        this.#listener.onRun(search);
      },
      elapsedMs: () => runner.now() - startMs,
      // Results get `minRuns` to vary before a difference in the data counts, however slow the machine is.
      needsEvidence: () =>
        (isAccepting || !triage.hasFinding) &&
        ((triage.suspects.size > 0 && counts.scheduled < minRuns) ||
          (test.allowInconclusive !== true &&
            (unresolved.length > 0 || findGaps(test, runner).some(mayClose)))),
      isOver: () =>
        this.#isStopped ||
        (counts.concurrent > 0 && unresolved.length > 0) ||
        (triage.hasFinding && !isAccepting && this.#hasFoundEnough(search)),
    });
    const { counts } = search.progress;
    this.#search = search;
    await search.run();
  }

  #hasFoundEnough(search: Search): boolean {
    const { runs, exhaustive, invariant } = this.#test;
    const { dataCheck } = this.#runner;
    // Further runs would depend on how far the shrinking got.
    if (this.#examiner.isOutOfTime) return true;
    if (runs === undefined && this.#examiner.elapsedMs > TEST_MS && search.progress.hasMinimum)
      return true;
    const [method = '', other] = Object.keys(this.#test.calls);
    // With one method, a failure of the worst possible harm leaves only other data to damage.
    const harm = invariant ? 'invariant' : dataCheck ? 'data' : 'result';
    const pair = { trigger: 'overlap', methods: [method, method] } as const;
    if (
      other === undefined &&
      this.#triage.findings.some((each) => each.harm === harm && containsCalls(each, pair)) &&
      (dataCheck === null || !search.progress.plan.hasWork)
    )
      return true;
    return (
      (runs === undefined || Boolean(exhaustive)) &&
      this.#triage.quietRuns >= QUIET_RUNS &&
      search.progress.plan.untriedPairs === 0
    );
  }

  /** Replays the saved and the accepted failures. Saved calls that pass also get other schedules, because the code may have changed. */
  async #recheckBaseline(): Promise<void> {
    const runner = this.#runner;
    const { replayedFile } = this.#baseline;
    const replays = replayedFile === null ? [] : loadReplayStrings(replayedFile);
    const saved = replays.flatMap((replay) => this.#planOf(replay) ?? []);
    if (saved.length < replays.length)
      this.#outdated.push({ code: 'outdated-failure', names: [String(replayedFile)] });
    await this.#replayAccepted();
    const passed: Plan[] = [];
    let realMs = Infinity;
    for (const plan of saved) {
      const replayed = await replayPlan(runner, plan, true);
      await this.#triage.record(replayed, null);
      if (replayed.fault === null) passed.push(plan);
      if (replayed.run.isReal) realMs = SAVED_FAILURE.realMs;
    }
    runner.limitDelays();
    const deadlineMs = runner.now() + realMs;
    for (let seed = 0; seed < SAVED_FAILURE.schedules && !this.#isStopped; seed++)
      for (const plan of passed) {
        if (runner.now() > deadlineMs) return void runner.limits.reached.add('saved-failure');
        const createSchedule = (): Schedule => runner.randomSchedule(seed, seed % 3 === 2);
        await this.#triage.record(await runner.attemptFully(plan, createSchedule), null);
      }
  }

  async #replayAccepted(): Promise<void> {
    const runner = this.#runner;
    const runs: Run[] = [];
    for (const [index, { replay, damage }] of this.#baseline.accepted.entries()) {
      const plan = replay ? this.#planOf(replay) : null;
      if (plan === null) continue;
      const replayed = await (damage ? runner.attemptFully(plan) : replayPlan(runner, plan, false));
      const { run } = replayed;
      runs.push(run);
      for (let { fault } = replayed; fault !== null; fault = await runner.check(run))
        if (!runner.accepted.addShown(index, await runner.assess({ run, fault }), run)) break;
    }
    for (const run of runs)
      await this.#triage.record({ run, fault: await runner.check(run) }, null);
  }

  /** Returns null if the test can no longer make the calls. */
  #planOf(replay: string): Plan | null {
    try {
      return loadPlan(this.#runner, 'replay', replay);
    } catch {
      return null;
    }
  }
}
