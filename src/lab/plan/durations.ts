// Chooses the durations of planned faults. They outlast the timers that the programs were seen to set,
// unless the programs poll so often that the case would take many seconds to simulate.

import type { Observation } from './observation.ts';

/** The first duration of an outage or an idle period. Its run shows the cost of a longer one. */
export const SHORT_MS = 2500;

/** The number of simulated events that a long fault may add to a case. */
const EVENTS_MAX = 40_000;
/** Starting a cluster costs about as much as this many events. */
export const START_EVENTS = 1000;

export const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** A long outage outlasts this many attempts, each with its timeout and the delay after it. */
const OUTAGE = { attempts: 12, minMs: MINUTE_MS, maxMs: HOUR_MS } as const;
/** A longer timer of a healthy run is a periodic job, and not the timeout of a request. */
const TIMEOUT_MS_MAX = MINUTE_MS;
/** Leases expire in a database, where no timer shows their length. */
const PAUSES_MS = [20_000, 150_000];
/** Expiry needs no timer, or is checked by a much shorter one. */
const EXPIRY = { minMs: 11 * MINUTE_MS, maxMs: 25 * HOUR_MS, periods: 65 } as const;
const IDLE_MS_MAX = 8 * 24 * HOUR_MS;

const longest = (delaysMs: readonly number[], limitMs = Infinity): number =>
  Math.max(0, ...delaysMs.filter((ms) => ms <= limitMs));

/** Keeps the durations that are clearly longer than the one before. */
const distinct = (ascendingMs: readonly number[], fromMs: number): number[] =>
  ascendingMs.filter((ms, index) => ms > 1.5 * (ascendingMs[index - 1] ?? fromMs));

export class Durations {
  readonly #healthy: Observation;
  readonly #eventsPerMs: number;
  readonly #allowsLong: boolean;

  /** `idle` repeats the run `busy`, with a pause of `SHORT_MS`. Without `allowsLong`, nothing lasts longer. */
  constructor(busy: Observation, idle: Observation, allowsLong: boolean) {
    this.#healthy = { ...idle, events: Math.max(1, busy.events) };
    this.#eventsPerMs = Math.max(0, idle.events - busy.events) / SHORT_MS;
    this.#allowsLong = allowsLong;
  }

  /** Shortens a duration whose simulation would cost too much. */
  limit(wantedMs: number, eventsPerMs = 0): number {
    const affordableMs = EVENTS_MAX / Math.max(eventsPerMs, this.#eventsPerMs);
    const limitMs = this.#allowsLong ? Number(affordableMs.toPrecision(1)) : 0;
    return Math.ceil(Math.min(wantedMs, Math.max(SHORT_MS, limitMs)));
  }

  get #timeoutMs(): number {
    return longest(Object.values(this.#healthy.timersMs), TIMEOUT_MS_MAX);
  }

  /** Estimates the cost of a case that lasts for `ms`, as a multiple of the cheapest case. */
  costOf(ms: number): number {
    return Math.round(1 + (ms * this.#eventsPerMs) / (this.#healthy.events + START_EVENTS));
  }

  /** The duration of a silence that makes every request time out. */
  get silenceMs(): number {
    return this.limit(Math.max(SHORT_MS, 1.2 * this.#timeoutMs));
  }

  /** A request arrives after this silence while its sender still recovers from the first timeout. */
  get briefSilenceMs(): number | null {
    const ms = Math.ceil(1.2 * (this.#healthy.shortestTimeoutMs ?? Infinity));
    return 1.5 * ms < this.silenceMs ? ms : null;
  }

  /** The time in which interrupted work is taken up again, after its lease and a periodic check. */
  get takeoverMs(): number {
    return this.limit(Math.max(PAUSES_MS[0] ?? 0, 3 * this.#timeoutMs));
  }

  get pausesMs(): number[] {
    return distinct(
      PAUSES_MS.map((ms) => this.limit(ms)),
      0,
    );
  }

  /** Returns a period for the timers of up to a minute, and one for all. */
  idlePeriodsMs(outlastsExpiry: boolean): number[] {
    const timerMs = longest(Object.values(this.#healthy.timersMs));
    const expiryMs = Math.max(EXPIRY.minMs, Math.min(EXPIRY.maxMs, EXPIRY.periods * timerMs));
    const lastMs = Math.min(
      IDLE_MS_MAX,
      Math.max(2.2 * timerMs, outlastsExpiry ? expiryMs : MINUTE_MS),
    );
    const firstMs = Math.max(SHORT_MS, 2.2 * this.#timeoutMs);
    return distinct(
      [firstMs, lastMs].map((ms) => this.limit(ms)),
      SHORT_MS,
    );
  }

  /** Returns the longest timer that a fault has started or lengthened. */
  retryMs({ timersMs }: Observation): number {
    const started = Object.entries(timersMs).filter(
      ([place, ms]) => ms > (this.#healthy.timersMs[place] ?? 0),
    );
    return longest(
      started.map(([, ms]) => ms),
      OUTAGE.maxMs,
    );
  }

  /**
   * Returns the duration to try after an outage from `atMs` for `forMs`, or null if that was the last.
   * `isCapped` means that outlasting the retries would cost too much.
   */
  nextOutage(
    seen: Observation,
    atMs: number,
    forMs: number,
  ): { nextMs: number | null; isCapped: boolean } {
    const attemptsMs = OUTAGE.attempts * (this.#timeoutMs + this.retryMs(seen));
    const wantedMs = Math.min(OUTAGE.maxMs, Math.max(OUTAGE.minMs, attemptsMs));
    const events = seen.events - this.#healthy.events - atMs * this.#eventsPerMs;
    const limitedMs = this.limit(wantedMs, events / forMs);
    return {
      nextMs: distinct([limitedMs], forMs)[0] ?? null,
      isCapped: this.#allowsLong && Math.max(limitedMs, forMs) < wantedMs,
    };
  }
}
