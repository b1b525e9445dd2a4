/** Tells wrong data from the writes of another program to the same table or key. */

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
  const { services, now } = runner;
  if (services === null || fault.kind !== 'data') return false;
  const startMs = now();
  let recurs = true;
  for (let count = 0; count < REPEATS && recurs && now() - startMs < LONG_PAUSE_MS; count++)
    recurs = (await runner.attemptOnce(run.plan)).fault?.kind === 'data';
  const pauseMs = Math.min(LONG_PAUSE_MS, recurs ? now() - startMs : Infinity);
  while (await services.gate.data.excludeSharedData(pauseMs)) {
    if ((await runner.check(run)) === null) return true;
  }
  return false;
}
