// Describes the nodes of a cluster and their activity during a run.

import { mergeActivities } from '../../lab/run/activity.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { Cluster } from './cluster.ts';
import { isKnownEmpty } from './data-directory.ts';
import type { Supervisor } from './supervisor.ts';

export function describeNodes(
  cluster: Cluster,
  supervisors: readonly Supervisor[] = [],
): Pick<RunOutcome, 'nodeNames' | 'activity'> {
  const nodes = cluster.nodes.map((_, index) => cluster.nodeAt(index));
  const activities = nodes.map(({ calls }, index) => calls.activity(index));
  if (nodes.some(({ database }) => database !== undefined))
    activities.push({
      calls: [],
      timers: [],
      unobserved: ['the loss of data that a database has committed'],
    });
  // The simulator notices such writes itself.
  else if (
    !cluster.isSimulated &&
    cluster.disks !== null &&
    nodes.every((node) => isKnownEmpty(cluster.disks, node))
  )
    activities.push({
      calls: [],
      timers: [],
      unobserved: ["disk faults for files outside the node's `dir`"],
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
