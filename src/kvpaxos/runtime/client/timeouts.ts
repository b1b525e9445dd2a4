// Tracks a client's request timeouts with a single timer, set for the earliest deadline. Nearly all
// timeouts are canceled within a millisecond, and a Node.js timer per request would cost more than
// the request itself.

import { DenseMap } from '../../../base/dense-map.ts';
import { Timers } from '../timers.ts';

/**
 * Limits how often the pending timeouts are scanned for expiry. For example, with 5,000 pending
 * timeouts, scans are at least 5 ms apart.
 */
const SCANNED_TIMEOUTS_PER_MS = 1000;

export class RequestTimeouts {
  readonly #dueMs = new DenseMap<number, number>();
  /** The client's sockets keep the process alive. The timer may outlast the last request. */
  readonly #timer = new Timers<'earliest'>(() => this.#fire(), { keepsProcessAlive: false });
  readonly #onDue: (request: number) => void;
  #armedMs = Infinity;

  constructor(onDue: (request: number) => void) {
    this.#onDue = onDue;
  }

  /** Sets the timeout for a request, replacing any existing timeout. */
  set(request: number, afterMs: number): void {
    const dueMs = Math.ceil(performance.now() + afterMs);
    this.#dueMs.set(request, dueMs);
    this.#arm(dueMs);
  }

  #arm(dueMs: number): void {
    if (dueMs >= this.#armedMs) return;
    this.#armedMs = dueMs;
    this.#timer.set('earliest', Math.max(1, Math.ceil(dueMs - performance.now())));
  }

  #fire(): void {
    const nowMs = performance.now();
    let nextMs = Infinity;
    this.#armedMs = Infinity;
    for (const request of this.#dueMs.keys()) {
      // An earlier callback in this loop may have replaced or canceled this timeout.
      const dueMs = this.#dueMs.get(request) ?? Infinity;
      if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs);
      else {
        this.#dueMs.delete(request);
        this.#onDue(request);
      }
    }
    if (this.#dueMs.size > 0)
      this.#arm(Math.max(nextMs, nowMs + this.#dueMs.size / SCANNED_TIMEOUTS_PER_MS));
  }

  cancel(request: number): void {
    this.#dueMs.delete(request);
  }

  cancelAll(): void {
    this.#dueMs.clear();
    this.#armedMs = Infinity;
    this.#timer.cancelAll();
  }
}
