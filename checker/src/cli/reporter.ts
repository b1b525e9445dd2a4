/**
 * Prints check results in input order. Each verdict is printed as soon as it is known, and its
 * explanation follows when ready.
 */

import { drawTimeline } from './draw-timeline.ts';
import { EXIT } from './exit-codes.ts';
import type { ExitCode } from './exit-codes.ts';
import {
  colorize,
  formatInteger,
  print,
  printInline,
  createStatusLine,
  printMessage,
} from './io.ts';
import type { Io, JsonOutput, StatusLine } from './io.ts';
import type { CheckOutput, LostOutput } from './check-output.ts';
import type { CheckReport } from './check-report.ts';
import { formatCount, formatRemarks } from './remarks.ts';
import { exitCodeOf } from './errors.ts';
import { MEMORY_HINT } from './subprocess.ts';
import type { ErrorOutput } from './errors.ts';
import type { CheckOutcome } from './check-worker.ts';

export interface Reporter {
  /**
   * The progress line. Updates are suppressed while a partly printed verdict line waits for its
   * explanation.
   */
  readonly status: StatusLine;
  /** The exit codes of the files reported so far. */
  readonly exitCodes: readonly ExitCode[];
  reportVerdict(index: number, verdict: CheckReport): void;
  reportOutcome(index: number, outcome: CheckOutcome): void;
}

export function createReporter(io: Io, isJson: boolean, names: readonly string[]): Reporter {
  const line = createStatusLine(io);
  const outcomes = new Map<number, CheckOutcome>();
  const verdicts = new Map<number, CheckReport>();
  const exitCodes: ExitCode[] = [];
  const hasMultipleFiles = names.length > 1;
  let isLineOpen = false;
  const startVerdictLine = (verdict: CheckReport): void => {
    if (isLineOpen || isJson) return;
    line.end();
    printVerdict(io, verdict.output, hasMultipleFiles);
    isLineOpen = true;
  };
  const printOutcome = (outcome: CheckOutcome): ExitCode => {
    line.end();
    const name = names[exitCodes.length] ?? '';
    if (isJson) return printJson(io, outcome, name);
    const report = outcome.kind === 'result' ? outcome.report : verdicts.get(exitCodes.length);
    if (report !== undefined) {
      startVerdictLine(report);
      printDetails(io, report, hasMultipleFiles);
    }
    isLineOpen = false;
    return finishOutcome(io, outcome, name);
  };
  const flush = (): void => {
    for (
      let outcome = outcomes.get(exitCodes.length);
      outcome;
      outcome = outcomes.get(exitCodes.length)
    ) {
      outcomes.delete(exitCodes.length);
      exitCodes.push(printOutcome(outcome));
    }
    const verdict = verdicts.get(exitCodes.length);
    if (verdict !== undefined) startVerdictLine(verdict);
  };
  return {
    status: { show: (text) => void (isLineOpen || line.show(text)), end: () => line.end() },
    exitCodes,
    reportVerdict(index, verdict) {
      verdicts.set(index, verdict);
      flush();
    },
    reportOutcome(index, outcome) {
      outcomes.set(index, outcome);
      flush();
    },
  };
}

function printOutput(io: Io, output: JsonOutput, conflictEvents: readonly number[] = []): void {
  if (io.host) io.host.printJson(output, conflictEvents);
  else print(io, JSON.stringify(output));
}

/** Prints an error as JSON or text and returns its exit code. */
export function printError(io: Io, error: ErrorOutput, isJson: boolean): ExitCode {
  if (isJson) printOutput(io, error);
  else printMessage(io, error.message);
  return exitCodeOf(error);
}

const VERDICT_STYLES = {
  linearizable: ['green', 'linearizable'],
  holds: ['green', 'eventually consistent'],
  violation: ['red', 'not linearizable'],
  unknown: ['yellow', 'unknown'],
} as const;

