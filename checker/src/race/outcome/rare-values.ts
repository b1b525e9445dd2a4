import type { FailedRun } from '../oracle/check-run.ts';
import { isMismatch } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';
import { SAMPLES } from '../runner.ts';

/** Returns whether a failure that does not recur came from a value that varies only rarely. */
export async function isExplained(runner: Runner, { run, fault }: FailedRun): Promise<boolean> {
  if (!isMismatch(fault)) return false;
  const hasWaitedLong = runner.watchWaiting();
  for (let round = 0; round <= SAMPLES && !hasWaitedLong(); round++)
    if ((await runner.recheck(run, round)) === null) return true;
  return (await runner.recheck(run, 'after a tick')) === null;
}
