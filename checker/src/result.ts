/** Defines the options and results that all checking functions share. */

import type { PartitionKey } from './model.ts';
import type { Certificate } from './proof/certificate.ts';

/**
 * The subset of `AbortSignal` that the checker reads. Timers do not fire during a synchronous
 * check, so abort from `onProgress`, set `maxMs`, or use `checkOperationsAsync`.
 */
export interface StopSignal {
  readonly aborted: boolean;
}

/**
 * Resource limits and progress reporting for a check. Verdicts are deterministic under `maxStates`
 * alone. With `maxMs` or `signal`, they depend on the speed of the machine.
 */
export interface CheckOptions {
  /** The maximum number of search states to explore across all partitions. Default: `Infinity`. */
  readonly maxStates?: number;
  /** The wall-clock time limit, in milliseconds. Default: no limit. */
  readonly maxMs?: number;
  /**
   * A time limit, in milliseconds, that starts again each time the search has ordered another 1,000
   * responses. It stops a search that is stuck, with the cause `time`. Default: no limit.
   */
  readonly maxStalledMs?: number;
  /**
   * The memory limit for the searches of all partitions together, in bytes. Arrays are counted
   * exactly, and the size of model states is estimated. Default: `2 ** 30` (1 GiB).
   */
  readonly maxMemoryBytes?: number;
  /**
   * Aborts the check. The signal is polled at the start and then about once per millisecond.
   * Default: none.
   */
  readonly signal?: StopSignal;
  /**
   * Receives progress updates, at most once per `progressEveryMs`. A check that finishes within the
   * first interval sends no update. Default: none.
   */
  readonly onProgress?: (progress: CheckProgress) => void;
  /** The minimum interval between calls to `onProgress`, in milliseconds. Default: `100`. */
  readonly progressEveryMs?: number;
}

/** A progress update from a running check. */
export interface CheckProgress {
  /** The number of search states explored so far. */
  readonly states: number;
  readonly partitions: number;
  /** The number of partitions found linearizable so far. */
  readonly partitionsDecided: number;
  /** The number of bytes that currently count toward `maxMemoryBytes`. */
  readonly memoryBytes: number;
  /** The time since the check started, in milliseconds. */
  readonly elapsedMs: number;
}

/** The result for a linearizable history. */
export interface Linearizable {
  readonly verdict: 'linearizable';
  /**
   * Operation IDs (indices into the operations) in a legal order that respects real time. A pending
   * operation is included only if it takes effect in this order.
   */
  readonly witness: readonly number[];
  /** The number of search states explored. */
  readonly states: number;
}

/**
 * The result for a history that is not linearizable: the operations of one partition have no legal
 * order.
 */
export interface Violation {
  readonly verdict: 'violation';
  /** The key of the violating partition, or `''` if the model is not partitioned. */
  readonly partition: PartitionKey;
  /** The IDs of the partition's operations, sorted by call time. */
  readonly operations: readonly number[];
  /**
   * The verified proof of the violation, produced by the model's fast path (`Model.monitor`). Null
   * if an exhaustive search found the violation.
   */
  readonly certificate: Certificate | null;
  /** The number of search states explored. */
  readonly states: number;
}

/** The result for a check that reached a limit or was aborted before it had a verdict. */
export interface Undecided {
  readonly verdict: 'unknown';
  readonly cause: UnknownCause;
  /** The key of the smallest undecided partition. */
  readonly partition: PartitionKey;
  /** The number of undecided partitions. */
  readonly openPartitions: number;
  /**
   * The number of completed operations in `partition`, counted in return order, that the best
   * partial linearization covers. Undefined if none was found.
   */
  readonly explained?: number;
  /** The number of search states explored. */
  readonly states: number;
}

/**
 * The limit that stopped a check: `maxStates`, `maxMs`, `maxMemoryBytes` or `signal`, respectively.
 */
export type UnknownCause = 'states' | 'time' | 'memory' | 'aborted';

/** The result of a linearizability check, discriminated by `verdict`. */
export type CheckResult = Linearizable | Violation | Undecided;
