// The time-outs of a client's requests. Nearly all are cancelled within a millisecond, and a timer of Node's for each
// took longer than the request: one stands for the earliest.

import { DenseMap } from '../../../../../base/dense-map.ts';
import { Timers } from '../timers.ts';

/** Of many that are due one after the other, so many share one look at all of them. */
const AT_ONCE_PER_MS = 1000;

export class TimeOuts {
  readonly #dueMs = new DenseMap<number, number>();
  readonly #timer = new Timers<'earliest'>(() => this.#fire());
  readonly #onDue: (request: number) => void;
  #armedMs = Infinity;

  constructor(onDue: (request: number) => void) {
    this.#onDue = onDue;
  }

  /** Replaces that of the same request. */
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
      // Who was due before it may have replaced or cancelled it.
      const dueMs = this.#dueMs.get(request) ?? Infinity;
      if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs);
      else {
        this.#dueMs.delete(request);
        this.#onDue(request);
      }
    }
    if (this.#dueMs.size > 0)
      this.#arm(Math.max(nextMs, nowMs + this.#dueMs.size / AT_ONCE_PER_MS));
  }

  cancel(request: number): void {
    this.#dueMs.delete(request);
  }

  /** Nothing keeps the process alive afterwards. */
  cancelAll(): void {
    this.#dueMs.clear();
    this.#armedMs = Infinity;
    this.#timer.cancelAll();
  }
}
