// Shrinks a failure whose runs differ. A candidate must fail in several runs, and the finding gets a
// failure rate in place of an expected trace.

import type { Repetition } from '../../run/determinism.ts';
import type { RunOptions } from '../../run/outcome.ts';
import { capabilitiesOf } from '../../run/system.ts';
import { withoutOrigin } from '../../run/signature.ts';
import { withShortWait } from '../../run/rate.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { cutAtViolation } from '../../shrink/cut.ts';
import type { FlakyShrinkResult } from '../../shrink/flaky.ts';
import { shrinkFlaky } from '../../shrink/flaky.ts';
import { isLong } from '../../shrink/real-time.ts';
import type { CheckedRun } from '../execution/batch.ts';
import type { Finding, Repeats } from './finding-types.ts';
import type { Failure } from './repetition.ts';
import {
  checkExactness,
  findingOf,
  impatient,
  isExact,
  isLost,
  repeat,
  REPEAT_RUNS,
  shrinkMsMax,
  withConflict,
} from './repetition.ts';

/** The time limit for measuring a failure rate. */
const RATE_MS = 30_000;

/** The default limits for a flaky failure. A run in real time takes about a second. */
const REPEATS: Readonly<Record<'virtual' | 'live', Repeats>> = {
  virtual: { times: 20, runsMax: 1000, msMax: 60_000 },
  live: { times: 6, runsMax: 60, msMax: 180_000 },
};

/**
 * The limits on the attempts to reproduce a flaky failure with a trace. In virtual time, the time limit
 * applies only after `min` attempts, because the shrunk scenario is lost if none succeeds.
 */
const TRACE_ATTEMPTS = { min: 10, max: 200, ms: 60_000, afterInterrupt: 3 } as const;

/** A run that the deadline would probably end is not started. Its start and its checks take about this long. */
const RUN_OVERHEAD_MS = 10_000;

/** A run with the full wait may take this much longer than the original did. */
const FULL_WAIT_MARGIN = 1.1;

/** A stall and a node that cannot restart are shrunk with a short wait. The reported run has the full one. */
function mayBeImpatient({ host, signature, judged }: Failure): boolean {
  const kind = withoutOrigin(signature);
  if (host !== 'live' || kind !== 'crash') return host === 'live' && kind === 'liveness';
  const { activity, mayBeDamaged } = judged?.outcome ?? { mayBeDamaged: true };
  return activity?.exits !== undefined || mayBeDamaged === true;
}

/** A scenario to shrink, with a run in which it has failed. */
interface Start {
  readonly scenario: Scenario;
  readonly run: CheckedRun | null;
}

/** Returns the original scenario, without the parts that follow the violation if it is to be shrunk. */
function startOf(failure: Failure, shrinks: boolean): Start {
  const { system, host, scenario, judged, errors } = failure;
  const original = { scenario, run: judged };
  if (!shrinks || judged === null || !capabilitiesOf(system, host).followsOrder) return original;
  try {
    const cut = cutAtViolation(scenario, judged, failure);
    return cut ? { ...cut, run: withConflict(failure, cut.scenario, cut.run) } : original;
  } catch (error) {
    errors.add('shrinking', error);
    return original;
  }
}

/** Shrinks the first of the scenarios that reproduces the failure. Returns null if none does. */
async function shrinkByRepeatedRuns(
  failure: Failure,
  starts: readonly Start[],
  { times, runsMax, msMax }: Repeats,
): Promise<FlakyShrinkResult | null> {
  const { system, host, running, signature, guarantees, statesMax, judged, signal } = failure;
  const shrinking = await system.shrinking?.();
  const isImpatient = mayBeImpatient(failure);
  const isStall = withoutOrigin(signature) === 'liveness';
  // A real failure may not recur, so each run keeps the nodes' logs. A stall is another failure, and
  // is not worth its full wait.
  const liveOptions: RunOptions = { keepsFiles: true, purpose: { kind: 'screening', guarantees } };
  const startedAt = performance.now();
  // A result is worthless unless there is time to confirm it.
  const fullMs = isImpatient ? (judged?.outcome.failures.at(-1)?.atMs ?? 0) : 0;
  const limitMs = Math.min(
    msMax,
    shrinkMsMax(failure, FULL_WAIT_MARGIN * fullMs),
    failure.deadlineMs - startedAt,
  );
  if (limitMs <= 0) return null;
  for (const [nth, { scenario, run }] of starts.entries()) {
    const shrunk = await shrinkFlaky({
      ...{ scenario, signature, guarantees, statesMax, signal, times },
      ...(system.operations && { operations: system.operations }),
      ...(shrinking && { shrinking }),
      // The recorded times of a patient run would make every candidate as slow, unless they are condensed.
      ...(run && (!isImpatient || isStall || isLong(scenario)) && { failed: run }),
      execute: (candidate, options) =>
        isImpatient
          ? impatient(running).execute(candidate, options)
          : running.execute(candidate, host === 'live' ? { ...liveOptions, ...options } : options),
      isRealTime: capabilitiesOf(system, host).followsOrder === true,
      runsMax: runsMax - nth * times,
      msMax: limitMs,
      elapsedMs: () => performance.now() - startedAt,
      onError: (error) => failure.errors.add('shrinking', error),
    });
    if (shrunk === null) continue;
    if (!isImpatient) return shrunk;
    return {
      ...shrunk,
      rate: withShortWait(shrunk.rate),
      rateBefore: withShortWait(shrunk.rateBefore),
    };
  }
  return null;
}

