// `linlab worker` runs the cases of campaigns that were started elsewhere with `run --backend`.

import { availableParallelism } from 'node:os';
import { pluralize, formatDecimal } from '../../base/numbers.ts';
import type { BatchResult } from '../../lab/campaign/execution/batch.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import type { Io } from '../io/io.ts';
import { print, printStderr } from '../io/io.ts';
import { parseRedisAddress } from '../../runner/queue/address.ts';
import { runQueueWorker } from '../../runner/queue/queue-worker.ts';

export interface WorkerFlags {
  readonly backend: string;
  readonly workers?: number;
  readonly idle?: number;
}

const PROGRESS_INTERVAL_MS = 5000;

interface Tally {
  readonly add: (result: BatchResult) => void;
  readonly cases: () => number;
}

/** Counts cases and violations, and prints the totals periodically. */
function newTally(io: Io): Tally {
  let cases = 0;
  let violations = 0;
  let lastReport = { cases: 0, at: performance.now() };
  const add = ({ sum }: BatchResult): void => {
    cases += sum.cases;
    violations += sum.verdicts.violation;
    const now = performance.now();
    if (now - lastReport.at < PROGRESS_INTERVAL_MS) return;
    const rate = ((cases - lastReport.cases) * 1000) / (now - lastReport.at);
    lastReport = { cases, at: now };
    printStderr(
      io,
      `${pluralize(cases, 'case')} · ${formatDecimal(rate)}/s · ${pluralize(violations, 'violation')}`,
    );
  };
  return { add, cases: () => cases };
}

export async function workerCommand(
  { io, setExitCode }: Context,
  flags: WorkerFlags,
): Promise<void> {
  const address = parseRedisAddress(flags.backend);
  const signal = io.listenForInterrupt('finishing the current case');
  const tally = newTally(io);
  await runQueueWorker({
    address,
    processes: flags.workers ?? availableParallelism(),
    cwd: io.cwd,
    idleMs: flags.idle === undefined ? null : flags.idle * 1000,
    signal,
    log: (text) => printStderr(io, text),
    onBatch: tally.add,
  });
  print(io, `${pluralize(tally.cases(), 'case')} executed`);
  if (signal.aborted) setExitCode(EXIT.interrupted);
}
