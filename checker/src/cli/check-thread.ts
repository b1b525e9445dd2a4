/**
 * The worker thread that checks histories, one at a time. The main thread handles interrupts by
 * setting a shared flag that the check polls.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { toErrorOutput } from './errors.ts';
import type { ErrorOutput } from './errors.ts';
import { checkSources } from './check-report.ts';
import type { CheckReport, CheckRequest, Phase } from './check-report.ts';
import { executeJob } from './jobs.ts';
import type { Job } from './jobs.ts';
import { decodeFiles } from './load.ts';
import type { LoadedHistory } from './load.ts';

export interface ThreadData {
  /** Holds a single Int32, which the main thread sets to 1 to stop the check. */
  readonly stop: SharedArrayBuffer;
}

/** A history for the worker to check, with its options. */
export interface CheckTask {
  readonly request: CheckRequest;
  readonly history: LoadedHistory;
}

export type ThreadTask = CheckTask | Job;

export type ThreadMessage =
  | { readonly kind: 'progress'; readonly length: number }
  | { readonly kind: 'phase'; readonly phase: Phase }
  /** An early result that has the verdict but no explanation yet. */
  | { readonly kind: 'verdict'; readonly report: CheckReport }
  | { readonly kind: 'result'; readonly report: unknown }
  | { readonly kind: 'error'; readonly error: ErrorOutput };

const stopFlag = new Int32Array((workerData as ThreadData).stop);
const post = (message: ThreadMessage): void => parentPort?.postMessage(message);
const onPhase = (phase: Phase): void => post({ kind: 'phase', phase });
const onVerdict = (report: CheckReport): void => post({ kind: 'verdict', report });
const signal = {
  get aborted(): boolean {
    return Atomics.load(stopFlag, 0) === 1;
  },
};

async function runTask(task: ThreadTask): Promise<void> {
  try {
    if ('job' in task)
      return post({
        kind: 'result',
        report: await executeJob(task, (length) => post({ kind: 'progress', length })),
      });
    const { request, history } = task;
    const observer = { signal, onPhase, onVerdict };
    post({ kind: 'result', report: await checkSources(request, decodeFiles(history), observer) });
  } catch (error) {
    // The parent reports a failed allocation outside the heap like an exhausted heap.
    if (error instanceof RangeError && /allocation failed|out of memory/i.test(error.message))
      throw error;
    post({ kind: 'error', error: toErrorOutput(error) });
  }
}

parentPort?.on('message', (task: ThreadTask) => void runTask(task));
