// Makes operations and faults start and end in the order of their recorded times, regardless of how
// fast the machine is.

import type { Scenario } from '../../lab/scenario/scenario.ts';
import { spanOf, isPaced } from '../../lab/scenario/span.ts';
import { isLateTurn } from '../../lab/faults/fault.ts';
import { ScheduleClock } from './schedule-clock.ts';

export class Sequencer {
  /**
   * The times of the pending events, earliest last. Empty if no operation has recorded start and
   * end times, in which case no order is enforced.
   */
  readonly #pendingTimes: number[];
  readonly #waiting = new Map<() => void, number>();
  readonly #clock: ScheduleClock | null;
  #timer: NodeJS.Timeout | undefined;

  constructor({ clients, faults }: Scenario, nowMs: () => number) {
    this.#clock = isPaced({ clients, faults }) ? new ScheduleClock(nowMs) : null;
    const spans = clients.flatMap(({ operations }) =>
      operations.flatMap((operation) => spanOf(operation) ?? []),
    );
    const times = [
      ...spans.flatMap(({ fromMs, toMs }) => (toMs === undefined ? [] : [fromMs, toMs])),
      ...faults.flatMap((fault) =>
        fault.after === undefined && !isLateTurn(fault)
          ? [fault.atMs, fault.atMs + fault.forMs]
          : [],
      ),
    ];
    this.#pendingTimes = spans.length === 0 && !this.isPaced ? [] : times.sort((a, b) => b - a);
  }

  /** Whether `waitForEarlier` also waits for its time, so that callers need no timer. */
  get isPaced(): boolean {
    return this.#clock !== null;
  }

  get isFinished(): boolean {
    return this.#pendingTimes.length === 0;
  }

  /** Fits the schedule up to `untilMs`, or all of it, into `withinMs` of real time. Returns whether that shortens it. */
  hurry(withinMs: number, untilMs = this.#pendingTimes[0] ?? 0): boolean {
    this.#advance();
    const isShorter = (this.#clock?.delayUntil(untilMs) ?? 0) > withinMs;
    this.#clock?.hurry(untilMs, withinMs);
    this.#wake();
    return isShorter;
  }

  /** Resolves when all events earlier than `ms` are done. */
  waitForEarlier(ms: number): Promise<void> {
    return new Promise((resume) => {
      this.#waiting.set(resume, ms);
      this.#wake();
    });
  }

  /** Marks one event at time `ms` as completed or skipped. */
  markDone(ms: number): void {
    this.#advance();
    const index = this.#pendingTimes.lastIndexOf(ms);
    if (index >= 0) this.#pendingTimes.splice(index, 1);
    this.#wake();
  }

  get #earliestMs(): number {
    return this.#pendingTimes.at(-1) ?? Infinity;
  }

  /** Returns the time up to which events may start. */
  #advance(): number {
    return this.#clock?.advance(this.#earliestMs) ?? this.#earliestMs;
  }

  #wake(): void {
    const reachedMs = this.#advance();
    for (const [resume, ms] of this.#waiting) {
      if (ms > reachedMs) continue;
      this.#waiting.delete(resume);
      resume();
    }
    if (this.#clock === null) return;
    clearTimeout(this.#timer);
    const nextMs = [...this.#waiting.values()].reduce((a, b) => Math.min(a, b), Infinity);
    if (this.#waiting.size > 0 && nextMs <= this.#earliestMs)
      this.#timer = setTimeout(() => this.#wake(), Math.ceil(this.#clock.delayUntil(nextMs)));
  }
}
