/**
 * An acyclic graph that keeps a topological order while edges are added and removed.
 *
 * Nodes move only toward the
 * start, because a transaction takes effect before its completion, which gives the first order.
 */

import { at, ensureCapacity, item } from '../../base/ints.ts';
import { NONE } from '../log.ts';

/** The nodes of a cycle in order, and the labels of those edges that have one. */
export interface Cycle {
  readonly nodes: readonly number[];
  readonly labels: readonly number[];
}

/** The fields of an edge. `NEXT` is the previous edge with the same target. */
const SOURCE = 0;
const TARGET = 1;
const LABEL = 2;
const NEXT = 3;
const EDGE_SIZE = 4;

/** Shifting this many nodes takes about as long as following one edge. */
const SHIFTS_PER_STEP = 8;

export class SortedGraph {
  readonly order: Int32Array;
  readonly position: Int32Array;
  /** The work done so far, in edges followed. */
  steps = 0;
  /** The end of the edge list, for `truncate`. */
  size = 0;
  #edges: Int32Array = new Int32Array(64);
  readonly #lastEdge: Int32Array;
  /** For each node, the latest search that reached it, and the edge through which it did. */
  readonly #visit: Int32Array;
  readonly #via: Int32Array;
  #search = 0;

  constructor(nodeCount: number) {
    this.order = new Int32Array(nodeCount);
    this.position = new Int32Array(nodeCount).fill(NONE);
    this.#lastEdge = new Int32Array(nodeCount).fill(NONE);
    this.#visit = new Int32Array(nodeCount);
    this.#via = new Int32Array(nodeCount);
  }

  /** Adds an edge. After `sort`, its source must already precede its target. */
  add(source: number, target: number, label = NONE): void {
    const edges = (this.#edges = ensureCapacity(this.#edges, this.size + EDGE_SIZE));
    edges[this.size + SOURCE] = source;
    edges[this.size + TARGET] = target;
    edges[this.size + LABEL] = label;
    edges[this.size + NEXT] = at(this.#lastEdge, target);
    this.#lastEdge[target] = this.size;
    this.size += EDGE_SIZE;
  }

  /** Removes the edges that were added since the graph had this `size`. */
  truncate(size: number): void {
    while (this.size > size) {
      this.size -= EDGE_SIZE;
      this.#lastEdge[at(this.#edges, this.size + TARGET)] = at(this.#edges, this.size + NEXT);
    }
  }

  /** Orders `roots` and their ancestors, keeping the order of `roots` where possible. */
  sort(roots: Iterable<number>): Cycle | null {
    const nextEdge = this.#lastEdge.slice();
    const search = ++this.#search;
    let count = 0;
    for (const root of roots) {
      for (const path = this.position[root] === NONE ? [root] : []; path.length > 0;) {
        const node = item(path, path.length - 1);
        const edge = at(nextEdge, node);
        this.#visit[node] = search;
        if (edge === NONE) {
          this.#place(node, count++);
          path.pop();
          continue;
        }
        nextEdge[node] = at(this.#edges, edge + NEXT);
        const source = at(this.#edges, edge + SOURCE);
        if (this.position[source] !== NONE) continue;
        if (this.#visit[source] === search)
          return { nodes: path.slice(path.indexOf(source)).reverse(), labels: [] };
        path.push(source);
      }
    }
    return null;
  }

  /**
   * Returns the nodes that must move for `sources` to precede `target`, or the cycle that prevents it.
   * The cycle has as few edges as possible that were added since the graph had the size `settled`.
   */
  findObstacles(sources: readonly number[], target: number, settled: number): number[] | Cycle {
    const edges = this.#edges;
    const search = ++this.#search;
    const limit = at(this.position, target);
    const found: number[] = [];
    const reach = (node: number, edge: number): void => {
      if (at(this.position, node) < limit || this.#visit[node] === search) return;
      this.#visit[node] = search;
      this.#via[node] = edge;
      found.push(node);
    };
    for (const source of sources) reach(source, NONE);
    const deferred: number[] = [];
    for (let index = 0; index < found.length; index++) {
      if (this.#visit[target] === search) return this.#trace(target);
      let edge = at(this.#lastEdge, item(found, index));
      for (; edge !== NONE; edge = at(edges, edge + NEXT), this.steps++) {
        if (edge < settled) reach(at(edges, edge + SOURCE), edge);
        else deferred.push(edge);
      }
      if (index === found.length - 1)
        for (const each of deferred.splice(0)) reach(at(edges, each + SOURCE), each);
    }
    return found;
  }

  /** Moves the result of the latest `findObstacles` before its target, and sorts that list. */
  moveBefore(nodes: number[], target: number): void {
    if (nodes.length === 0) return;
    const { order, position } = this;
    nodes.sort((a, b) => at(position, a) - at(position, b));
    const first = at(position, target);
    let free = at(position, item(nodes, nodes.length - 1));
    this.steps += 4 * nodes.length + Math.ceil((free - first) / SHIFTS_PER_STEP);
    for (let index = free; index >= first; index--)
      if (this.#visit[at(order, index)] !== this.#search) this.#place(at(order, index), free--);
    nodes.forEach((node, index) => this.#place(node, first + index));
  }

  #place(node: number, index: number): void {
    this.order[index] = node;
    this.position[node] = index;
  }

  #trace(first: number): Cycle {
    const nodes = [first];
    const labels = new Set<number>();
    for (let edge = at(this.#via, first); edge !== NONE;) {
      const node = at(this.#edges, edge + TARGET);
      nodes.push(node);
      labels.add(at(this.#edges, edge + LABEL));
      edge = at(this.#via, node);
    }
    labels.delete(NONE);
    return { nodes, labels: [...labels] };
  }
}
