// Computes the size of a scenario's cluster.

import type { Scenario } from '../../../../lab/scenario/scenario.ts';

/** Returns the total number of replicas, including spares that do not vote initially. */
export function clusterSize({ replicas, cluster }: Scenario): number {
  return replicas + (cluster?.spares ?? 0);
}
