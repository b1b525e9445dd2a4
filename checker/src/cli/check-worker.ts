/**
 * Runs checks that are not quick in a child process. The first interrupt requests that the check
 * stop and report a partial result. A second interrupt or a timeout kills the process. A verdict
 * received before that is still reported.
 */

import type { Io, StatusLine } from './io.ts';
import type { CheckReport, CheckRequest, Phase } from './check-report.ts';
import type { CheckTask } from './check-thread.ts';
import { checkSources } from './check-report.ts';
import { decodeFiles } from './load.ts';
import type { LoadedHistory } from './load.ts';
import type { ErrorOutput } from './errors.ts';
import type { Lost, Subprocess } from './subprocess.ts';
import { isSmall, startSubprocess } from './subprocess.ts';

export type CheckOutcome =
  | {
      readonly kind: 'result';
      readonly report: CheckReport;
      readonly isInterrupted: boolean;
      /** The path of the requested HTML report, if the worker stopped before rendering it. */
      readonly unwrittenPage?: string;
    }
  | { readonly kind: 'error'; readonly error: ErrorOutput }
  | Lost;

/** How long a check has to stop after an interrupt before its process is killed. */
const GRACE_MS = 2000;
/** Checks that finish within this time show no progress line. */
const PROGRESS_DELAY_MS = 1000;

/** The main thread cannot react to signals during a check, so after this much CPU time it starts over in a child process. */
const INLINE_MS = 1000;

const cpuMs = (): number => process.cpuUsage().user / 1000;

/** Returns null for a large history. With `isLate`, the deadline cut the report short. */
async function checkInline(
  { request, history }: CheckTask,
  deadline: number,
  onVerdict: (report: CheckReport) => void,
): Promise<{ report: CheckReport; isLate: boolean } | null> {
  if (!isSmall(history) || cpuMs() > deadline) return null;
  let isLate = false;
  const report = await checkSources(request, decodeFiles(history), {
    signal: {
      get aborted(): boolean {
        return (isLate ||= cpuMs() > deadline);
      },
    },
    onPhase: () => undefined,
    onVerdict: (early) => void (isDecided(early) && onVerdict(early)),
  });
  // A whole turn of the event loop delivers the signals that arrived during the check.
  await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  return { report, isLate };
}

const isDecided = ({ output }: CheckReport): boolean => output.verdict !== 'unknown';

/** Checks one history at a time. */
export interface CheckWorker {
  /** Checks a history. `onVerdict` receives the verdict before the explanation is computed. */
  check(
    request: CheckRequest,
    history: LoadedHistory,
    onVerdict: (report: CheckReport) => void,
  ): Promise<CheckOutcome>;
  terminate(): Promise<unknown>;
}

export function startCheckWorker(io: Io, status: StatusLine): CheckWorker {
  let subprocess: Subprocess | undefined;
  let inlineDeadline: number | undefined;
  return {
    async check(request, history, onVerdict) {
      let verdict: CheckReport | undefined;
      const recordVerdict = (report: CheckReport): void => {
        if (verdict === undefined || isDecided(report)) verdict = report;
        onVerdict(report);
      };
      let isAlive = true;
      let isInterrupted = false;
      const removeInterruptListener = io.onInterrupt(() => (isInterrupted = true));
      try {
        inlineDeadline ??= cpuMs() + INLINE_MS;
        const inline = await checkInline({ request, history }, inlineDeadline, recordVerdict);
        if (inline && (!inline.isLate || isInterrupted))
          return { kind: 'result', report: inline.report, isInterrupted };
        subprocess ??= await startSubprocess(io);
        if (isInterrupted) return { kind: 'lost', cause: 'aborted' };
        isAlive = false;
        const outcome = await runTask(io, status, subprocess, { request, history }, recordVerdict);
        isAlive = outcome.kind !== 'lost';
        if (
          outcome.kind === 'result' &&
          !isDecided(outcome.report) &&
          inline &&
          isDecided(inline.report)
        )
          return { ...outcome, report: inline.report };
        if (outcome.kind !== 'lost' || verdict === undefined) return outcome;
        return { kind: 'result', report: verdict, isInterrupted: outcome.cause === 'aborted' };
      } finally {
        removeInterruptListener();
        if (!isAlive) subprocess = undefined;
      }
    },
    terminate: async () => subprocess?.close(),
  };
}

async function runTask(
  io: Io,
  status: StatusLine,
  subprocess: Subprocess,
  task: CheckTask,
  onVerdict: (report: CheckReport) => void,
): Promise<CheckOutcome> {
  const startTime = Date.now();
  let graceTimer: NodeJS.Timeout | undefined;
  const removeInterruptListener = io.onInterrupt(() => {
    if (graceTimer !== undefined) return subprocess.kill();
    subprocess.interrupt();
    graceTimer = setTimeout(() => subprocess.kill(), GRACE_MS);
  });
  try {
    const outcome = await subprocess.run(task, (update) => {
      if (update.kind === 'verdict') onVerdict(update.report);
      else if (update.kind === 'phase' && Date.now() - startTime >= PROGRESS_DELAY_MS)
        status.show(describePhase(update.phase));
    });
    if (outcome.kind !== 'result') return outcome;
    return {
      kind: 'result',
      report: outcome.report as CheckReport,
      isInterrupted: graceTimer !== undefined,
    };
  } finally {
    clearTimeout(graceTimer);
    removeInterruptListener();
    status.end();
  }
}

function describePhase(phase: Phase): string {
  switch (phase.kind) {
    case 'reading':
      return 'reading';
    case 'explaining':
      return 'check complete; building the explanation';
    case 'checking':
      return `checking ${phase.operations.toLocaleString('en')} operations`;
    case 'searching': {
      const rate = Math.round((phase.states / Math.max(1, phase.elapsedMs)) * 1000);
      const counts = `${phase.states.toLocaleString('en')} states`;
      return `searching: ${counts}, ${rate.toLocaleString('en')} per second`;
    }
  }
}
