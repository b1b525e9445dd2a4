/**
 * Confirms and shrinks one failure.
 *
 * Without services, a failure only has to recur under its schedule. With services, it may instead come
 * from another writer, a slow machine, a value that rarely varies, skipped time or an unfinished job.
 * The examiner rules these out in that order, each by repeating the run under other conditions. A
 * failure that it can neither confirm nor refute makes the test inconclusive.
 */

import { isDeepStrictEqual } from 'node:util';
import { operationsOf } from '../../index.ts';
import type { Conditions } from '../engine/conditions.ts';
import type { Provenance } from '../engine/provenance.ts';
import { mayShareTick } from '../engine/provenance.ts';
import { RealWorkError, detectRealIo } from '../engine/real-io.ts';
import { RETURN_DATA_HINT, hasIdentity, isLazy } from '../engine/results.ts';
import type { Run } from '../engine/run.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { FailedRun } from '../oracle/check-run.ts';
import { isMismatch } from '../oracle/check-run.ts';
import type { Assessment } from '../oracle/judge.ts';
import { ANY_WRONG_VALUE } from '../oracle/wrong-results.ts';
import type { Runner } from '../runner.ts';
import { REAL_REPEATS, SAMPLES } from '../runner.ts';
import type { CaseGenerator } from '../search/generate.ts';
import { findUnfinishedJobs, mayHaveEndedEarly } from '../search/unfinished-jobs.ts';
import { copyPlaces } from '../services/message-text.ts';
import type { Services } from '../services/services.ts';
import { groupByDamage } from './decide.ts';
import type { Caveat, Finding } from './finding.ts';
import { findInterrupted } from './finding.ts';
import { isCausedByOtherWriter } from './other-writers.ts';
import { isExplained } from './rare-values.ts';
import type { ShrinkContext } from './shrink.ts';
import { shrink } from './shrink.ts';
import { RANKS, callsOf, isSymptom, newDamage } from './signature.ts';
import { usesOneClock } from './skipped-time.ts';
import type { Unchecked } from './unchecked.ts';

/** Runs with real I/O can take seconds each, so shrinking them has a time limit. */
const SHRINK_MS = { min: 1_000, max: 3_000, withRuns: 10_000 } as const;
/** Replaces that limit where scheduled runs follow, because they depend on the shrunk failure. */
const SHRINK_STEPS = 2_500;
/** Unless `runs` is set, shrinking tries to end this long after the start, before a test times out. */
export const TEST_MS = 4_000;

/** Once a test has failed, a further finding cannot cause a false alarm, and is sampled less. */
export const LATER_SAMPLES = 4;

/** The attempts that a smaller case gets to fail with real concurrency. */
const CONCURRENT_SHRINK_TRIES = 10;

/** Returns whether a scheduled run has no more racing calls than any race needs. */
const isPair = ({ run }: FailedRun): boolean =>
  !run.isConcurrent && callsOf(run).methods.length <= 2;

export interface ExaminerListener {
  /** Is called before a step during which the test may time out. */
  onSlowStep(step: 'shrinking' | 'replaying', finding: Finding): void;
}

export class Examiner {
  /** The failures that could be neither confirmed nor refuted, and the errors that ended the search. */
  readonly unresolved: Unchecked[] = [];
  /** Whether a time limit may end the search. */
  readonly isTimed: boolean;
  /** Whether the time limit has stopped the shrinking of a failure. */
  isOutOfTime = false;
  readonly #test: AnyRaceOptions;
  readonly #runner: Runner;
  readonly #cases: CaseGenerator;
  readonly #listener: ExaminerListener;
  readonly #startMs: number;
  /** The caveats of the failure that is being examined. */
  readonly #caveats = new Set<Caveat>();
  /** The runs in which that failure has occurred. */
  #occurrences: Provenance[] = [];
  /** The findings that precede that failure. */
  #known: readonly Finding[] = [];

