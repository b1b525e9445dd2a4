// Finds out whether a cluster keeps its data when all of its nodes restart. A correct cluster may hold
// its data only in memory, and an outage of most nodes would then cause a false alarm.

import { crashOf, firstNodes } from '../generate/stage.ts';
import { checkRun } from '../run/check-run.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunningSystem } from '../run/system.ts';
import { HostError } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { CaseSettings } from './entry.ts';
import { PlanWorkload } from './workload.ts';

/** The end of the writes, the start of the outage and its length. */
const TIMES_MS = { written: 200, crash: 400, down: 200 } as const;

/**
 * Runs one trial, which is not a case: a write, a plain crash of all nodes, and further operations. A
 * cluster that synced the write to disk counts as durable even if the trial fails, so that a case can
 * report the failure.
 */
export async function survivesOutage(
  running: RunningSystem,
  { asked, stage, complete, pollMs }: CaseSettings,
  guarantees: readonly Guarantee[],
): Promise<boolean> {
  const workload = new PlanWorkload(asked.operations, 0);
  const writes = workload.lastingWrite();
  const forMs = Math.min(TIMES_MS.down, stage.overlapMsMax);
  const scenario = complete({
    replicas: stage.replicas,
    seed: 0,
    pollMs,
    faults: firstNodes(stage.servers).map((node) => crashOf('crash', node, TIMES_MS.crash, forMs)),
    clients: [
      {
        operations: [
          ...writes.map((step) => ({ ...step, span: { fromMs: 0, toMs: TIMES_MS.written } })),
          ...workload
            .witnessOf(writes)
            .map((step) => ({ ...step, span: { fromMs: TIMES_MS.crash + forMs + 1 } })),
        ],
      },
    ],
  });
  const outcome = await running.execute(scenario, { isTrial: true }).catch((error: unknown) => {
    if (error instanceof HostError) return null;
    throw error;
  });
  if (outcome === null) return false;
  const [invokedMs = 0, answeredMs = 0] = outcome.history.map(({ time }) => time);
  const hasSynced = outcome.activity?.calls.some(
    ({ call, replica, timesMs }) =>
      call === 'fsync' &&
      replica < stage.servers &&
      timesMs.some((ms) => invokedMs <= ms && ms <= answeredMs),
  );
  const { verdict } = checkRun(outcome, guarantees, sessionMapping(scenario));
  const hasWritten = outcome.history[1]?.type === 'ok';
  return hasSynced === true || (hasWritten && verdict !== 'violation' && verdict !== 'unknown');
}
