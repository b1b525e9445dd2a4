// The one place where a free-running process arms timers: by name, each at most once.

/** Node's timers know no longer times (24 days), and fire at once if asked for one. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

export class Timers<Name extends string> {
  readonly #armed = new Map<Name, NodeJS.Timeout>();
  readonly #onTimer: (name: Name) => void;

  constructor(onTimer: (name: Name) => void) {
    this.#onTimer = onTimer;
  }

  /**
   * Fires once after `afterMs` and a random part of `jitterMs`. Replaces one of the same name. What has
   * arrived by then comes first: after a long step Node calls timers before it looks at sockets, and
   * whoever is waited for may have been heard. Where that turn of the loop is long itself, what it read is old
   * at its end: the timer then waits for another one, `turnsMax` in all.
   */
  set(name: Name, afterMs: number, jitterMs = 0, turnsMax = 1): void {
    this.cancel(name);
    const fire = (turn: number, sinceMs: number): void => {
      if (this.#armed.get(name) !== timeout) return;
      if (turn < turnsMax && performance.now() - sinceMs > afterMs / 2) return awaitTurn(turn + 1);
      this.#armed.delete(name);
      this.#onTimer(name);
    };
    const awaitTurn = (turn: number): void => {
      const sinceMs = performance.now();
      setImmediate(() => fire(turn, sinceMs));
    };
    const ms = Math.min(afterMs + Math.random() * jitterMs, TIMER_MS_MAX);
    const timeout = setTimeout(() => awaitTurn(1), ms);
    this.#armed.set(name, timeout);
  }

  cancel(name: Name): void {
    clearTimeout(this.#armed.get(name));
    this.#armed.delete(name);
  }

  cancelAll(): void {
    for (const name of this.#armed.keys()) this.cancel(name);
  }
}
