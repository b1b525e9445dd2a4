// A violation found by a system-specific check, for properties that a sequential model cannot
// express.

import type { CrashOrigin } from './signature.ts';

export interface CustomViolation {
  /** A short name for the violation. Runs with the same name are grouped into one finding. */
  readonly anomaly: string;
  /** A human-readable explanation, including the final period. */
  readonly sentence: string;
  /** The indices in `operationsOf(history)` of the operations that demonstrate the violation. */
  readonly core: readonly number[];
  /** For a crash, this separates its finding from those of other crashes. Default: none. */
  readonly origin?: CrashOrigin | undefined;
}

/** Precedes the name of a violated rule in its anomaly. */
export const RULE_PREFIX = 'rule:';
