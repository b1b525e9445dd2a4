/** Confirms, shrinks, saves and throws a failure. */

import { isDeepStrictEqual } from 'node:util';
import { operationsOf } from '../../index.ts';
import type { SequenceDiagram } from '../../page/race-file.ts';
import { buildDiagram } from '../report/diagram.ts';
import { InconclusiveError } from './evidence.ts';
import { RaceError, createRaceError, formatHeadline } from '../report/failure.ts';
import { summarize } from '../report/failure-summary.ts';
import type { CaseGenerator } from '../search/generate.ts';
import {
  NOT_REPRODUCIBLE_HINT,
  REAL_TIMING_HINT,
  TIMEOUT_HINT,
  UNRECOVERABLE_HINT,
  describeLongWait,
  describeUnfinishedJobs,
  replayHints,
  serviceHints,
} from '../report/hints.ts';
import { describeLimits } from '../engine/limits.ts';
import type { AnyRaceOptions } from '../options.ts';
import { withMode } from '../engine/plan.ts';
import { realNow } from '../engine/real-calls.ts';
import { RealWorkError, detectRealIo } from '../engine/real-io.ts';
import { serializePlan } from '../engine/replay-string.ts';
import { RETURN_DATA_HINT, hasIdentity, isLazy } from '../engine/results.ts';
import type { Run } from '../engine/run.ts';
import type { Runner } from '../runner.ts';
import { REAL_REPEATS, SAMPLES, TimedOutError } from '../runner.ts';
import { failureFilePath, saveFailure } from './saved-failures.ts';
import { copyPlaces } from '../services/message-text.ts';
import type { Services } from '../services/services.ts';
import { UnrecoverableError } from '../services/unrecoverable-error.ts';
import { StalledError } from '../../wire/wait.ts';
import type { FailedRun } from '../oracle/check-run.ts';
import { shrink } from './shrink.ts';
import { findUnfinishedJobs } from '../search/unfinished-jobs.ts';
import { SETUP_OWNER } from '../engine/world.ts';

/** Runs with real I/O can take seconds each, so shrinking them has a time limit. */
const SHRINK_MS = { min: 1_000, max: 3_000, withRuns: 10_000 } as const;
/** Unless `runs` is set, shrinking tries to end this long after the start, before a test times out. */
const TEST_MS = 4_000;

/** The attempts that a smaller case gets to fail with real concurrency. */
const CONCURRENT_SHRINK_TRIES = 10;

/**
 * Returns whether the skipped time of a failure also passed for its services. That holds for a Redis
 * key that expired in virtual time, and for the object's own intervals over files whose times nobody read.
 */
function usesOneClock(
  { run: { trace, hasExpiredKey }, fault }: FailedRun,
  hasOnlyFiles: boolean,
): boolean {
  if (!hasOnlyFiles) return hasExpiredKey;
  return (
    fault.kind !== 'invariant' &&
    trace.every(({ turn: { kind, label, owner } }) =>
      kind === 'timer' ? owner === SETUP_OWNER : !label.endsWith('stat?'),
    )
  );
}

export class FailureReporter {
  /** The file in which a failure is saved, or null. */
  readonly file: string | null;
  readonly #test: AnyRaceOptions;
  readonly #name: string | null;
  readonly #runner: Runner;
  readonly #cases: CaseGenerator;
  readonly #startMs = realNow();

  constructor(test: AnyRaceOptions, name: string | null, runner: Runner, cases: CaseGenerator) {
    const { keep = 'race-failures' } = test;
    this.file = keep === false || name === null ? null : failureFilePath(keep, name);
    this.#test = test;
    this.#name = name;
    this.#runner = runner;
    this.#cases = cases;
  }

