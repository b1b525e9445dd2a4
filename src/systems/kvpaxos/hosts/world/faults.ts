// Faults begin and end. A target is resolved when its fault begins, by asking the world who leads:
// by owner, never by what a message claims.

import type { StoreFaultKind } from '../../faults.ts';
import { NEWEST_FORMAT } from '../../protocol/configuration.ts';
import type { Fault, LinkFault, PartitionShape, Target } from '../../../../lab/faults/fault.ts';
import { targetOf } from '../../../../lab/faults/fault.ts';
import { separates } from '../../../../lab/faults/separates.ts';
import type { Grant } from './grant.ts';
import { beginLinkFault, endLinkFault } from './network.ts';
import { push } from '../../../../base/heap.ts';
import { damage, loseUnsynced, tearUnsynced, wipe } from './disks.ts';
import { offerFolder, startSecond } from './folders.ts';
import { leaderOf, oldLeaderOf } from './leader.ts';
import type { Node } from './node.ts';
import { crash, isDown } from './node.ts';
import type { World } from './world.ts';
import { disturb, nodeAt, plan } from './world.ts';

/** More than any run plans: an order below all others at the same time. Small enough to stay an integer. */
const OVERDUE = 0x200_0000;

function resolve(world: World, target: Target): number {
  if (target === 'leader') return leaderOf(world).id;
  return target === 'old-leader' ? oldLeaderOf(world).id : target % world.nodes.length;
}

function blockedPairs(world: World, shape: PartitionShape, hit: number | null): Set<number> {
  const replicas = world.nodes.length;
  const separated = separates(shape, hit, replicas);
  const blocked = new Set<number>();
  for (let from = 0; from < replicas; from++) {
    for (let to = 0; to < replicas; to++) {
      if (from !== to && separated(from, to)) blocked.add(from * replicas + to);
    }
  }
  return blocked;
}

function note(world: World, index: number, phase: 'begin' | 'end', replica: number | null): void {
  noteFault(world, index, phase);
  disturb(world, world.nowMs);
  world.entries?.push({ kind: 'fault', atMs: world.nowMs, fault: index, phase, replica });
}

/** Keeps when faults were under way. */
function noteFault(world: World, index: number, phase: 'begin' | 'end'): void {
  if (phase === 'begin') {
    world.openFaults.add(index);
    world.faultPeriods.push({ fault: index, fromMs: world.nowMs, toMs: null });
  } else if (world.openFaults.delete(index)) {
    const nth = world.faultPeriods.findLastIndex(({ fault }) => fault === index);
    const period = world.faultPeriods[nth];
    if (period !== undefined) world.faultPeriods[nth] = { ...period, toMs: world.nowMs };
  }
}

/** A fault that begins or ends. */
interface Happening<One extends Fault> {
  /** Its place in the scenario. */
  readonly index: number;
  readonly fault: One;
  /** Whom it turned out to hit; null where it hits nobody by name. */
  readonly hit: number | null;
}

/** How the world carries out a kind of fault. */
interface Carried<One extends Fault> {
  /** Of its class: kinds with the same one look the same from far away (abstract-state.ts). */
  readonly letter: string;
  /** Returns the grant that carries it out, where it takes one. */
  begin(world: World, happening: Happening<One>): Grant | null;
  end(world: World, happening: Happening<One>): void;
}

const hitNode = (world: World, { hit }: Happening<Fault>): Node => nodeAt(world, hit ?? 0);

interface Downfall {
  readonly letter: string;
  /** What becomes of unsynced writes. By default they are lost. */
  readonly unsynced?: (world: World, node: Node) => void;
  /** What else happens, also to a replica that is down already. */
  readonly besides?: (world: World, node: Node, fault: number) => void;
}

/** The replica is down while the fault lasts. */
function downfall({ letter, unsynced, besides }: Downfall): Carried<Fault> {
  return {
    letter,
    begin(world, happening) {
      const node = hitNode(world, happening);
      const wasDown = isDown(node);
      const { incarnation } = node;
      node.crashes++;
      if (!wasDown) {
        if (unsynced === undefined) loseUnsynced(node);
        else unsynced(world, node);
        crash(node);
      }
      besides?.(world, node, happening.index);
      return wasDown ? null : { kind: 'kill', replica: node.id, incarnation };
    },
    end(world, happening) {
      const node = hitNode(world, happening);
      if (node.crashes > 0) bringUp(world, node);
    },
  };
}

const onLinks: Carried<LinkFault> = {
  letter: 'n',
  begin(world, { index, fault, hit }) {
    beginLinkFault(world.network, index, fault, hit);
    return null;
  },
  end: (world, { index }) => endLinkFault(world.network, index),
};

