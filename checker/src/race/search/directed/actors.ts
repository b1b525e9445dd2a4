/** Lets the plan treat the workers of each instance like a further call. */

import type { PendingEvent } from '../../engine/pending-event.ts';
import { SETUP_OWNER, instanceOf } from '../../engine/world.ts';

/** The start of a request identifies its statement or script. */
const KIND_LENGTH = 80;

export const workersOf = (instance: number): string => `${SETUP_OWNER} ${instance}`;

export const isWorker = (actor: string): boolean => actor.startsWith(`${SETUP_OWNER} `);

/** Returns the call or the workers to which an event belongs. */
export function actorOf(turn: PendingEvent): string {
  const instance = turn.owner === SETUP_OWNER ? instanceOf(turn) : undefined;
  return instance === undefined ? turn.owner : workersOf(instance.index);
}

/**
 * Returns the first request of each kind that the workers send after a call has begun, and its response.
 * The other events only poll, or repeat a job.
 */
export function findJobEvents(
  steps: readonly { readonly turn: PendingEvent }[],
): Set<PendingEvent> {
  const events = new Set<PendingEvent>();
  const kinds = new Set<string>();
  const responses = new Set<string>();
  let hasCall = false;
  for (const { turn } of steps) {
    hasCall ||= turn.kind === 'call';
    const actor = actorOf(turn);
    if (!hasCall || !isWorker(actor)) continue;
    const exchange = `${actor} ${turn.label.slice(0, -1)}`;
    if (turn.kind === 'answer' && responses.delete(exchange)) events.add(turn);
    if (turn.kind !== 'question') continue;
    // Times, IDs and tokens differ in each request.
    const kind =
      exchange +
      turn
        .tell()
        .replaceAll(/[\w-]*\d[\w-]*/g, '')
        .slice(0, KIND_LENGTH);
    if (kinds.has(kind)) continue;
    kinds.add(kind);
    responses.add(exchange);
    events.add(turn);
  }
  return events;
}
