// Shrinks a scenario that fails only in some runs. Each candidate runs several times, and the
// result includes its measured failure rate.

import type { Operations } from '../run/operations.ts';
import { mayBeSameFailure } from '../run/check-run.ts';
import type { RunOptions } from '../run/outcome.ts';
import type { Rate } from '../run/rate.ts';
import { measureRate, failureRate } from '../run/rate.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Timing } from './focus.ts';
import { focusOnLongRun } from './focus.ts';
import { sizeOf } from './parts.ts';
import { runSequence } from './sequence.ts';
import {
  dropIdleClients,
  isLong,
  preferOwnClients,
  selectBestReproduction,
  shrinkExcerpt,
} from './real-time.ts';
import type { ShrinkHooks } from './hooks.ts';
import type { Execute, FailedRun, TargetFailure, ShrinkState } from './state.ts';
import {
  isBudgetExhausted,
  newShrinkState,
  runOnce,
  runPass,
  tryCandidates,
  tallyOf,
  withSettings,
} from './state.ts';
import { createSequentialTest } from './sequential-test.ts';

/**
 * Shrinking first tries scenarios reduced to the operations that the checker found in conflict.
 * This is the maximum number of such scenarios.
 */
const CONFLICTS_MAX = 3;

/** The share of the time limit for the result's failure rate. Only a result that has not failed again gets more. */
const RATE_SHARE_MAX = 0.25;

/**
 * Options for `shrinkFlaky`. A run counts as a reproduction only if its failure matches
 * `signature`.
 */
export interface FlakyShrinkRequest extends TargetFailure {
  /** The failing scenario to shrink. */
  readonly scenario: Scenario;
  /** Runs a candidate scenario once. */
  readonly execute: Execute;
  /**
   * The operation definitions, if the system defines its own operations. Default: the key-value
   * operations.
   */
  readonly operations?: Operations;
  /** System-specific shrinking hooks. The public `shrinkFlaky` defaults to those of kvpaxos. */
  readonly shrinking?: ShrinkHooks;
  /**
   * Whether runs use real processes, on a host that enforces the event order recorded in a
   * scenario. Default: `false`.
   */
  readonly isRealTime?: boolean;
  /**
   * A failed run of the scenario. With `isRealTime`, it replaces the initial measurement of the
   * failure rate. Default: none.
   */
  readonly failed?: FailedRun;
  /**
   * The number of runs used to measure a failure rate, and the maximum number of runs per
   * candidate.
   */
  readonly times: number;
  /** The maximum total number of runs. */
  readonly runsMax: number;
  /** The time limit in milliseconds, as measured by `elapsedMs`. */
  readonly msMax: number;
  /** Returns the milliseconds elapsed since shrinking started. */
  readonly elapsedMs: () => number;
  /** Stops shrinking early when aborted. */
  readonly signal: AbortSignal;
}

/** The result of `shrinkFlaky`: the shrunk scenario and its failure rate. */
export interface FlakyShrinkResult {
  readonly scenario: Scenario;
  readonly rate: Rate;
  /** The failure rate of the original scenario. */
  readonly rateBefore: Rate;
  readonly runs: number;
  /** False if the run or time budget ran out before shrinking converged. */
  readonly finished: boolean;
  /** A run in which `scenario` failed, if the shrinker has kept one. */
  readonly failed?: FailedRun | undefined;
}

/** In real time, the runs that measure the failure rate also supply the run for the report. */
const REPORTED_RUN: RunOptions = { trace: true, hash: true, callSites: true };

const meanRunMs = ({ elapsedMs }: FlakyShrinkRequest, runs: number): number =>
  elapsedMs() / Math.max(1, runs);

/** Returns whether shrinking was aborted, or a further run would probably end after the time limit. */
const isOver = (request: FlakyShrinkRequest, runs: number, reservedMs = 0): boolean =>
  request.signal.aborted ||
  request.elapsedMs() + meanRunMs(request, runs) + reservedMs >= request.msMax;

/** Returns whether the remaining time is needed for the final measurement. */
function isShortOfTime(request: FlakyShrinkRequest, runs: number): boolean {
  const { times, msMax } = request;
  return isOver(request, runs, Math.min(times * meanRunMs(request, runs), RATE_SHARE_MAX * msMax));
}

/**
 * Returns the smallest of the scenarios that were reduced to a failed run's conflicting operations.
 * There can be several, because each run of a flaky scenario may show a different conflict.
 */
function smallestConflicts({ conflicts }: ShrinkState): Scenario[] {
  const countOperations = (scenario: Scenario): number => sizeOf(scenario).operations;
  return conflicts
    .toSorted((a, b) => countOperations(a) - countOperations(b))
    .slice(0, CONFLICTS_MAX);
}

/**
 * Returns the smallest accepted candidate that fails again in new runs. New runs are needed because
 * a candidate may have been accepted through luck, so its earlier runs overestimate its failure
 * rate.
 */
