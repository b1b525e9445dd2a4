/**
 * Breadth-first linearizability search. Layer n holds the states in which n completed operations
 * are linearized. The search suits data types whose state is determined by the set of linearized
 * operations, apart from the effects of pending operations.
 *
 * Among states with the same completed operations, state A dominates state B if every continuation
 * of B is also possible from A. A pending operation is therefore linearized only immediately before
 * an operation that observes it, and states that use more pending operations than necessary are
 * pruned.
 *
 * Relaxed passes, which have fewer states, may run before the exact pass. If a relaxed pass finds
 * no path, the history is not linearizable. If it finds a valid path, that path is the result.
 * Otherwise the next pass runs.
 *
 * Two more rules prune the search. A read-only operation is linearized as soon as it is legal.
 * Equivalent operations are interchangeable, so they are linearized in return order.
 *
 * Sources: the breadth-first search of Lowe, "Testing for linearizability" (2017), over the
 * frontier graph of Gibbons & Korach, "Testing shared memories" (1997). Dominance pruning is
 * original to this project.
 */

import { at } from '../base/ints.ts';
import type { Exploration } from '../monitors/monitor.ts';
import { isInMask, advanceFrontier } from './frontier.ts';
import type { FrontierTable } from './frontier.ts';

/**
 * The state after a completed operation, with the IDs of the pending operations linearized
 * immediately before it.
 */
export interface Successor<S> {
  readonly state: S;
  readonly pending: readonly number[];
}

export interface SearchPass<S> {
  /** Lookup tables for encoding which completed operations are linearized. */
  readonly frontier: FrontierTable;
  readonly initial: S;
  /** A label for each operation position. Equivalent operations share a label. */
  readonly labels: Int32Array;
  isReadOnly(position: number): boolean;
  /**
   * Returns the possible states after the operation at `position`, using only pending operations
   * called before event index `end`.
   */
  next(state: S, position: number, end: number): readonly Successor<S>[];
  /**
   * Returns whether every continuation of `other` is also possible from `state`. Both states have
   * linearized the same completed operations.
   */
  dominates(state: S, other: S): boolean;
  /**
   * Returns false if the path to this state is not a valid linearization, for example because an
   * approximate pass used a pending operation twice.
   */
  isValid?(state: S): boolean;
}

interface SearchNode<S> extends Successor<S> {
  readonly parent: SearchNode<S> | null;
  readonly position: number;
  readonly first: number;
  readonly mask: number;
}

/** Approximate size in bytes of a search node, including the objects that only it references. */
const NODE_BYTES = 256;

/**
 * Creates a search that runs the `relaxed` passes (faster approximations) and then the `exact` pass
 * until one is conclusive. All passes must describe the same history.
 */
export function exploreLayers<S>(
  exact: SearchPass<S>,
  ...relaxed: readonly SearchPass<S>[]
): Exploration {
  const { frontier } = exact;
  const scratch = new Int32Array(2);
  const passes = [...relaxed, exact];
  let pass = passes.shift() ?? exact;
  let layer = initialLayer(pass);
  let nextLayer = new Map<number, SearchNode<S>[]>();
  let cursor = 0;
  let stateCount = 0;

  const addNode = (parent: SearchNode<S>, position: number, successor: Successor<S>): void => {
    const { state, pending } = successor;
    scratch[0] = parent.first;
    scratch[1] = parent.mask;
    advanceFrontier(frontier, scratch, 0, position);
    const first = at(scratch, 0);
    const mask = at(scratch, 1);
    const key = first * 2 ** 32 + (mask >>> 0);
    const others = nextLayer.get(key) ?? [];
    if (others.some((other) => pass.dominates(other.state, state))) return;
    const kept = others.filter((other) => !pass.dominates(state, other.state));
    kept.push({ state, pending, parent, position, first, mask });
    nextLayer.set(key, kept);
    stateCount++;
  };

  const expand = (node: SearchNode<S>): void => {
    const end = at(frontier.returns, node.first);
    const positions = candidatePositions(pass, node);
    const successors = positions.map((position) => pass.next(node.state, position, end));
    const readOnlyIndex = positions.findIndex(
      (position, index) =>
        pass.isReadOnly(position) && successors[index]?.[0]?.pending.length === 0,
    );
    for (const [index, position] of positions.entries()) {
      if (readOnlyIndex >= 0 && index !== readOnlyIndex) continue;
      for (const next of successors[index] ?? []) addNode(node, position, next);
    }
  };

  return {
    entered: () => stateCount,
    run(maxStates) {
      for (;;) {
        const node = layer[cursor++];
        if (node === undefined) {
          layer = [...nextLayer.values()].flat();
          nextLayer = new Map();
          cursor = 0;
          if (layer.length === 0) return 'violation';
        } else if (node.first === frontier.count) {
          cursor = layer.findIndex(({ state }) => pass.isValid?.(state) ?? true);
          if (cursor >= 0) return 'linearizable';
          pass = passes.shift() ?? exact;
          layer = initialLayer(pass);
          cursor = 0;
        } else {
          expand(node);
          if (stateCount >= maxStates) return 'paused';
        }
      }
    },
    order: () => orderOf(frontier, layer[cursor] ?? null),
    bytes: (extraStates) => (stateCount + extraStates) * NODE_BYTES,
  };
}

function initialLayer<S>({ initial }: SearchPass<S>): readonly SearchNode<S>[] {
  return [{ state: initial, pending: [], parent: null, position: -1, first: 0, mask: 0 }];
}

/**
 * Returns the positions of the operations that may be linearized next, in return order. Of several
 * equivalent operations, only the first is included.
 */
function candidatePositions<S>(
  { frontier, labels }: SearchPass<S>,
  { first, mask }: SearchNode<S>,
): number[] {
  const found: number[] = [];
  for (let i = at(frontier.openFrom, first); i < at(frontier.openFrom, first + 1); i++) {
    const position = at(frontier.open, i);
    if (isInMask(frontier, mask, position)) continue;
    if (!found.some((other) => at(labels, other) === at(labels, position))) found.push(position);
  }
  return found;
}

function orderOf<S>({ ids }: FrontierTable, last: SearchNode<S> | null): Int32Array {
  const order: number[] = [];
  for (let node = last; node !== null && node.parent !== null; node = node.parent) {
    order.push(at(ids, node.position), ...node.pending.toReversed());
  }
  return Int32Array.from(order.reverse());
}
