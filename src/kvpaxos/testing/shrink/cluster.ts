// Shrinks the options of a kvpaxos cluster toward the defaults: no spares, no custom settings,
// majority quorums and no clock drift.

import type { ClusterShrinker } from '../../../lab/shrink/hooks.ts';
import type { ClusterPlan } from '../../../lab/scenario/scenario.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';

/**
 * Returns whether quorums of these sizes fit among `voters` and always intersect, as the scenario
 * schema requires.
 */
function isQuorumSystem({ phase1, phase2 }: NonNullable<ClusterPlan['quorums']>, voters: number) {
  return phase1 <= voters && phase2 <= voters && phase1 + phase2 > voters;
}

/** Removes cluster options that are empty, redundant or invalid for the given number of voters. */
export function normalizeCluster(cluster: ClusterPlan, replicas: number): ClusterPlan {
  const {
    spares = 0,
    settings = {},
    quorums,
    clocksPerMille = [],
    software,
    fullStack,
    disconnects,
  } = cluster;
  const offsets = cluster.clockOffsetsMs?.slice(0, replicas + spares) ?? [];
  const clocks = clocksPerMille.slice(0, replicas + spares);
  return {
    ...(spares > 0 ? { spares } : {}),
    ...(Object.keys(settings).length > 0 ? { settings } : {}),
    ...(quorums !== undefined && isQuorumSystem(quorums, replicas) ? { quorums } : {}),
    ...(clocks.some((drift) => drift !== 0) ? { clocksPerMille: clocks } : {}),
    ...(software === undefined ? {} : { software }),
    ...(offsets.some((offset) => offset !== 0) ? { clockOffsetsMs: offsets } : {}),
    ...(fullStack === undefined ? {} : { fullStack }),
    ...(disconnects === undefined ? {} : { disconnects }),
  };
}

async function reduceSpares(cluster: ClusterShrinker): Promise<void> {
  const before = cluster.plan().spares ?? 0;
  for (let spares = 0; spares < before; spares++) {
    if (await cluster.take({ ...cluster.plan(), spares })) return;
  }
}

type PartialSettings = NonNullable<ClusterPlan['settings']>;

const driftOf = (settings: PartialSettings): number =>
  settings.clockDriftPerMille ?? DEFAULT_SETTINGS.clockDriftPerMille;

/**
 * Replaces the plan's settings. Clocks that were within the old drift bound are clamped to the new
 * bound, because even unmodified kvpaxos fails when that bound is exceeded.
 */
function withSettings(plan: ClusterPlan, settings: PartialSettings): ClusterPlan {
  const { clocksPerMille, settings: before = {} } = plan;
  if (clocksPerMille === undefined) return { ...plan, settings };
  const oldBound = driftOf(before);
  const newBound = driftOf(settings);
  const clocks = clocksPerMille.map((drift) => {
    return Math.abs(drift) > oldBound ? drift : Math.min(newBound, Math.max(-newBound, drift));
  });
  return { ...plan, settings, clocksPerMille: clocks };
}

async function resetSettings(cluster: ClusterShrinker): Promise<void> {
  const { settings: before = {} } = cluster.plan();
  if (await cluster.take(withSettings(cluster.plan(), {}))) return;
  for (const name of Object.keys(before)) {
    const kept = Object.entries(cluster.plan().settings ?? {}).filter(([other]) => other !== name);
    await cluster.take(withSettings(cluster.plan(), Object.fromEntries(kept)));
  }
}

async function removeClockDrift(cluster: ClusterShrinker): Promise<void> {
  const { clocksPerMille = [] } = cluster.plan();
  if (await cluster.take({ ...cluster.plan(), clocksPerMille: [] })) return;
  for (const replica of clocksPerMille.keys()) {
    const clocks = cluster.plan().clocksPerMille ?? [];
    const correctedClocks = clocks.map((drift, id) => (id === replica ? 0 : drift));
    await cluster.take({ ...cluster.plan(), clocksPerMille: correctedClocks });
  }
}

/** Tries to reset each cluster option to its default. */
export async function resetClusterOptions(cluster: ClusterShrinker): Promise<void> {
  await reduceSpares(cluster);
  await resetSettings(cluster);
  const { quorums: _quorums, ...withoutQuorums } = cluster.plan();
  await cluster.take(withoutQuorums);
  await removeClockDrift(cluster);
  for (const option of ['software', 'clockOffsetsMs', 'disconnects', 'fullStack'] as const) {
    const { [option]: value, ...others } = cluster.plan();
    if (value !== undefined) await cluster.take(others);
  }
}
