/** Tells wrong data from the writes of another program to the same table or key. */

import { realNow } from '../engine/real-calls.ts';
import type { FailedRun } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';

/** A program that disturbs this many runs in a row also writes during a pause of the same length. */
const REPEATS = 4;
/** The pause after a failure that does not recur every time. */
const LONG_PAUSE_MS = 3_000;

/** Returns whether a failure disappears without the data that changes while the test pauses. */
export async function isCausedByOtherWriter(
  runner: Runner,
  { run, fault }: FailedRun,
): Promise<boolean> {
  const { services, judge } = runner;
  if (services === null || judge.dataCheck === null || fault.kind !== 'data') return false;
  const startMs = realNow();
  let recurs = true;
  for (let count = 0; count < REPEATS && recurs && realNow() - startMs < LONG_PAUSE_MS; count++)
    recurs = (await runner.attemptOnce(run.plan)).fault?.kind === 'data';
  const pauseMs = Math.min(LONG_PAUSE_MS, recurs ? realNow() - startMs : Infinity);
  while (await services.gate.data.excludeSharedData(pauseMs)) {
    // The excluded data may be all that was compared.
    judge.dataCheck.forgetCompared();
    if ((await runner.check(run)) === null) return true;
  }
  return false;
}
