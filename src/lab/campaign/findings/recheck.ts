// Decides a case that has not passed while other clusters ran. Their load or shared state may be the cause,
// so only a run without them can fail. A recorded violation may also be a rare bug, so it never becomes a pass.

import type { RunCheckResult } from '../../run/check-run.ts';
import type { BatchResult, CheckedRun } from '../execution/batch.ts';
import { reviseVerdict } from '../execution/batch.ts';
import type { PendingBatch } from '../execution/batch-queue.ts';
import type { ClusterPool } from '../execution/cluster-pool.ts';
import { NO_COUNTS } from '../statistics/counts.ts';
import type { Tally } from '../statistics/tally.ts';
import type { ExaminerContext } from './examiner.ts';
import { isReported } from './finding.ts';

/** The limits of the attempts to repeat a violation. */
const ATTEMPTS = { max: 10, ms: 60_000 } as const;

function asUndecided(
  batch: BatchResult,
  index: number,
  run: CheckedRun,
  runs: number,
): BatchResult {
  const [violation = ''] = run.judgement.explanation.split('\n');
  const sequel =
    runs === 0
      ? 'and the campaign ended before it could run alone'
      : `but not in ${runs === 1 ? 'a run' : `${String(runs)} runs`} alone`;
  const explanation = `the case failed while other clusters ran, ${sequel}: ${violation.replace(/\.$/, '')}. The cause is either a rare bug, or the load or shared state of those clusters. To rule them out, use \`--workers 1\`, or \`clustersMax: 1\` in a test`;
  const judgement: RunCheckResult = {
    verdict: 'unknown',
    anomaly: null,
    signature: null,
    explanation,
    core: [],
    witness: null,
  };
  const judged = { outcome: { ...run.outcome, undecided: explanation }, judgement };
  const sum = reviseVerdict(batch.sum, index, run.judgement, judgement);
  const { [`fails:${String(run.judgement.signature)}`]: _, ...firstSeen } = sum.firstSeen;
  return {
    ...batch,
    sum: { ...sum, signatures: NO_COUNTS, firstSeen },
    failing: [],
    undecided: [{ case: index, judgement, judged }],
  };
}

/** Returns the result that counts for the one case of a batch. */
async function recheck(
  { deadline, reporter }: ExaminerContext,
  pool: ClusterPool,
  { cases, plans }: PendingBatch,
  batch: BatchResult,
): Promise<BatchResult> {
  const { signal } = deadline;
  const [index = 0] = cases;
  const runAlone = async (): Promise<BatchResult> => ({
    ...(await pool.runAlone(cases, batch.plans ?? plans)),
    ...(batch.plans && { plans: batch.plans }),
  });
  const failed = batch.failing[0]?.judged;
  if (signal.aborted) return failed ? asUndecided(batch, index, failed, 0) : batch;
  const hint = `case ${String(index)} has not passed beside other clusters, so it runs again alone`;
  reporter.report('running', hint);
  if (!failed) return runAlone();
  // The deadline allows for one full wait for a stall, which the case has used up.
  deadline.set(deadline.endMs + (failed.outcome.failures.at(-1)?.atMs ?? 0));
  const endMs = performance.now() + ATTEMPTS.ms;
  let runs = 0;
  while (runs < ATTEMPTS.max && performance.now() < endMs && !signal.aborted) {
    const alone = await runAlone();
    if (alone.failing.length > 0) return alone;
    if (!signal.aborted) runs++;
  }
  pool.distrust();
  return asUndecided(batch, index, failed, runs);
}

/** Returns whether a result adds neither a finding nor a reason to be undecided. */
function isSettled({ sum, failing }: BatchResult, { findings }: Tally): boolean {
  const isKnown = failing.every(({ signature }) => isReported(findings.values(), signature));
  return isKnown && sum.verdicts.unknown === 0 && !sum.evidence?.uncaughtError;
}

/** Passes the result that counts to `count`, which can shrink a failure while no other cluster runs. */
export function withRecheck<T>(
  context: ExaminerContext,
  pool: ClusterPool,
  pending: PendingBatch,
  batch: BatchResult,
  count: (result: BatchResult) => Promise<T>,
): Promise<T> {
  const hadCompany = pool.takeCompany(pending.cases[0] ?? 0);
  if (isSettled(batch, context.tally)) return count(batch);
  return pool.alone(async () =>
    count(hadCompany ? await recheck(context, pool, pending, batch) : batch),
  );
}
