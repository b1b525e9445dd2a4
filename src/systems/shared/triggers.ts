// Counts the events of a run, for the faults and operations that wait for one.

import type { Fault, Trigger, TriggerKind } from '../../lab/faults/fault.ts';
import { HostError } from '../../lab/run/system.ts';
import { rejectServerFields } from '../../lab/scenario/references.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { RejectField } from '../../lab/scenario/schema-parts.ts';
import { fingerprintOf } from './fingerprint.ts';

/** The longest time that an ordinary client waits for the event in an operation's `after`. */
export const TRIGGER_TIMEOUT_MS = 2_000;

/** An event without an occurrence number. `replica` is the node on which it happened. */
export type RunEvent = { readonly replica?: number } & (
  | { readonly event: 'answers' | 'leads' }
  | { readonly event: 'marks'; readonly mark: string }
  | { readonly event: 'starts' | 'ends'; readonly fault: string }
  /** `value` is the `fingerprintOf` the field's new value. */
  | { readonly event: 'changes'; readonly field: string; readonly value: string }
);

export interface Occurrence {
  readonly atMs: number;
  readonly replica?: number;
  readonly value?: string;
}

function keyOf(event: RunEvent | Trigger): string {
  if ('mark' in event) return `marks ${event.mark}`;
  if ('field' in event) return `changes ${event.field}`;
  return 'fault' in event ? `${event.event} ${event.fault}` : event.event;
}

export class Triggers {
  readonly #occurrences = new Map<string, Occurrence[]>();
  /** The actions that wait for each kind of event. */
  readonly #waiting = new Map<string, Map<() => void, Trigger>>();
  #isClosed = false;

  record(event: RunEvent, atMs: number): void {
    if (this.#isClosed) return;
    const key = keyOf(event);
    const occurrences = this.#occurrences.get(key) ?? [];
    this.#occurrences.set(key, occurrences);
    occurrences.push({ atMs, ...event });
    const waiting = this.#waiting.get(key);
    for (const [action, trigger] of waiting ?? []) {
      if (this.find(trigger) === undefined) continue;
      waiting?.delete(action);
      action();
    }
  }

  /** Returns the event that has fired a trigger, or undefined if it has not fired. */
  find(trigger: Trigger): Occurrence | undefined {
    const { fromMs = -Infinity } = trigger;
    const replica = 'replica' in trigger ? trigger.replica : undefined;
    const value = 'to' in trigger ? fingerprintOf(trigger.to) : undefined;
    let left = trigger.nth;
    return this.#occurrences
      .get(keyOf(trigger))
      ?.find(
        (each) =>
          each.atMs >= fromMs &&
          (replica ?? each.replica) === each.replica &&
          (value ?? each.value) === each.value &&
          --left === 0,
      );
  }

  /** Returns the time at which a trigger fired, or undefined if it has not fired. */
  timeOf(trigger: Trigger): number | undefined {
    return this.find(trigger)?.atMs;
  }

  /** Calls `action` when the trigger fires, or immediately if there is no trigger. */
  when(trigger: Trigger | undefined, action: () => void): void {
    if (trigger === undefined || this.find(trigger) !== undefined) return action();
    const waiting = this.#waiting.get(keyOf(trigger)) ?? new Map<() => void, Trigger>();
    this.#waiting.set(keyOf(trigger), waiting.set(action, trigger));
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

/** Turns a problem in a scenario that has not come from a file into a HostError. */
export const refuseField: RejectField = (path, expected) => {
  throw new HostError('unsupported', `${path.map(String).join('.')}: expected ${expected}`);
};

/** Throws a HostError that names the first field which only servers support. */
export const refuseServerFields = (scenario: Scenario): void =>
  rejectServerFields(scenario, refuseField);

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
