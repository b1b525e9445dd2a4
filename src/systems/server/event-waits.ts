// Ends the waits for events that may never occur.

import type { Trigger } from '../../lab/faults/fault.ts';
import { awaitedFaultOf } from '../../lab/faults/fault.ts';
import type { FiredTrigger } from '../../lab/run/observations.ts';
import type { Occurrence, Triggers } from '../shared/triggers.ts';
import type { Waiter } from './waiter.ts';

/** Is called once, with null if the wait has ended without its event. */
export type Resume = (occurrence: Occurrence | null) => void;

export class EventWaits {
  /** The triggers that have ended a wait. */
  readonly fired: FiredTrigger[] = [];
  readonly #triggers: Triggers;
  readonly #waiter: Waiter;
  readonly #graceMs: number;
  /** The waits that last until the scenario has ended. */
  readonly #open = new Map<Resume, Trigger>();
  /** The number of faults and operations that are active, or wait only for their time. */
  #busyCount = 0;
  #cancelTimer: (() => void) | null = null;

  /** The scenario has ended once none of its parts has been busy for `graceMs`. */
  constructor(triggers: Triggers, waiter: Waiter, graceMs: number) {
    this.#triggers = triggers;
    this.#waiter = waiter;
    this.#graceMs = graceMs;
  }

  countBusy(change: number): void {
    this.#busyCount += change;
    this.#review();
  }

  /** Waits for an event, or until the caller passes null to the returned function. */
  wait(trigger: Trigger, resume: Resume): Resume {
    let hasEnded = false;
    const end: Resume = (occurrence) => {
      if (hasEnded) return;
      hasEnded = true;
      if (occurrence !== null) {
        const { atMs, replica } = occurrence;
        this.fired.push({ trigger, atMs, ...(replica !== undefined && { replica }) });
      }
      resume(occurrence);
      if (this.#open.delete(end)) this.#review();
    };
    this.#triggers.when(trigger, () => end(this.#triggers.find(trigger) ?? null));
    return end;
  }

  waitAtMost(ms: number, trigger: Trigger, resume: Resume): void {
    const cancel = this.#waiter.after(ms, () => end(null));
    const end = this.wait(trigger, (occurrence) => {
      cancel();
      resume(occurrence);
    });
  }

  /** Waits for an event until the rest of the scenario has ended. The caller must not count as busy meanwhile. */
  waitUntilEnd(trigger: Trigger, resume: Resume): void {
    const hasFired = this.#triggers.find(trigger) !== undefined;
    const end = this.wait(trigger, resume);
    if (!hasFired) this.#open.set(end, trigger);
    this.#review();
  }

  /** Ends the waits for a fault that will have no further event. */
  giveUpOn(id: string): void {
    for (const [end, trigger] of this.#open) if (awaitedFaultOf(trigger) === id) end(null);
  }

  /** Each timer is part of a simulated run's trace, so there is none without an open wait. */
  #review(): void {
    if (this.#busyCount === 0 && this.#open.size > 0) {
      this.#cancelTimer ??= this.#waiter.after(this.#graceMs, () => {
        for (const end of Array.from(this.#open.keys())) end(null);
      });
      return;
    }
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }
}
