/** The input and the result of `checkTransactions`. */

import type { EventType } from '../history.ts';
import type { Scalar } from '../models/scalar.ts';
import type { IsolationLevel } from './levels.ts';

/**
 * One step of a transaction: `['append', key, element]`, `['w', key, value]` or `['r', key, result]`.
 * A result of null means that the key is absent. Each read of an `ok` event must have a result.
 */
export type MicroOperation = readonly [
  action: 'r' | 'w' | 'append',
  key: Scalar,
  value?: Scalar | readonly Scalar[] | null,
];

/** The invocation or completion of a transaction, as in a Jepsen history. */
export interface TransactionEvent {
  /** The client. Without it, the transaction belongs to no session. */
  readonly process?: number | string | undefined;
  readonly type: EventType;
  /** The steps. A `fail` or `info` event may omit them. */
  readonly value?: readonly MicroOperation[] | null | undefined;
  /** The line of the event in its file, for messages. */
  readonly line?: number | undefined;
}

/** The options of `checkTransactions`. */
export interface IsolationOptions {
  /** The level to check. Default: `serializable`. */
  readonly isolation?: IsolationLevel;
  /** The value of every register before its first write. Default: `null`, which means absent. */
  readonly initial?: Scalar | null;
  /**
   * The steps that the search for an order of register writes may take for one level. Default: 100
   * million plus 2,000 for each transaction, or no limit if `maxMs` is set.
   */
  readonly maxStates?: number;
  /** The time limit of that search in milliseconds, for all levels together. Default: no limit. */
  readonly maxMs?: number;
}

/**
 * `valid` is a proof for this history. `no-anomaly-found` is not, because the history does not reveal
 * every dependency. `unknown` means that a limit was reached, or that nothing was read.
 */
export type IsolationVerdict = 'valid' | 'no-anomaly-found' | 'violation' | 'unknown';

/** A transaction that takes part in an anomaly. */
export interface Transaction {
  readonly process: number | string | null;
  readonly status: 'committed' | 'aborted' | 'indeterminate';
  readonly steps: readonly MicroOperation[];
  /** The index of the invocation among the events, or null if there was none. */
  readonly invokeIndex: number | null;
  /** The index of the completion among the events, or null if there was none. */
  readonly completeIndex: number | null;
  readonly line: number | null;
}

/**
 * Why one transaction precedes another: the second overwrote (`ww`) or read (`wr`) a write of the
 * first, overwrote what the first read (`rw`), or followed it in its `process` or in `realtime`.
 */
export type DependencyKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/** An edge of a cycle: one transaction must precede another. */
export interface Dependency {
  /** An index into the anomaly's `transactions`. */
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyKind;
  /** Null for `process` and `realtime`. */
  readonly key: Scalar | null;
  readonly sentence: string;
}

/** One example of a kind of anomaly. Its sentences call the transaction at index 0 "T1". */
export interface TransactionAnomaly {
  /** The standard name, such as `G1a`, `G-single`, `G2-item-realtime`, `lost-update` or `internal`. */
  readonly name: string;
  /** The name with its meaning, such as "G2-item (write skew)". */
  readonly title: string;
  /** The weakest level that forbids the anomaly. */
  readonly level: IsolationLevel;
  readonly summary: string;
  /** Unrelated steps are omitted from a transaction with more than 20, and from the anomalies `no-*-order`. */
  readonly transactions: readonly Transaction[];
  readonly dependencies: readonly Dependency[];
}

/** The result of `checkTransactions`. */
export interface IsolationResult {
  readonly verdict: IsolationVerdict;
  /** Present if the verdict is `unknown` because the search reached `maxStates` or `maxMs`. */
  readonly cause?: 'states' | 'time';
  readonly isolation: IsolationLevel;
  readonly workload: 'list-append' | 'rw-register';
  /** The verdict for every level. */
  readonly levels: Readonly<Record<IsolationLevel, IsolationVerdict>>;
  /** The anomalies that `isolation` forbids. */
  readonly anomalies: readonly TransactionAnomaly[];
  /** The anomalies that only other levels forbid. */
  readonly allowedAnomalies: readonly TransactionAnomaly[];
  readonly counts: {
    readonly committed: number;
    readonly aborted: number;
    readonly indeterminate: number;
    /** The reads of committed transactions. */
    readonly reads: number;
    /** The reads that returned a write of another transaction. */
    readonly observedWrites: number;
    /** The reads of aborted and indeterminate transactions, which are not checked. */
    readonly uncheckedReads?: number;
  };
}
