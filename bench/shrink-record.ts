// The line format in which the shrinking benchmark writes its results.

export interface ShrinkRecord {
  readonly mutant: string;
  /** The seed and case index that regenerate the failing case as it was before shrinking. */
  readonly seed: number;
  readonly case: number;
  readonly signature: string;
  /** The number of operations and faults after shrinking. */
  readonly parts: number;
  readonly overrides: number;
  readonly form: string;
  readonly runs: number;
  /** The CPU time spent shrinking. */
  readonly ms: number;
  /** False if shrinking exhausted its run budget. */
  readonly finished: boolean;
}

export function formatShrinkRecord(result: ShrinkRecord): string {
  const { mutant, seed, signature, parts, overrides, form, runs, ms, finished } = result;
  const record: ShrinkRecord = {
    mutant,
    seed,
    case: result.case,
    signature,
    parts,
    overrides,
    form,
    runs,
    ms,
    finished,
  };
  return `${JSON.stringify(record)}\n`;
}
