/** Checks and explains a parsed history file, for both command lines. */

import { checkOperations, explain } from '../../index.ts';
import {
  assertKnownOptions,
  optionNames,
  CHECK_OPTIONS,
  formatOperation,
} from '../../internal/index.ts';
import type { CheckOptions, CheckResult } from '../../index.ts';
import { checkable } from './checkable.ts';
import { collectHints } from './hints.ts';
import type { HistoryFile, Note } from '../history-file.ts';
import { checkInvariants } from './invariants.ts';
import type { InvariantCheck } from './invariants.ts';
import { reviewVerdict } from './review.ts';
import type { ReviewOptions, VerdictDoubt } from './review.ts';

/** How a history was read, and how far to search. */
export interface FileCheckOptions extends Pick<
  ReviewOptions,
  'sources' | 'readOptions' | 'isStrict'
> {
  /** The limits of each search. Default: `{}`. */
  readonly limits?: CheckOptions;
}

const FILE_CHECK_OPTIONS = optionNames<FileCheckOptions>({
  sources: true,
  readOptions: true,
  isStrict: true,
  limits: true,
});

/** The result of checking a history file. */
export interface FileCheck {
  /** The result for the most permissive reading. It stands only if there is no `doubt`. */
  readonly result: CheckResult;
  /** Present if the verdict must be reported as `unknown`. */
  readonly doubt?: VerdictDoubt;
  /** The name of the violation, or null if none has been explained. */
  readonly anomaly: string | null;
  readonly sentences: readonly string[];
  /** The indexes of the operations that show the violation. */
  readonly core: readonly number[];
  /** Whether each operation of `core` is necessary, or null if there is no core. */
  readonly minimal: boolean | null;
  /** A shorter alternative to `core`, or null. */
  readonly closeUp: readonly number[] | null;
  /** The invariants that were checked. Present if the search ended without a verdict. */
  readonly checks?: readonly InvariantCheck[];
  /** The warnings of the reader and of the check. */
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
): Pick<FileCheck, 'result' | 'anomaly' | 'sentences' | 'checks'> {
  const { model, operations } = checkable(history);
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
    checks,
  };
}

/**
 * Checks a history as the command line does, under each reading of its ambiguous values. Throws
 * `InitialValueError` if its initial value does not fit its model.
 *
 * @example
 * ```ts
 * const sources = [{ name: 'history.csv', text }];
 * const { result, doubt } = checkFile(readSources(sources), { sources });
 * const verdict = doubt ? 'unknown' : result.verdict;
 * ```
 */
export function checkFile(history: HistoryFile, options: FileCheckOptions): FileCheck {
  assertKnownOptions('checkFile', options, FILE_CHECK_OPTIONS);
  const { limits = {}, ...reviewOptions } = options;
  assertKnownOptions('checkFile: limits', limits, CHECK_OPTIONS);
  const decision = decide(history, limits);
  const warnings = [...(history.warnings ?? [])];
  const doubt = reviewVerdict(history, decision.result.verdict, {
    ...reviewOptions,
    check: (other, states) => {
      const cap = states && { maxStates: Math.min(states, limits.maxStates ?? states) };
      return decide(other, { ...limits, ...cap }).result.verdict;
    },
    onWarning: (warning) => warnings.push(warning),
  });
  const notes = [...history.notes, ...collectHints(history, decision.anomaly)];
  return {
    ...decision,
    ...(doubt && { doubt }),
    core: [],
    minimal: null,
    closeUp: null,
    warnings,
    notes,
  };
}

/**
 * Adds the explanation to a result of `checkFile`. This can take longer than the check itself.
 *
 * @example
 * ```ts
 * const sources = [{ name: 'history.csv', text }];
 * const history = readSources(sources);
 * const { anomaly, sentences } = explainFile(history, checkFile(history, { sources }));
 * ```
 */
export function explainFile(
  history: HistoryFile,
  check: FileCheck,
  limits: CheckOptions = {},
): FileCheck {
  assertKnownOptions('explainFile', limits, CHECK_OPTIONS);
  const { result } = check;
  if (check.doubt || check.anomaly !== null || result.verdict === 'linearizable') return check;
  const { model, operations } = checkable(history);
  const explanation = explain(model, operations, { ...limits, failed: history.failed, result });
  const { sentences, states } = explanation;
  if (explanation.verdict !== 'violation') return { ...check, sentences };
  const { anomaly, core, minimal, closeUp } = explanation;
  const notes = [...history.notes, ...collectHints(history, anomaly)];
  return {
    ...check,
    result: { ...result, states },
    anomaly,
    sentences,
    core,
    minimal,
    closeUp,
    notes,
  };
}
