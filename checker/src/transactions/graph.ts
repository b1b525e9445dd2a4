/**
 * The dependency graph. Its first nodes are transactions. Further nodes stand between many readers and
 * many writers, or for moments in time, so that the number of edges stays linear.
 */

import { at } from '../base/ints.ts';
import { Column } from './columns.ts';

/** A `fanout` edge leaves a helper node, and continues the edge that entered it. */
export const EDGE = { ww: 0, wr: 1, rw: 2, process: 3, realtime: 4, fanout: 5 } as const;

/** The order that a level must respect for an edge to apply. */
export const ORDER = { none: 0, process: 1, realtime: 2 } as const;

export const kindOf = (label: number): number => label & 7;
export const orderOf = (label: number): number => label >> 3;

/** The edges of node `n` are at the indices from `start[n]` up to `start[n + 1]`. */
export interface Graph {
  readonly transactionCount: number;
  readonly nodeCount: number;
  readonly start: Int32Array;
  readonly target: Int32Array;
  readonly label: Uint8Array;
}

const LABEL_BITS = 5;

export class GraphBuilder {
  readonly #transactionCount: number;
  #nodeCount: number;
  /** Each source is stored together with the label of its edge. */
  readonly #sources = new Column();
  readonly #targets = new Column();

  constructor(transactionCount: number) {
    this.#transactionCount = this.#nodeCount = transactionCount;
  }

  addNode(): number {
    return this.#nodeCount++;
  }

  add(from: number, to: number, kind: number, order: number = ORDER.none): void {
    if (from === to) return;
    this.#sources.push((from << LABEL_BITS) | (order << 3) | kind);
    this.#targets.push(to);
  }

  /** Records that each of `writers` overwrote the version that each of `readers` read. */
  addOverwrites(
    readers: readonly number[],
    writers: readonly number[],
    order: number = ORDER.none,
  ): void {
    const readerSet = new Set(readers);
    // A path through the helper node must not lead back to its reader. More than one transaction
    // that both reads and overwrites a version is a lost update, which is reported anyway.
    const [first, second] = new Set(writers.filter((writer) => readerSet.has(writer)));
    const others = writers.filter((writer) => !readerSet.has(writer));
    const hub = others.length > 1 ? this.addNode() : others[0];
    for (const reader of readerSet) {
      for (const target of [hub, reader === first ? second : first])
        if (target !== undefined) this.add(reader, target, EDGE.rw, order);
    }
    if (hub !== undefined && others.length > 1)
      for (const writer of others) this.add(hub, writer, EDGE.fanout);
  }

  build(): Graph {
    const nodeCount = this.#nodeCount;
    const edgeCount = this.#targets.length;
    const start = new Int32Array(nodeCount + 2);
    for (let edge = 0; edge < edgeCount; edge++) {
      const slot = (this.#sources.get(edge) >>> LABEL_BITS) + 2;
      start[slot] = at(start, slot) + 1;
    }
    for (let slot = 2; slot < start.length; slot++)
      start[slot] = at(start, slot) + at(start, slot - 1);
    const target = new Int32Array(edgeCount);
    const label = new Uint8Array(edgeCount);
    for (let edge = 0; edge < edgeCount; edge++) {
      const source = this.#sources.get(edge);
      const slot = (source >>> LABEL_BITS) + 1;
      const index = at(start, slot);
      start[slot] = index + 1;
      target[index] = this.#targets.get(edge);
      label[index] = source & ((1 << LABEL_BITS) - 1);
    }
    return { transactionCount: this.#transactionCount, nodeCount, start, target, label };
  }
}
