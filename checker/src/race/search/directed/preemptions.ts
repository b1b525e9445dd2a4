/**
 * Runs each call without interruption, except at chosen preemptions, and derives from a run the
 * preemptions that reverse its conflicts.
 */

import { accessesOf, conflicts } from '../../engine/access.ts';
import type { Choice, PendingEvent, RequestFault, Schedule } from '../../engine/pending-event.ts';
import { first } from '../../engine/pending-event.ts';
import { actorOf, findJobEvents, isWorker } from './actors.ts';

/** When the event `at` is next, the call `to` runs instead, or the event suffers `fault`. */
export interface Deviation {
  readonly at: string;
  readonly to?: string;
  readonly fault?: RequestFault;
}

interface Decision {
  readonly turn: PendingEvent;
  /** The event that had to wait, if the step is a preemption. */
  readonly preempted: PendingEvent | null;
  /** The other calls and workers that could have run. */
  readonly rivals: readonly string[];
  readonly faults: readonly RequestFault[];
}

type Policy = (usual: PendingEvent, rivals: readonly string[]) => Omit<Deviation, 'at'> | undefined;

/** A call keeps its turn during a sleep of up to this length. */
const SHORT_SLEEP_MS = 10;
/** A call that repeats an event more often probably waits for a preempted call. */
const SPINS_MAX = 3;

/** `policy` chooses the deviations. The calls in `late` start only when no message is left. */
export function createPreemptingSchedule(
  late: ReadonlySet<string>,
  policy: Policy,
): Schedule & { readonly decisions: readonly Decision[] } {
  const decisions: Decision[] = [];
  let counts = new Map<string, number>();
  let current = 'A1';
  function isSpinning(turn: PendingEvent): boolean {
    if (turn.kind === 'answer' || turn.nth === 1) return false;
    const text = turn.kind === 'timer' ? '' : turn.tell();
    const count = (counts.get(text) ?? 0) + 1;
    counts.set(text, count);
    return count >= SPINS_MAX;
  }
  function next(ready: readonly PendingEvent[], nowMs: number): Choice {
    const options = ready.filter((turn) =>
      turn.dueMs === null
        ? !late.has(turn.owner)
        : actorOf(turn) === current && turn.dueMs <= nowMs + SHORT_SLEEP_MS,
    );
    const own = options.find((turn) => actorOf(turn) === current);
    const started = options.find((turn) => actorOf(turn) !== current && turn.kind !== 'call');
    const yields = own === undefined || (started !== undefined && isSpinning(own));
    const usual = yields ? (started ?? options[0] ?? first(ready)) : own;
    // A worker that polls can only be woken by its timer.
    const choices = [...options, ...ready.filter((turn) => isWorker(actorOf(turn)))];
    const rivals = [...new Set(choices.map(actorOf))].filter((id) => id !== actorOf(usual));
    const { to, fault = null } = policy(usual, rivals) ?? {};
    const turn = choices.find((each) => actorOf(each) === to) ?? usual;
    if (actorOf(turn) !== current) counts = new Map();
    current = actorOf(turn);
    decisions.push({
      turn,
      preempted: turn === usual ? null : usual,
      rivals,
      faults: [...turn.mishaps],
    });
    return { turn, mishap: fault !== null && turn.mishaps.includes(fault) ? fault : null };
  }
  return { decisions, next, joins: () => null };
}

/** Applies the deviations in order, and removes each from the list. It skips those whose rival cannot run. */
export const follow =
  (remaining: Deviation[]): Policy =>
  (usual, rivals) => {
    while (remaining.length > 0 && first(remaining).at === usual.name) {
      const next = remaining.shift();
      if (next?.to === undefined || rivals.includes(next.to)) return next;
    }
    return undefined;
  };

/**
 * Returns the preemptions that put a later request of another call before one that it conflicts with.
 * As with sleep sets, a preempted call does not resume before something has conflicted with its request.
 */
export function findReversals(decisions: readonly Decision[]): Deviation[][] {
  const accesses = accessesOf(decisions);
  const requests = decisions.flatMap(({ turn }, index) => {
    const access = accesses[index];
    return access ? [{ turn, access, index }] : [];
  });
  const jobEvents = findJobEvents(decisions);
  const found: Deviation[][] = [];
  const prefix: Deviation[] = [];
  const asleep = new Map<string, (typeof accesses)[number]>();
  for (const [index, { turn, preempted, rivals }] of decisions.entries()) {
    if (preempted !== null) {
      prefix.push({ at: preempted.name, to: actorOf(turn) });
      const held = requests.find((request) => request.turn === preempted);
      if (held !== undefined) asleep.set(actorOf(preempted), held.access);
    }
    asleep.delete(actorOf(turn));
    const access = accesses[index];
    if (!access) continue;
    const isPolling = isWorker(actorOf(turn)) && !jobEvents.has(turn);
    for (const to of preempted === null && !isPolling ? rivals : []) {
      // Any worker could have taken the later job.
      const isRival = (actor: string): boolean => actor === to || (isWorker(actor) && isWorker(to));
      const isReversible = (later: (typeof requests)[number]): boolean =>
        later.index > index && isRival(actorOf(later.turn)) && conflicts(access, later.access);
      if (!asleep.has(to) && requests.some(isReversible))
        found.push([...prefix, { at: turn.name, to }]);
    }
    for (const [owner, held] of asleep) if (conflicts(held, access)) asleep.delete(owner);
  }
  return found;
}

/** Returns whether a preempted request still reached its store before any request of the other call. */
export function isFutile(decisions: readonly Decision[]): boolean {
  const index = decisions.findIndex(({ preempted }) => preempted?.kind === 'question');
  const next = decisions.slice(index).find(({ turn }) => turn.kind === 'question');
  return index >= 0 && next?.turn === decisions[index]?.preempted;
}

/**
 * Returns whether the first preemption ended because the other call had to queue behind the held request
 * inside the process, as on a shared connection. A call that waits for a server or sleeps would continue
 * with a response or a timer instead.
 */
export function hasQueued(decisions: readonly Decision[]): boolean {
  const { turn: start, preempted: held } = decisions.find(({ preempted }) => preempted) ?? {};
  if (start?.kind !== 'call' || held?.kind !== 'question') return false;
  const [resumed, ...later] = decisions.slice(decisions.findIndex(({ turn }) => turn === held));
  const next = later.find(({ turn }) => turn.owner === start.owner)?.turn;
  // A single request fits anywhere in a queue.
  const hasSeveralRequests = ({ owner }: PendingEvent): boolean =>
    decisions.filter(({ turn }) => turn.owner === owner && turn.kind === 'question').length > 1;
  return (
    next?.kind === 'question' &&
    resumed?.preempted === null &&
    !resumed.rivals.includes(start.owner) &&
    [start, held].every(hasSeveralRequests)
  );
}

/** Returns each fault at each write of one call or job, at its response and at the request after it. */
export function findFaults(own: readonly Decision[]): Deviation[] {
  const accesses = accessesOf(own);
  let isWrite = false;
  return own.flatMap(({ turn, faults }, index) => {
    const followsWrite = isWrite;
    const access = accesses[index];
    if (access) isWrite = access.writes.length > 0;
    return isWrite || followsWrite ? faults.map((fault) => ({ at: turn.name, fault })) : [];
  });
}