  /** Throws an error that shows the shrunk failure. It returns only if a run with services does not repeat. */
  async report(original: FailedRun, runNumber: number | null): Promise<void> {
    const { services, judge, seed } = this.#runner;
    const notes = runNumber === null ? [] : [`Found in run ${runNumber} of seed ${seed}.`];
    if (services === null) {
      await this.#assertDeterministicModel(original);
      await this.#assertReproducible(original);
      const minimal = await this.#shrink(original);
      throw this.#createError(minimal, await formatHeadline(judge, minimal), notes, this.file);
    }
    const minimal = await this.#confirmAndShrink(services, original);
    if (minimal !== null)
      await this.#throwIfReal(services, minimal, notes, runNumber === null, this.file);
    else if (!(await this.#blameTiming(services, original))) return;
    // Shrinking may have turned a true failure into one that only skipped time causes.
    const { run, fault } = await this.#runner.attempt(original.run.plan);
    if (fault !== null) await this.report({ run, fault }, runNumber);
  }

  /** Like `report`, but neither shrinks nor saves the failure. */
  async reportReplay(failure: FailedRun): Promise<void> {
    const { services, judge } = this.#runner;
    if (services === null)
      throw this.#createError(failure, await formatHeadline(judge, failure), []);
    const traced = await this.#trace(services, failure);
    if (traced !== null) await this.#throwIfReal(services, traced, [], true, null);
    else await this.#blameTiming(services, failure);
  }

  /**
   * Handles a failure that did not recur. Returns true if work outside the scheduler's control explains
   * it, in which case later runs wait for that work.
   */
  async #blameTiming(
    { clock, hasOtherUsers, hasLateWork }: Services,
    failure: FailedRun,
  ): Promise<boolean> {
    const { judge, evidence } = this.#runner;
    if (!clock.isRealTime && (hasLateWork || (clock.hasSkipped && hasOtherUsers))) {
      this.#runner.useRealTime();
      return true;
    }
    if (await this.#runner.isExplained(failure)) return false;
    const headline = await formatHeadline(judge, failure, false);
    evidence.unrepeatedFailure ??= [headline, ...replayHints(failure.run)].join('\n');
    return false;
  }

  /** Throws a failure, unless it disappears in real time. All later runs then stay in real time. */
  async #throwIfReal(
    { clock, hasOtherUsers, hasOnlyFiles }: Services,
    failure: FailedRun,
    notes: readonly string[],
    isReplay: boolean,
    file: string | null,
  ): Promise<void> {
    const { judge, evidence } = this.#runner;
    // Explaining a violation runs the service again, which may have become unavailable.
    const headline = await formatHeadline(judge, failure).catch(
      () => 'not linearizable: no valid sequential order of these calls produces these results.',
    );
    const { message } = this.#createError(failure, headline, notes);
    if (this.#runner.isPremature(failure)) throw this.#withoutVerdict(message);
    const { skippedMs } = failure.run;
    const needsReplay = clock.hasSkipped && !clock.isRealTime;
    const isLong = skippedMs > TEST_MS && !hasOtherUsers && !clock.hasGivenUp;
    if (needsReplay && isLong && usesOneClock(failure, hasOnlyFiles)) {
      const note = `This failure skipped ${skippedMs} ms, which were not replayed in real time.`;
      if (await this.#passesLater(failure, message)) return;
      throw this.#createError(failure, headline, [note, ...notes], file);
    }
    if (needsReplay) clock.hasGivenUp = skippedMs >= clock.waitMsMax;
    if (needsReplay && !clock.hasGivenUp) {
      if (skippedMs > TEST_MS / 2)
        console.warn(
          `race: replaying ${skippedMs} ms in real time to confirm this failure: ${message}`,
        );
      this.#runner.useRealTime();
      if ((await this.#repeat(failure)) === null) {
        // A failure with real concurrency may only be too rare to recur.
        if (failure.run.isConcurrent && (await this.#runner.recheck(failure.run, 0)) !== null)
          evidence.unrepeatedFailure ??= headline;
        return;
      }
    }
    if (await this.#passesLater(failure, message)) return;
    if (!clock.hasGivenUp) throw this.#createError(failure, headline, notes, file);
    const reason = `skipped time, and was not confirmed in real time, because ${describeLongWait(clock.waitMsMax)}`;
    if (isReplay) throw this.#createError(failure, headline, [`This failure ${reason}`], file);
    throw new InconclusiveError([`this failure ${reason}\n\n${message}`], evidence.evidence, false);
  }

  /** If unfinished jobs may explain a failure, gives the workers more steps, and throws unless it then passes. */
  async #passesLater(failure: FailedRun, message: string): Promise<boolean> {
    const runner = this.#runner;
    const places = await findUnfinishedJobs(runner, failure);
    if (places.length === 0) return false;
    const limits = runner.limits.raisable(failure.run.limitsReached);
    runner.limits.raise(limits);
    if (limits.length > 0 && !failure.run.isConcurrent && (await this.#repeat(failure)) === null)
      return true;
    throw this.#withoutVerdict(message, places);
  }

  #withoutVerdict(failure: string, places: readonly string[] = []): InconclusiveError {
    const { evidence } = this.#runner.evidence;
    return new InconclusiveError(
      [`${describeUnfinishedJobs(places)}\n\n${failure}`],
      evidence,
      false,
    );
  }

  /** Converts an error that ended the search into the one that the user sees. */
  async explain(error: unknown): Promise<unknown> {
    const { services, lastHang, judge, evidence } = this.#runner;
    if (error instanceof TimedOutError)
      return this.#createError(error, error.message, [TIMEOUT_HINT]);
    if (error instanceof UnrecoverableError && lastHang !== null) {
      const headline = await formatHeadline(judge, lastHang);
      if (this.#runner.isPremature(lastHang))
        return this.#withoutVerdict(this.#createError(lastHang, headline, []).message);
      return this.#createError(lastHang, headline, [UNRECOVERABLE_HINT], this.file);
    }
    if (error instanceof UnrecoverableError || error instanceof StalledError)
      return new InconclusiveError([error.message], evidence.evidence, false);
    if (services === null || error instanceof RaceError) return error;
    // The errors of drivers and of `reset` may quote a URL.
    for (const key of ['message', 'stack', 'input']) {
      const text: unknown = Reflect.get(Object(error), key);
      if (typeof text === 'string') Reflect.set(Object(error), key, services.redact(text));
    }
    return error;
  }

  #createError(
    { run, fault }: { readonly run: Run; readonly fault?: FailedRun['fault'] },
    summary: string,
    remarks: readonly string[],
    file: string | null = null,
  ): RaceError {
    const { services, seed } = this.#runner;
    const redact = services?.redact ?? String;
    const parts = services && summarize(run, summary);
    const clean = ({ clients, rows }: SequenceDiagram): SequenceDiagram => ({
      clients,
      rows: rows.map((row) => ({ ...row, text: redact(row.text) })),
    });
    const scene = clean(parts?.full ?? buildDiagram(run));
    const isFolded =
      parts !== null && parts.short !== parts.full && this.#test.replay === undefined;
    const diagram = isFolded ? clean(parts.short) : scene;
    const cause = parts?.cause ? redact(parts.cause) : null;
    const calls = JSON.stringify(
      serializePlan({ calls: run.plan.calls, last: run.plan.last, order: [] }),
    );
    const plan = fault?.kind === 'data' ? withMode(run.plan, 'data') : run.plan;
    const replay = redact(calls) === calls ? serializePlan(plan) : null;
    const notes = [...(services === null ? [] : serviceHints(summary, run)), ...remarks];
    if (isFolded) notes.push(`${notes.pop() ?? ''} A replay shows the folded requests.`.trim());
    const limits = [...run.limitsReached].filter((limit) => limit !== 'schedule');
    for (const limit of ['shrinking', 'samples'] as const)
      if (this.#runner.limits.reached.has(limit)) limits.push(limit);
    if (limits.length > 0) notes.push(`Limits reached: ${describeLimits(limits).join('; ')}.`);
    const report = { headline: redact(summary), cause, diagram, replay, seed, notes, file: null };
    const unsaved = createRaceError(report);
    if (file === null || replay === null) return unsaved;
    const message = unsaved.message.split('\n');
    if (saveFailure(file, { name: this.#name ?? 'race', message, scene, again: replay }))
      return createRaceError({ ...report, file });
    notes.push(`The failure could not be saved to ${file}. Set \`keep\` to a writable directory.`);
    return createRaceError(report);
  }

  /** Returns null if the failure does not recur, as when a slow machine caused it. */
  async #confirmAndShrink(services: Services, original: FailedRun): Promise<FailedRun | null> {
    const { clock } = services;
    if (clock.isShared && !clock.isRealTime && original.run.skippedMs > TEST_MS) {
      // Each attempt would take this long, so the replay in real time is the only one.
      this.#runner.limits.reached.add('shrinking').add('samples');
      return original;
    }
    services.patience = original.fault.kind === 'stuck' ? 'short' : 'auto';
    const confirmed = await this.#repeat(original);
    if (confirmed === null) {
      services.patience = 'auto';
      return null;
    }
    try {
      if (realNow() - this.#startMs > TEST_MS / 2) {
        // The test may time out before shrinking ends.
        const headline = await formatHeadline(this.#runner.judge, confirmed);
        console.warn(
          `race: shrinking this failure: ${this.#createError(confirmed, headline, []).message}`,
        );
      }
      const minimal = await this.#shrink(confirmed);
      return (await this.#trace(services, minimal)) ?? (await this.#trace(services, confirmed));
    } catch {
      // A problem with another schedule must not hide a failure that has been confirmed.
      return confirmed;
    }
  }

  /** Repeats a failure with source lines, and with enough patience to be sure of a hang. */
  async #trace(services: Services, failure: FailedRun): Promise<FailedRun | null> {
    services.patience = 'long';
    // Tracing changes the timing, on which a failure with real concurrency depends.
    const traced =
      failure.run.isConcurrent && failure.fault.kind !== 'stuck'
        ? failure
        : await services.withSourceLines(() => this.#repeat(failure));
    services.patience = 'auto';
    if (traced === null || !(await this.#persists(traced))) return null;
    if (traced === failure) {
      const { calls, last } = failure.run.plan;
      const { run } = await services.withSourceLines(() =>
        this.#runner.attemptOnce({ calls, last, order: [] }),
      );
      copyPlaces(run.trace, failure.run.trace);
    }
    return { ...traced, run: { ...traced.run, plan: failure.run.plan } };
  }

  /** Returns whether a failure remains after its expected results have been sampled again. */
  async #persists({ run, fault }: FailedRun): Promise<boolean> {
    if (fault.kind !== 'violation' && fault.kind !== 'data') return true;
    const hasWaitedLong = this.#runner.watchWaiting();
    for (let round = 1; round <= SAMPLES; round++) {
      if ((await this.#runner.recheck(run, round)) === null) return false;
      if (!hasWaitedLong()) continue;
      this.#runner.limits.reached.add('samples');
      break;
    }
    return true;
  }

  #repeat({ run, fault }: FailedRun): Promise<FailedRun | null> {
    return this.#runner.repeat(run.plan, fault.kind);
  }

  async #shrink(original: FailedRun): Promise<FailedRun> {
    const runner = this.#runner;
    const remainingMs =
      this.#test.runs === undefined
        ? Math.min(SHRINK_MS.max, TEST_MS - (realNow() - this.#startMs))
        : SHRINK_MS.withRuns;
    const isCertain = !runner.isPremature(original);
    const minimal = await shrink(
      {
        async attempt(plan, schedule) {
          const hasWaitedLong = runner.watchWaiting();
          for (let tries = original.run.isConcurrent ? CONCURRENT_SHRINK_TRIES : 1; ;) {
            const attempt = await runner.attemptOnce(plan, schedule);
            if (isCertain && runner.isPremature(attempt)) return { ...attempt, fault: null };
            if (attempt.fault !== null || --tries === 0 || hasWaitedLong()) return attempt;
          }
        },
        shrinkArguments: (calls, index) => this.#cases.shrinkArguments(calls, index),
        randomSchedule: (seed) => runner.randomSchedule(seed),
        realMsMax: Math.max(SHRINK_MS.min, remainingMs),
        onLimit: () => runner.limits.reached.add('shrinking'),
      },
      original,
    );
    if (minimal.run.limitsReached.size === 0) return minimal;
    const { fault } = await runner.attempt(minimal.run.plan);
    return fault?.kind === minimal.fault.kind ? minimal : original;
  }

  /**
   * Throws if the failure does not recur under the same schedule or is caused by unwrapped I/O.
   * Such a failure depends on something that the scheduler does not control.
   */
  async #assertReproducible({ run, fault }: FailedRun): Promise<void> {
    const runner = this.#runner;
    const outputsOf = (execution: Run): unknown[] => execution.history.map(({ output }) => output);
    let isSame = false;
    for (let repeat = 0; repeat < (run.isReal ? REAL_REPEATS : 1) && !isSame; repeat++) {
      const rerun = await runner.attemptOnce(run.plan);
      isSame =
        rerun.fault?.kind === fault.kind &&
        (run.hasRealOverlap || isDeepStrictEqual(outputsOf(rerun.run), outputsOf(run)));
    }
    if (isSame && fault.kind !== 'stuck') return;
    const [work] = await detectRealIo(() => runner.attemptOnce(run.plan));
    if (work !== undefined) throw new RealWorkError(work);
    if (isSame) return;
    const incomparable = operationsOf(run.history).find(
      (operation) =>
        operation.return !== null && (isLazy(operation.output) || hasIdentity(operation.output)),
    );
    if (incomparable !== undefined && fault.kind === 'violation' && runner.sequentialModel !== null)
      throw new TypeError(
        `race: the results of ${incomparable.input.plannedCall.call[0]} cannot be compared, because they contain a function, symbol, iterator or stream. ${RETURN_DATA_HINT}`,
      );
    // The sequential results may not be reproducible either, so no expected result is reported.
    const summary = `non-reproducible failure: ${await formatHeadline(runner.judge, { run, fault }, false)}`;
    throw this.#createError({ run }, summary, [
      run.hasRealOverlap ? REAL_TIMING_HINT : NOT_REPRODUCIBLE_HINT,
    ]);
  }

  /**
   * Verifies that the object is deterministic enough to be its own model before a failure is
   * reported.
   */
  async #assertDeterministicModel({ run }: FailedRun): Promise<void> {
    if (
      this.#test.reference !== undefined ||
      !(run.hasReadClock || run.hasUsedRandomness || run.hasSetTimer)
    )
      return;
    this.#runner.sequentialModel?.clearCache('suspicion');
    await this.#runner.check(run);
  }
}
