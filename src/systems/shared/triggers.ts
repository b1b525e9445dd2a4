// Counts the events of a run, for the faults and operations that wait for one.

import type { Fault, Trigger, TriggerKind } from '../../lab/faults/fault.ts';
import { HostError } from '../../lab/run/system.ts';

/** An event without an occurrence number. `replica` is the node on which it happened. */
export type RunEvent =
  | { readonly event: 'answers' }
  | { readonly event: 'leads'; readonly replica: number }
  | { readonly event: 'marks'; readonly mark: string; readonly replica?: number };

const keyOf = (event: RunEvent | Trigger, replica: number | undefined): string =>
  JSON.stringify([event.event, 'mark' in event ? event.mark : null, replica]);

const ownKeyOf = (event: RunEvent | Trigger): string =>
  keyOf(event, 'replica' in event ? event.replica : undefined);

export class Triggers {
  readonly #times = new Map<string, number[]>();
  readonly #waiting = new Map<() => void, Trigger>();
  #isClosed = false;

  record(event: RunEvent, atMs: number): void {
    if (this.#isClosed) return;
    for (const key of new Set([ownKeyOf(event), keyOf(event, undefined)])) {
      const times = this.#times.get(key) ?? [];
      this.#times.set(key, times);
      times.push(atMs);
    }
    for (const [action, trigger] of this.#waiting) {
      if (this.timeOf(trigger) === undefined) continue;
      this.#waiting.delete(action);
      action();
    }
  }

  /** Returns the time at which a trigger fired, or undefined if it has not fired. */
  timeOf(trigger: Trigger): number | undefined {
    const { nth, fromMs = -Infinity } = trigger;
    const times = this.#times.get(ownKeyOf(trigger)) ?? [];
    const first = times.findIndex((atMs) => atMs >= fromMs);
    return first < 0 ? undefined : times[first + nth - 1];
  }

  /** Calls `action` when the trigger fires, or immediately if there is no trigger. */
  when(trigger: Trigger | undefined, action: () => void): void {
    if (trigger === undefined || this.timeOf(trigger) !== undefined) action();
    else this.#waiting.set(action, trigger);
  }

  /** Ignores all later events, so that no fault starts while the run checks recovery. */
  close(): void {
    this.#isClosed = true;
  }
}

/** Throws a HostError if a fault waits for an event that is not in `events`. */
export function requireTriggers(
  faults: readonly Fault[],
  events: readonly Trigger['event'][],
): void {
  const fault = faults.find(({ after }) => after !== undefined && !events.includes(after.event));
  if (fault === undefined) return;
  const text = `the ${fault.kind} fault waits for the event ${String(fault.after?.event)}, but this system reports only: ${events.join(', ')}. Change or remove \`after\``;
  throw new HostError('unsupported', text);
}

/** Lists the events that generated faults may wait for. A log line belongs to a particular node. */
export function triggersFor(
  sometimes: Readonly<Record<string, unknown>> = {},
  hasLeader = false,
): TriggerKind[] {
  const marks = Object.entries(sometimes).map(([mark, point]): TriggerKind => ({
    event: 'marks',
    mark,
    isPerNode: typeof point !== 'function',
  }));
  return [{ event: 'answers' }, ...(hasLeader ? [{ event: 'leads' } as const] : []), ...marks];
}
