/** Ways for the scheduler to yield to Node's real event loop. */

import timers from 'node:timers';

/** Captured before a test runner or a race replaces them. */
const { setImmediate: setRealImmediate, setTimeout: setRealTimeout } = timers;

/**
 * Immediates are scheduled in batches of this size, because an event loop iteration costs more than
 * a typical scheduling step.
 */
const IMMEDIATE_BATCH_SIZE = 16;
/** A run with services waits for I/O every few steps, which wastes the rest of a batch. */
export const SERVICE_BATCH_SIZE = 2;
const waiters: (() => void)[] = [];
let pendingImmediates = 0;

/**
 * Resolves after all queued promise and `nextTick` callbacks have run. Node drains both queues
 * before each `setImmediate` callback, even between callbacks of the same batch.
 */
export function drainMicrotasks(batchSize = IMMEDIATE_BATCH_SIZE): Promise<void> {
  return new Promise((resolve) => {
    waiters.push(resolve);
    if (pendingImmediates >= waiters.length) return;
    for (let index = 0; index < batchSize; index++) setRealImmediate(wakeNextWaiter);
    pendingImmediates += batchSize;
  });
}

/**
 * Calls `run` outside the microtask queue, as Node calls a timer, so that its `nextTick` callbacks
 * precede its promise callbacks. The returned promise resolves ahead of any microtask that `run`
 * queues.
 */
export function runOutsideMicrotasks(run: () => void): Promise<void> {
  return new Promise((resolve) => {
    process.nextTick(() => {
      resolve();
      run();
    });
  });
}

function wakeNextWaiter(): void {
  pendingImmediates--;
  waiters.shift()?.();
}

export const sleepRealTime = (ms: number): Promise<void> =>
  new Promise((resolve) => void setRealTimeout(resolve, ms));
