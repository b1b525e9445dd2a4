/**
 * Tracks calls to `{ real: true }` dependencies. The scheduler waits for each one, which makes runs
 * repeatable. A call that takes unusually long may need a lock that another client holds, so the
 * scheduler then lets the others continue. A wrong guess only makes the calls overlap for real.
 */

import { performance } from 'node:perf_hooks';
import timers from 'node:timers';

// Captured before a test runner or a race replaces them.
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = timers;
export const realNow = performance.now.bind(performance);

const REAL_TIMEOUT_MS = 10_000;

/** The wait before a call counts as blocked. It halves each time that the method blocks. */
const FIRST_WAIT_MS = 400;
const MIN_WAIT_MS = 10;
/** The wait is at least this multiple of the method's usual duration. */
const DURATION_FACTOR = 4;
/** How long an otherwise idle run waits for an event from a real dependency. */
const EVENT_WAIT_MS = 1_000;

interface Timing {
  waitMs: number;
  usualMs: number;
}

/** Timing estimates by method path. They persist between runs. */
const timings = new Map<string, Timing>();

export class RealCall {
  readonly path: string;
  readonly owner: string;
  readonly timeoutMs: number;
  /** The number of client callbacks that this call is waiting for. */
  suspensions = 0;
  isBlocked = false;
  readonly #onChange: () => void;

  constructor(path: string, owner: string, timeoutMs: number, onChange: () => void) {
    this.path = path;
    this.owner = owner;
    this.timeoutMs = timeoutMs;
    this.#onChange = onChange;
  }

  get timing(): Timing {
    const timing = timings.get(this.path) ?? { waitMs: FIRST_WAIT_MS, usualMs: 0 };
    timings.set(this.path, timing);
    return timing;
  }

  /**
   * How long the scheduler waits for this call. A blocked call gets only a short wait, in case the
   * lock that it needs was just released.
   */
  get waitMs(): number {
    const { waitMs, usualMs } = this.timing;
    const minMs = Math.max(MIN_WAIT_MS, DURATION_FACTOR * usualMs);
    return Math.min(this.timeoutMs, this.isBlocked ? minMs / 2 : Math.max(waitMs, minMs));
  }

  /**
   * Stops waiting for this call until `callback` settles. The call cannot finish before the
   * scheduler has run the callback to completion.
   */
  suspendUntil(callback: Promise<unknown>): void {
    const resume = (): void => void this.suspensions--;
    this.suspensions++;
    this.isBlocked = false;
    callback.then(resume, resume);
    this.#onChange();
  }
}

export class RealCalls {
  /** Whether calls of different operations were in progress at the same time. */
  hasOverlapped = false;
  hasListeners = false;
  /** A call that had not finished within its timeout when nothing else could happen. */
  timedOut: RealCall | null = null;
  readonly #calls = new Set<RealCall>();
  readonly #stepCount: () => number;
  #hasChanged = false;
  /** The time spent waiting since a dependency last made progress. */
  #idleMs = 0;
  #onWake: (() => void) | undefined;

  constructor(stepCount: () => number) {
    this.#stepCount = stepCount;
  }

  create(path: string, owner: string, timeoutMs = REAL_TIMEOUT_MS): RealCall {
    return new RealCall(path, owner, timeoutMs, () => this.wake());
  }

  track(call: RealCall, work: PromiseLike<unknown>): void {
    const startMs = realNow();
    const startStep = this.#stepCount();
    this.hasOverlapped ||= [...this.#calls].some(({ owner }) => owner !== call.owner);
    const isAlone = this.#running().length === 0;
    this.#calls.add(call);
    const finish = (): void => {
      const { timing } = call;
      // The moving average duration of calls that were not blocked by another client.
      if (isAlone && this.#stepCount() === startStep)
        timing.usualMs += (realNow() - startMs - timing.usualMs) / 8;
      this.#calls.delete(call);
      this.wake();
    };
    work.then(finish, finish);
  }

  /** Ends the current wait, because a real dependency has made progress. */
  wake(): void {
    this.#hasChanged = true;
    this.#idleMs = 0;
    this.interrupt();
  }

  /** Ends the current wait, because the scheduler has a new event. */
  interrupt(): void {
    this.#onWake?.();
  }

  /** Waits for progress of the running calls. Returns false once all are finished or blocked. */
  async waitForRunning(): Promise<boolean> {
    const calls = this.#running().filter(({ isBlocked }) => !isBlocked || this.#hasChanged);
    this.#hasChanged = false;
    if (calls.length === 0) return false;
    if (await this.#sleep(Math.max(...calls.map(({ waitMs }) => waitMs)))) return true;
    for (const call of calls) {
      if (!call.isBlocked) call.timing.waitMs /= 2;
      call.isBlocked = true;
    }
    return false;
  }

  /**
   * Waits when the only possible event is a virtual timer, due in `timerMs`. The same amount of
   * real time must pass first, or the application's timeouts would expire on every slow call.
   * Returns whether a dependency made progress.
   */
  async waitWhileIdle(timerMs: number, expectsEvents: boolean): Promise<boolean> {
    const calls = this.#running();
    const [oldest] = calls;
    if (oldest === undefined) {
      return (
        expectsEvents && this.hasListeners && timerMs === Infinity && this.#sleep(EVENT_WAIT_MS)
      );
    }
    const timeoutMs = Math.max(...calls.map((call) => call.timeoutMs));
    const waitMs = Math.max(1, Math.min(timerMs, timeoutMs - this.#idleMs));
    if (await this.#sleep(waitMs)) return true;
    this.#idleMs += waitMs;
    if (this.#idleMs < timeoutMs) return false;
    this.timedOut = oldest;
    for (const call of calls) this.#calls.delete(call);
    return false;
  }

  #running(): RealCall[] {
    return [...this.#calls].filter(({ suspensions }) => suspensions === 0);
  }

  /** Sleeps in real time. Resolves to true if the sleep is interrupted. */
  #sleep(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setRealTimeout(resolve, Math.min(ms, 2 ** 31 - 1), false);
      this.#onWake = () => {
        clearRealTimeout(timer);
        resolve(true);
      };
    });
  }
}
