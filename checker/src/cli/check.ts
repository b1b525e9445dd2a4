/**
 * Implements `porcupine-ts check`, which checks history files in parallel and reports the results.
 */

import { availableParallelism } from 'node:os';
import type { CheckArguments } from './arguments.ts';
import { EXIT, mostSevereExitCode } from './exit-codes.ts';
import type { ExitCode } from './exit-codes.ts';
import type { Io } from './io.ts';
import { warn } from './io.ts';
import { checkIsolationOfAll } from './isolation.ts';
import type { CheckReport, CheckRequest } from './check-report.ts';
import type { HistoryInput } from './load.ts';
import { toErrorOutput, Refusal } from './errors.ts';
import { checkPagePath, savePage } from './save.ts';
import { startCheckWorker } from './check-worker.ts';
import type { CheckOutcome, CheckWorker } from './check-worker.ts';
import { createReporter } from './reporter.ts';

/**
 * Checks every file and returns the most severe exit code. Throws `Refusal` for invalid arguments.
 */
export async function checkCommand(
  io: Io,
  args: CheckArguments,
  entries: readonly HistoryInput[],
): Promise<ExitCode> {
  const { html, isolation } = args;
  warn(io, args.warnings);
  if (html !== null && entries.length > 1) {
    throw new Refusal(
      'arguments',
      `--html supports only one history, but received ${entries.length}. Check each file separately.`,
      '--html',
    );
  }
  if (html !== null) await checkPagePath(html);
  return mostSevereExitCode(
    await (isolation === null
      ? checkAll(io, args, entries)
      : checkIsolationOfAll(io, args, entries, isolation)),
  );
}

/**
 * Checks the histories concurrently and reports them in input order. No new check starts after an
 * interrupt.
 */
async function checkAll(
  io: Io,
  args: CheckArguments,
  entries: readonly HistoryInput[],
): Promise<readonly ExitCode[]> {
  const names = entries.map(({ name }) => name);
  const reporter = createReporter(io, args.isJson, names);
  let next = 0;
  const runWorker = async (): Promise<void> => {
    const worker = startCheckWorker(io, reporter.status);
    try {
      for (let index = next++; index < entries.length; index = next++) {
        const entryIndex = index;
        const onVerdict = (verdict: CheckReport): void =>
          reporter.reportVerdict(entryIndex, verdict);
        const outcome = await checkEntry(io, worker, args, entries[index], onVerdict);
        if (isInterrupted(outcome)) next = entries.length;
        reporter.reportOutcome(index, outcome);
      }
    } finally {
      await worker.terminate();
    }
  };
  const threads = Math.min(entries.length, availableParallelism());
  await Promise.all(Array.from({ length: threads }, runWorker));
  const { exitCodes } = reporter;
  return exitCodes.length < entries.length ? [...exitCodes, EXIT.interrupted] : exitCodes;
}

async function checkEntry(
  io: Io,
  worker: CheckWorker,
  args: CheckArguments,
  entry: HistoryInput | undefined,
  onVerdict: (verdict: CheckReport) => void,
): Promise<CheckOutcome> {
  if (entry === undefined) throw new RangeError('history index is out of range');
  const { readOptions, limits, shouldExplain, isStrict, isEventual, html } = args;
  const { name } = entry;
  const request: CheckRequest = {
    name,
    readOptions,
    limits,
    shouldExplain,
    isStrict,
    isEventual,
    wantsPage: html !== null,
    masksSecrets: io.host !== undefined,
    wantsEvents: args.isJson && io.host !== undefined,
  };
  try {
    const outcome = await worker.check(request, await entry.open(), onVerdict);
    if (html === null || outcome.kind !== 'result') return outcome;
    const { page } = outcome.report;
    if (page !== null) await savePage(html, page);
    return page === null ? { ...outcome, unwrittenPage: html } : outcome;
  } catch (error) {
    return { kind: 'error', error: toErrorOutput(error) };
  }
}

function isInterrupted(outcome: CheckOutcome): boolean {
  switch (outcome.kind) {
    case 'error':
      return false;
    case 'lost':
      return outcome.cause === 'aborted';
    case 'result':
      return outcome.isInterrupted;
  }
}
