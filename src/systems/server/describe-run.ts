// Builds the outcome of a run so far from its clients, faults and nodes.

import { mergeActivities } from '../../lab/run/activity.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { ClientDriver, RunClock } from '../shared/clients.ts';
import type { Cluster } from './cluster.ts';
import { hasFiles } from './data-directory.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import { exitFailures } from './dead-nodes.ts';
import type { FaultInjector } from './faults.ts';
import type { ClusterObserver } from './observer.ts';
import type { Supervisor } from './supervisor.ts';
import { mergeDoubts } from '../../lab/run/doubts.ts';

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
    !nodes.some(({ dir }) => hasFiles(dir))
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

export function describeRun(
  cluster: Cluster,
  driver: ClientDriver,
  observer: ClusterObserver,
  { effects, periods }: FaultInjector,
  clock: RunClock,
): ServerOutcome {
  const nodes = cluster.nodes.map((_, index) => cluster.nodeAt(index));
  const exits = exitFailures(nodes, effects.supervisors);
  const dead = effects.supervisors.flatMap(({ death }, index) =>
    death ? cluster.nodeAt(index) : [],
  );
  const judged = cluster.exits.judge((ms) => clock.msAt(ms), dead);
  const [crash] = [...exits.failures, ...judged.failures];
  const observed = observer.outcome();
  return {
    ...exits,
    history: driver.history as unknown as RunOutcome['history'],
    failures: [crash ?? [], observer.monitor.failure ?? []].flat(),
    ...observed,
    ...mergeDoubts(observed, judged),
    ...describeNodes(cluster, effects.supervisors),
    ...(cluster.mainCount > 1 ? { responders: driver.responders } : {}),
    traceHash: null,
    ...(cluster.nodes.some(({ program }) => program.exitReason !== null) && { hasExited: true }),
    steps: 0,
    virtualMs: driver.history.at(-1)?.time ?? 0,
    faultsBegun: periods.length,
    faultPeriods: periods,
    ineffectiveFaults: effects.ineffective(),
    ...cluster.log((ms) => Math.max(0, clock.msAt(ms))),
    trace: null,
    deviations: null,
  };
}
