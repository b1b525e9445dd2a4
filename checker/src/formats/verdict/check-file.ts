/** Checks and explains a parsed history file, for both command lines. */

import { checkOperations, explain } from '../../index.ts';
import {
  assertKnownOptions,
  optionNames,
  CHECK_OPTIONS,
  formatOperation,
} from '../../internal/index.ts';
import type { CheckOptions, CheckResult } from '../../index.ts';
import { collectHints } from './hints.ts';
import type { HistoryFile, Note } from '../history-file.ts';
import { checkInvariants } from './invariants.ts';
import type { InvariantCheck } from './invariants.ts';
import { reviewVerdict } from './review.ts';
import type { OpenVerdict, ReviewOptions } from './review.ts';
import { toCheckable } from './rounding.ts';

/** How a history was read, and how far to search. */
export interface FileCheckOptions extends Pick<ReviewOptions, 'sources' | 'readOptions'> {
  /** The limits of each search. Default: `{}`. */
  readonly limits?: CheckOptions;
}

const FILE_CHECK_OPTIONS = optionNames<FileCheckOptions>({
  sources: true,
  readOptions: true,
  limits: true,
});

/** The result of checking a history file. */
export interface FileCheck {
  /** The verdict. If the file does not support one, the cause says so and `sentences` has the remedy. */
  readonly result:
    | CheckResult
    | {
        readonly verdict: 'unknown';
        readonly cause: OpenVerdict['cause'];
        readonly states: number;
      };
  /** The name of the violation, or null if none has been explained. */
  readonly anomaly: string | null;
  readonly sentences: readonly string[];
  /** The indexes of the operations to show beside `sentences`. */
  readonly conflict: readonly number[];
  /** The indexes of operations that are a violation by themselves. */
  readonly core: readonly number[];
  /** Whether each operation of `core` is necessary, or null if there is no core. */
  readonly minimal: boolean | null;
  /** A shorter alternative to `core`, or null. */
  readonly closeUp: readonly number[] | null;
  /** The invariants that were checked. Present if the search ended without a verdict. */
  readonly checks?: readonly InvariantCheck[];
  /** Warnings about options that had no effect. */
  readonly warnings: readonly string[];
  /** The notes of the reader, and hints about options. */
  readonly notes: readonly Note[];
}

/** Once an invariant has failed, the search runs only to find a better explanation. */
const STATES_AFTER_FAILED_INVARIANT = 50_000;

/** Runs the search. If it reaches a limit, the invariants of the model are reported instead. */
function decide(
  history: HistoryFile,
  limits: CheckOptions,
): Pick<FileCheck, 'anomaly' | 'sentences' | 'checks'> & {
  result: CheckResult;
  conflict?: number[];
} {
  const { model, operations } = toCheckable(history);
  const { checks, failure } = checkInvariants(history);
  const maxStates = Math.min(limits.maxStates ?? Infinity, STATES_AFTER_FAILED_INVARIANT);
  const result = checkOperations(model, operations, { ...limits, ...(failure && { maxStates }) });
  if (result.verdict !== 'unknown') return { result, anomaly: null, sentences: [] };
  if (failure === undefined) return { result, anomaly: null, sentences: [], checks };
  const { anomaly, id, reason, partition, operations: ids } = failure;
  const { states } = result;
  const operation = operations[id];
  return {
    result: { verdict: 'violation', partition, operations: ids, certificate: null, states },
    anomaly,
    sentences: operation ? [`${formatOperation(model, operation, String)} ${reason}.`] : [],
    conflict: [id],
    checks,
  };
}

/** Returns the `check` of `ReviewOptions` for the built-in models. */
export const checkWithin =
  (limits: CheckOptions): ReviewOptions['check'] =>
  (history, states) => {
    const cap = states && { maxStates: Math.min(states, limits.maxStates ?? states) };
    return decide(history, { ...limits, ...cap }).result.verdict;
  };

/**
 * Checks a history as the command line does, under each plausible reading of its file. Throws
 * `InitialValueError` if its initial value does not fit its model.
 *
 * @example
 * ```ts
 * const { result, sentences } = checkFile(readHistory(text, 'history.csv'));
 * ```
 */
export function checkFile(history: HistoryFile, options: FileCheckOptions = {}): FileCheck {
  assertKnownOptions('checkFile', options, FILE_CHECK_OPTIONS);
  const { limits = {}, ...reviewOptions } = options;
  assertKnownOptions('checkFile: limits', limits, CHECK_OPTIONS);
  const decision = decide(history, limits);
  const { verdict, states } = decision.result;
  const open = reviewVerdict(history, verdict, { ...reviewOptions, check: checkWithin(limits) });
  const notes = [...history.notes, ...collectHints(history, open ? null : decision.anomaly)];
  return {
    conflict: [],
    ...(open
      ? {
          result: { verdict: 'unknown', cause: open.cause, states },
          anomaly: null,
          sentences: [open.explanation],
        }
      : decision),
    core: [],
    minimal: null,
    closeUp: null,
    warnings: history.warnings ?? [],
    notes,
  };
}

/**
 * Adds the explanation to a result of `checkFile`. This can take longer than the check itself.
 *
 * @example
 * ```ts
 * const history = readHistory(text, 'history.csv');
 * const { anomaly, sentences } = explainFile(history, checkFile(history));
 * ```
 */
export function explainFile(
  history: HistoryFile,
  check: FileCheck,
  limits: CheckOptions = {},
): FileCheck {
  assertKnownOptions('explainFile', limits, CHECK_OPTIONS);
  const { result } = check;
  if (check.anomaly !== null || !('partition' in result)) return check;
  const { model, operations } = toCheckable(history);
  const explanation = explain(model, operations, { ...limits, failed: history.failed, result });
  const { sentences, states } = explanation;
  if (explanation.verdict !== 'violation') return { ...check, sentences };
  const { anomaly, conflict, core, minimal, closeUp } = explanation;
  const notes = [...history.notes, ...collectHints(history, anomaly)];
  return {
    ...check,
    result: { ...result, states },
    anomaly,
    sentences,
    conflict,
    core,
    minimal,
    closeUp,
    notes,
  };
}
