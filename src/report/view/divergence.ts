// Types that describe the first step at which a variant's run diverges from the unmodified system.

import type { RuleDifferenceView } from './step-log.ts';

/** A state entry whose value differs between the mutant and the unmodified system. */
export interface StateDifference {
  readonly lane: string;
  readonly label: string;
  readonly actual: string | null;
  readonly baseline: string | null;
}

export interface RunDivergence {
  /** The one-based number of the first step that differs. */
  readonly step: number;
  readonly atMs: number;
  /** The description of the step in the mutant's run. */
  readonly sentence: string;
  readonly detail: string;
  /**
   * The description of the step on the unmodified system, or null if it is the same as in the mutant's
   * run.
   */
  readonly baselineSentence: string | null;
  /** The effects that occurred only in the mutant's run. */
  readonly mutantEffects: readonly string[];
  /** The effects that occurred only on the unmodified system. */
  readonly baselineEffects: readonly string[];
  readonly rows: readonly StateDifference[];
  readonly rules: readonly RuleDifferenceView[];
}
