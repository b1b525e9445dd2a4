// Finds out whether a cluster keeps its data when all of its nodes restart. A correct cluster may hold
// its data only in memory, and an outage of most nodes would then cause a false alarm.

import { crashOf, firstNodes, crashKindsOf } from '../generate/stage.ts';
import { checkRun } from '../run/check-run.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RunningSystem } from '../run/system.ts';
import { HostError } from '../run/system.ts';
import { isUnfinished } from '../run/watch.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { OperationSequences } from './sequences.ts';
import type { Doubts } from '../run/doubts.ts';
import { mergeDoubts } from '../run/doubts.ts';
import type { Stage, CrashKind } from '../generate/stage.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** The end of the writes, the start of the outage and its length. */
const TIMES_MS = { written: 200, crash: 400, down: 200 } as const;

/** A write, a crash of all nodes, and further operations. */
function outageScenario(
  { workload, stage, complete, pollMs }: CaseSettings,
  kind: CrashKind,
): Scenario {
  const sequences = new OperationSequences(workload.operations, 0);
  const writes = sequences.lastingWrite();
  const forMs = Math.min(TIMES_MS.down, stage.overlapMsMax);
  return complete({
    replicas: stage.replicas,
    seed: 0,
    pollMs,
    faults: firstNodes(stage.servers).map((node) => crashOf(kind, node, TIMES_MS.crash, forMs)),
    clients: [
      {
        operations: [
          ...writes.map((step) => ({ ...step, span: { fromMs: 0, toMs: TIMES_MS.written } })),
          ...sequences
            .witnessOf(writes)
            .map((step) => ({ ...step, span: { fromMs: TIMES_MS.crash + forMs + 1 } })),
        ],
      },
    ],
  });
}

/** Returns the scenario of the trial as a case, if the campaign may crash all nodes of a cluster. */
export function outageEntries(settings: CaseSettings): Entry[] {
  const { stage } = settings;
  const [fault] = crashKindsOf(stage);
  if (fault === undefined || stage.servers === 1 || stage.downMax < stage.servers) return [];
  const scenario = (): Scenario => outageScenario(settings, fault);
  return [{ place: 'all nodes, after one write', fault, rank: 0, cost: 1, scenario }];
}

interface TrialResult extends Doubts {
  /** Whether cases may crash all nodes. */
  readonly isDurable: boolean;
}

/**
 * Runs one trial, which is not a case. A cluster that synced the write to disk, or whose only failure
 * is an exit, counts as durable even if the trial fails, so that a case can report the failure.
 */
export async function tryOutage(
  running: RunningSystem,
  settings: CaseSettings,
  guarantees: readonly Guarantee[],
): Promise<TrialResult> {
  const { stage } = settings;
  const scenario = outageScenario(settings, 'crash');
  const outcome = await running
    .execute(scenario, { purpose: { kind: 'trial' } })
    .catch((error: unknown) => {
      if (error instanceof HostError) return null;
      throw error;
    });
  if (outcome === null) return { isDurable: false };
  // The campaign is ending, and the trial has shown nothing.
  if (isUnfinished(outcome)) return { isDurable: true };
  const [invokedMs = 0, answeredMs = 0] = outcome.history.map(({ time }) => time);
  const hasSynced = outcome.activity?.calls.some(
    ({ call, replica, timesMs }) =>
      call === 'fsync' &&
      replica < stage.servers &&
      timesMs.some((ms) => invokedMs <= ms && ms <= answeredMs),
  );
  const { verdict, anomaly, explanation } = checkRun(outcome, guarantees, sessionMapping(scenario));
  const hasWritten = outcome.history[1]?.type === 'ok';
  const hasFailed = verdict === 'violation' || (hasWritten && verdict === 'unknown');
  const hasExited = anomaly === 'crash' && outcome.failures.some((failure) => 'isExit' in failure);
  const [reason = ''] = explanation.split('\n');
  const doubt = {
    id: 'durability',
    observation: anomaly?.startsWith('lost')
      ? 'the cluster lost acknowledged data when all nodes restarted'
      : `the cluster failed when all nodes restarted: ${reason.replace(/\.$/, '')}`,
    remedy: `If it must survive that, add \`nodesDownMax: ${String(stage.servers)}\` to the definition. If it keeps its data in memory, add \`nodesDownMax: ${String(minorityOf(stage))}\``,
  };
  return {
    isDurable: hasSynced === true || hasExited || (hasWritten && !hasFailed),
    ...mergeDoubts(outcome, hasFailed ? { doubts: [doubt] } : null),
  };
}

export const minorityOf = ({ members }: Stage): number => Math.max(1, (members - 1) >> 1);
