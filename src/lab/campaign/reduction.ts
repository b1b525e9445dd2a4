// Shrinks one failure within a budget, and repeats the result. One failing run accepts a candidate as
// long as runs are identical. Otherwise a candidate must fail in several runs, and the finding gets a
// failure rate in place of an expected trace.

import type { RunCheckResult } from '../run/check-run.ts';
import { checkVerdict, isUnexplained, mayBeSameFailure } from '../run/check-run.ts';
import type { RepeatRequest, Repetition } from '../run/determinism.ts';
import { repeatScenario } from '../run/determinism.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunOutcome } from '../run/outcome.ts';
import { failureRate } from '../run/rate.ts';
import { recordOf, withExpectation } from '../run/record.ts';
import { capabilitiesOf, HostError, isSlowRun } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { FlakyShrinkResult } from '../shrink/flaky.ts';
import { shrinkFlaky } from '../shrink/flaky.ts';
import { withParts } from '../shrink/parts.ts';
import { isLong } from '../shrink/real-time.ts';
import type { ShrinkResult } from '../shrink/shrink.ts';
import { shrink } from '../shrink/shrink.ts';
import { loadShrinkOptions } from '../shrink/system-options.ts';
import type { CheckedRun } from './batch.ts';
import type { ErrorLog } from './error-log.ts';
import type { Examination, Finding, Repeats } from './finding-types.ts';
import { withoutOrigin } from '../run/signature.ts';
import type { RunningSystem } from '../run/system.ts';
import { checkInterruptibly } from '../run/interruptible-check.ts';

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
const REPEAT_RUNS = 10;

/** Before shrinking, expensive runs need only select the method, because the result gets the full check. */
const EARLY_REPEAT_RUNS = 3;

/** The limits for repeating a slow failure. Its runs count as identical after `identical` repetitions. */
const SLOW_REPEAT = { identical: 3, ms: 5000 } as const;

/** The time limit for measuring a failure rate. */
const RATE_MS = 30_000;

/** The default limits for a flaky failure. A run in real time takes about a second. */
const REPEATS: Readonly<Record<'virtual' | 'live', Repeats>> = {
  virtual: { times: 20, runsMax: 1000, msMax: 60_000 },
  live: { times: 6, runsMax: 60, msMax: 180_000 },
};

/**
 * The limits on the attempts to reproduce a flaky failure with a trace. The time limit applies only
 * after `min` attempts, because the shrunk scenario is lost if none succeeds.
 */
const TRACE_ATTEMPTS = { min: 10, max: 200, ms: 60_000, afterInterrupt: 3 } as const;

const isOutOfTime = ({
  deadlineMs,
  signal,
  isInterruptible = deadlineMs < Infinity,
}: Failure): boolean => (isInterruptible && signal.aborted) || performance.now() > deadlineMs;

/** Cheap runs shrink for this long after an interrupt, so that a resumed campaign usually has the same result. */
const INTERRUPT_GRACE_MS = 3000;

/** Even the shortest campaign may shrink for this long. */
const SHRINK_SECONDS_MIN = 10;

/** Returns the time that a campaign's limit allows for shrinking. Real processes get three times as long. */
const shrinkMsMax = ({ secondsMax, host }: Failure): number =>
  (host === 'live' ? 3000 : 1000) * Math.max(SHRINK_SECONDS_MIN, secondsMax ?? Infinity);

function newStopCheck(failure: Failure): () => boolean {
  let endMs = performance.now() + shrinkMsMax(failure);
  return () => {
    if (failure.signal.aborted) endMs = Math.min(endMs, performance.now() + INTERRUPT_GRACE_MS);
    return isOutOfTime(failure) || performance.now() > endMs;
  };
}

