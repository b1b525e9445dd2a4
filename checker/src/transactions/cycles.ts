/**
 * Finds the cycles of one class in linear time, and then a short one within a budget.
 *
 * Source: Tarjan, "Depth-first search and linear graph algorithms" (1972). Snapshot isolation forbids
 * the cycles without two consecutive rw edges (Cerone & Gotsman, "Analysing snapshot isolation", 2016).
 */

import { at, item } from '../base/ints.ts';
import type { Graph } from './graph.ts';
import { EDGE, kindOf, orderOf } from './graph.ts';

export interface CycleClass {
  /** The strongest order whose edges count. */
  readonly order: number;
  readonly hasWr: boolean;
  readonly rw: 'none' | 'apart' | 'any';
}

/** A transaction on a cycle, and the label of the edge that leaves it. */
export interface Hop {
  readonly id: number;
  readonly label: number;
}

/** The number of edges that the search for a shorter cycle may follow. */
const SHORTENING_BUDGET = 3_000_000;

/**
 * The strongly connected components of a graph, for one class of cycles. If rw edges must be apart,
 * each node has two states, and the odd one was entered through an rw edge.
 */
export class Components {
  /** For each node, whether it is on a cycle. Null if there is no cycle. */
  cyclic: Uint8Array | null = null;
  readonly #graph: Graph;
  readonly #shift: number;
  readonly #scope: Uint8Array | null;
  readonly #isAllowed: Uint8Array;
  /** For each finished state, the negated number of its component. It is -1 for a state on no cycle. */
  readonly #marks: Int32Array;

