// Determines which links each partition shape blocks.

import { unreachable } from '../../base/assert.ts';
import type { PartitionShape, ConnectionMode } from './fault.ts';
import { hashToUnitInterval } from '../../base/hash.ts';

/**
 * Returns a predicate that is true if the partition blocks messages from `from` to `to`. `target`
 * is the resolved target replica, if the shape has one. The shapes follow Jepsen.
 */
export function createPartitionFilter(
  shape: PartitionShape,
  target: number | null,
  replicas: number,
): (from: number, to: number) => boolean {
  switch (shape.kind) {
    case 'groups': {
      const groupOf = (id: number): number => shape.groups.findIndex((group) => group.includes(id));
      return (from, to) => groupOf(from) !== groupOf(to) || groupOf(from) < 0;
    }
    case 'isolate':
      return (from, to) => from === target || to === target;
    case 'ring': {
      const majority = Math.floor(replicas / 2) + 1;
      const reach = Math.floor(majority / 2);
      return (from, to) => {
        const distance = Math.abs(from - to);
        // A ring of three replicas is fully connected, so block the link between the first and the
        // last.
        if (replicas === 3) return distance === 2;
        return Math.min(distance, replicas - distance) > reach;
      };
    }
    case 'bridge': {
      const bridge = shape.bridge % replicas;
      const side = (id: number): number => (id < replicas / 2 ? 0 : 1);
      return (from, to) => from !== bridge && to !== bridge && side(from) !== side(to);
    }
    case 'link': {
      const peer = (shape.peer + Number(shape.peer % replicas === target)) % replicas;
      return (from, to) => (from === target && to === peer) || (from === peer && to === target);
    }
    case 'one-way':
      return (from, to) => (shape.direction === 'out' ? from === target : to === target);
  }
  return unreachable(shape);
}

/** Chooses the mode of a partition that does not state one. `index` is its index in the scenario. */
export const defaultConnectionMode = (seed: number, index: number): ConnectionMode =>
  hashToUnitInterval(seed, index) < 0.5 ? 'reset' : 'hold';
