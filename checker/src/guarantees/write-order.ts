/** Orders writes, given the set of writes that must precede each of them. */

import { item } from '../base/ints.ts';
import type { Bits } from './bits.ts';
import { addBit, hasBit, lastMissing, newBits } from './bits.ts';

export interface WriteOrder {
  readonly kind: 'order' | 'cycle';
  /** Write numbers, each before the next. In a cycle, the last one also precedes the first. */
  readonly numbers: readonly number[];
}

/** Sorts the writes topologically by a depth-first search, or returns a short cycle. */
export function orderWrites(predecessors: readonly Bits[]): WriteOrder {
  const size = predecessors.length;
  const order: number[] = [];
  const isPlaced = newBits(size);
  const isEntered = newBits(size);
  for (let start = 0; start < size; start++) {
    if (hasBit(isPlaced, start)) continue;
    addBit(isEntered, start);
    const path = [start];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = lastMissing(item(predecessors, top), isPlaced);
      if (next < 0) {
        addBit(isPlaced, top);
        order.push(top);
        path.pop();
      } else if (hasBit(isEntered, next)) {
        return { kind: 'cycle', numbers: shortestCycle(predecessors, next) };
      } else {
        addBit(isEntered, next);
        path.push(next);
      }
    }
  }
  return { kind: 'order', numbers: order };
}

/** Returns a shortest cycle that ends with `last`, which must lie on a cycle. */
function shortestCycle(predecessors: readonly Bits[], last: number): number[] {
  const successors = new Int32Array(predecessors.length);
  const isReached = newBits(predecessors.length);
  const queue = [last];
  for (let index = 0; ; index++) {
    const write = item(queue, index);
    const earlier = item(predecessors, write);
    if (hasBit(earlier, last)) {
      const cycle = [write];
      for (let next = write; next !== last; cycle.push(next)) next = item(successors, next);
      return cycle;
    }
    for (let next = lastMissing(earlier, isReached); next >= 0;) {
      addBit(isReached, next);
      successors[next] = write;
      queue.push(next);
      next = lastMissing(earlier, isReached);
    }
  }
}