/** Adds the explanation that `checkVerdict` left out. A worker cannot send the model, so its run needs `model`. */
function withConflict(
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
async function explainOriginal(failure: Failure): Promise<Failure> {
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
function repeat(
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

const runAgain = async (failure: Failure, scenario: Scenario): Promise<CheckedRun | null> =>
  (await repeat(failure, scenario, (_, runs) => runs > 0)).failed;

const isExact = ({ rate, parting }: Repetition): boolean => parting === null && rate.reproduced > 0;

/** Returns whether every run threw, so that the repetition says nothing about the failure. */
const isLost = ({ rate, parting }: Repetition): boolean => parting === null && rate.runs === 0;

/** The details of a finding whose failure could not be repeated. */
const SEEN_ONCE = { shrinkMs: 0, rate: failureRate(0, 0) } as const;

const checkExactness = (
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

/** Compares a few more runs with a slow one, and measures a failure rate only if they differ. */
function repeatSlowly(failure: Failure, scenario: Scenario, run: RunOutcome): Promise<Repetition> {
  const { isServer, roleNodes } = failure.system;
  // A supporting role may be a real database, which draws random values. A runaway is too slow to repeat.
  const ignoresTime =
    isServer === true &&
    roleNodes?.length !== 0 &&
    run.failures.length === 0 &&
    !run.complaint &&
    !run.isCutShort;
  // One repetition is worth exceeding the time limit, because it makes the finding replayable.
  const runsMin = run.traceHash === null || run.isCutShort || failure.signal.aborted ? 0 : 1;
  const isLate = (runs: number, ms: number): boolean =>
    !ignoresTime &&
    runs >= runsMin &&
    (ms > SLOW_REPEAT.ms || (isOutOfTime(failure) && isSlowRun(run)));
  return repeat(
    failure,
    scenario,
    ({ parting }, runs, ms) =>
      runs >= (parting === null ? SLOW_REPEAT.identical : REPEAT_RUNS) || isLate(runs, ms),
    run,
  );
}

type Shrunk = Pick<ShrinkResult, 'scenario' | 'runs' | 'finished'>;

/** Returns the finding for a failed run of the shrunk scenario. With `isReplayable`, its scenario expects that run. */
function findingOf(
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

const unshrunk = ({ scenario }: Failure, runs = 0): Shrunk => ({ scenario, runs, finished: false });

/** Returns the finding for the original run, which needs no further one. Returns null if it was not kept. */
export const unshrunkFinding = (failure: Failure): Finding | null =>
  failure.judged && findingOf(failure, unshrunk(failure), failure.judged, false, SEEN_ONCE);

/** A node that cannot restart or never answers has one of these signatures. The reported run has the full wait. */
const mayBeImpatient = ({ host, signature, judged }: Failure): boolean =>
  host === 'live' &&
  ['liveness', 'crash'].includes(withoutOrigin(signature)) &&
  (judged === null ||
    judged.outcome.activity?.exits !== undefined ||
    judged.outcome.mayBeDamaged === true);

const impatient = (running: RunningSystem): RunningSystem => ({
  stop: () => running.stop(),
  execute: (scenario, options) => running.execute(scenario, { ...options, isImpatient: true }),
});

/** Shrinks the first of the scenarios that reproduces the failure. Returns null if none does. */
async function shrinkByRepeatedRuns(
  failure: Failure,
  scenarios: readonly Scenario[],
  { times, runsMax, msMax }: Repeats,
): Promise<FlakyShrinkResult | null> {
  const { system, host, running, signature, guarantees, statesMax, judged, signal } = failure;
  const shrinking = await system.shrinking?.();
  const isImpatient = mayBeImpatient(failure);
  const startedAt = performance.now();
  for (const [nth, scenario] of scenarios.entries()) {
    const shrunk = await shrinkFlaky({
      ...{ scenario, signature, guarantees, statesMax, signal, times },
      ...(system.operations && { operations: system.operations }),
      ...(shrinking && { shrinking }),
      // The recorded times of a patient run would make every candidate as slow, unless they are condensed.
      ...(judged && (!isImpatient || isLong(scenario)) && { failed: judged }),
      execute: (candidate, options) =>
        (isImpatient ? impatient(running) : running).execute(candidate, options),
      isRealTime: capabilitiesOf(system, host).followsOrder === true,
      runsMax: runsMax - nth * times,
      msMax: Math.min(msMax, shrinkMsMax(failure), failure.deadlineMs - startedAt),
      elapsedMs: () => performance.now() - startedAt,
      onError: (error) => failure.errors.add('shrinking', error),
    });
    if (shrunk !== null) return shrunk;
  }
  return null;
}

/** `smaller` is a scenario that has failed once, and is tried before the original. */
async function reduceFlaky(
  failure: Failure,
  parting: string | null,
  smaller?: Scenario,
): Promise<Finding | null> {
  const { system, host, scenario, signature, judged, signal } = failure;
  const repeats = failure.repeats ?? REPEATS[host === 'live' ? 'live' : 'virtual'];
  const canShrink =
    host !== 'live' || capabilitiesOf(system, host).followsOrder || failure.repeats !== undefined;
  const shrinks = failure.shrink && canShrink;
  if (parting === null) failure.onPhase(shrinks ? 'shrinking' : 'repeating');
  const startedAt = performance.now();
  const starts = smaller ? [smaller, scenario] : [scenario];
  const shrunk = shrinks
    ? await failure.errors.attempt('shrinking', () =>
        shrinkByRepeatedRuns(failure, starts, repeats),
      )
    : null;
  const { max, ms: msMax, afterInterrupt } = TRACE_ATTEMPTS;
  // A result that is still long is not worth many more minutes.
  const min = host === 'live' && shrunk && isLong(shrunk.scenario) ? 1 : TRACE_ATTEMPTS.min;
  const traced =
    shrunk &&
    (await repeat(
      failure,
      shrunk.scenario,
      ({ failed }, runs, ms) =>
        failed !== null || runs >= (signal.aborted ? afterInterrupt : ms > msMax ? min : max),
    ));
  const details = { signature, parting, ...(shrunk && { rateBefore: shrunk.rateBefore }) };
  const shrinkMs = shrinks ? performance.now() - startedAt : 0;
  const usesOwnRun = traced !== null && isLost(traced) && !mayBeImpatient(failure);
  const shrunkRun = usesOwnRun ? shrunk?.failed : traced?.failed;
  if (shrunk && shrunkRun) {
    // The caller may have asked for repeated runs although they are identical.
    const isReplayable =
      !usesOwnRun &&
      parting === null &&
      host !== 'live' &&
      isExact(await checkExactness(failure, shrunk.scenario));
    const { rate } = shrunk;
    return findingOf(failure, shrunk, shrunkRun, isReplayable, { ...details, shrinkMs, rate });
  }
  const times = canShrink ? repeats.times : REPEAT_RUNS;
  const isImpatient = judged !== null && mayBeImpatient(failure);
  const { failed, rate } = await repeat(
    isImpatient ? { ...failure, running: impatient(failure.running) } : failure,
    scenario,
    (_, runs, ms) => runs >= times || signal.aborted || ms > RATE_MS,
  );
  const run = isImpatient ? judged : (failed ?? judged);
  const original = unshrunk(failure, shrunk?.runs);
  return run && findingOf(failure, original, run, false, { ...details, shrinkMs, rate });
}

/** Shrinks a failure, and accepts each candidate after one failing run. */
async function shrinkBySingleRuns(failure: Failure, isSlow: boolean): Promise<ShrinkResult> {
  const { system, running, scenario, signature, guarantees, statesMax, acceptsSignature } = failure;
  const { drawn, judged, budget, otherCase } = failure;
  return shrink({
    ...(await loadShrinkOptions(system)),
    ...{ scenario, signature, guarantees, statesMax, willDo: acceptsSignature },
    ...(drawn && { drawn }),
    ...(judged && { failed: judged }),
    ...(budget && { runsMax: budget.runsMax }),
    otherCase,
    shouldStop: newStopCheck(failure),
    onError: (error) => failure.errors.add('shrinking', error),
    // A slow failure may not recur, so the run that accepts a candidate must be fit for the report.
    execute: (candidate, options) =>
      running.execute(candidate, isSlow ? { ...options, trace: true } : options),
  });
}

export async function reduceFailure(request: Failure): Promise<Reduction> {
  if (request.isFlaky)
    return { finding: await reduceFlaky(await explainOriginal(request), null), slipped: new Map() };
  request.onPhase(request.shrink ? 'shrinking' : 'repeating');
  const { system, scenario, sim } = request;
  const simulated: Failure = { ...request, host: 'sim', running: sim };
  const isExpensive = capabilitiesOf(system, 'sim').isExpensive === true;
  const judged = isExpensive ? (request.judged ?? (await runAgain(simulated, scenario))) : null;
  const failure = await explainOriginal({ ...simulated, judged });
  const times = isExpensive && request.shrink ? EARLY_REPEAT_RUNS : REPEAT_RUNS;
  // There is no time to test first whether slow runs are identical.
  const slow = judged !== null && isSlowRun(judged.outcome) ? failure.judged : null;
  let repetition = slow ? null : await checkExactness(failure, scenario, times);
  const startedAt = performance.now();
  const shrinks =
    request.shrink && (repetition === null || isExact(repetition) || isLost(repetition));
  const shrunk = shrinks
    ? await failure.errors.attempt('shrinking', () => shrinkBySingleRuns(failure, slow !== null))
    : null;
  const shrinkMs = shrinks ? performance.now() - startedAt : 0;
  const [result, slipped] = [shrunk ?? unshrunk(failure), shrunk?.slipped ?? new Map()];
  if (slow) {
    let run = shrunk?.failed ?? slow;
    // A campaign prolongs the wait within the case's own run, so a repetition has another trace.
    if (run === slow && judged === request.judged && run.outcome.mayCatchUp)
      run = (await runAgain(failure, scenario)) ?? run;
    repetition = await repeatSlowly(failure, result.scenario, run.outcome);
    const rate = isExact(repetition) ? null : repetition.rate;
    const details = { shrinkMs, rate };
    return {
      finding: findingOf(failure, result, repetition.failed ?? run, !rate, details),
      slipped,
    };
  }
  // Nondeterminism may appear only in the shrunk scenario.
  if (shrunk !== null || repetition === null)
    repetition = await checkExactness(failure, result.scenario);
  const { failed, parting } = repetition;
  if (failed !== null && parting === null)
    return { finding: findingOf(failure, result, failed, true, { shrinkMs, rate: null }), slipped };
  if (isLost(repetition)) {
    const details = { ...SEEN_ONCE, shrinkMs };
    const finding = shrunk?.failed && findingOf(failure, shrunk, shrunk.failed, false, details);
    return { finding: finding ?? unshrunkFinding(request), slipped };
  }
  // If the failure never occurs in the simulator, rerun it on the host where it was found.
  const finding = await reduceFlaky(
    await explainOriginal({ ...(parting === null ? request : simulated), isFlaky: true }),
    parting ??
      `the scenario failed once, but the failure did not recur in ${String(REPEAT_RUNS)} identical runs`,
    shrunk?.scenario,
  );
  return { finding, slipped };
}