/** Prints the verdict without a newline. `printDetails` completes the line. */
function printVerdict(
  io: Io,
  { verdict, file, guarantee }: CheckOutput,
  hasMultipleFiles: boolean,
): void {
  const [color, text] = VERDICT_STYLES[verdict];
  const label = guarantee && verdict === 'violation' ? 'not eventually consistent' : text;
  printInline(io, `${hasMultipleFiles ? `${file}: ` : ''}${colorize(io, color, label)}`);
}

function printDetails(io: Io, { output, sentences }: CheckReport, hasMultipleFiles: boolean): void {
  const [color] = VERDICT_STYLES[output.verdict];
  const reason = output.anomaly ?? output.cause;
  print(io, reason === null ? '' : colorize(io, color, `: ${reason}`));
  print(io, formatStatistics(output));
  for (const line of formatRemarks(output)) print(io, line);
  for (const warning of output.warnings)
    print(io, `${colorize(io, 'yellow', 'warning')}: ${warning}`);
  if (sentences.length > 0) print(io, `\n${sentences.join('\n')}`);
  const timeline = drawTimeline(output.conflict);
  if (timeline.length > 0) print(io, `\n${timeline.join('\n')}`);
  if (hasMultipleFiles) print(io, '');
}

/**
 * Prints any final errors or warnings for a file and returns its exit code. An interrupt does not
 * override a known verdict.
 */
function finishOutcome(io: Io, outcome: CheckOutcome, name: string): ExitCode {
  switch (outcome.kind) {
    case 'error':
      return printError(io, outcome.error, false);
    case 'lost':
      print(
        io,
        `${colorize(io, 'yellow', `unknown: ${outcome.cause}`)}\n${name}: the check stopped before reaching a verdict`,
      );
      if (outcome.cause === 'memory') print(io, MEMORY_HINT);
      return outcome.cause === 'aborted' ? EXIT.interrupted : EXIT.unknown;
    case 'result':
      return finishReport(io, outcome, name);
  }
}

function finishReport(
  io: Io,
  outcome: CheckOutcome & { readonly kind: 'result' },
  name: string,
): ExitCode {
  const { report, isInterrupted, unwrittenPage } = outcome;
  const warn = (text: string): void => printMessage(io, `${name}: ${text}`);
  if (report.output.operations === 0)
    warn('the history has no operations, so there is nothing to check');
  if (unwrittenPage !== undefined)
    warn(`${unwrittenPage} was not written because the check stopped before rendering the page`);
  const { verdict } = report.output;
  if (verdict === 'holds') return EXIT.linearizable;
  return isInterrupted && verdict === 'unknown' ? EXIT.interrupted : EXIT[verdict];
}

function printJson(io: Io, outcome: CheckOutcome, name: string): ExitCode {
  switch (outcome.kind) {
    case 'error':
      return printError(io, outcome.error, true);
    case 'lost':
      printOutput(io, noVerdictOutput(name, outcome.cause));
      return outcome.cause === 'aborted' ? EXIT.interrupted : EXIT.unknown;
    case 'result':
      printOutput(io, outcome.report.output, outcome.report.conflictEvents);
      return finishReport(io, outcome, name);
  }
}

function noVerdictOutput(file: string, cause: string): LostOutput {
  return {
    format: 'porcupine-ts/check@1',
    verdict: 'unknown',
    cause,
    anomaly: null,
    explanation: null,
    conflict: [],
    core: [],
    file,
    notes: [],
    warnings: [],
  };
}

function formatStatistics({ model, operations, partitions, ms, states }: CheckOutput): string {
  const partitionText = partitions > 1 ? ` in ${formatInteger(partitions)} partitions` : '';
  const time = ms < 10 ? ms.toFixed(1) : formatInteger(Math.round(ms));
  return `${model}, ${formatCount(operations, 'operations')}${partitionText}, ${formatCount(states, 'states')}, ${time} ms`;
}
