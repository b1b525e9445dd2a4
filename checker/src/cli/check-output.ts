/** The result of `check`, as `--json` prints it. */

import type { CheckResult } from '../index.ts';
import type { InvariantCheck, ModelName, Note } from '../internal/formats.ts';
import type { Evidence } from '../internal/index.ts';

/** An operation in the core, the minimal subset of the history that shows the violation. */
export interface CoreItem {
  readonly process: number;
  readonly operation: string;
  readonly input: unknown;
  /** The result, or null if the operation never returned. */
  readonly output: unknown;
  readonly call: number;
  /** The return timestamp, or null if the operation never returned. */
  readonly return: number | null;
  /** The line number of the invocation in the file, or null if unknown. */
  readonly line: number | null;
}

/** The JSON object that `check --json` prints for each history. */
export interface CheckOutput {
  readonly format: 'porcupine-ts/check@1';
  /** A pass with `--eventual` is `holds`. */
  readonly verdict: CheckResult['verdict'] | 'holds';
  /** Present with `--eventual`. */
  readonly guarantee?: 'eventual';
  readonly cause: string | null;
  readonly model: ModelName;
  readonly operations: number;
  readonly partitions: number;
  /** Milliseconds spent on the check and the explanation, excluding parsing. */
  readonly ms: number;
  readonly anomaly: string | null;
  readonly explanation: string | null;
  /** The operations that `explanation` describes. */
  readonly conflict: readonly CoreItem[];
  readonly core: readonly CoreItem[];
  /**
   * Whether every operation in `core` was shown to be necessary for the violation. Null if there is
   * no core.
   */
  readonly minimal: boolean | null;
  /** A shorter, more readable alternative to `core`, or null if there is none. See `explain()`. */
  readonly closeUp: readonly CoreItem[] | null;
  readonly states: number;
  readonly file: string;
  /** Counts of the input that the parser skipped or treated specially. */
  readonly notes: readonly Note[];
  /**
   * Statistics on how strongly the history supports a pass. Null unless the history is
   * linearizable.
   */
  readonly evidence: Evidence | null;
  /** Warnings about options that had no effect. */
  readonly warnings: readonly string[];
  /** The invariants that were checked. Present if the search ended without a verdict. */
  readonly checks?: readonly InvariantCheck[];
}

type KnownWhenLost =
  | 'format'
  | 'verdict'
  | 'cause'
  | 'anomaly'
  | 'explanation'
  | 'file'
  | 'notes'
  | 'warnings';

/** The output for a history whose process ended before it had a verdict. */
export type LostOutput = Pick<CheckOutput, KnownWhenLost> & Partial<CheckOutput>;
