// Generates kvpaxos faults, including those that are effective only in combination.

import type { FaultLimits } from '../../../lab/faults/descriptor.ts';
import type { Fault, Link, PartitionShape } from '../../../lab/faults/fault.ts';
import type { FaultDraft } from '../../../lab/generate/draft.ts';
import { generateFault } from '../../../lab/generate/faults.ts';

/**
 * Corrupts undecided log records just before an election. The leader's outgoing messages are
 * dropped briefly, so it alone accepts new client requests. It then crashes, loses some recent
 * records, and restarts before the others elect a new leader.
 */
export function damageUndecided(draft: FaultDraft, context: FaultLimits): Fault[] {
  const atMs = Math.floor((draft.at * context.horizonMs) / 100);
  const partitionedMs = 70 + (draft.level % 50);
  const downMs = 5 + (draft.length % 20);
  const shape: PartitionShape = { kind: 'one-way', target: 'leader', direction: 'out' };
  return [
    { kind: 'partition', atMs, forMs: partitionedMs + downMs, shape },
    { kind: 'damage', atMs: atMs + partitionedMs, forMs: downMs, target: 'leader', recent: true },
  ];
}

/** Converts the random values in `draft` into a single fault or a combination of faults. */
export function expandFaultDraft(draft: FaultDraft, context: FaultLimits): Fault[] {
  const fault = generateFault(draft, context);
  const isUndecided = fault.kind === 'damage' && draft.shape % 12 > 0;
  return isUndecided && context.suffered.includes('partition')
    ? damageUndecided(draft, context)
    : [fault];
}

/** Returns every directed link between the replicas. */
export function everyLink(replicas: number): Link[] {
  const ids = Array.from({ length: replicas }, (_, id) => id);
  return ids.flatMap((from) => ids.flatMap((to) => (to === from ? [] : [{ from, to }])));
}
