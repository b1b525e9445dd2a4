// The ranges of the randomized cluster parameters of kvpaxos. `generateCluster` converts their
// values into a configuration.

import type { ClusterKnobs } from '../../../lab/generate/draft.ts';

/**
 * The maximum value of each random cluster parameter. Parameters are generated in the order of
 * these keys.
 */
export const CLUSTER_KNOBS_MAX: Readonly<Record<keyof ClusterKnobs, number>> = {
  spares: 3,
  reads: 5,
  elections: 3,
  here: 3,
  pipeline: 5,
  snapshots: 3,
  sessions: 5,
  clocks: 99,
  quorums: 7,
  software: 7,
  limits: 9,
  core: 1,
};
