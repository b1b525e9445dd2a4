// Starts and ends faults in the simulator. Targets such as `leader` are resolved when the fault
// starts, from the replicas' actual roles and never from the contents of messages.

import type { StoreFaultKind } from '../faults.ts';
import { NEWEST_FORMAT } from '../../protocol/configuration.ts';
import type { Fault, LinkFault, PartitionShape, Target } from '../../../lab/faults/fault.ts';
import { targetOf, resolveTarget } from '../../../lab/faults/fault.ts';
import { createPartitionFilter } from '../../../lab/faults/partition-filter.ts';
import type { ScheduledAction } from './action.ts';
import { beginLinkFault, endLinkFault } from './network.ts';
import { push } from '../../../base/heap.ts';
import { damageDisk, loseUnsynced, tearUnsynced, wipeDisk } from './disks.ts';
import { startOnWrongDirectory, startSecondProcess } from './directory-faults.ts';
import { leaderOf, oldLeaderOf } from './leader.ts';
import type { Node } from './node.ts';
import { crash, isDown } from './node.ts';
import type { World } from './world.ts';
import { markDisrupted, nodeAt, schedule, scheduleRelease } from './world.ts';
import { COMPARISON_INTERVAL_MS } from '../../replica/compare-states.ts';
import { strayDigest } from '../stray-key.ts';
import { moveReplica } from './connections.ts';

/**
 * Events with the same time run in order of sequence number. Subtracting this offset from that
 * number makes an event run first. The offset exceeds the number of events in any run but keeps the
 * result a small integer.
 */
const OVERDUE_ORDER_OFFSET = 0x200_0000;

const targetIn = (world: World, target: Target): number =>
  resolveTarget(target, world.nodes.length, {
    leader: () => leaderOf(world).id,
    oldLeader: () => oldLeaderOf(world).id,
  });

function blockedPairs(
  world: World,
  shape: PartitionShape,
  targetReplica: number | null,
): Set<number> {
  const replicas = world.nodes.length;
  const separated = createPartitionFilter(shape, targetReplica, replicas);
  const blocked = new Set<number>();
  for (let from = 0; from < replicas; from++) {
    for (let to = 0; to < replicas; to++) {
      if (from !== to && separated(from, to)) blocked.add(from * replicas + to);
    }
  }
  return blocked;
}

function recordFault(
  world: World,
  index: number,
  phase: 'begin' | 'end',
  replica: number | null,
): void {
  recordFaultPeriod(world, index, phase);
  markDisrupted(world, world.nowMs);
  world.entries?.push({ kind: 'fault', atMs: world.nowMs, fault: index, phase, replica });
}

/** Records the periods during which each fault is active. */
function recordFaultPeriod(world: World, index: number, phase: 'begin' | 'end'): void {
  if (phase === 'begin') {
    world.activeFaults.add(index);
    world.faultPeriods.push({ fault: index, fromMs: world.nowMs, toMs: null });
  } else if (world.activeFaults.delete(index)) {
    const periodIndex = world.faultPeriods.findLastIndex(({ fault }) => fault === index);
    const period = world.faultPeriods[periodIndex];
    if (period !== undefined) world.faultPeriods[periodIndex] = { ...period, toMs: world.nowMs };
  }
}

/** A fault together with its resolved target. */
interface ResolvedFault<F extends Fault> {
  /** Index of the fault in the scenario. */
  readonly index: number;
  readonly fault: F;
  /** The replica that the target resolved to, or null if the fault has no target. */
  readonly targetReplica: number | null;
}

/** The simulator's implementation of one fault kind. */
interface FaultHandler<F extends Fault> {
  /**
   * The letter that represents this fault in the cluster summaries used to measure coverage.
   * Similar kinds of fault share a letter.
   */
  readonly letter: string;
  /**
   * Starts the fault. Returns an action if the host must perform one, such as killing a replica.
   */
  begin(world: World, resolvedFault: ResolvedFault<F>): ScheduledAction | null;
  end(world: World, resolvedFault: ResolvedFault<F>): void;
}

