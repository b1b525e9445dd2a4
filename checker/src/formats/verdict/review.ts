/** Withdraws a verdict that the history file does not support. */

import { READ_OPTIONS } from '../options.ts';
import { assertKnownOptions, optionNames } from '../../internal/index.ts';
import { FormatError } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { HistoryFile, ReadOptions } from '../history-file.ts';
import { searchKeys } from './key-search.ts';
import { NoStrongReading } from '../outcomes/outcomes.ts';
import type { ReaderOptions } from '../outcomes/outcomes.ts';
import { possibleInitial, zeroResult } from '../outcomes/placeholders.ts';
import { describeKeyQuestion } from './possible-keys.ts';
import type { IgnoredByInput } from './possible-keys.ts';
import { readFormat } from '../read.ts';

const IGNORED_FAILURES =
  'a failed operation shows nothing, whatever its error says (choose --failures observed or --failures ignored)';
/** Limits a search that can only lead to a warning. */
const WARNING_STATES = 100_000;

/** How a history was read and checked. */
export interface ReviewOptions {
  /** The files that the history was read from. */
  readonly sources: readonly Source[];
  /** The options that it was read with. Default: `{}`. */
  readonly readOptions?: ReadOptions;
  /** Whether a pass may not depend on the defaults of `nil` and `failures`. Default: `false`. */
  readonly isStrict?: boolean;
  /** Returns the verdict for another reading of the files or of a part, within `maxStates` if that is given. */
  readonly check: (history: HistoryFile, maxStates?: number) => string;
  /** Receives a warning if a pass stands, but depends on the default of `failures`. Default: none. */
  readonly onWarning?: (warning: string) => void;
}

const REVIEW_OPTIONS = optionNames<ReviewOptions>({
  sources: true,
  readOptions: true,
  isStrict: true,
  check: true,
  onWarning: true,
});

/** The reason why a verdict must be reported as `unknown`. */
export interface VerdictDoubt {
  readonly cause: 'ambiguous' | 'inconclusive';
  /** The reason and its remedy, in full sentences. */
  readonly explanation: string;
}

/**
 * Returns why `verdict` does not stand, or undefined if it does. It does not stand if no operation was
 * checked, or if another reading of an ambiguous value does not confirm it. A violation also does not
 * stand if a possible key may remove it. A pass does, and `history.warnings` names the possible keys.
 *
 * @example
 * ```ts
 * const check = (file: HistoryFile): string => {
 *   const { model, operations } = checkable(file);
 *   return checkOperations(model, operations).verdict;
 * };
 * const sources = [{ name: 'history.csv', text }];
 * const file = readSources(sources);
 * const doubt = reviewVerdict(file, check(file), { sources, check });
 * ```
 */
export function reviewVerdict(
  history: HistoryFile,
  verdict: string,
  options: ReviewOptions,
): VerdictDoubt | undefined {
  assertKnownOptions('reviewVerdict', options, REVIEW_OPTIONS);
  assertKnownOptions('readOptions', options.readOptions ?? {}, READ_OPTIONS);
  if (verdict === 'unknown') return undefined;
  return reviewValues(history, verdict, options) ?? reviewKeys(history, verdict, options);
}

/**
 * Only a violation is reviewed. Nearly any field makes a valid history fail when it is read as the
 * key, so such a failure is no evidence against a pass.
 */
function reviewKeys(
  history: HistoryFile,
  verdict: string,
  { sources, readOptions = {}, check }: ReviewOptions,
): VerdictDoubt | undefined {
  if (verdict !== 'violation' || history.possibleKeys === undefined) return undefined;
  const ignoredByInput: IgnoredByInput = new Map();
  const reread = readFormat(sources, readOptions, { ignoredByInput });
  // With a key, the file may be a key-value store, whose keys can start as "" in any format.
  const initial = zeroResult(history);
  const doubt = searchKeys(reread, ignoredByInput, (other, maxStates) => {
    const result = check(other, maxStates);
    if (result !== 'violation' || initial === undefined) return result;
    return check({ ...other, initial }, maxStates);
  });
  if (doubt === undefined) return undefined;
  const verb = doubt.isPass ? 'depends' : 'may depend';
  const explanation = `The verdict ${verb} on whether ${describeKeyQuestion(history, doubt.names)}`;
  return { cause: 'ambiguous', explanation };
}

function reviewValues(
  history: HistoryFile,
  verdict: string,
  { sources, readOptions = {}, isStrict = false, check, onWarning }: ReviewOptions,
): VerdictDoubt | undefined {
  let verb = 'depends';
  const confirms = (other: HistoryFile, maxStates?: number): boolean => {
    const result = check(other, maxStates);
    if (result === 'unknown') verb = 'may depend';
    return result === verdict;
  };
  if (verdict === 'violation') {
    const initial = possibleInitial(history);
    if (initial === undefined || confirms({ ...history, initial })) return undefined;
    const flag = typeof initial === 'string' ? `'"${initial}"'` : initial;
    const explanation = `The verdict ${verb} on whether the result "${initial}" is the initial value. Use --initial ${flag} if it is, and --initial null otherwise.`;
    return { cause: 'ambiguous', explanation };
  }
  const passes = (options: ReaderOptions, maxStates?: number): boolean => {
    try {
      return confirms(readFormat(sources, readOptions, options), maxStates);
    } catch (error) {
      if (!(error instanceof FormatError || error instanceof NoStrongReading)) throw error;
      verb = 'may depend';
      return false;
    }
  };
  const { ambiguous, operations, failed, notes, format } = history;
  const isUnchecked = operations.every((operation) => operation.return === null);
  if (ambiguous && (isUnchecked || !passes({ reading: 'strong' }))) {
    const explanation = `The verdict ${verb} on the meaning of ${ambiguous.join(', ')}. State it with --outcomes.`;
    return { cause: 'ambiguous', explanation };
  }
  const hasSkipped =
    format !== 'linlab' && notes.some(({ text }) => !text.startsWith('assumption:'));
  if (isUnchecked) {
    const explanation =
      operations.length + failed.length > 0 || hasSkipped
        ? 'No operation was checked, because each one failed, has an unknown outcome or was skipped. Check how the file records clients and outcomes.'
        : 'The history has no operations. Check that the test ran and wrote its history to this file.';
    return { cause: 'inconclusive', explanation };
  }
  const assumesNil = history.nil === 'anything' && readOptions.nil === undefined;
  const assumptions = [
    ...(assumesNil
      ? ['a read of nil matches any value (choose --nil absent or --nil anything)']
      : []),
    ...(history.failures ? [IGNORED_FAILURES] : []),
  ];
  if (
    !isStrict &&
    onWarning &&
    history.failures &&
    !passes({ reading: 'strongest' }, WARNING_STATES + 2 * operations.length)
  )
    onWarning(`the pass ${verb} on the assumption that ${IGNORED_FAILURES}.`);
  if (!isStrict || assumptions.length === 0) return undefined;
  if (passes({ reading: 'strongest', ...(assumesNil && { nil: 'absent' }) })) return undefined;
  const explanation = `The pass ${verb} on the assumption that ${assumptions.join(', or that ')}.`;
  return { cause: 'inconclusive', explanation };
}