/** Returns the finding for the recorded run of a scenario that could not be shrunk, with its rate. */
async function findingWithRate(
  failure: Failure,
  { scenario, run: recorded }: Start,
  times: number,
  runs: number,
  details: Pick<Finding, 'shrinkMs'> & Partial<Finding>,
): Promise<Finding | null> {
  const isImpatient = recorded !== null && mayBeImpatient(failure);
  const { signal, endMs = Infinity } = failure;
  const runMs = (recorded?.outcome.virtualMs ?? 0) + RUN_OVERHEAD_MS;
  const isOver = (): boolean => signal.aborted || performance.now() + runMs > endMs;
  const { failed, rate: measured } = await repeat(
    isImpatient ? { ...failure, running: impatient(failure.running) } : failure,
    scenario,
    (_, attempts, ms) => attempts >= times || ms > RATE_MS || isOver(),
  );
  const rate = isImpatient ? withShortWait(measured) : measured;
  const run = isImpatient ? recorded : (failed ?? recorded);
  return (
    run && findingOf(failure, { scenario, runs, finished: false }, run, false, { ...details, rate })
  );
}

/** Repeats the result until it fails with a trace and the full wait. `leftMs` remain of the time limit. */
function repeatWithTrace(
  failure: Failure,
  scenario: Scenario,
  leftMs: number,
): Promise<Repetition> {
  const { min, max, ms: msMax, afterInterrupt } = TRACE_ATTEMPTS;
  const runsMaxAt = (ms: number): number => {
    if (failure.signal.aborted) return afterInterrupt;
    if (failure.host === 'live') return ms > Math.min(msMax, leftMs) ? 1 : max;
    return ms > msMax ? min : max;
  };
  return repeat(
    failure,
    scenario,
    ({ failed }, runs, ms) => failed !== null || runs >= runsMaxAt(ms),
  );
}

/** `smaller` is a scenario that has failed once, and is tried before the original. */
export async function reduceFlaky(
  failure: Failure,
  parting: string | null,
  smaller?: Scenario,
): Promise<Finding | null> {
  const { system, host, signature } = failure;
  const repeats = failure.repeats ?? REPEATS[host === 'live' ? 'live' : 'virtual'];
  const canShrink =
    host !== 'live' || capabilitiesOf(system, host).followsOrder || failure.repeats !== undefined;
  const shrinks = failure.shrink && canShrink;
  if (parting === null) failure.onPhase(shrinks ? 'shrinking' : 'repeating');
  const startedAt = performance.now();
  const start = startOf(failure, shrinks === true);
  const starts = smaller ? [{ ...start, scenario: smaller }, start] : [start];
  const shrunk = shrinks
    ? await failure.errors.attempt('shrinking', () =>
        shrinkByRepeatedRuns(failure, starts, repeats),
      )
    : null;
  const limitMs = startedAt + repeats.msMax;
  const hasReportableRun =
    capabilitiesOf(system, host).followsOrder === true &&
    shrunk?.failed &&
    !mayBeImpatient(failure);
  const traced =
    shrunk && !hasReportableRun
      ? await repeatWithTrace(failure, shrunk.scenario, limitMs - performance.now())
      : null;
  const details = { signature, parting, ...(shrunk && { rateBefore: shrunk.rateBefore }) };
  const shrinkMs = shrinks ? performance.now() - startedAt : 0;
  const usesOwnRun = traced === null || (isLost(traced) && !mayBeImpatient(failure));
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
  const endMs = Math.min(
    failure.endMs ?? Infinity,
    shrinks && host === 'live' ? limitMs : Infinity,
  );
  return findingWithRate({ ...failure, endMs }, start, times, shrunk?.runs ?? 0, {
    ...details,
    shrinkMs,
  });
}
