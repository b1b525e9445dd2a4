// Turns flaky failures into findings. A failure is flaky if the host runs in real time or the
// system is nondeterministic. This module measures the failure rate, and shrinks scenarios by
// running each candidate repeatedly.

import { sessionMapping } from '../run/guarantees.ts';
import { checkRun, mayBeSameFailure } from '../run/check-run.ts';
import type { Rate } from '../run/rate.ts';
import { measureRate } from '../run/rate.ts';
import type { RunRecord } from '../run/record.ts';
import { recordOf } from '../run/record.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { HostError, capabilitiesOf } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { FlakyShrinkResult, FlakyShrinkRequest } from '../shrink/flaky.ts';
import { shrinkFlaky } from '../shrink/flaky.ts';
import type { TargetFailure } from '../shrink/state.ts';
import type { CheckedRun } from './batch.ts';
import type { Finding } from './finding-types.ts';

/** The run limit and time limit for measuring a failure rate. */
const RATE_RUNS = 10;
const RATE_MS = 30_000;

/**
 * Reruns a failing case to measure its failure rate, until `runsMax` or the time limit is reached.
 */
export async function measureFailureRate(
  running: RunningSystem,
  scenario: Scenario,
  { signature, guarantees, statesMax }: TargetFailure,
  signal: Pick<AbortSignal, 'aborted'>,
  runsMax = RATE_RUNS,
): Promise<Rate> {
  const startedAt = performance.now();
  const runOnce = async (): Promise<boolean | null> => {
    try {
      const outcome = await running.execute(scenario, { hash: false });
      const result = checkRun(outcome, guarantees, sessionMapping(scenario), statesMax);
      return mayBeSameFailure(result.signature, signature);
    } catch (error) {
      if (error instanceof HostError) return null;
      throw error;
    }
  };
  const shouldStop = (): boolean => signal.aborted || performance.now() - startedAt > RATE_MS;
  return measureRate(runOnce, runsMax, shouldStop);
}

/** Builds a finding from a recorded failure, without shrinking or confirming it. */
export function unshrunkFinding(record: RunRecord, firstCase: number, rate: Rate | null): Finding {
  const { scenario, judgement } = record;
  const signature = judgement.signature ?? judgement.verdict;
  return {
    signature,
    anomaly: judgement.anomaly ?? signature,
    firstCase,
    original: scenario,
    scenario,
    shrinkRuns: 0,
    shrinkMs: 0,
    shrunkToTheEnd: false,
    confirmed: { zeromq: null },
    rate,
    parting: null,
    record,
  };
}

/** The runs per candidate and per rate measurement, and the total budget for shrinking. */
export type Repeats = Pick<FlakyShrinkRequest, 'times' | 'runsMax' | 'msMax'>;

/** A failing case of a nondeterministic system. */
export interface FlakyFailure extends TargetFailure {
  readonly system: SystemUnderTest;
  /** The host on which to rerun the case. */
  readonly host: HostName;
  readonly running: RunningSystem;
  readonly firstCase: number;
  /**
   * The scenarios to try in order: smaller candidates that may also fail, then the original failing
   * scenario.
   */
  readonly scenarios: readonly [...Scenario[], Scenario];
  /**
   * Describes the first divergence between two runs. Null on a real-time host, where all runs
   * differ.
   */
  readonly parting: string | null;
  /** The failing run, or null if a custom backend did not keep it. */
  readonly judged: CheckedRun | null;
  readonly signal: AbortSignal;
  /** If false, the finding holds the original scenario. */
  readonly shrink: boolean;
  /** The `performance.now()` time at which shrinking must end. Default: none. */
  readonly deadlineMs?: number;
  /** Default: depends on the host. */
  readonly repeats?: Repeats;
}

const REPEATS: Repeats = { times: 20, runsMax: 1000, msMax: 60_000 };
/** A run in real time takes about a second. */
const REAL_TIME_REPEATS: Repeats = { times: 6, runsMax: 60, msMax: 180_000 };

const repeatsFor = ({ host, repeats }: FlakyFailure): Repeats =>
  repeats ?? (host === 'live' ? REAL_TIME_REPEATS : REPEATS);

