// Shrinks a failure whose runs take seconds, such as a long test or nodes in real time. There is no
// time to test first whether the failure is deterministic, so a candidate is accepted after one
// failing run, and only the result is repeated.

import { checkRun, mayBeSameFailure } from '../run/check-run.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { Rate } from '../run/rate.ts';
import type { RunningSystem, SystemUnderTest } from '../run/system.ts';
import { isSlowRun } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { partsOf } from '../shrink/parts.ts';
import type { ShrinkResult } from '../shrink/shrink.ts';
import { shrink } from '../shrink/shrink.ts';
import type { Execute, TargetFailure } from '../shrink/state.ts';
import { loadShrinkOptions } from '../shrink/system-options.ts';
import type { CheckedRun } from './batch.ts';
import { measureFailureRate } from './flaky-finding.ts';

/** Runs in real time are too slow to polish a scenario with this few operations and faults. */
const REAL_TIME_PARTS = 2;

/** The limits for repeating the shrunk scenario. */
const REPEAT = { runs: 10, ms: 5000 } as const;

export interface SlowFailure extends TargetFailure {
  readonly system: SystemUnderTest;
  readonly sim: RunningSystem;
  readonly scenario: Scenario;
  readonly judged: CheckedRun;
  readonly shrink: boolean;
  readonly shouldStop: () => boolean;
}

export interface SlowResult extends Pick<ShrinkResult, 'scenario' | 'runs' | 'finished'> {
  /** A failing run of the shrunk scenario. */
  readonly run: CheckedRun;
  /** Null if every repetition had the same trace as `run`. */
  readonly rate: Rate | null;
}

const keyOf = ({ provenance: _, ...scenario }: Scenario): string => JSON.stringify(scenario);

export async function shrinkSlowFailure(failure: SlowFailure): Promise<SlowResult> {
  const { system, sim, scenario, judged, signature, guarantees, statesMax, shouldStop } = failure;
  const failedRuns = new Map([[keyOf(scenario), judged]]);
  let isSmallEnough = false;
  const execute: Execute = async (candidate, options) => {
    const outcome = await sim.execute(candidate, { ...options, trace: true });
    const judgement = checkRun(outcome, guarantees, sessionMapping(candidate), statesMax);
    if (!mayBeSameFailure(judgement.signature, signature)) return outcome;
    failedRuns.set(keyOf(candidate), { outcome, judgement });
    isSmallEnough = outcome.traceHash === null && partsOf(candidate).length <= REAL_TIME_PARTS;
    return outcome;
  };
  const shrunk = failure.shrink
    ? await shrink({
        ...(await loadShrinkOptions(system)),
        ...{ scenario, signature, guarantees, statesMax, execute, failed: judged },
        willDo: (actual) => mayBeSameFailure(actual, signature),
        shouldStop: () => isSmallEnough || shouldStop(),
      })
    : { scenario, runs: 0, finished: false };
  const run = failedRuns.get(keyOf(shrunk.scenario));
  const result =
    run === undefined
      ? { scenario, runs: shrunk.runs, finished: false, run: judged }
      : { ...shrunk, finished: shrunk.finished || isSmallEnough, run };
  const { traceHash } = result.run.outcome;
  let isExact = traceHash !== null;
  const repeating: RunningSystem = {
    stop: () => sim.stop(),
    async execute(candidate) {
      const outcome = await sim.execute(candidate);
      isExact &&= outcome.traceHash === traceHash;
      return outcome;
    },
  };
  const { failures, complaint, isCutShort } = result.run.outcome;
  // A supporting role may be a real database, so a few equal runs prove little. A runaway is too slow to repeat.
  const repeatsFully =
    system.isServer === true &&
    system.roleNodes?.length !== 0 &&
    failures.length === 0 &&
    !complaint &&
    !isCutShort;
  const untilMs = performance.now() + REPEAT.ms;
  const signal = {
    get aborted(): boolean {
      if (repeatsFully) return false;
      // One repetition of a fast run is worth exceeding the time limit.
      return performance.now() > untilMs || (shouldStop() && isSlowRun(result.run.outcome));
    },
  };
  const rate = await measureFailureRate(repeating, result.scenario, failure, signal, REPEAT.runs);
  return { ...result, rate: isExact && rate.runs > 0 ? null : rate };
}
