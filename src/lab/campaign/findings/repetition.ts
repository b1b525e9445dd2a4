// The steps that every way of reducing a failure shares: its time limits, its repeated runs, and the
// finding for one of them.

import type { RunCheckResult } from '../../run/check-run.ts';
import { checkVerdict, isUnexplained, mayBeSameFailure } from '../../run/check-run.ts';
import type { RepeatRequest, Repetition } from '../../run/determinism.ts';
import { repeatScenario } from '../../run/determinism.ts';
import { sessionMapping } from '../../run/guarantees.ts';
import { checkInterruptibly } from '../../run/interruptible-check.ts';
import type { RunOutcome } from '../../run/outcome.ts';
import { failureRate } from '../../run/rate.ts';
import { recordOf, withExpectation } from '../../run/record.ts';
import type { RunningSystem } from '../../run/system.ts';
import { capabilitiesOf, HostError } from '../../run/system.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { withParts } from '../../shrink/parts.ts';
import type { ShrinkResult } from '../../shrink/shrink.ts';
import type { CheckedRun } from '../execution/batch.ts';
import { shrinkSecondsOf } from '../execution/deadline.ts';
import type { ErrorLog } from './error-log.ts';
import type { Examination, Finding } from './finding-types.ts';

export interface Failure extends Examination {
  /** Whether runs are known to differ. */
  readonly isFlaky: boolean;
  /** The `performance.now()` time at which shrinking must end. */
  readonly deadlineMs: number;
  /** Decides whether shrinking may change the signature to the given one. */
  readonly acceptsSignature: (signature: string) => boolean;
  readonly errors: ErrorLog;
}

export interface Reduction {
  /** Null if the failing run was not kept and the failure did not recur. */
  readonly finding: Finding | null;
  readonly slipped: ShrinkResult['slipped'];
}

/** If a system makes one unseeded 50/50 choice per run, ten runs miss that about once in 500 checks. */
export const REPEAT_RUNS = 10;

export const isOutOfTime = ({
  deadlineMs,
  signal,
  isInterruptible = deadlineMs < Infinity,
}: Failure): boolean => (isInterruptible && signal.aborted) || performance.now() > deadlineMs;

/** Cheap runs shrink for this long after an interrupt, so that a resumed campaign usually has the same result. */
const INTERRUPT_GRACE_MS = 3000;

/** This share of the time until the deadline is left for the runs that repeat and explain the result. */
const RESERVED_SHARE = 0.25;

/** Returns the time for shrinking. `reservedMs` is the least time that the steps after it need. */
export function shrinkMsMax(
  { secondsMax, host, endMs = Infinity }: Failure,
  reservedMs = 0,
): number {
  const leftMs = endMs - performance.now();
  const untilDeadlineMs = Math.min((1 - RESERVED_SHARE) * leftMs, leftMs - reservedMs);
  return Math.min(1000 * shrinkSecondsOf(host, secondsMax), untilDeadlineMs);
}

export function newStopCheck(failure: Failure, reservedMs = 0): () => boolean {
  let endMs = performance.now() + shrinkMsMax(failure, reservedMs);
  return () => {
    if (failure.signal.aborted) endMs = Math.min(endMs, performance.now() + INTERRUPT_GRACE_MS);
    return isOutOfTime(failure) || performance.now() > endMs;
  };
}

/** Adds the explanation that `checkVerdict` left out. A worker cannot send the model, so its run needs `model`. */
export function withConflict(
  { guarantees, statesMax, errors }: Failure,
  scenario: Scenario,
  run: CheckedRun,
  model = run.outcome.model,
): CheckedRun {
  if (!isUnexplained(run.judgement) || model === undefined) return run;
  const outcome = { ...run.outcome, model };
  try {
    const judgement = checkInterruptibly(outcome, guarantees, sessionMapping(scenario), statesMax);
    return judgement.signature === run.judgement.signature ? { outcome, judgement } : run;
  } catch (error) {
    errors.add('evidence', error);
    return run;
  }
}

