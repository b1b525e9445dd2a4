// The clock of a paced scenario. It stops while an event is late, and runs faster after an early failover,
// so that the later faults and operations keep their distances in both cases.

export class ScheduleClock {
  readonly #realNowMs: () => number;
  #realMs = 0;
  #ms = 0;
  /** The clock runs at `rate` until it shows `untilMs`. */
  #fast = { rate: 1, untilMs: 0 };

  constructor(realNowMs: () => number) {
    this.#realNowMs = realNowMs;
  }

  /** Adds the time since the last call, and returns the new time, which is at most `limitMs`. */
  advance(limitMs: number): number {
    const elapsedMs = this.#realNowMs() - this.#realMs;
    const fastMs = Math.min(elapsedMs, this.delayUntil(this.#fast.untilMs));
    this.#realMs += elapsedMs;
    this.#ms = Math.min(limitMs, this.#ms + elapsedMs + fastMs * (this.#fast.rate - 1));
    return this.#ms;
  }

  /** Returns the real time from the last `advance` until the clock shows `ms`. */
  delayUntil(ms: number): number {
    const fastMs = Math.max(0, Math.min(ms, this.#fast.untilMs) - this.#ms);
    return Math.max(0, ms - this.#ms) - fastMs + fastMs / this.#fast.rate;
  }

  hurry(untilMs: number, withinMs: number): void {
    if (this.delayUntil(untilMs) > withinMs)
      this.#fast = { rate: (untilMs - this.#ms) / withinMs, untilMs };
  }
}
