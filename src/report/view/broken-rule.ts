// Types that explain how a deliberately changed rule of a system caused a failure.

/**
 * A human-readable description of a step in which a replaced rule returned a different result than
 * the correct rule.
 */
export interface RuleBreach {
  /** One-based index of the step in the observed run. */
  readonly step: number;
  readonly atMs: number;
  /** The actor that evaluated the rule, such as `r1` or `a client`. */
  readonly who: string;
  readonly rule: string;
  readonly question: string;
  /** A description of the rule's input, or null if it would add no information. */
  readonly about: string | null;
  readonly mine: string;
  readonly sound: string;
  /** An additional remark about the rule, or null. */
  readonly note: string | null;
  /**
   * Describes how the run would have ended if the rule had returned the correct result at this
   * step, or says that this is undecided. Null if correcting only this step does not remove the
   * failure.
   */
  readonly without: string | null;
}

/** Explains how a variant's replaced rules affected a run. */
export interface BrokenRule {
  /** A description of the bug and its source, or null if the variant has no known bug. */
  readonly what: string | null;
  /**
   * The step at which a replaced rule returned an incorrect result. Null if there is no such step
   * or the run cannot be replayed.
   */
  readonly breach: RuleBreach | null;
}