const targetNode = (world: World, { targetReplica }: ResolvedFault<Fault>): Node =>
  nodeAt(world, targetReplica ?? 0);

interface CrashOptions {
  readonly letter: string;
  /** Decides what happens to unsynced writes. By default, they are lost. */
  readonly unsynced?: (world: World, node: Node) => void;
  /** An additional effect, which applies even if the replica is already down. */
  readonly afterCrash?: (world: World, node: Node, fault: number) => void;
}

/** Creates a handler that keeps the target replica down for the duration of the fault. */
function crashHandler({ letter, unsynced, afterCrash }: CrashOptions): FaultHandler<Fault> {
  return {
    letter,
    begin(world, resolvedFault) {
      const node = targetNode(world, resolvedFault);
      const wasDown = isDown(node);
      const { incarnation } = node;
      node.crashes++;
      if (!wasDown) {
        if (unsynced === undefined) loseUnsynced(node);
        else unsynced(world, node);
        crash(node);
      }
      afterCrash?.(world, node, resolvedFault.index);
      return wasDown ? null : { kind: 'kill', replica: node.id, incarnation };
    },
    end(world, resolvedFault) {
      const node = targetNode(world, resolvedFault);
      if (node.crashes > 0) endCrash(world, node);
    },
  };
}

const linkFaultHandler: FaultHandler<LinkFault> = {
  letter: 'n',
  begin(world, { index, fault, targetReplica }) {
    beginLinkFault(world.network, index, fault, targetReplica);
    return null;
  },
  end(world, { index, fault }) {
    endLinkFault(world.network, index);
    if ('until' in fault && fault.until === 'end') scheduleRelease(world, index);
  },
};

/**
 * Handles membership changes and leadership transfers. They need no cleanup, because the simulated
 * operator stops retrying when the fault's duration has passed.
 */
const operatorFaultHandler: FaultHandler<Fault> = {
  letter: 'o',
  begin(world, { index }) {
    schedule(world, world.nowMs, { kind: 'operate', fault: index });
    return null;
  },
  end: () => undefined,
};

const FAULT_HANDLERS: {
  readonly [Kind in StoreFaultKind]: FaultHandler<Extract<Fault, { readonly kind: Kind }>>;
} = {
  partition: {
    letter: 'p',
    begin(world, { index, fault, targetReplica }) {
      world.partitions.push({
        fault: index,
        blocked: blockedPairs(world, fault.shape, targetReplica),
      });
      return null;
    },
    end(world, { index }) {
      world.partitions = world.partitions.filter((partition) => partition.fault !== index);
    },
  },
  crash: crashHandler({ letter: 'c' }),
  tear: crashHandler({ letter: 'd', unsynced: tearUnsynced }),
  damage: crashHandler({ letter: 'd', afterCrash: damageDisk }),
  wipe: crashHandler({ letter: 'd', afterCrash: wipeDisk }),
  upgrade: crashHandler({
    letter: 'c',
    afterCrash(_, node) {
      node.software = NEWEST_FORMAT;
    },
  }),
  'disk-full': {
    letter: 'd',
    begin(world, resolvedFault) {
      const node = targetNode(world, resolvedFault);
      node.diskFailures++;
      node.hasDiskErrors = resolvedFault.fault.io === true;
      return null;
    },
    end: (world, resolvedFault) => repairDisk(world, targetNode(world, resolvedFault)),
  },
  'wrong-folder': crashHandler({ letter: 'c', afterCrash: startOnWrongDirectory }),
  'second-start': {
    letter: 'o',
    begin(world, resolvedFault) {
      startSecondProcess(world, targetNode(world, resolvedFault));
      return null;
    },
    end: () => undefined,
  },
  'change-settings': crashHandler({
    letter: 'c',
    afterCrash({ scenario }, node, index) {
      const fault = scenario.faults[index];
      if (fault?.kind === 'change-settings')
        node.changedSettings = { ...node.changedSettings, ...fault.settings };
    },
  }),
  move: crashHandler({ letter: 'c', afterCrash: moveReplica }),
  diverge: {
    letter: 'd',
    begin(world, resolvedFault) {
      const node = targetNode(world, resolvedFault);
      if (!node.started) return null;
      node.wasCorrupted = true;
      world.invariants.injectedDigest = strayDigest();
      // Recovery begins only when the replicas notice.
      markDisrupted(world, world.nowMs + COMPARISON_INTERVAL_MS);
      return {
        kind: 'digest',
        replica: node.id,
        incarnation: node.incarnation,
        addsStrayKey: true,
      };
    },
    end: () => undefined,
  },
  reconfigure: operatorFaultHandler,
  transfer: operatorFaultHandler,
  pause: {
    letter: 's',
    begin(world, resolvedFault) {
      targetNode(world, resolvedFault).pauses++;
      return null;
    },
    end: (world, resolvedFault) => resume(world, targetNode(world, resolvedFault)),
  },
  drop: linkFaultHandler,
  delay: linkFaultHandler,
  duplicate: linkFaultHandler,
  reorder: linkFaultHandler,
};

