// The case that checks whether a cluster keeps one write when all of its nodes restart.

import { crashOf, firstNodes, crashKindsOf } from '../generate/stage.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { OperationSequences } from './sequences.ts';
import type { CrashKind } from '../generate/stage.ts';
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

/** Returns no case unless the campaign may crash all nodes of a cluster. */
export function outageEntries(settings: CaseSettings): Entry[] {
  const { stage } = settings;
  const [fault] = crashKindsOf(stage);
  if (fault === undefined || stage.servers === 1 || stage.downMax < stage.servers) return [];
  const scenario = (): Scenario => outageScenario(settings, fault);
  return [{ place: 'all nodes, after one write', fault, rank: 0, cost: 1, scenario }];
}