/**
 * The limits on the attempts to reproduce a failure with tracing enabled, for the report. The time
 * limit applies only after `min` attempts, because the shrunk scenario is lost if none succeeds.
 */
const TRACE_ATTEMPTS = { min: 10, max: 200, ms: 60_000, afterInterrupt: 3 };

/** Shrinks the first scenario that reproduces the failure. Returns null if none does. */
async function shrinkByRepeatedRuns(failure: FlakyFailure): Promise<FlakyShrinkResult | null> {
  const { system, host, running, signature, guarantees, judged, signal } = failure;
  const { times, ...budget } = repeatsFor(failure);
  const shrinking = await system.shrinking?.();
  const startedAt = performance.now();
  let { runsMax } = budget;
  for (const scenario of failure.scenarios) {
    const shrunk = await shrinkFlaky({
      scenario,
      signature,
      guarantees,
      statesMax: failure.statesMax,
      signal,
      times,
      runsMax,
      ...(system.operations === undefined ? {} : { operations: system.operations }),
      ...(shrinking === undefined ? {} : { shrinking }),
      execute: (candidate, options) => running.execute(candidate, options),
      isRealTime: capabilitiesOf(system, host).followsOrder === true,
      ...(judged === null ? {} : { failed: judged }),
      msMax: Math.min(budget.msMax, (failure.deadlineMs ?? Infinity) - startedAt),
      elapsedMs: () => performance.now() - startedAt,
    });
    if (shrunk !== null) return shrunk;
    runsMax -= times;
  }
  return null;
}

/**
 * Reruns the scenario with tracing until the failure recurs. Returns null if the attempts run out.
 */
async function traceFailure(failure: FlakyFailure, scenario: Scenario): Promise<RunRecord | null> {
  const { system, host, running, signature, guarantees, statesMax } = failure;
  const deadlineMs = performance.now() + TRACE_ATTEMPTS.ms;
  for (let runs = 0; runs < TRACE_ATTEMPTS.max; runs++) {
    if (failure.signal.aborted && runs >= TRACE_ATTEMPTS.afterInterrupt) break;
    if (performance.now() > deadlineMs && runs >= TRACE_ATTEMPTS.min) break;
    try {
      const outcome = await running.execute(scenario, { trace: true });
      const judgement = checkRun(outcome, guarantees, sessionMapping(scenario), statesMax);
      if (mayBeSameFailure(judgement.signature, signature))
        return recordOf(system, host, scenario, { outcome, judgement });
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
    }
  }
  return null;
}

/**
 * Shrinks a flaky failure and returns it as a finding with its failure rate. Returns null if no
 * failing run is available, because the original was not kept and the failure did not recur.
 */
export async function buildFlakyFinding(failure: FlakyFailure): Promise<Finding | null> {
  const { system, judged, scenarios, signature, firstCase, parting, running, host, signal } =
    failure;
  const original = scenarios.at(-1) ?? scenarios[0];
  const startedAt = performance.now();
  const measureOriginal = (): Promise<Rate> =>
    measureFailureRate(running, original, failure, signal, repeatsFor(failure).times);
  const shrunk = failure.shrink ? await shrinkByRepeatedRuns(failure) : null;
  const originalRate = failure.shrink ? null : await measureOriginal();
  const reproducing = (originalRate?.reproduced ?? 0) > 0 ? original : shrunk?.scenario;
  const tracedRecord = reproducing === undefined ? null : await traceFailure(failure, reproducing);
  const record = tracedRecord ?? (judged && recordOf(system, host, original, judged));
  if (record === null) return null;
  const shrunkRate = tracedRecord === null ? undefined : shrunk?.rate;
  const rate = shrunkRate ?? originalRate ?? (await measureOriginal());
  return {
    ...unshrunkFinding(record, firstCase, rate),
    signature,
    original,
    shrinkRuns: shrunk?.runs ?? 0,
    shrinkMs: performance.now() - startedAt,
    shrunkToTheEnd: tracedRecord !== null && shrunk?.finished === true,
    ...(shrunk && { rateBefore: shrunk.rateBefore }),
    parting,
  };
}
