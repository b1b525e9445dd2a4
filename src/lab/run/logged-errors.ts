// Finds the errors in the output of a program, each with its message and stack. These text patterns
// only select quotations, and never decide a verdict.

import type { LogLine } from './log.ts';
import type { RunFailure, RunOutcome } from './outcome.ts';

/** An error that one node has logged. */
export interface LoggedError {
  /** The node's index in the scenario. */
  readonly replica: number;
  /** The time of its first occurrence. */
  readonly atMs: number;
  /** The number of its occurrences, which may differ in their numbers. */
  readonly count: number;
  readonly lines: readonly string[];
}

/** The runtimes of Go, Rust, C and C++ print these lines just before they end a program. */
export const LAST_WORDS =
  /^(?:panic: |fatal error: |terminate called |Segmentation fault)|panicked at |Assertion .*failed|Check failed: |(?:crashed by|got) signal/;
export const FATAL = /\b(?:fatal|panic)\b/i;
export const EXCEPTION = /^[\w.$]*(?:Error|Exception)\b/;

/** Matches an indented line, and the unindented frames of C, Go and Java. */
export const DETAIL =
  /^\s|^#\d+ |^\d+# |^\S+\(\S*\) ?\[0x|^goroutine \d|^[\w./*()-]+\(.*\)$|^created by |^Caused by: |^\[signal |^[}\]]$/;

const TRACEBACK = /Traceback \(most recent call last\):$/;
const ERROR_LINE = /\bERROR\b|\[error\]|level\W{1,3}error|\w(?:Error|Exception)\b|\bError: /;

const ERRORS_MAX = 2;
const LINES_MAX = { head: 8, tail: 6 } as const;

/** A native crash handler may print this many lines of its own before the stack. */
const PREAMBLE_MAX = 6;

const isFatal = (text: string): boolean => LAST_WORDS.test(text) || FATAL.test(text);

const startsError = (text: string): boolean =>
  !DETAIL.test(text) &&
  (isFatal(text) || [TRACEBACK, EXCEPTION, ERROR_LINE].some((pattern) => pattern.test(text)));

/** Returns the index after the last line of the error that starts at `start`. */
function endOfError(texts: readonly string[], start: number): number {
  const [head = ''] = texts.slice(start, start + 1);
  const skipDetails = (from: number): number => {
    let end = from;
    while (end < texts.length && (DETAIL.test(texts[end] ?? '') || texts[end - 1]?.endsWith(':')))
      end++;
    return end;
  };
  const end = skipDetails(start + 1);
  // Python prints the message after the stack.
  if (TRACEBACK.test(head)) return Math.min(texts.length, end + 1);
  if (!LAST_WORDS.test(head)) return end;
  const stack = texts.slice(end, end + PREAMBLE_MAX).findIndex((text) => /^#0 /.test(text));
  return stack < 0 ? end : skipDetails(end + stack);
}

/** Keeps both ends, because the message is at the end of some stacks. */
function omitMiddleLines(lines: readonly string[]): readonly string[] {
  const omitted = lines.length - LINES_MAX.head - LINES_MAX.tail;
  return omitted < 2
    ? lines
    : lines.toSpliced(LINES_MAX.head, omitted, `… ${String(omitted)} more lines`);
}

const withoutNumbers = (lines: readonly string[]): string =>
  lines.join().replaceAll(/\w+/g, (word) => (/\d/.test(word) ? '' : word));

interface Found extends LoggedError {
  readonly lastMs: number;
}

function errorsOfNode(log: readonly LogLine[]): Found[] {
  const texts = log.map(({ text }) => text);
  const errors = new Map<string, Found>();
  let end = 0;
  for (const [start, { replica, atMs, text }] of log.entries()) {
    if (start < end || !startsError(text)) continue;
    end = endOfError(texts, start);
    const lines = omitMiddleLines(texts.slice(start, end));
    const key = withoutNumbers(lines);
    const first = errors.get(key) ?? { replica, atMs, count: 0, lines };
    errors.set(key, { ...first, count: first.count + 1, lastMs: atMs });
  }
  return [...errors.values()];
}

/**
 * Returns the errors that most likely explain a stall or an exit. A correct program logs many errors
 * during a fault, so an error of one line counts only if it is fatal or has outlasted the faults.
 */
export function selectLoggedErrors(
  { log = [], faultPeriods }: Pick<RunOutcome, 'log' | 'faultPeriods'>,
  failure: RunFailure | undefined,
): LoggedError[] {
  // The summary of an uncaught exception already has its stack.
  if (failure?.kind !== 'liveness' && (failure?.kind !== 'crash' || !failure.isExit)) return [];
  const healedMs = Math.max(0, ...faultPeriods.map(({ fromMs, toMs }) => toMs ?? fromMs));
  const quote = failure.origin?.error;
  const rankOf = ({ lines, lastMs }: Found): number => {
    const [head = ''] = lines;
    const isQuoted = quote !== undefined && lines.some((line) => quote.startsWith(line));
    const signs = [isQuoted, isFatal(head), lastMs >= healedMs, lines.length > 1];
    return signs.reduce((rank, sign) => 2 * rank + Number(sign), 0);
  };
  // The last words of a program may arrive after its exit.
  const lines = log.filter(({ atMs }) => quote !== undefined || atMs <= failure.atMs);
  const ranked = [...new Set(lines.map(({ replica }) => replica))]
    .flatMap((node) => errorsOfNode(lines.filter(({ replica }) => replica === node)))
    .filter((error) => rankOf(error) > 0)
    .sort((left, right) => rankOf(right) - rankOf(left) || right.count - left.count);
  const distinct = new Map<string, Found>();
  for (const error of ranked) {
    const key = withoutNumbers(error.lines);
    distinct.set(key, distinct.get(key) ?? error);
  }
  return [...distinct.values()].slice(0, ERRORS_MAX).map(({ lastMs: _, ...error }) => error);
}
