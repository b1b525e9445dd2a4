// Tracks the faults and operations that wait for a trigger event, and determines when they are due.

import type { Trigger } from '../../../lab/faults/fault.ts';
import { releaseTriggerOf } from '../../../lab/faults/fault.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';

/** The fault or client operation that a trigger starts, or the fault whose messages it releases. */
export type TriggerTarget =
  | { readonly kind: 'fault'; readonly fault: number }
  | { readonly kind: 'release'; readonly fault: number }
  | { readonly kind: 'operation'; readonly client: number; readonly operationIndex: number };

export interface PendingTrigger {
  readonly target: TriggerTarget;
  readonly trigger: Trigger;
  /** `event` and `subject` are copies, because triggers come in too many shapes to read quickly. */
  readonly event: Trigger['event'];
  readonly subject: string | null;
  /** Number of matching events that must still occur before the trigger fires. */
  remaining: number;
}

export function collectTriggers({ faults, clients }: Scenario): PendingTrigger[] {
  const triggers: PendingTrigger[] = [];
  const addTrigger = (target: TriggerTarget, trigger: Trigger | undefined): void => {
    if (trigger !== undefined)
      triggers.push({
        target,
        trigger,
        event: trigger.event,
        subject: subjectOf(trigger),
        remaining: trigger.nth,
      });
  };
  faults.forEach(({ after }, fault) => addTrigger({ kind: 'fault', fault }, after));
  faults.forEach((each, fault) => addTrigger({ kind: 'release', fault }, releaseTriggerOf(each)));
  clients.forEach(({ operations }, client) => {
    operations.forEach(({ after }, operationIndex) =>
      addTrigger({ kind: 'operation', client, operationIndex }, after),
    );
  });
  return triggers;
}

/** Returns the message kind, record kind or coverage point that a trigger matches, if any. */
function subjectOf(trigger: Trigger): string | null {
  switch (trigger.event) {
    case 'sends':
      return trigger.message;
    case 'syncs':
      return trigger.record;
    case 'marks':
      return trigger.mark;
    case 'leads':
    case 'answers':
      return null;
    case 'starts':
    case 'ends':
    case 'changes':
      throw new RangeError(`the \`event\` ${trigger.event} needs a system of servers`);
  }
}

function matchesEvent(
  pending: PendingTrigger,
  { event, replica, subject, atMs }: TriggerEvent,
): boolean {
  if (pending.event !== event || pending.subject !== subject) return false;
  const { trigger } = pending;
  if (atMs < (trigger.fromMs ?? 0)) return false;
  return !('replica' in trigger) || trigger.replica === undefined || trigger.replica === replica;
}

/** An event that may fire a trigger. `replica` is null for client events. */
export interface TriggerEvent {
  readonly event: Trigger['event'];
  readonly atMs: number;
  readonly replica: number | null;
  /** The message kind, record kind or coverage point, or null if the event has none. */
  readonly subject: string | null;
}

/**
 * Counts an event against the pending triggers. Removes the triggers that fire and returns their
 * targets.
 */
export function takeDueTargets(triggers: PendingTrigger[], event: TriggerEvent): TriggerTarget[] {
  const due: TriggerTarget[] = [];
  for (let index = triggers.length - 1; index >= 0; index--) {
    const pending = triggers[index];
    if (pending === undefined || !matchesEvent(pending, event) || --pending.remaining > 0) continue;
    triggers.splice(index, 1);
    due.unshift(pending.target);
  }
  return due;
}
