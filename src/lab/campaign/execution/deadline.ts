// The one deadline of a campaign. It ends all work in progress, including a run, a shrinker or a
// confirmation. An interrupt moves it to a few seconds from now.

import { setMaxListeners } from 'node:events';
import timers from 'node:timers';
import type { HostName, SystemUnderTest } from '../../run/system.ts';
import { waitsToSettle } from '../../run/system.ts';
import { AT_DEADLINE } from '../../run/watch.ts';
import type { Guarantee } from '../../scenario/guarantee.ts';

/** Captured before virtual time replaces the timer functions. */
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = timers;

/** The longest delay that `setTimeout` supports. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

/** Even the shortest campaign may shrink for this long. */
const SHRINK_SECONDS_MIN = 10;

/** The earliest deadline lets a short test finish a case, also one that waits for a system to answer again. */
const FLOOR_SECONDS = { virtual: 50, live: 90 } as const;

/** The time for the rest of a case that waits for a system to answer again. */
const CASE_SECONDS = 30;

/** After an interrupt, a run may continue for this long, so that a short one still gets its verdict. */
const INTERRUPT_GRACE_MS = 1500;

/** Returns the time that a campaign's limit allows for shrinking. Real processes get three times as long. */
export const shrinkSecondsOf = (host: HostName, secondsMax: number | null): number =>
  (host === 'live' ? 3 : 1) * Math.max(SHRINK_SECONDS_MIN, secondsMax ?? Infinity);

interface TimeLimits {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly guarantees: readonly Guarantee[];
  readonly secondsMax: number | null;
  readonly examineSeconds?: number | null | undefined;
}

/** Returns Infinity for a campaign without a time limit. */
export function deadlineSecondsOf(limits: TimeLimits): number {
  const { system, host, guarantees, secondsMax, examineSeconds } = limits;
  const seconds =
    Math.max(0, secondsMax ?? 0) + shrinkSecondsOf(host, examineSeconds ?? secondsMax);
  if (host !== 'live') return Math.max(FLOOR_SECONDS.virtual, seconds);
  // Even a correct case waits for `settleMs`, and again after a write that linlab adds.
  const settleMs = waitsToSettle(system, guarantees) ? (system.eventual?.settleMs ?? 0) : 0;
  const { answerWaitMs = 0, quietMs = 0 } = system;
  const floor = Math.max(FLOOR_SECONDS.live, answerWaitMs / 1000 + CASE_SECONDS);
  return Math.max(floor, seconds) + (2 * settleMs + quietMs) / 1000;
}

export class Deadline {
  /** The `performance.now()` time of the deadline. */
  endMs = Infinity;
  readonly #searches = new AbortController();
  readonly #runs = new AbortController();
  readonly #interrupt: AbortSignal;
  readonly #timers = new Set<NodeJS.Timeout>();

  constructor(interrupt: AbortSignal) {
    this.#interrupt = interrupt;
    // Each run in progress listens to the signal.
    setMaxListeners(0, this.#runs.signal);
    if (interrupt.aborted) this.#onInterrupt();
    else interrupt.addEventListener('abort', this.#onInterrupt);
  }

  /** Aborts at the deadline or at an interrupt. No further search may start. */
  get signal(): AbortSignal {
    return this.#searches.signal;
  }

  /** Aborts when the runs in progress must end. */
  get runSignal(): AbortSignal {
    return this.#runs.signal;
  }

  readonly #onInterrupt = (): void => {
    this.#searches.abort();
    this.#after(INTERRUPT_GRACE_MS, () => this.#runs.abort());
  };

  #after(ms: number, action: () => void): () => void {
    const timer = setRealTimeout(action, Math.min(ms, TIMER_MS_MAX));
    this.#timers.add(timer);
    return () => clearRealTimeout(timer);
  }

  /** Sets the deadline, or replaces it. */
  set(endMs: number): void {
    this.endMs = endMs;
    if (endMs === Infinity) return;
    this.#after(endMs - performance.now(), () => {
      if (this.endMs !== endMs) return;
      if (performance.now() < endMs) return this.set(endMs);
      this.#searches.abort(AT_DEADLINE);
      this.#runs.abort(this.signal.reason);
    });
  }

  /** For work that may ignore `runSignal`: resolves to `fallback()` if it lasts `graceMs` longer. */
  limit<T>(work: Promise<T>, graceMs: number, fallback: () => T): Promise<T> {
    const { runSignal } = this;
    return new Promise((resolve, reject) => {
      let cancel = (): void => undefined;
      const onAbort = (): void => void (cancel = this.#after(graceMs, () => resolve(fallback())));
      if (runSignal.aborted) onAbort();
      else runSignal.addEventListener('abort', onAbort);
      void work.then(resolve, reject).then(() => {
        cancel();
        runSignal.removeEventListener('abort', onAbort);
      });
    });
  }

  dispose(): void {
    this.#interrupt.removeEventListener('abort', this.#onInterrupt);
    for (const timer of this.#timers) clearRealTimeout(timer);
  }
}
