// Describes a cluster of servers to every kind of case, and decides which faults apply to it.

import type { Fault, FaultKind, Target } from '../faults/fault.ts';
import { customNameOf, cutsPower, listedKindOf, targetOf } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { WorkloadSettings } from './interpreter-types.ts';
import { hasTraits, kindsWith } from '../faults/traits.ts';

export interface Stage {
  readonly faults: readonly FaultKind[];
  readonly replicas: number;
  /** The number of nodes that serve clients. */
  readonly servers: number;
  /** The number of those nodes that are not spares. They come first. */
  readonly members: number;
  /** The leader, a follower and one node of each other role, in ascending order. */
  readonly targets: readonly number[];
  /** The duration of a fault that outlasts a failover. */
  readonly outageMs: number;
  /** The longest duration of faults that strike several nodes at once. */
  readonly overlapMsMax: number;
  /** The number of nodes of one role that a case may take down. */
  readonly downMax: number;
  readonly hasLeader: boolean;
  /** The only fault kinds that may target each node. Default: all of `faults`. */
  readonly nodeFaults?: readonly (readonly FaultKind[] | undefined)[] | undefined;
}

export type ScenarioParts = Pick<
  Scenario,
  'replicas' | 'clients' | 'faults' | 'seed' | 'pollMs' | 'openWritesMax'
> &
  Partial<Pick<Scenario, 'noise' | 'backgroundMs' | 'quietMs'>>;

export function stageOf(
  settings: WorkloadSettings,
  replicas: number,
  faults: readonly FaultKind[],
): Stage {
  const { roleNodes = [], failoverMs = 0, nodeFaults, nodesDownMax, callsFailover } = settings;
  const [servers = replicas] = roleNodes;
  const members = servers - (settings.spares ?? 0);
  return {
    faults,
    replicas,
    servers,
    members,
    targets: [...(members > 1 ? [0, 1] : [0]), ...roleNodes],
    outageMs: 300 + 2 * failoverMs,
    // The callback fails if the node that it promotes is unavailable too.
    overlapMsMax: callsFailover === true ? Math.ceil(failoverMs / 2) : Infinity,
    downMax: nodesDownMax ?? replicas,
    hasLeader: failoverMs > 0,
    nodeFaults,
  };
}

export const firstNodes = (count: number): number[] => [...Array(count).keys()];

export const isSpare = ({ members, servers }: Stage, node: number): boolean =>
  node >= members && node < servers;

/** Identifies a node's role by the first node that has it. */
export const roleOf = ({ servers, targets }: Stage, node: number): number =>
  node < servers ? 0 : (targets.findLast((first) => first <= node) ?? 0);

type AllowedFaults = Pick<Stage, 'faults' | 'nodeFaults'>;

export const allowsKind = (
  { faults, nodeFaults }: AllowedFaults,
  kind: FaultKind,
  target: Target | null,
): boolean =>
  faults.includes(kind) &&
  (typeof target !== 'number' || (nodeFaults?.[target]?.includes(kind) ?? true));

export const allowsFault = (allowed: AllowedFaults, fault: Fault): boolean =>
  allowsKind(allowed, listedKindOf(fault), targetOf(fault));

/** `restart` does not count, because it stops one node at a time. */
export const takesDown = (kind: FaultKind): boolean =>
  hasTraits(kind, { process: ['crashes', 'may-exit'] });

export const destroysData = (kind: FaultKind): boolean =>
  hasTraits(kind, { disk: ['erased', 'damaged'] });

/** No system keeps its data if most of its disks are erased or damaged, or most members are replaced. */
export const strikesOneNode = (kind: FaultKind): boolean =>
  destroysData(kind) || customNameOf(kind) !== null;

/**
 * Removes the faults that would take down more than `downMax` nodes of a role. Nothing shows when a
 * restarted node has recovered its data, so it counts as down for the rest of the case.
 */
export function withinDownLimit(stage: Stage, faults: readonly Fault[]): Fault[] {
  const { downMax, servers, replicas } = stage;
  const down = new Set<number>();
  return faults.flatMap((fault): Fault[] => {
    if (!takesDown(fault.kind) || !('target' in fault)) return [fault];
    const candidates = fault.target === 'event' ? replicas : servers;
    if (typeof fault.target !== 'number' && downMax >= candidates) return [fault];
    // Any node may lead later, but node 0 leads at first.
    const target = typeof fault.target === 'number' ? fault.target : 0;
    const others = [...down].filter(
      (node) => node !== target && roleOf(stage, node) === roleOf(stage, target),
    );
    if (others.length >= downMax) return [];
    down.add(target);
    return [{ ...fault, target }];
  });
}

const CRASHES = kindsWith({ process: ['crashes'], disk: ['kept', 'unsynced'] });
export type CrashKind = (typeof CRASHES)[number];

export const crashKindsOf = (stage: Stage, target: number | null = null): CrashKind[] =>
  CRASHES.filter((kind) => allowsKind(stage, kind, target));

/** A power loss destroys the most data. */
export const harshestCrash = (stage: Stage): CrashKind | undefined =>
  crashKindsOf(stage).find(cutsPower) ?? crashKindsOf(stage)[0];

export const DOWN_MS = 50;

export const crashOf = (
  kind: CrashKind,
  target: number,
  atMs: number,
  forMs: number,
): Extract<Fault, { kind: CrashKind }> => ({ kind, target, atMs, forMs });