/** Explains the original run, whose conflicting operations guide the shrinker. */
export async function explainOriginal(failure: Failure): Promise<Failure> {
  const { system, host, judged, running, scenario, signal } = failure;
  if (!judged || !isUnexplained(judged.judgement) || signal.aborted) return failure;
  try {
    // Real servers have the same model in every run, so an empty run supplies it.
    const source = capabilitiesOf(system, host).followsOrder ? withParts(scenario, []) : scenario;
    const model = judged.outcome.model ?? (await running.execute(source)).model;
    return { ...failure, judged: withConflict(failure, scenario, judged, model) };
  } catch (error) {
    if (!(error instanceof HostError)) failure.errors.add('evidence', error);
    return failure;
  }
}

/** `isDone` also receives the milliseconds since the first run began. */
export function repeat(
  { running, signature, guarantees, statesMax, isFlaky, acceptsSignature, errors }: Failure,
  scenario: Scenario,
  isDone: (...soFar: [...Parameters<RepeatRequest['isDone']>, ms: number]) => boolean,
  reference?: RunOutcome,
): Promise<Repetition> {
  const startedAt = performance.now();
  const judge = (outcome: RunOutcome): RunCheckResult | null => {
    const judgement = checkVerdict(outcome, guarantees, sessionMapping(scenario), statesMax);
    const actual = judgement.signature;
    const isSame = isFlaky
      ? mayBeSameFailure(actual, signature)
      : actual === signature || (actual !== null && acceptsSignature(actual));
    return isSame ? judgement : null;
  };
  return repeatScenario({
    running,
    scenario,
    judge,
    reference,
    isDone: (soFar, attempts) => isDone(soFar, attempts, performance.now() - startedAt),
    onError: (error) => errors.add('repetition', error),
  });
}

export const runAgain = async (failure: Failure, scenario: Scenario): Promise<CheckedRun | null> =>
  (await repeat(failure, scenario, (_, runs) => runs > 0)).failed;

export const isExact = ({ rate, parting }: Repetition): boolean =>
  parting === null && rate.reproduced > 0;

/** Returns whether every run threw, so that the repetition says nothing about the failure. */
export const isLost = ({ rate, parting }: Repetition): boolean =>
  parting === null && rate.runs === 0;

/** The details of a finding whose failure could not be repeated. */
export const SEEN_ONCE = { shrinkMs: 0, rate: failureRate(0, 0) } as const;

export const checkExactness = (
  failure: Failure,
  scenario: Scenario,
  times = REPEAT_RUNS,
): Promise<Repetition> =>
  repeat(
    failure,
    scenario,
    ({ parting, failed }, runs) =>
      parting !== null || runs >= (failed === null ? REPEAT_RUNS : times),
  );

type Shrunk = Pick<ShrinkResult, 'scenario' | 'runs' | 'finished'>;

/** Returns the finding for a failed run of the shrunk scenario. With `isReplayable`, its scenario expects that run. */
export function findingOf(
  failure: Failure,
  { scenario, runs, finished }: Shrunk,
  run: CheckedRun,
  isReplayable: boolean,
  details: Pick<Finding, 'shrinkMs' | 'rate'> & Partial<Finding>,
): Finding {
  const { system, host, firstCase, scenario: original, signal } = failure;
  const explains = finished || !signal.aborted;
  const plain = recordOf(
    system,
    host,
    scenario,
    explains ? withConflict(failure, scenario, run) : run,
  );
  const record = isReplayable ? withExpectation(plain) : plain;
  const signature = run.judgement.signature ?? run.judgement.verdict;
  return {
    signature,
    anomaly: run.judgement.anomaly ?? signature,
    firstCase,
    original,
    scenario: record.scenario,
    shrinkRuns: runs,
    shrunkToTheEnd: finished,
    confirmed: { zeromq: null },
    parting: null,
    record,
    ...details,
  };
}

export const unshrunk = ({ scenario }: Failure, runs = 0): Shrunk => ({
  scenario,
  runs,
  finished: false,
});

/** Returns the finding for the original run, which needs no further one. Returns null if it was not kept, or is a guess. */
export const unshrunkFinding = (failure: Failure): Finding | null =>
  failure.isSuspected
    ? null
    : failure.judged && findingOf(failure, unshrunk(failure), failure.judged, false, SEEN_ONCE);

/** Makes every run a guess. */
export const impatient = (running: RunningSystem): RunningSystem => ({
  execute: (scenario, options) =>
    running.execute(scenario, { ...options, purpose: { kind: 'guess' } }),
  stop: () => running.stop(),
});
