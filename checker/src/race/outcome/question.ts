/** Confirms a difference in the data that only the test can judge. */

import { mayShareTick } from '../engine/provenance.ts';
import type { Run } from '../engine/run.ts';
import { nameForIgnore } from '../oracle/damage.ts';
import type { Ambiguity, Round } from '../oracle/judge.ts';
import type { Runner } from '../runner.ts';
import { REAL_REPEATS } from '../runner.ts';
import type { Examiner } from './examiner.ts';
import type { Finding } from './finding.ts';
import type { Unchecked } from './unchecked.ts';

export interface Question extends Unchecked {
  /** The entries of `ignore` that declare the difference harmless. */
  readonly names: readonly string[];
  readonly finding: Finding;
}

/** Returns null if the data differed by chance. The sequential calls are sampled `samples` times. */
export async function confirmQuestion(
  runner: Runner,
  examiner: Examiner,
  { run, code, samples }: { run: Run; code: Ambiguity; samples: number },
): Promise<Question | null> {
  const faultIn = async (round: Round) =>
    (await runner.recheck(run, round)) ?? runner.judge.ambiguitiesOf(run).get(code);
  const hasWaitedLong = runner.watchWaiting();
  let fault = await faultIn(0);
  for (let round = 1; fault && round <= samples && !hasWaitedLong(); round++)
    fault = await faultIn(round);
  if (fault === undefined) return null;
  const occurrences = [run.provenance];
  let recurs = run.isConcurrent;
  for (let count = 0; count < REAL_REPEATS && !recurs; count++) {
    const again = await runner.attemptOnce(run.plan);
    recurs = again.fault !== null || runner.judge.ambiguitiesOf(again.run).size > 0;
    occurrences.push(again.run.provenance);
  }
  if (!recurs) return null;
  // A time in whole seconds varies only if the clock ticks, which sequential calls may never show.
  const hasValues = fault.differences?.some(({ kind }) => kind !== 'rows');
  if (hasValues && mayShareTick(occurrences) && !(await faultIn('after a tick'))) return null;
  const finding = { ...(await examiner.describe({ run, fault })), caveats: [] };
  return { code, names: finding.differences.map((each) => nameForIgnore(each, run)), finding };
}