/** The operator gives up by itself when time is over. */
const asked: Carried<Fault> = {
  letter: 'o',
  begin(world, { index }) {
    plan(world, world.nowMs, { kind: 'operate', fault: index });
    return null;
  },
  end: () => undefined,
};

const CARRIED: {
  readonly [Kind in StoreFaultKind]: Carried<Extract<Fault, { readonly kind: Kind }>>;
} = {
  partition: {
    letter: 'p',
    begin(world, { index, fault, hit }) {
      world.partitions.push({ fault: index, blocked: blockedPairs(world, fault.shape, hit) });
      return null;
    },
    end(world, { index }) {
      world.partitions = world.partitions.filter((partition) => partition.fault !== index);
    },
  },
  crash: downfall({ letter: 'c' }),
  tear: downfall({ letter: 'd', unsynced: tearUnsynced }),
  damage: downfall({ letter: 'd', besides: damage }),
  wipe: downfall({ letter: 'd', besides: wipe }),
  upgrade: downfall({
    letter: 'c',
    besides(_, node) {
      node.software = NEWEST_FORMAT;
    },
  }),
  'disk-full': {
    letter: 'd',
    begin(world, happening) {
      const node = hitNode(world, happening);
      node.diskFailures++;
      node.hasDiskErrors = happening.fault.io === true;
      return null;
    },
    end: (world, happening) => repairDisk(world, hitNode(world, happening)),
  },
  'wrong-folder': downfall({ letter: 'c', besides: offerFolder }),
  'second-start': {
    letter: 'o',
    begin(world, happening) {
      startSecond(world, hitNode(world, happening));
      return null;
    },
    end: () => undefined,
  },
  reconfigure: asked,
  transfer: asked,
  pause: {
    letter: 's',
    begin(world, happening) {
      hitNode(world, happening).pauses++;
      return null;
    },
    end: (world, happening) => resume(world, hitNode(world, happening)),
  },
  drop: onLinks,
  delay: onLinks,
  duplicate: onLinks,
  reorder: onLinks,
};

/** Scenarios with faults that the store cannot suffer are refused before they get here. */
const carriedOut = ({ kind }: Fault): Carried<Fault> => CARRIED[kind as StoreFaultKind];

/** The letter of a fault's class. */
export const letterOf = (fault: Fault): string => carriedOut(fault).letter;

/** Begins a fault. Returns the grant that carries it out, where it takes one. */
export function beginFault(world: World, index: number, fault: Fault): Grant | null {
  const target = targetOf(fault);
  const hit = target === null ? null : resolve(world, target);
  if (hit !== null) world.hit.set(index, hit);
  world.faultsBegun++;
  const grant = carriedOut(fault).begin(world, { index, fault, hit });
  // Afterwards: a rule that is asked belongs to the entry that is written next.
  note(world, index, 'begin', hit);
  return grant;
}

export function endFault(world: World, index: number, fault: Fault): void {
  const hit = world.hit.get(index) ?? null;
  note(world, index, 'end', hit);
  carriedOut(fault).end(world, { index, fault, hit });
}

function restart(world: World, node: Node): void {
  const { id: replica, incarnation } = node;
  if (!isDown(node)) plan(world, world.nowMs, { kind: 'start', replica, incarnation });
}

/** Ends one crash; the last one lets the replica start again. */
export function bringUp(world: World, node: Node): void {
  if (!isDown(node)) return;
  if (node.crashes > 0) node.crashes--;
  else node.isHalted = false;
  restart(world, node);
}

/**
 * A replica ended itself, because its disk failed. Returns the grant that ends its process. It starts
 * again when the disk works, which may be now: a write that failed is told of later.
 */
export function halt(world: World, node: Node): Grant {
  const { id: replica, incarnation } = node;
  if (node.hasDiskErrors) tearUnsynced(world, node);
  else loseUnsynced(node);
  crash(node);
  if (node.diskFailures > 0) node.isHalted = true;
  else restart(world, node);
  return { kind: 'kill', replica, incarnation };
}

/** Ends one failure of the disk; after the last one a replica that had to halt starts again. */
function repairDisk(world: World, node: Node): void {
  if (node.diskFailures > 0) node.diskFailures--;
  if (node.diskFailures > 0 || !node.isHalted) return;
  node.isHalted = false;
  restart(world, node);
}

/** Ends one pause; the last one lets everything that waited happen now, in order. */
export function resume(world: World, node: Node): void {
  if (node.pauses === 0) return;
  node.pauses--;
  if (node.pauses > 0) return;
  const held = node.held;
  node.held = [];
  // Ahead of whatever else is due now: it was due before.
  for (const { order, event } of held) {
    push(world.heap, { atMs: world.nowMs, order: order - OVERDUE, event });
  }
}
