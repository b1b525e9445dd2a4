/**
 * Runs checks that are not quick in a worker thread.
 * The first interrupt requests that the check stop and report a
 * partial result. A second interrupt or a timeout terminates the thread. A verdict received before
 * termination is still reported.
 */

import { Worker } from 'node:worker_threads';
import type { Io, StatusLine } from './io.ts';
import type { CheckReport, CheckRequest, Phase } from './check-report.ts';
import type { ThreadData, ThreadMessage, ThreadTask } from './check-thread.ts';
import { checkSources } from './check-report.ts';
import { decodeFiles } from './load.ts';
import type { LoadedHistory } from './load.ts';
import type { ErrorOutput } from './errors.ts';

export type CheckOutcome =
  | {
      readonly kind: 'result';
      readonly report: CheckReport;
      readonly isInterrupted: boolean;
      /** The path of the requested HTML report, if the worker stopped before rendering it. */
      readonly unwrittenPage?: string;
    }
  | { readonly kind: 'error'; readonly error: ErrorOutput }
  /** The thread ran out of memory or was terminated before reaching a verdict. */
  | { readonly kind: 'lost'; readonly cause: 'memory' | 'aborted' };

/** How long a check has to stop after an interrupt before its thread is terminated. */
const GRACE_MS = 2000;
/** Checks that finish within this time show no progress line. */
const PROGRESS_DELAY_MS = 1000;

/** Starting a thread costs more than a small check. The main thread checks files up to this size. */
export const INLINE_BYTES = 2 ** 20;
/** The main thread cannot react to signals during a check, so after this much CPU time it starts over in a thread. */
const INLINE_MS = 1000;

const cpuMs = (): number => process.cpuUsage().user / 1000;

/** Returns null for a large history. With `isLate`, the deadline cut the report short. */
async function checkInline(
  { request, history }: ThreadTask,
  deadline: number,
  onVerdict: (report: CheckReport) => void,
): Promise<{ report: CheckReport; isLate: boolean } | null> {
  const size = history.files.reduce((sum, { content }) => sum + content.size, 0);
  if (size > INLINE_BYTES || cpuMs() > deadline) return null;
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
  let thread: Thread | undefined;
  let inlineDeadline: number | undefined;
  return {
    async check(request, history, onVerdict) {
      let verdict: CheckReport | undefined;
      const recordVerdict = (report: CheckReport): void => {
        if (verdict === undefined || isDecided(report)) verdict = report;
        onVerdict(report);
      };
      let [isAlive, isInterrupted] = [true, false];
      const removeInterruptListener = io.onInterrupt(() => (isInterrupted = true));
      try {
        inlineDeadline ??= cpuMs() + INLINE_MS;
        const inline = await checkInline({ request, history }, inlineDeadline, recordVerdict);
        if (inline && (!inline.isLate || isInterrupted))
          return { kind: 'result', report: inline.report, isInterrupted };
        thread ??= startThread();
        isAlive = false;
        const outcome = await runTask(io, status, thread, { request, history }, recordVerdict);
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
        if (!isAlive) thread = undefined;
      }
    },
    terminate: async () => thread?.worker.terminate(),
  };
}

interface Thread {
  readonly worker: Worker;
  /** Shared memory that is set to 1 to stop the check. */
  readonly stopFlag: Int32Array;
}

function runTask(
  io: Io,
  status: StatusLine,
  { worker, stopFlag }: Thread,
  task: ThreadTask,
  onVerdict: (report: CheckReport) => void,
): Promise<CheckOutcome> {
  const startTime = Date.now();
  let graceTimer: NodeJS.Timeout | undefined;
  const isInterrupted = (): boolean => Atomics.load(stopFlag, 0) === 1;
  const removeInterruptListener = io.onInterrupt(() => {
    if (isInterrupted()) void worker.terminate();
    Atomics.store(stopFlag, 0, 1);
    graceTimer ??= setTimeout(() => void worker.terminate(), GRACE_MS);
  });
  let removeWorkerListeners = (): void => undefined;
  const outcome = new Promise<CheckOutcome>((resolve, reject) => {
    const onMessage = (message: ThreadMessage): void => {
      if (message.kind === 'phase') {
        if (Date.now() - startTime >= PROGRESS_DELAY_MS) status.show(describePhase(message.phase));
      } else if (message.kind === 'verdict') onVerdict(message.report);
      else if (message.kind === 'error') resolve(message);
      else resolve({ ...message, isInterrupted: isInterrupted() });
    };
    const onError = (error: NodeJS.ErrnoException): void => {
      const isOutOfMemory = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      if (isOutOfMemory) resolve({ kind: 'lost', cause: 'memory' });
      else reject(error);
    };
    // Node delivers all of a worker's messages before its exit event, so no result is lost here.
    const onExit = (): void => resolve({ kind: 'lost', cause: 'aborted' });
    worker.on('message', onMessage).on('error', onError).on('exit', onExit);
    removeWorkerListeners = (): void =>
      void worker.off('message', onMessage).off('error', onError).off('exit', onExit);
    worker.postMessage(task);
  });
  return outcome.finally(() => {
    clearTimeout(graceTimer);
    removeInterruptListener();
    removeWorkerListeners();
    status.end();
  });
}

/**
 * Starts the worker. The published package loads compiled JavaScript. When running from source, the
 * worker must register tsx itself to load TypeScript.
 */
export function startThread(): Thread {
  const stop = new SharedArrayBuffer(4);
  const workerData: ThreadData = { stop };
  const stopFlag = new Int32Array(stop);
  if (!import.meta.url.endsWith('.ts')) {
    const file = new URL('./check-thread.js', import.meta.url);
    return { worker: new Worker(file, { workerData }), stopFlag };
  }
  const [tsx, file] = ['tsx/esm/api', './check-thread.ts'].map((name) => import.meta.resolve(name));
  const code = `import('${tsx}').then((tsx) => { tsx.register(); return import('${file}'); })`;
  return { worker: new Worker(code, { eval: true, workerData }), stopFlag };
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
