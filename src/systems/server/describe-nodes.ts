// Describes the nodes of a cluster and their activity during a run.

import { isDiskFault, mergeActivities } from '../../lab/run/activity.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { Cluster } from './cluster.ts';
import type { Supervisor } from './supervisor.ts';

export function describeNodes(
  cluster: Cluster,
  supervisors: readonly Supervisor[] = [],
): Pick<RunOutcome, 'nodeNames' | 'activity'> {
  const nodes = cluster.nodes.map((_, index) => cluster.nodeAt(index));
  const activities = nodes.map(({ calls, faults }, index) => ({
    ...calls.activity(index),
    // The data of a role without disk faults is not under test.
    ...(faults?.some(isDiskFault) === false && { outsideFiles: [] }),
  }));
  if (nodes.some(({ database }) => database !== undefined))
    activities.push({
      calls: [],
      timers: [],
      unobserved: ['the loss of data that a database has committed'],
    });
  const exits = supervisors.flatMap((supervisor, index) =>
    supervisor.exits.map(
      ({ reason, error }) => [`${cluster.nodeAt(index).name} exited ${reason}`, error] as const,
    ),
  );
  const activity = {
    ...mergeActivities(activities),
    ...(exits.length > 0 && { exits: Object.fromEntries(exits) }),
  };
  return { nodeNames: nodes.map(({ name }) => name), activity };
}