/**
 * The cast is safe because validation rejects scenarios with faults that kvpaxos does not support.
 */
const handlerFor = ({ kind }: Fault): FaultHandler<Fault> => FAULT_HANDLERS[kind as StoreFaultKind];

/** Returns the letter that represents a fault in the cluster summaries used to measure coverage. */
export const faultClassLetter = (fault: Fault): string => handlerFor(fault).letter;

/** Starts a fault. Returns an action if the host must perform one, such as killing a replica. */
export function beginFault(world: World, index: number, fault: Fault): ScheduledAction | null {
  const target = targetOf(fault);
  const targetReplica = target === null ? null : targetIn(world, target);
  if (targetReplica !== null) world.faultTargets.set(index, targetReplica);
  world.faultsBegun++;
  const action = handlerFor(fault).begin(world, { index, fault, targetReplica });
  // Starting a fault can call protocol rules, and reports attribute each call to the next trace
  // entry. Add the fault's entry afterward, so that those calls are attributed to the fault.
  recordFault(world, index, 'begin', targetReplica);
  return action;
}

export function endFault(world: World, index: number, fault: Fault): void {
  const targetReplica = world.faultTargets.get(index) ?? null;
  recordFault(world, index, 'end', targetReplica);
  handlerFor(fault).end(world, { index, fault, targetReplica });
}

function restart(world: World, node: Node): void {
  const { id: replica, incarnation } = node;
  if (!isDown(node)) schedule(world, world.nowMs, { kind: 'start', replica, incarnation });
}

/** Ends one crash fault. The replica restarts once no fault keeps it down. */
export function endCrash(world: World, node: Node): void {
  if (!isDown(node)) return;
  if (node.crashes > 0) node.crashes--;
  else node.isHalted = false;
  restart(world, node);
}

/**
 * Handles a replica that halted after a disk failure, and returns the action that kills its
 * process. The replica restarts when the disk works again. That may be immediately, because the
 * fault can end before the failed write is reported.
 */
export function halt(world: World, node: Node): ScheduledAction {
  const { id: replica, incarnation } = node;
  if (node.hasDiskErrors) tearUnsynced(world, node);
  else loseUnsynced(node);
  crash(node);
  if (node.diskFailures > 0) node.isHalted = true;
  else restart(world, node);
  return { kind: 'kill', replica, incarnation };
}

/** Ends one disk fault. When no disk faults remain, a halted replica restarts. */
function repairDisk(world: World, node: Node): void {
  if (node.diskFailures > 0) node.diskFailures--;
  if (node.diskFailures > 0 || !node.isHalted) return;
  node.isHalted = false;
  restart(world, node);
}

/**
 * Ends one pause fault. When no pauses remain, the deferred events are delivered in their original
 * order.
 */
export function resume(world: World, node: Node): void {
  if (node.pauses === 0) return;
  node.pauses--;
  if (node.pauses > 0) return;
  const deferredEvents = node.deferredEvents;
  node.deferredEvents = [];
  // Deferred events are overdue, so they run before the other events scheduled for this time.
  for (const { order, event } of deferredEvents) {
    push(world.heap, { atMs: world.nowMs, order: order - OVERDUE_ORDER_OFFSET, event });
  }
}
