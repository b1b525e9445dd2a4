/**
 * The data structures of the linearizability search. This module contains only types, so every
 * search module can import it.
 */

import type { Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { Partition } from '../timeline.ts';
import type { ConfigSet } from './config-set.ts';
import type { Plan } from './plan.ts';
import type { StateTable } from './state-table.ts';

/** A model that may simplify its state as the search advances through the history. */
export interface SearchModel<S, I, O> extends Model<S, I, O> {
  /**
   * Returns a state that the remaining operations cannot distinguish from `state`, given that all
   * operations up to `position` in return order are linearized.
   */
  afterReturn?(state: S, position: number): S;
}

/** The growable buffers of a search, which later searches can reuse. */
export interface SearchMemory {
  readonly plan: Plan;
  /** The configurations known to lead to no linearization. */
  readonly dead: ConfigSet;
  stack: Int32Array;
  /** The local IDs of the operations linearized on the current path, in order. */
  trail: Int32Array;
}

/**
 * The order in which the search tries candidate operations.
 *
 * - `by-return`: earliest return first, with pending operations last.
 * - `by-need`: like `by-return`, but starts with operations that enable the next operation to
 *   return.
 * - `by-call`: earliest call first, including pending operations.
 */
export type CandidateOrder = 'by-return' | 'by-need' | 'by-call';

export interface Search<S, I, O> {
  readonly model: SearchModel<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly partition: Partition;
  /**
   * The number of returns after its call within which a pending operation may take effect. Unless
   * it is `Infinity`, the search can find a linearization but cannot prove a violation.
   */
  readonly window: number;
  readonly memory: SearchMemory;
  readonly states: StateTable<S>;
  /**
   * Caches, for each state ID, the index of the next return whose operation observes that state.
   * See `isObserved`.
   */
  readonly observedAt: (number | undefined)[];
  /**
   * The number of integers that encode a configuration: the linearized operations and the model
   * state.
   */
  readonly width: number;
  /** The number of integers in a stack frame. */
  readonly frameSize: number;
  /**
   * `labels` and `lookahead` are optimizations that only pay off in long searches, so they are
   * undefined until the search first restarts.
   */
  labels: Labels | undefined;
  lookahead: Lookahead | undefined;
  /**
   * Whether a read has changed the state. This happens if the state is a set of possible states, of
   * which the read's result rules some out. The position of such a read matters like that of a write.
   */
  hasNarrowingReads: boolean;
  order: CandidateOrder;
  round: number;
  /** The number of configurations explored so far. */
  explored: number;
  /**
   * The search's best progress: how many consecutive operations, in return order, it has
   * linearized.
   */
  furthest: number;
  /**
   * The value of `explored` at which the search restarts and tries operations in a different order.
   */
  roundEnd: number;
  depth: number;
  trailLength: number;
  /**
   * The longest legal prefixes found. Defined only if the search records partial linearizations.
   */
  longest: LongestPrefixes | undefined;
}

/**
 * Groups operations with equal input and output under one integer label, and caches model
 * transitions by label.
 */
export interface Labels {
  /** The label of each operation, by local ID. */
  readonly labelOf: Int32Array;
  /**
   * For each local ID, the previous operation with the same label, or -1 if there is none.
   * Completed operations are ordered by return, and pending operations by call.
   */
  readonly previousDuplicate: Int32Array;
  /** For each label, 1 if the model has rejected such an operation in some state. */
  readonly canBeIllegal: Uint8Array;
  /**
   * A hash table of (state, label, next state) triples. On a collision, the new entry replaces the
   * old one.
   */
  readonly memo: Int32Array;
  readonly memoMask: number;
}

/**
 * Tables for detecting dead ends early. For each return event, they list the operations that could
 * make the returning operation legal, by enabling it or by overwriting the state. Entries are built
 * on demand.
 */
export interface Lookahead {
  /** The number of upcoming return events to examine. */
  readonly horizon: number;
  /** For each return, the offset of its entry in `lists`, or -1 if the entry has not been built. */
  readonly entryOf: Int32Array;
  /**
   * For each operation in return order, the most recently found operation that could make it legal
   * and was not yet linearized, or -1 if none was found.
   */
  readonly lastEnabler: Int32Array;
  /**
   * The concatenated lists of operations that could make each operation legal. A list starts with
   * two counts, for `Model.enables` and `Model.overwrites`, followed by the operations' indices in
   * call order.
   */
  lists: Int32Array;
  used: number;
  /** Undefined if the partition has no mutually exclusive operations. */
  readonly exclusions: ExclusionGroups | undefined;
}

/**
 * Groups of mutually exclusive operations, with counters for the configuration that is being
 * examined.
 */
export interface ExclusionGroups {
  /** The group of each operation, by local ID, or -1 if it has no group. */
  readonly groupOf: Int32Array;
  /** For each operation, a bit mask of the groups whose members it can make legal. */
  readonly enabledGroups: Int32Array;
  /** For each group, 1 if a member is legal in the current state. */
  readonly isReady: Uint8Array;
  /** For each group, the number of members that another operation must first make legal. */
  readonly due: Int32Array;
  /**
   * For each group, the number of operations that can make a member legal and are not yet
   * linearized.
   */
  readonly enablers: Int32Array;
  /** The local ID of the next operation to count in `enablers`. */
  nextToCount: number;
}

/** Records, for each operation, the longest legal prefix found that contains it. */
export interface LongestPrefixes {
  /** The length of each operation's longest prefix, by local ID. */
  readonly length: Int32Array;
  /** The index in `orders` of each operation's longest prefix, or -1 if it has none. */
  readonly orderOf: Int32Array;
  /**
   * The recorded prefixes, as local IDs. A prefix is freed when its entry in `refCounts` drops to
   * 0.
   */
  readonly orders: (Int32Array | undefined)[];
  readonly refCounts: number[];
  /** The length of the most recently recorded path. */
  lastLength: number;
  /** The length of the prefix that the current path shares with the most recently recorded path. */
  sharedLength: number;
  /**
   * The depth that the search last backtracked from. It identifies paths that are only a prefix of
   * the previous path, which are not recorded.
   */
  depth: number;
}
