/** Confirms wrong data that does not fail the test. */

import type { Plan } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { FailedRun } from '../oracle/check-run.ts';
import type { Runner } from '../runner.ts';
import { REAL_REPEATS, SAMPLES } from '../runner.ts';
import type { Examiner } from './examiner.ts';
import type { Finding } from './finding.ts';
import { turnsOf } from './shrink.ts';
import type { Unchecked } from './unchecked.ts';

/** A warning cannot cause a false alarm, so it is sampled less than a failure. */
const WARNING_SAMPLES = 4;

export interface Warning extends Unchecked {
  readonly finding: Finding;
}

/** Returns the warning for a run that passed through an exemption, unless its data differed by chance. */
export async function confirmWarning(
  runner: Runner,
  examiner: Examiner,
  run: Run,
): Promise<Warning | null> {
  const faultOf = async (round: number): Promise<FailedRun['fault'] | undefined> =>
    (await runner.recheck(run, round)) ?? runner.judge.exemptionOf(run)?.fault;
  const hasWaitedLong = runner.watchWaiting();
  let fault = await faultOf(0);
  // This code can make the test inconclusive, so it needs as much evidence as a failure.
  const samples =
    runner.judge.exemptionOf(run)?.code === 'unrestored-data' ? SAMPLES : WARNING_SAMPLES;
  for (let round = 1; fault && round <= samples && !hasWaitedLong(); round++)
    fault = await faultOf(round);
  if (fault === undefined) return null;
  let plan: Plan = { calls: run.plan.calls, last: run.plan.last, order: turnsOf(run.plan) };
  let recurs = run.isConcurrent;
  for (let count = 0; count < REAL_REPEATS && !recurs; count++) {
    if (count > 0) plan = run.plan;
    const again = await runner.attemptOnce(plan);
    recurs = Boolean(again.fault ?? runner.judge.exemptionOf(again.run));
  }
  if (!recurs) return null;
  const finding = { ...(await examiner.describe({ run: { ...run, plan }, fault })), caveats: [] };
  const { code = 'excused-data' } = runner.judge.exemptionOf(run) ?? {};
  const names =
    code === 'repeated-requests' ? finding.differences.map(({ source }) => source) : finding.damage;
  return { code, names, finding };
}
