/** Waits in real time, also while the timer functions are replaced. */

import timers from 'node:timers';

const {
  setTimeout: setRealTimeout,
  clearTimeout: clearRealTimeout,
  setImmediate: setRealImmediate,
} = timers;

export const realNow = performance.now.bind(performance);

/** Real work did not finish in time. That is no verdict on the application. */
export class StalledError extends Error {
  constructor(work: string, timeoutMs: number) {
    super(
      `${work} did not respond within ${timeoutMs} ms. Another program may hold a lock. If it is only slow, raise the service's \`timeoutMs\`.`,
    );
  }
}

/** Resolves to the result of `work`, or rejects with `createError()` after `ms` milliseconds. */
export function withinTime<T>(work: Promise<T>, ms: number, createError: () => Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setRealTimeout(() => reject(createError()), Math.min(ms, 2 ** 31 - 1));
    void work.then(
      (value) => {
        clearRealTimeout(timer);
        resolve(value);
      },
      (error: unknown) => {
        clearRealTimeout(timer);
        reject(error);
      },
    );
  });
}

/** Resolves after the event loop has polled for I/O. */
export const nextLoopIteration = (): Promise<void> =>
  new Promise((resolve) => void setRealImmediate(resolve));

/** A sleep that real I/O can end early. */
export class Alarm {
  #onWake: (() => void) | undefined;

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setRealTimeout(resolve, ms);
      this.#onWake = () => {
        clearRealTimeout(timer);
        resolve();
      };
    });
  }

  wake(): void {
    this.#onWake?.();
    this.#onWake = undefined;
  }
}
