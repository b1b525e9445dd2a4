/** Withdraws a verdict that the history file does not support. */

import { FormatError } from './format-error.ts';
import type { Source } from './format-error.ts';
import type { HistoryFile, ReadOptions } from './history-file.ts';
import { outcomesFlag, quote } from './outcomes.ts';
import type { ReaderOptions } from './outcomes.ts';
import { assumePlaceholders } from './placeholders.ts';
import { readFormat } from './read.ts';

/** How a history was read and checked. */
export interface ReviewOptions {
  /** The files that the history was read from. */
  readonly sources: readonly Source[];
  /** The options that it was read with. Default: `{}`. */
  readonly readOptions?: ReadOptions;
  /** Whether a pass may not depend on the defaults of `nil` and `failures`. Default: `false`. */
  readonly isStrict?: boolean;
  /** Returns the verdict for another reading of the files. */
  readonly check: (history: HistoryFile) => string;
}

/** The reason why a verdict must be reported as `unknown`. */
export interface VerdictDoubt {
  readonly cause: 'ambiguous' | 'inconclusive';
  /** The reason and its remedy, in full sentences. */
  readonly explanation: string;
}

/**
 * Returns why `verdict` does not stand, or undefined if it does. It does not stand if no operation was
 * checked, or if another reading of an ambiguous value does not confirm it.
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
  { sources, readOptions = {}, isStrict = false, check }: ReviewOptions,
): VerdictDoubt | undefined {
  if (verdict === 'unknown') return undefined;
  let verb = 'depends';
  const confirms = (other: HistoryFile): boolean => {
    const result = check(other);
    if (result === 'unknown') verb = 'may depend';
    return result === verdict;
  };
  if (verdict === 'violation') {
    const assumed = assumePlaceholders(history, readOptions);
    const texts = [...assumed.texts.keys()].slice(0, 10);
    if (texts[0] === undefined || confirms(assumed.history)) return undefined;
    const explanation = `The verdict ${verb} on the meaning of the result ${texts.map(quote).join(', ')}, which nothing wrote. If it stands for no value, use ${outcomesFlag(texts[0], 'missing')}. Use =unknown for an error, =ok for data, or --initial for an initial value.`;
    return { cause: 'ambiguous', explanation };
  }
  const passes = (options: ReaderOptions): boolean => {
    try {
      return confirms(readFormat(sources, readOptions, options));
    } catch (error) {
      if (error instanceof FormatError) return false;
      throw error;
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
  if (isUnchecked && (operations.length + failed.length > 0 || hasSkipped)) {
    const explanation =
      'No operation was checked, because each one failed, has an unknown outcome or was skipped. Check how the file records clients and outcomes.';
    return { cause: 'inconclusive', explanation };
  }
  const assumesNil = history.nil === 'anything' && readOptions.nil === undefined;
  const assumptions = [
    ...(assumesNil
      ? ['a read of nil matches any value (choose --nil absent or --nil anything)']
      : []),
    ...(history.failures
      ? ['a failed cas or dequeue shows nothing (choose --failures observed or --failures ignored)']
      : []),
  ];
  if (!isStrict || assumptions.length === 0) return undefined;
  if (passes({ reading: 'strongest', ...(assumesNil && { nil: 'absent' }) })) return undefined;
  const explanation = `The pass ${verb} on the assumption that ${assumptions.join(', or that ')}.`;
  return { cause: 'inconclusive', explanation };
}
