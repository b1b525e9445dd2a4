/** Turns the trace of a run into a plan that replays it. */

import type { PendingEvent, Step } from './pending-event.ts';
import { ExecutedStep } from './pending-event.ts';
import type { Plan } from './plan.ts';
import { hasMode, modeStep } from './plan.ts';

/**
 * A plan with the event order that a run actually followed. The order is computed lazily, because
 * most passing runs never need it.
 */
export class RecordedPlan implements Plan {
  readonly calls: Plan['calls'];
  readonly last: Plan['last'];
  readonly #trace: readonly ExecutedStep[];
  readonly #pendingEvents: readonly PendingEvent[];
  readonly #modes: readonly Step[];
  #order: Plan['order'] | undefined;

  constructor(plan: Plan, trace: readonly ExecutedStep[], pendingEvents: readonly PendingEvent[]) {
    this.calls = plan.calls;
    this.last = plan.last;
    // The other modes do not affect which events occur.
    this.#modes = hasMode(plan, 'startup') ? [modeStep('startup')] : [];
    this.#trace = trace;
    this.#pendingEvents = pendingEvents;
  }

  get order(): Plan['order'] {
    // Events that were still pending go last, so that a replay delays them too.
    this.#order ??= [...this.#modes, ...[...this.#trace, ...this.#pendingEvents].map(stepOf)];
    return this.#order;
  }
}

const stepOf = (event: ExecutedStep | PendingEvent): Step => {
  if (!(event instanceof ExecutedStep))
    return { name: event.name, ticks: null, lateMs: 0, mishap: null };
  const { name, ticks, lateMs, mishap } = event;
  return { name, ticks, lateMs, mishap };
};
