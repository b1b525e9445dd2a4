/**
 * The rule for every command and reader: a verdict stands only if each plausible reading of the file
 * has it, and a pass only if something was checked.
 *
 * A reader returns the most permissive reading and lists its questions. One more check, with the
 * strictest answer to all of them, therefore confirms a pass. A file without questions costs nothing.
 */

import type { Operation } from '../../index.ts';
import { assertKnownOptions, optionNames } from '../../internal/index.ts';
import { FormatError } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { HistoryFile, Question, ReadOptions } from '../history-file.ts';
import { READ_OPERATIONS, TAKE_OPERATIONS } from '../jepsen/infer.ts';
import type { IgnoredByInput } from '../operations/keys.ts';
import { READ_OPTIONS, validateOptions } from '../options.ts';
import { NoStrongReading } from '../outcomes/outcomes.ts';
import type { ReaderOptions } from '../outcomes/outcomes.ts';
import { zeroResult } from '../outcomes/placeholders.ts';
import { readFormat } from '../read.ts';
import { searchKeys } from './key-search.ts';
import { describeQuestions, keyQuestion, QUESTIONS_MAX, readingOf } from './questions.ts';

/** How to get and check the other readings of a history. */
export interface ReviewOptions {
  /** The files to read again. Default: those that the history was read from. */
  readonly sources?: readonly Source[];
  /** The options to read them with. Default: those that the history was read with. */
  readonly readOptions?: ReadOptions;
  /** Returns the verdict for another reading of the files or of a part, within `maxStates` if that is given. */
  readonly check: (history: HistoryFile, maxStates?: number) => string;
}

const REVIEW_OPTIONS = optionNames<ReviewOptions>({
  sources: true,
  readOptions: true,
  check: true,
});

/** The reason why the verdict of a file is `unknown`, although its check finished. */
export interface OpenVerdict {
  /** `ambiguous`: the verdict depends on how the file is read. `inconclusive`: nothing was checked. */
  readonly cause: 'ambiguous' | 'inconclusive';
  /** The reason and the flag that decides it, in full sentences. */
  readonly explanation: string;
}

/**
 * Returns why `verdict` must be reported as `unknown`, or undefined if it stands. `checkFile` does
 * this for the built-in models.
 *
 * @example
 * ```ts
 * const check = (file: HistoryFile): string =>
 *   file.model === 'kv' ? checkOperations(kvModel, file.operations).verdict : 'unknown';
 * const file = readHistory(text, 'history.csv');
 * const open = reviewVerdict(file, check(file), { check });
 * ```
 */
export function reviewVerdict(
  history: HistoryFile,
  verdict: string,
  options: ReviewOptions,
): OpenVerdict | undefined {
  assertKnownOptions('reviewVerdict', options, REVIEW_OPTIONS);
  assertKnownOptions('readOptions', options.readOptions ?? {}, READ_OPTIONS);
  if (verdict === 'unknown') return undefined;
  const ambiguity = findAmbiguity(history, verdict, options);
  if (ambiguity !== undefined) return { cause: 'ambiguous', explanation: ambiguity };
  const gap =
    verdict === 'violation' ? undefined : findMissingEvidence(history.operations, history.failed);
  if (gap === undefined) return undefined;
  // Operations that were left out may be checked once the questions are answered.
  const questions = history.questions?.filter(({ affects }) => affects === 'pass') ?? [];
  if (questions.length > 0)
    return { cause: 'ambiguous', explanation: describeQuestions(questions, false) };
  const hasSkipped =
    history.format !== 'linlab' &&
    history.notes.some(({ text }) => !text.startsWith('assumption:'));
  return { cause: 'inconclusive', explanation: gap === EMPTY && hasSkipped ? UNCHECKED : gap };
}

const EMPTY =
  'The history has no operations. Check that the test ran and wrote its history to this file.';
const UNCHECKED =
  'No operation was checked, because each one failed, has an unknown outcome or was skipped. Check how the file records clients and outcomes.';
const QUERIES = [...READ_OPERATIONS, ...TAKE_OPERATIONS, 'balance'];

type Operations = readonly Operation<unknown, unknown>[];

/** Returns why any system would pass with these operations, or undefined if one could have failed. */
export function findMissingEvidence(
  operations: Operations,
  failed: Operations,
): string | undefined {
  if (operations.length + failed.length === 0) return EMPTY;
  if (operations.every((operation) => operation.return === null)) return UNCHECKED;
  const isQuery = ({ input }: Operations[number]): boolean =>
    QUERIES.includes((input as { kind: string }).kind);
  const hasResult = (each: Operations[number]): boolean =>
    each.return !== null && (isQuery(each) || (each.output ?? null) !== null);
  if (operations.some(hasResult) || !(operations.some(isQuery) || failed.some(isQuery)))
    return undefined;
  return "No result was checked, because each read failed or has an unknown outcome. Check the clients' errors and timeouts.";
}

/** Returns the questions whose answers may change `verdict`, in full sentences, or undefined if there are none. */
export function findAmbiguity(
  history: HistoryFile,
  verdict: string,
  { check, ...from }: ReviewOptions,
): string | undefined {
  const { origin, questions: all = [] } = history;
  if (origin === undefined) return undefined;
  const { sources = origin.sources, readOptions = origin.options } = from;
  const isPass = verdict !== 'violation';
  const questions = all.filter(({ affects }) => affects !== (isPass ? 'violation' : 'pass'));
  const read = (reading: ReaderOptions): HistoryFile =>
    readFormat(sources, { ...validateOptions(readOptions), ...reading });
  const verdictFor = (answered: readonly Question[]): string => {
    const reading = readingOf(answered);
    if (reading === undefined) return 'unknown';
    try {
      return answered.length === 0 ? verdict : check(read(reading));
    } catch (error) {
      if (error instanceof FormatError || error instanceof NoStrongReading) return 'unknown';
      throw error;
    }
  };
  const other = verdictFor(questions);
  if (other !== verdict) {
    const verdicts = questions.length === 1 ? [other] : questions.map((each) => verdictFor([each]));
    const deciding = questions.flatMap((question, index) =>
      verdicts[index] === verdict
        ? []
        : describeQuestions([question], verdicts[index] !== 'unknown'),
    );
    return (
      deciding.slice(0, QUESTIONS_MAX).join(' ') ||
      describeQuestions(questions, other !== 'unknown')
    );
  }
  if (history.possibleKeys === undefined) return undefined;
  const ignoredByInput: IgnoredByInput = new Map();
  const base = read({ ...(isPass && readingOf(questions)), ignoredByInput });
  // With a key, the file may be a key-value store, whose keys can start as "" in any format.
  const initial = isPass ? undefined : zeroResult(history);
  const key = searchKeys(
    { ...base, possibleKeys: history.possibleKeys },
    verdict,
    ignoredByInput,
    (keyed, maxStates) => {
      const result = check(keyed, maxStates);
      return result === 'violation' && initial !== undefined
        ? check({ ...keyed, initial }, maxStates)
        : result;
    },
  );
  return key && describeQuestions([keyQuestion(history, key.names)], key.isCertain);
}
