// Process exit codes. They match Jepsen's, so that scripts written for Jepsen also work with
// linlab. The interrupt code follows the shell convention.

import type { Verdict } from '../lab/run/check-run.ts';

export const EXIT = {
  /** The history is linearizable, or all other requested guarantees hold. */
  linearizable: 0,
  violation: 1,
  unknown: 2,
  /** Bad arguments or input. */
  refused: 254,
  /** linlab or its environment failed. */
  internal: 255,
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

export interface ExitConditions {
  readonly interrupted?: boolean;
  readonly violations: number;
  readonly unknowns: number;
}

/** Picks the exit code by priority: interrupted, violation, unknown, success. */
export function exitCodeOf({
  interrupted = false,
  violations,
  unknowns,
}: ExitConditions): ExitCode {
  if (interrupted) return EXIT.interrupted;
  if (violations > 0) return EXIT.violation;
  return unknowns > 0 ? EXIT.unknown : EXIT.linearizable;
}

export function exitCodeOfVerdict(verdict: Verdict): ExitCode {
  return verdict === 'holds' ? EXIT.linearizable : EXIT[verdict];
}