  /** `scope` restricts the search to the `cyclic` nodes of a wider class. */
  constructor(graph: Graph, { order, hasWr, rw }: CycleClass, scope: Uint8Array | null) {
    this.#graph = graph;
    this.#shift = rw === 'apart' ? 1 : 0;
    this.#scope = scope;
    this.#isAllowed = new Uint8Array(32).map((_, label) =>
      Number(
        orderOf(label) <= order &&
          (hasWr || kindOf(label) !== EDGE.wr) &&
          (rw !== 'none' || kindOf(label) !== EDGE.rw),
      ),
    );
    this.#marks = new Int32Array(graph.nodeCount << this.#shift);
    this.#findComponents();
  }

  /** Returns the state to which an edge leads, or -1 if the class excludes the edge. */
  #follow(state: number, edge: number): number {
    const label = this.#graph.label[edge] ?? 0;
    const node = at(this.#graph.target, edge);
    if (this.#isAllowed[label] === 0 || this.#scope?.[node] === 0) return -1;
    if (this.#shift === 0) return node;
    if (kindOf(label) === EDGE.rw) return state & 1 ? -1 : 2 * node + 1;
    return 2 * node + (kindOf(label) === EDGE.fanout ? state & 1 : 0);
  }

  #findComponents(): void {
    const marks = this.#marks;
    const shift = this.#shift;
    const { start } = this.#graph;
    // The mark of an unfinished state is its position on `stack`, counted from 1.
    const [stack, path, nextEdge, low] = Array.from(
      { length: 4 },
      () => new Int32Array(marks.length + 1),
    ) as [Int32Array, Int32Array, Int32Array, Int32Array];
    let height = 0;
    let depth = -1;
    let component = -1;
    const enter = (state: number): void => {
      stack[++height] = state;
      path[++depth] = state;
      nextEdge[depth] = at(start, state >> shift);
      marks[state] = low[depth] = height;
    };
    for (let root = marks.length - 1; root >= 0; root--) {
      if (marks[root] !== 0 || this.#scope?.[root >> shift] === 0) continue;
      for (enter(root); depth >= 0;) {
        const state = at(path, depth);
        const edge = at(nextEdge, depth);
        if (edge < at(start, (state >> shift) + 1)) {
          nextEdge[depth] = edge + 1;
          const next = this.#follow(state, edge);
          const mark = next < 0 ? -1 : at(marks, next);
          if (mark === 0) enter(next);
          else if (mark > 0 && mark < at(low, depth)) low[depth] = mark;
          continue;
        }
        const position = at(marks, state);
        const lowest = at(low, depth--);
        if (lowest < position) low[depth] = Math.min(lowest, at(low, depth));
        else if (position === height) marks[at(stack, height--)] = -1;
        else {
          this.cyclic ??= new Uint8Array(this.#graph.nodeCount);
          for (component--; height >= position; height--) {
            marks[at(stack, height)] = component;
            this.cyclic[at(stack, height) >> shift] = 1;
          }
        }
      }
    }
  }

  /** Returns a short cycle, or an empty list if there is none. */
  shortCycle(): readonly Hop[] {
    const budget = { edges: SHORTENING_BUDGET };
    let best: readonly Hop[] = [];
    const end = this.#graph.transactionCount << this.#shift;
    for (
      let state = 0;
      state < end && best.length !== 2 && (best.length === 0 || budget.edges > 0);
      state++
    )
      if (at(this.#marks, state) < -1)
        best = this.#shortestFrom(state, best.length || Infinity, budget) ?? best;
    return best;
  }

  /** Searches breadth first for a cycle of fewer than `limit` transactions. Helper nodes cost nothing. */
  #shortestFrom(first: number, limit: number, budget: { edges: number }): readonly Hop[] | null {
    const { start, transactionCount } = this.#graph;
    const arrivals = new Map<number, readonly [from: number, edge: number]>();
    let level = [first];
    for (let length = 1; level.length > 0 && length < limit; length++) {
      const nextLevel: number[] = [];
      for (const state of level) {
        const node = state >> this.#shift;
        for (let edge = at(start, node); edge < at(start, node + 1); edge++, budget.edges--) {
          const next = this.#follow(state, edge);
          if (next < 0 || this.#marks[next] !== this.#marks[first] || arrivals.has(next)) continue;
          arrivals.set(next, [state, edge]);
          if (next === first) return this.#trace(first, arrivals);
          (next >> this.#shift < transactionCount ? nextLevel : level).push(next);
        }
      }
      level = nextLevel;
    }
    return null;
  }

  #trace(first: number, arrivals: ReadonlyMap<number, readonly [number, number]>): readonly Hop[] {
    const hops: (Hop & { readonly state: number })[] = [];
    let state = first;
    do {
      const [from = first, edge = 0] = arrivals.get(state) ?? [];
      const id = from >> this.#shift;
      if (id < this.#graph.transactionCount)
        hops.push({ id, label: item(this.#graph.label, edge), state: from });
      state = from;
    } while (state !== first);
    hops.reverse();
    // If the walk passes both states of a transaction, the part that starts at the odd one is a cycle.
    for (;;) {
      const positions = new Map(hops.map((hop, index) => [hop.state, index]));
      const odd =
        this.#shift === 0
          ? -1
          : hops.findIndex((hop) => hop.state & 1 && positions.has(hop.state - 1));
      if (odd < 0) return hops;
      const even = positions.get(item(hops, odd).state - 1) ?? 0;
      hops.push(...hops.splice(0, odd));
      hops.length = (even - odd + hops.length) % hops.length;
      hops[0] = { ...item(hops, 0), state: item(hops, 0).state - 1 };
    }
  }
}

/** Returns a shortest path of transactions. `to` must be reachable from `from`. */
export function findPath({ start, target }: Graph, from: number, to: number): number[] {
  const parents = new Map([[from, from]]);
  for (const [node] of parents) {
    if (node === to) break;
    for (let edge = at(start, node); edge < at(start, node + 1); edge++)
      if (!parents.has(at(target, edge))) parents.set(at(target, edge), node);
  }
  const path = [to];
  while (path.at(-1) !== from) path.push(parents.get(path.at(-1) ?? from) ?? from);
  return path.reverse();
}
