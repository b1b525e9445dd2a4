/** Ways for the scheduler to yield to Node's real event loop. */

import timers from 'node:timers';

/** Captured before a test runner or a race replaces them. */
const { setImmediate: macrotask, setTimeout: wait } = timers;

/** Turns of the event loop cost more than what happens in them: so many rests are asked for in one. */
const RESTS_AT_ONCE = 16;
const waiting: (() => void)[] = [];
let restsAhead = 0;

/**
 * Node runs what `setImmediate` was given when every promise and every `nextTick` is through, and so it does
 * between several that were given at once.
 */
export function rest(): Promise<void> {
  return new Promise((go) => {
    waiting.push(go);
    if (restsAhead >= waiting.length) return;
    for (let nth = 0; nth < RESTS_AT_ONCE; nth++) macrotask(arrive);
    restsAhead += RESTS_AT_ONCE;
  });
}

/**
 * Node calls a timer outside the microtask queue, so its `nextTick` callbacks precede its promises. The
 * returned promise resolves ahead of any microtask that `run` queues.
 */
export function outsideMicrotasks(run: () => void): Promise<void> {
  return new Promise((resolve) => {
    process.nextTick(() => {
      resolve();
      run();
    });
  });
}

function arrive(): void {
  restsAhead--;
  waiting.shift()?.();
}

export const reallyWait = (ms: number): Promise<void> => new Promise((go) => void wait(go, ms));