  constructor(
    test: AnyRaceOptions,
    runner: Runner,
    cases: CaseGenerator,
    listener: ExaminerListener,
    isTimed: boolean,
  ) {
    this.isTimed = isTimed;
    this.#startMs = runner.now();
    this.#test = test;
    this.#runner = runner;
    this.#cases = cases;
    this.#listener = listener;
  }

  /** Whether an earlier finding with services has already decided the verdict. */
  get #hasFailed(): boolean {
    return this.#runner.services !== null && this.#known.length > 0;
  }

  get elapsedMs(): number {
    return this.#runner.now() - this.#startMs;
  }

  /** Returns the shrunk failure, or null if it was refuted or added to `unresolved`. */
  async examine(
    original: FailedRun,
    isSaved: boolean,
    known: readonly Finding[],
  ): Promise<Finding | null> {
    const { services } = this.#runner;
    this.#known = known;
    this.#caveats.clear();
    this.#occurrences = [original.run.provenance];
    if (services === null) {
      if (await this.#isGenerated(original)) return null;
      if (await this.#isReproducible(original)) return this.describe(await this.#shrink(original));
      this.unresolved.push({ code: 'aborted', detail: 'a failure could not be reproduced.' });
      return this.describe(original, 'not-reproducible');
    }
    const variant = await this.#asVariant(original, known);
    if (variant !== null) return variant;
    if (!this.#hasFailed && (await isCausedByOtherWriter(this.#runner, original))) return null;
    const minimal = await this.#confirmAndShrink(services, original);
    const result =
      minimal === null
        ? await this.#blameTiming(services, original)
        : await this.#verify(services, minimal, isSaved);
    if (result !== 'retry') return result;
    // Shrinking may have turned a true failure into one that only skipped time causes.
    const { run, fault } = await this.#runner.attempt(original.run.plan);
    return fault && this.examine({ run, fault }, isSaved, known);
  }

  /** Like `examine`, but does not shrink the failure. */
  async examineReplay(failure: FailedRun): Promise<Finding | null> {
    const { services } = this.#runner;
    if (services === null) return this.describe(failure);
    this.#occurrences = [failure.run.provenance];
    if (await isCausedByOtherWriter(this.#runner, failure)) return null;
    const traced = await this.#trace(failure);
    const result =
      traced === null
        ? await this.#blameTiming(services, failure)
        : await this.#verify(services, traced, true);
    return result === 'retry' ? null : result;
  }

  /** Ranks and explains a failure. A `caveat` says why it could not be examined. */
  async describe({ run, fault }: FailedRun, caveat?: Caveat): Promise<Finding> {
    const runner = this.#runner;
    // Both steps run the application again. An error there must not hide the failure.
    const {
      harm,
      damage,
      differences = [],
    } = await runner.assess({ run, fault }).catch((): Assessment => ANY_WRONG_VALUE);
    // If a failure is not reproducible, its expected results may not be either.
    const diagnosis =
      fault.kind === 'violation'
        ? await runner.judge.diagnose(run, caveat !== 'not-reproducible').catch(() => null)
        : null;
    const caveats = caveat === undefined ? [...this.#caveats] : [caveat];
    return {
      ...callsOf(run),
      harm,
      damage,
      run,
      fault,
      diagnosis,
      differences,
      causes: findInterrupted(run),
      caveats,
      endsSearch: caveat !== undefined,
      runNumber: null,
    };
  }

  /** Another pair of calls with known damage gets no report of its own, so it only has to recur. */
  async #asVariant(failure: FailedRun, known: readonly Finding[]): Promise<Finding | null> {
    if (known.length === 0 || !isPair(failure) || failure.run.skippedMs > 0) return null;
    const traced = await this.#repeat(failure, { tracesSources: true });
    const finding = traced && (await this.describe(traced));
    const groups = finding && groupByDamage([...known, finding]);
    return groups?.some(([first]) => first === finding) === false ? finding : null;
  }

  #leaveUnresolved(reason: Unchecked): null {
    if (!this.unresolved.some(({ code }) => code === reason.code)) this.unresolved.push(reason);
    return null;
  }

  /**
   * Handles a failure that did not recur. If work outside the scheduler's control may explain it, later
   * runs wait for that work.
   */
  async #blameTiming(
    { clock, hasOtherUsers, hasLateWork }: Services,
    failure: FailedRun,
  ): Promise<'retry' | null> {
    if (await isExplained(this.#runner, failure)) return null;
    // A job that is due by a server's clock finishes only in the runs that happen to take long enough.
    const isEarly = !failure.run.isConcurrent && mayHaveEndedEarly(failure);
    if (
      !this.#runner.isRealTime &&
      (hasLateWork || (clock.hasSkipped && (hasOtherUsers || isEarly)))
    ) {
      this.#runner.useRealTime();
      return 'retry';
    }
    if (isEarly && this.#raiseLimits(failure)) return 'retry';
    const finding = { ...(await this.describe(failure, 'not-reproducible')), caveats: [] };
    return this.#leaveUnresolved({ code: 'unrepeated-failure', finding });
  }

  /** Gives later runs more steps than a failure had. Returns false if its limits are already raised. */
  #raiseLimits({ run }: FailedRun): boolean {
    const { limits } = this.#runner;
    const raisable = limits.raisable(run.limitsReached);
    limits.raise(raisable);
    return raisable.length > 0;
  }

  /** Rules out that only skipped time or unfinished jobs cause a failure. */
  async #verify(
    services: Services,
    failure: FailedRun,
    isReplay: boolean,
  ): Promise<Finding | 'retry' | null> {
    const runner = this.#runner;
    const { clock, hasOtherUsers, hasOnlyFiles } = services;
    const finding = await this.describe(failure);
    const withCaveat = (caveat: Caveat): Finding => ({
      ...finding,
      caveats: [...finding.caveats, caveat],
    });
    if (runner.isPremature(failure))
      return this.#leaveUnresolved({ code: 'unfinished-jobs', finding });
    const { skippedMs } = failure.run;
    const needsReplay = clock.hasSkipped && !runner.isRealTime;
    const isLong = skippedMs > TEST_MS && !hasOtherUsers && !clock.hasGivenUp;
    const isVirtual = needsReplay && isLong && usesOneClock(failure, hasOnlyFiles);
    const replays = needsReplay && !isVirtual && skippedMs < clock.waitMsMax;
    const { abandonedWaits } = clock;
    const result = replays
      ? await runner.inRealTime(async () =>
          (await this.#recursInRealTime(finding)) ? this.#ruleOutJobs(services, finding) : 'retry',
        )
      : await this.#ruleOutJobs(services, finding);
    // Skipped time may have caused a false alarm, so the search stops skipping it.
    if (replays && result !== finding) runner.useRealTime();
    if (result !== finding) return result;
    if (isVirtual) return withCaveat('virtual-time');
    const isConfirmed = needsReplay
      ? replays && clock.abandonedWaits === abandonedWaits
      : !clock.hasGivenUp;
    if (isConfirmed) return finding;
    if (isReplay) return withCaveat('too-long');
    return this.#leaveUnresolved({ code: 'unconfirmed-failure', count: clock.waitMsMax, finding });
  }

  async #ruleOutJobs(services: Services, finding: Finding): Promise<Finding | 'retry' | null> {
    const names = await findUnfinishedJobs(this.#runner, finding);
    if (names === null) return this.#blameTiming(services, finding);
    if (names.length === 0) return finding;
    const passesLater =
      this.#raiseLimits(finding) &&
      !finding.run.isConcurrent &&
      (await this.#repeat(finding)) === null;
    return passesLater
      ? 'retry'
      : this.#leaveUnresolved({ code: 'unfinished-jobs', names, finding });
  }

  async #recursInRealTime(finding: Finding): Promise<boolean> {
    const { run } = finding;
    if (run.skippedMs > TEST_MS / 2) this.#listener.onSlowStep('replaying', finding);
    if ((await this.#repeat(finding)) !== null) return true;
    // A failure with real concurrency may only be too rare to recur.
    if (run.isConcurrent && (await this.#runner.recheck(run, 0)) !== null)
      this.#leaveUnresolved({ code: 'unrepeated-failure', finding });
    return false;
  }

  /** Returns null if the failure does not recur, as when a slow machine caused it. */
  async #confirmAndShrink(services: Services, original: FailedRun): Promise<FailedRun | null> {
    const { clock } = services;
    if (clock.isShared && !this.#runner.isRealTime && original.run.skippedMs > TEST_MS) {
      // Each attempt would take this long, so the replay in real time is the only one.
      this.#caveats.add('shrinking').add('samples');
      return original;
    }
    const conditions: Conditions = original.fault.kind === 'stuck' ? { patience: 'short' } : {};
    const confirmed = await this.#repeat(original, conditions);
    if (confirmed === null) return null;
    let isSilent = original.fault.isTentative !== true;
    const announceIfLate = async (): Promise<void> => {
      if (!isSilent || this.elapsedMs <= TEST_MS / 2) return;
      isSilent = false;
      this.#listener.onSlowStep('shrinking', await this.describe(confirmed));
    };
    try {
      await announceIfLate();
      const minimal = await this.#shrink(confirmed, conditions, announceIfLate);
      await announceIfLate();
      return (await this.#trace(minimal)) ?? (await this.#trace(confirmed));
    } catch {
      // A problem with another schedule must not hide a failure that has been confirmed.
      return confirmed;
    }
  }

  /** Repeats a failure with source lines, and with enough patience to be sure of a hang. */
  async #trace(failure: FailedRun): Promise<FailedRun | null> {
    // Tracing changes the timing, on which a failure with real concurrency depends.
    const traced =
      failure.run.isConcurrent && failure.fault.kind !== 'stuck'
        ? failure
        : await this.#repeat(failure, { tracesSources: true, patience: 'long' });
    if (traced === null || !(await this.#persists(traced))) return null;
    if (traced === failure) {
      const { calls, last } = failure.run.plan;
      const { run } = await this.#runner.attemptOnce({ calls, last, order: [] }, undefined, {
        tracesSources: true,
      });
      copyPlaces(run.trace, failure.run.trace);
    }
    return { ...traced, run: { ...traced.run, plan: failure.run.plan } };
  }

  /** Returns whether a failure remains after its expected results have been sampled again. */
  async #persists({ run, fault }: FailedRun): Promise<boolean> {
    if (!isMismatch(fault)) return true;
    const hasWaitedLong = this.#runner.watchWaiting();
    for (let round = 1; round <= (this.#hasFailed ? LATER_SAMPLES : SAMPLES); round++) {
      if ((await this.#runner.recheck(run, round)) === null) return false;
      if (!hasWaitedLong()) continue;
      this.#caveats.add('samples');
      break;
    }
    // A time in whole seconds differs only if it ticks during a run, which enough attempts achieve.
    if (this.#hasFailed || !mayShareTick(this.#occurrences)) return true;
    return (await this.#runner.recheck(run, 'after a tick')) !== null;
  }

  async #repeat({ run, fault }: FailedRun, conditions?: Conditions): Promise<FailedRun | null> {
    const repeated = await this.#runner.repeat(run.plan, fault.kind, conditions);
    if (repeated !== null) this.#occurrences.push(repeated.run.provenance);
    return repeated;
  }

  #startShrinkBudget({ run }: FailedRun): ShrinkContext['isSpent'] {
    if (!this.isTimed && !run.isConcurrent) {
      const hasWaitedLong = this.#runner.watchWaiting(SHRINK_MS.withRuns);
      return (steps) => steps > SHRINK_STEPS || hasWaitedLong();
    }
    const remainingMs =
      this.#test.runs === undefined
        ? Math.min(SHRINK_MS.max, TEST_MS - this.elapsedMs)
        : SHRINK_MS.withRuns;
    const deadlineMs = this.#runner.now() + Math.max(SHRINK_MS.min, remainingMs);
    return () => {
      const isLate = this.#runner.now() > deadlineMs;
      this.isOutOfTime ||= isLate && this.isTimed;
      return isLate;
    };
  }

  async #shrink(
    original: FailedRun,
    conditions?: Conditions,
    onAttempt?: () => Promise<void>,
  ): Promise<FailedRun> {
    const runner = this.#runner;
    const isCertain = !runner.isPremature(original);
    const target = await runner.assess(original);
    const unknown = newDamage(this.#known, target);
    const names = unknown.length > 0 ? unknown : target.damage;
    const isWeaker = async (failure: FailedRun): Promise<boolean> => {
      if (failure.fault.kind !== original.fault.kind) return true;
      if (isCertain && runner.isPremature(failure)) return true;
      const found = await runner.assess(failure);
      if (found.harm !== target.harm) return RANKS[found.harm] >= RANKS[target.harm];
      return !isSymptom(found) && !names.some((name) => found.damage.includes(name));
    };
    const minimal = await shrink(
      {
        async attempt(plan, schedule) {
          await onAttempt?.();
          const hasWaitedLong = runner.watchWaiting();
          for (let tries = original.run.isConcurrent ? CONCURRENT_SHRINK_TRIES : 1; ;) {
            const { run, fault } = await runner.attemptOnce(plan, schedule, conditions);
            if (fault !== null)
              return { run, fault: (await isWeaker({ run, fault })) ? null : fault };
            if (--tries === 0 || hasWaitedLong()) return { run, fault };
          }
        },
        shrinkArguments: (calls, index) => this.#cases.shrinkArguments(calls, index),
        randomSchedule: (seed) => runner.randomSchedule(seed),
        isBrief: this.#hasFailed && isPair(original),
        reusesRuns: runner.services !== null && !original.run.isConcurrent,
        isSpent: this.#startShrinkBudget(original),
        onLimit: () => this.#caveats.add('shrinking'),
      },
      original,
    );
    if (minimal.run.limitsReached.size === 0) return minimal;
    const { fault } = await runner.attempt(minimal.run.plan);
    return fault?.kind === minimal.fault.kind ? minimal : original;
  }

  /** Returns whether a failure recurs under its schedule. Throws if unwrapped I/O or the type of a result causes it. */
  async #isReproducible({ run, fault }: FailedRun): Promise<boolean> {
    const runner = this.#runner;
    const outputsOf = (execution: Run): unknown[] => execution.history.map(({ output }) => output);
    let isSame = false;
    for (let repeat = 0; repeat < (run.isReal ? REAL_REPEATS : 1) && !isSame; repeat++) {
      const rerun = await runner.attemptOnce(run.plan);
      isSame =
        rerun.fault?.kind === fault.kind &&
        (run.hasRealOverlap || isDeepStrictEqual(outputsOf(rerun.run), outputsOf(run)));
    }
    if (isSame && fault.kind !== 'stuck') return true;
    const [work] = await detectRealIo(() => runner.attemptOnce(run.plan));
    if (work !== undefined) throw new RealWorkError(work);
    if (isSame) return true;
    const incomparable = operationsOf(run.history).find(
      (operation) =>
        operation.return !== null && (isLazy(operation.output) || hasIdentity(operation.output)),
    );
    if (incomparable !== undefined && fault.kind === 'violation' && runner.sequentialModel !== null)
      throw new TypeError(
        `race: the results of ${incomparable.input.plannedCall.call[0]} cannot be compared, because they contain a function, symbol, iterator or stream. ${RETURN_DATA_HINT}`,
      );
    return false;
  }

  /**
   * Returns whether generated values explain a failure. Throws if the object is not deterministic
   * enough to be its own model.
   */
  async #isGenerated({ run }: FailedRun): Promise<boolean> {
    if (
      this.#test.reference !== undefined ||
      !(run.hasReadClock || run.hasUsedRandomness || run.hasSetTimer)
    )
      return false;
    this.#runner.sequentialModel?.clearCache('suspicion');
    return (await this.#runner.check(run)) === null;
  }
}
