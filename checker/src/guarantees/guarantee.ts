/**
 * Option and result types for the consistency models that are weaker than linearizability.
 *
 * Sources: Lamport, "How to make a multiprocessor computer that correctly executes multiprocess
 * programs" (1979), for sequential consistency; Terry et al., "Session guarantees for weakly
 * consistent replicated data" (1994); Viotti & Vukolić, "Consistency in non-transactional
 * distributed storage systems" (2016), for a common formalism; Herlihy & Wing (1990), for why
 * sequential consistency does not compose.
 */

import { CHECK_OPTIONS } from '../check/budget.ts';
import type { PartitionKey } from '../model.ts';
import type { CheckOptions, UnknownCause } from '../result.ts';

/** The four session guarantees of Terry et al. (1994) that `checkSessionGuarantees` supports. */
export const SESSION_GUARANTEES = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
] as const;

/** The name of a session guarantee. */
export type SessionGuarantee = (typeof SESSION_GUARANTEES)[number];

/** Identifies a session. Names are compared like `Map` keys. */
export type SessionName = string | number;

export const GUARANTEE_OPTIONS: readonly string[] = [...CHECK_OPTIONS, 'sessionOf'];

/** Options shared by `checkSequential` and `checkSessionGuarantees`. */
export interface GuaranteeOptions extends CheckOptions {
  /**
   * Maps a process number to its session. A client continues under a new process number after an
   * indeterminate operation; use this option to group those processes. Default: each process is its
   * own session.
   */
  readonly sessionOf?: (process: number) => SessionName;
}

/** The result of a consistency check that reached a limit before it had a verdict. */
export interface GuaranteeUndecided {
  readonly verdict: 'unknown';
  readonly cause: UnknownCause;
  readonly reason: string;
  readonly states: number;
}

/**
 * The result for a sequentially consistent history: a valid total order respects the order of every
 * session.
 */
export interface SequentialHolds {
  readonly verdict: 'holds';
  /** Operation IDs in a valid total order. Pending operations appear only if they took effect. */
  readonly witness: readonly number[];
  readonly states: number;
}

/** The result for a history that is not sequentially consistent. */
export interface SequentialViolation {
  readonly verdict: 'violation';
  /**
   * The partition that is a violation by itself, or null if the violation was found only by
   * checking all partitions together.
   */
  readonly partition: PartitionKey | null;
  /**
   * IDs of operations that form a violation even if every other operation may take effect at any
   * later time, or never.
   */
  readonly core: readonly number[];
  /**
   * True if the core is verified to be minimal: treating any of its operations as pending removes
   * the violation.
   */
  readonly minimal: boolean;
  readonly states: number;
}

/** The result of `checkSequential`, discriminated by `verdict`. */
export type SequentialResult = SequentialHolds | SequentialViolation | GuaranteeUndecided;

/** The result for a history that satisfies all requested session guarantees together. */
export interface SessionHolds {
  readonly verdict: 'holds';
  /** IDs of the writes, in an order in which every server could have applied them. */
  readonly writeOrder: readonly number[];
  readonly states: number;
}

/** The result for a history that violates the requested session guarantees. */
export interface SessionViolation {
  readonly verdict: 'violation';
  /**
   * IDs of the operations that contradict each other, regardless of the other operations' results.
   */
  readonly core: readonly number[];
  readonly minimal: boolean;
  /** IDs of the operations to show: `core`, and the writes that `sentences` quote. */
  readonly conflict: readonly number[];
  /** A step-by-step explanation of the violation. */
  readonly sentences: readonly string[];
  readonly states: number;
}

/** An inconclusive result: a value that was read could have come from more than one write. */
export interface SessionAmbiguous {
  readonly verdict: 'unknown';
  readonly cause: 'ambiguous';
  readonly reason: string;
  readonly states: number;
}

/** The result of `checkSessionGuarantees`, discriminated by `verdict`. */
export type SessionResult = SessionHolds | SessionViolation | SessionAmbiguous | GuaranteeUndecided;

export function undecidedResult(cause: UnknownCause, states: number): GuaranteeUndecided {
  return { verdict: 'unknown', cause, reason: `the check stopped after ${states} steps`, states };
}
