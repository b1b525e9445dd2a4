// Identifies the requests and log slots involved in a failure. Messages about them keep their
// labels when the diagram has no space to label every message.

import { slotRangesOverlap } from './message-filter.ts';
import type { MessageView, RunView, SlotRange } from './run-view.ts';

export interface FailureSubject {
  readonly requests: ReadonlySet<string>;
  readonly slots: readonly SlotRange[];
}

const cache = new WeakMap<RunView['operations'], FailureSubject>();

/**
 * Returns the conflicting requests and the slots named by invariant violations. The result is
 * cached because every redraw needs it.
 */
export function failureSubjectOf({
  operations,
  events,
}: Pick<RunView, 'operations' | 'events'>): FailureSubject {
  const cached = cache.get(operations);
  if (cached !== undefined) return cached;
  const inConflict = operations.filter((operation) => operation.inConflict);
  const slots = events.flatMap(({ subject: { slot } = {} }): SlotRange[] =>
    slot === undefined ? [] : [[slot, slot]],
  );
  const subject = { requests: new Set(inConflict.map(({ request }) => request)), slots };
  cache.set(operations, subject);
  return subject;
}

export const involvesSubject = (
  { requests, slots }: FailureSubject,
  message: MessageView,
): boolean =>
  message.regards.some((request) => requests.has(request)) ||
  message.slots.some((range) => slots.some((slot) => slotRangesOverlap(range, slot)));
