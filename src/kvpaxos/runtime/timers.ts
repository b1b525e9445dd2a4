// Named one-shot timers for live processes. At most one timer is active per name.

/**
 * The longest delay that Node.js supports (about 24 days). A timer with a longer delay fires
 * immediately.
 */
export const TIMER_MS_MAX = 2 ** 31 - 1;

export class Timers<Name extends string | number> {
  readonly #active = new Map<Name, NodeJS.Timeout>();
  readonly #onTimer: (name: Name) => void;
  readonly #keepsProcessAlive: boolean;

  constructor(onTimer: (name: Name) => void, { keepsProcessAlive = true } = {}) {
    this.#keepsProcessAlive = keepsProcessAlive;
    this.#onTimer = onTimer;
  }

  /**
   * Sets a timer that fires after `afterMs` plus a random delay of up to `jitterMs`, replacing any
   * timer with the same name.
   *
   * Firing is deferred until pending I/O has been handled. Node.js runs timers before it polls
   * sockets, so after a slow step the awaited message may already have arrived. If that event loop
   * iteration is also slow, firing is deferred again, up to `maxDeferrals` times in total.
   */
  set(name: Name, afterMs: number, jitterMs = 0, maxDeferrals = 1): void {
    this.cancel(name);
    const fire = (deferrals: number, sinceMs: number): void => {
      if (this.#active.get(name) !== timeout) return;
      if (deferrals < maxDeferrals && performance.now() - sinceMs > afterMs / 2)
        return defer(deferrals + 1);
      this.#active.delete(name);
      this.#onTimer(name);
    };
    const defer = (deferrals: number): void => {
      const sinceMs = performance.now();
      setImmediate(() => fire(deferrals, sinceMs));
    };
    const ms = Math.min(afterMs + Math.random() * jitterMs, TIMER_MS_MAX);
    const timeout = setTimeout(() => defer(1), ms);
    if (!this.#keepsProcessAlive) timeout.unref();
    this.#active.set(name, timeout);
  }

  cancel(name: Name): void {
    clearTimeout(this.#active.get(name));
    this.#active.delete(name);
  }

  cancelAll(): void {
    for (const name of this.#active.keys()) this.cancel(name);
  }
}
