// Shrinks one failure within a budget, and repeats the result. One failing run accepts a candidate as
// long as runs are identical. Otherwise `reduce-flaky.ts` takes over.

import { checkVerdict } from '../../run/check-run.ts';
import type { Repetition } from '../../run/determinism.ts';
import { sessionMapping } from '../../run/guarantees.ts';
import type { RunOutcome } from '../../run/outcome.ts';
import { withShortWait } from '../../run/rate.ts';
import { capabilitiesOf, isSlowRun } from '../../run/system.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { ShrinkResult } from '../../shrink/shrink.ts';
import { shrink } from '../../shrink/shrink.ts';
import { loadShrinkOptions } from '../../shrink/system-options.ts';
import { reduceFlaky } from './reduce-flaky.ts';
import type { Failure, Reduction } from './repetition.ts';
import {
  checkExactness,
  explainOriginal,
  findingOf,
  impatient,
  isExact,
  isLost,
  isOutOfTime,
  newStopCheck,
  repeat,
  REPEAT_RUNS,
  runAgain,
  SEEN_ONCE,
  unshrunk,
  unshrunkFinding,
} from './repetition.ts';

/** Before shrinking, expensive runs need only select the method, because the result gets the full check. */
const EARLY_REPEAT_RUNS = 3;

/** The limits for repeating a slow failure. Its runs count as identical after `identical` repetitions. */
const SLOW_REPEAT = { identical: 3, ms: 5000 } as const;

/** The full wait for a suspected stall gets this share of the time until the deadline. */
const FULL_WAIT_SHARE = 0.7;

/** Compares a few more runs with a slow one, and measures a failure rate only if they differ. */
function repeatSlowly(failure: Failure, scenario: Scenario, run: RunOutcome): Promise<Repetition> {
  const { system } = failure;
  // A supporting role may be a real database, which draws random values. A runaway is too slow to repeat.
  const ignoresTime =
    capabilitiesOf(system, 'sim').runsServers === true &&
    system.roleNodes?.length !== 0 &&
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

/** Shrinks a failure, and accepts each candidate after one failing run. */
async function shrinkBySingleRuns(failure: Failure, isSlow: boolean): Promise<ShrinkResult> {
  const { system, running, scenario, signature, guarantees, statesMax, acceptsSignature } = failure;
  const {
    generatedCase,
    judged,
    budget,
    otherCase,
    isSuspected = false,
    endMs = Infinity,
  } = failure;
  const isReserving = isSuspected && endMs < Infinity;
  return shrink({
    ...(await loadShrinkOptions(system)),
    ...{ scenario, signature, guarantees, statesMax, acceptsSignature },
    ...(generatedCase && { generatedCase }),
    ...(judged && { failed: judged }),
    ...(budget && { runsMax: budget.runsMax }),
    otherCase,
    isSuspected,
    shouldStop: newStopCheck(
      failure,
      isReserving ? FULL_WAIT_SHARE * (endMs - performance.now()) : 0,
    ),
    onError: (error) => failure.errors.add('shrinking', error),
    // A slow failure may not recur, so the run that accepts a candidate must be fit for the report.
    execute: (candidate, options) =>
      running.execute(candidate, isSlow ? { ...options, trace: true } : options),
  });
}

/** Shrinks a suspected stall with the short wait. Only the result gets the full wait, and only once. */
async function reduceSuspicion(failure: Failure): Promise<Reduction> {
  const { running, guarantees, statesMax } = failure;
  failure.onPhase('shrinking');
  const startedAt = performance.now();
  const shrunk = await shrinkBySingleRuns(failure, false);
  const shrinkMs = performance.now() - startedAt;
  const { scenario, slipped } = shrunk;
  failure.onPhase('repeating');
  // Short runs show whether the system is deterministic.
  const brief = { ...failure, running: impatient(running) };
  const repetition = await checkExactness(brief, scenario, EARLY_REPEAT_RUNS);
  const outcome = await running.execute(scenario, { trace: true, callSites: false });
  const judgement = checkVerdict(outcome, guarantees, sessionMapping(scenario), statesMax);
  if (judgement.verdict !== 'violation') return { finding: null, slipped };
  const rate = isExact(repetition) ? null : withShortWait(repetition.rate);
  const run = { outcome, judgement };
  return { finding: findingOf(failure, shrunk, run, !rate, { shrinkMs, rate }), slipped };
}

export async function reduceFailure(request: Failure): Promise<Reduction> {
  if (request.isSuspected) return reduceSuspicion(request);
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
  const result = shrunk ?? unshrunk(failure);
  const slipped = shrunk?.slipped ?? new Map();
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