async function confirmSmallest(
  state: ShrinkState,
  request: FlakyShrinkRequest,
): Promise<{ readonly scenario: Scenario; readonly rate: Rate } | null> {
  const { current, resultCache } = state;
  const currentText = JSON.stringify(current);
  const acceptedEntries = [...resultCache].filter(([, reproduces]) => reproduces).reverse();
  const earlier = acceptedEntries.map(([text]) =>
    text === currentText ? current : (JSON.parse(text) as Scenario),
  );
  const options = request.isRealTime ? REPORTED_RUN : undefined;
  const enoughAtMs = request.elapsedMs() + RATE_SHARE_MAX * request.msMax;
  for (const scenario of [current, ...earlier]) {
    const attempt = (): Promise<boolean> => runOnce(state, scenario, options);
    const remainingRuns = Math.min(request.times, request.runsMax - state.runs);
    const before = tallyOf(state, scenario).reproduced;
    const isDone = (): boolean =>
      isOver(request, state.runs) ||
      (request.elapsedMs() > enoughAtMs && tallyOf(state, scenario).reproduced > before);
    const { runs, reproduced } = await measureRate(attempt, remainingRuns, isDone);
    if (reproduced > 0) return { scenario, rate: failureRate(reproduced, runs) };
    const tally = tallyOf(state, scenario);
    // No budget is left for new runs, so report the rate observed during shrinking.
    if (runs === 0 && tally.reproduced > 0) {
      return { scenario, rate: failureRate(tally.reproduced, tally.runs) };
    }
  }
  return null;
}

/** Runs the shrink passes on the reproduction of a run in real time that fails most often. */
async function reduceInRealTime(state: ShrinkState, run: FailedRun, times: number): Promise<void> {
  const bestRate = await selectBestReproduction(state, run);
  if (bestRate === 0) return;
  const { operations } = sizeOf(state.current);
  const conflicts = smallestConflicts(state).filter((each) => sizeOf(each).operations < operations);
  const decide = createSequentialTest(bestRate, times);
  await withSettings(state, { decide, repetition: 'real-time' }, async (tested) => {
    await tryCandidates(tested, conflicts);
    await runSequence(tested);
  });
  dropIdleClients(state);
}

/** Runs the shrink passes. `rate` is the failure rate of the original scenario. */
function reduce(
  state: ShrinkState,
  { isRealTime, failed = state.failedRuns.get(state.current), times }: FlakyShrinkRequest,
  rate: Rate,
): Promise<void> {
  if (isRealTime && failed) {
    const { run, execute } = preferOwnClients(state, failed);
    return withSettings(state, { execute }, (own) => reduceInRealTime(own, run, times));
  }
  const decide = createSequentialTest(rate.reproduced / rate.runs, times);
  return withSettings(state, { decide }, async (tested) => {
    await tryCandidates(tested, smallestConflicts(tested));
    await runSequence(tested);
  });
}

/**
 * Shrinks a flaky failure by running each candidate repeatedly. Returns null if the failure does
 * not reproduce.
 */
export async function shrinkFlaky(
  request: FlakyShrinkRequest & Partial<Pick<ShrinkState, 'onError'>>,
): Promise<FlakyShrinkResult | null> {
  const { scenario, signature, times, runsMax, msMax, elapsedMs, isRealTime = false } = request;
  const state = newShrinkState(scenario, {
    ...request,
    // The last runs measure the failure rate of the result.
    runsMax: runsMax - times,
    repetition: 'varying',
    matchesTarget: (actual) => mayBeSameFailure(actual, signature),
    isOutOfTime: (runs) => isShortOfTime(request, runs),
  });
  const initialRuns = Math.min(times, runsMax);
  const knownFailure = isRealTime ? (request.failed ?? null) : null;
  const attempt = (): Promise<boolean> => runOnce(state, state.current);
  const rateBefore =
    knownFailure === null
      ? await measureRate(attempt, initialRuns, () => isOver(request, state.runs))
      : failureRate(1, 1);
  if (rateBefore.reproduced === 0) return null;
  let timing: Timing | null = null;
  // A stalled run takes long because of its timeouts, however few parts it has.
  if (knownFailure && (isLong(scenario) || knownFailure.judgement.anomaly === 'liveness')) {
    timing = await runPass(state, () => focusOnLongRun(state, knownFailure));
    if (timing === null && elapsedMs() + times * knownFailure.outcome.virtualMs > msMax)
      return null;
  }
  if (timing !== null) await runPass(state, () => shrinkExcerpt(state, timing));
  else await runPass(state, () => reduce(state, request, rateBefore));
  const finished = !isBudgetExhausted(state);
  const smallest = await confirmSmallest(state, request);
  const { provenance } = scenario;
  const metadata = provenance === undefined ? {} : { provenance };
  const { runs } = state;
  if (smallest === null && knownFailure !== null) return null;
  if (smallest === null) return { scenario, rate: rateBefore, rateBefore, runs, finished };
  return {
    scenario: { ...smallest.scenario, ...metadata },
    rate: smallest.rate,
    rateBefore,
    runs,
    finished,
    failed: state.failedRuns.get(smallest.scenario),
  };
}
