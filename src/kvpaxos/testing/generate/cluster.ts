// Converts a test case's random parameters (knobs) into a kvpaxos cluster configuration: settings,
// quorums, clock rates and spare replicas.

import { majority } from '../../protocol/configuration.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import type { ClusterPlan } from '../../../lab/scenario/scenario.ts';
import type { ClusterKnobs } from '../../../lab/generate/draft.ts';

/**
 * For one value of the random parameter `knob`, returns Flexible Paxos quorums: smaller than a
 * majority for proposals and larger for elections. Otherwise returns undefined, which selects
 * majorities.
 */
function quorumsOf(knob: number, replicas: number): ClusterPlan['quorums'] {
  if (knob !== 7 || replicas < 4) return undefined;
  const phase2 = majority(replicas) - 1;
  return { phase1: replicas - phase2 + 1, phase2 };
}

const SNAPSHOT_SLOTS = [undefined, 6, 12, 40];
const SESSION_TTL_MS = [undefined, undefined, undefined, 1500, 400, 150];
/**
 * Lease durations, indexed by the random parameter `reads`; undefined keeps the default. The
 * explicit durations outlast the default election timeout, so only the lease prevents another
 * replica from becoming leader.
 */
const LEASE_MS = [undefined, undefined, undefined, undefined, 450, 1450];
const READS = [undefined, undefined, 'log', 'lease', 'lease', 'lease'] as const;
/**
 * Settings that slow down heartbeats and elections, so that an isolated leader still considers
 * itself the leader when its lease expires.
 */
const SLOW_ELECTION_SETTINGS = { electionMs: 500, heartbeatMs: 300, clockDriftPerMille: 100 };

/**
 * The value of the random parameter `clocks` that makes replica 0's clock slow and all other clocks
 * fast. Replica 0 is usually the first leader.
 */
export const SLOW_LEADER_CLOCK = 80;

/**
 * Returns each replica's clock drift, never exceeding the bound that leases tolerate. The clocks
 * are either a mix of slow, exact and fast, or one is slow and all others are fast.
 */
function clocksOf(knob: number, replicas: number, boundPerMille: number): number[] | undefined {
  if (knob < 50) return undefined;
  return Array.from({ length: replicas }, (_, id) => {
    if (knob >= SLOW_LEADER_CLOCK)
      return id === (knob - SLOW_LEADER_CLOCK) % 4 ? -boundPerMille : boundPerMille;
    return ((id + knob) % 3) * boundPerMille - boundPerMille;
  });
}

function settingsOf(knobs: ClusterKnobs): ClusterPlan['settings'] {
  const reads = READS[knobs.reads];
  const leaseMs = LEASE_MS[knobs.reads];
  const snapshotEverySlots = SNAPSHOT_SLOTS[knobs.snapshots];
  const sessionTtlMs = SESSION_TTL_MS[knobs.sessions];
  const settings = {
    ...(reads === undefined ? {} : { reads }),
    ...(leaseMs === undefined ? {} : { leaseMs }),
    ...(knobs.elections === 3 ? SLOW_ELECTION_SETTINGS : {}),
    ...(snapshotEverySlots === undefined ? {} : { snapshotEverySlots, keepSlots: 2 }),
    ...(sessionTtlMs === undefined ? {} : { sessionTtlMs }),
    ...(knobs.sessions === 5 ? { sessionsMax: 3 } : {}),
    ...(knobs.limits === 8 ? { pendingMax: 2 } : {}),
    ...(knobs.limits === 9 ? { valueUnitsMax: 2 } : {}),
  };
  return Object.keys(settings).length === 0 ? undefined : settings;
}

/**
 * Returns the cluster configuration for a case's random parameters, or null for the default
 * cluster.
 */
export function generateCluster(
  knobs: ClusterKnobs,
  replicas: number,
  hasSpares: boolean,
): ClusterPlan | null {
  const spares = hasSpares && knobs.spares > 1 ? knobs.spares - 1 : 0;
  const settings = settingsOf(knobs);
  const quorums = quorumsOf(knobs.quorums, replicas);
  const { clockDriftPerMille } = { ...DEFAULT_SETTINGS, ...settings };
  const clocksPerMille = clocksOf(knobs.clocks, replicas + spares, clockDriftPerMille);
  const cluster: ClusterPlan = {
    ...(spares === 0 ? {} : { spares }),
    ...(settings === undefined ? {} : { settings }),
    ...(quorums === undefined ? {} : { quorums }),
    ...(clocksPerMille === undefined ? {} : { clocksPerMille }),
    ...(knobs.software === 7 ? { software: 1 } : {}),
  };
  return Object.keys(cluster).length === 0 ? null : cluster;
}
