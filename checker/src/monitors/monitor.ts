/**
 * Defines monitors, the fast paths that run before the general search. A monitor checks one data
 * type in nearly linear time when its preconditions hold, and otherwise reports that it cannot
 * decide. Its results are not trusted: the checker replays every linearization and verifies every
 * certificate.
 */

import type { Operation } from '../history.ts';
import type { Certificate, Claim, CertificateStepVerifier } from '../proof/certificate.ts';

/**
 * A columnar view of one partition of a history. Operation IDs are indices into `operations`,
 * `callAt` and `returnAt`.
 */
export interface PartitionView<I, O> {
  /** The operations, indexed by ID. Use `calls` to select those in this partition. */
  readonly operations: readonly Operation<I, O>[];
  /** The call time of each operation. */
  readonly callAt: Float64Array;
  /**
   * The return time of each operation, or `Infinity` if it is pending. Intervals are closed, so `a`
   * precedes `b` only if `returnAt[a] < callAt[b]`.
   */
  readonly returnAt: Float64Array;
  /**
   * Operation IDs in call order, with ties broken by ID. Pending read-only operations are omitted.
   */
  readonly calls: Int32Array;
  /** IDs of the completed operations, in return order. */
  readonly returns: Int32Array;
  /**
   * Returns whether the check has reached a limit. Work that takes more than nearly linear time
   * must poll this function and return an `open` result once it is true. Undefined if the check has
   * no limit.
   */
  readonly isOver?: () => boolean;
}

/**
 * A columnar view of a whole history. Unlike in `PartitionView`, `calls` includes pending read-only
 * operations.
 */
export interface HistoryView<I, O> extends PartitionView<I, O> {
  /** The partition index of each operation, from 0 to `partitions - 1`. */
  readonly partOf: Int32Array;
  /** The number of partitions. */
  readonly partitions: number;
}

/**
 * The result of a monitor: a linearization, a certificate that proves a violation, or `open`
 * (undecided).
 */
export type MonitorResult =
  | {
      readonly kind: 'linearizable';
      /**
       * Operation IDs in linearization order: every completed operation, plus the pending
       * operations that took effect.
       */
      readonly order: ArrayLike<number>;
    }
  | { readonly kind: 'violation'; readonly certificate: Certificate }
  /**
   * The monitor cannot decide, for example because a precondition does not hold. The checker falls
   * back to a search.
   */
  | { readonly kind: 'open' };

/**
 * A resumable search specialized for one data type, used for histories that the fast path cannot
 * decide.
 */
export interface Exploration {
  /** Returns the number of states visited so far. */
  entered(): number;
  /**
   * Runs until the result is known or a total of `maxStates` states has been visited. `violation`
   * means that the search space is exhausted.
   */
  run(maxStates: number): 'linearizable' | 'violation' | 'paused';
  /**
   * Returns the search's best progress: how many consecutive operations, in return order, it has
   * linearized. Omitted by searches that do not process returns in order.
   */
  furthest?(): number;
  /** Returns the linearization that the search found, as operation IDs. */
  order(): Int32Array;
  /** Estimates the search's memory use in bytes after it visits `extraStates` more states. */
  bytes(extraStates: number): number;
}

/**
 * A fast path that checks histories of one data type before the general search runs. The checker
 * verifies the linearizations and certificates that a monitor returns.
 */
export interface Monitor<I, O> {
  /** Checks one partition. */
  check?(part: PartitionView<I, O>): MonitorResult;
  /**
   * Checks all partitions in one pass, for data types with many small partitions. It is tried
   * before `check`. A returned order covers the whole history. A returned certificate applies to
   * the partition of its last line.
   */
  checkAll?(whole: HistoryView<I, O>): MonitorResult;
  /**
   * Creates a specialized search for one partition. Returns undefined if it would be no better than
   * the general search.
   */
  explore?(part: PartitionView<I, O>): Exploration | undefined;
  /**
   * Additional states per operation that the general search may visit before the `explore` search
   * starts. Default: `0`.
   */
  readonly headStart?: number;
  /**
   * Returns a function that maps each model state to a representative state from which the same
   * orders of `operations` are legal. Fewer representatives make the general search faster. Returns
   * undefined if the mapping would not help.
   */
  standIn?(operations: readonly Operation<I, O>[]): ((state: never) => unknown) | undefined;
  /**
   * Declares that the state is a record in which a missing key equals null, that `step` only
   * compares stored values with `===`, and that written values depend only on the input. The checker then passes `step` only the keys that it needs.
   */
  readonly record?: {
    /** Returns every key that the operation reads or writes. */
    keys(input: I): readonly string[];
    /** Returns the values that the state must hold for the operation to return `output`. */
    observed(input: I, output: O): Readonly<Record<string, unknown>>;
  };
  /**
   * Returns the proof rules that verify this monitor's certificates. They must be implemented
   * independently of `check`.
   */
  rules(claim: Claim<I, O>): CertificateStepVerifier;
  /**
   * The model functions whose behavior this monitor assumes. The monitor is disabled for a model
   * that replaces any of them.
   */
  readonly madeFor?: Readonly<Record<'init' | 'step' | 'partition', unknown>>;
}

export const UNDECIDED: MonitorResult = { kind: 'open' };
