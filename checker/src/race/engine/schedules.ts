/**
 * Randomized scheduling strategies, selected in rotation by seed: a random walk, a random priority
 * per event (which acts like a per-message latency), and starting calls between the microtasks of
 * other events.
 */

import type { Rng } from './rng.ts';
import { createRng, pick } from './rng.ts';
import type { Choice, InterleavedEvent, Schedule, PendingEvent } from './pending-event.ts';
import { first } from './pending-event.ts';
import { instanceOf } from './world.ts';

/**
 * The possible probabilities that another event fires before the previous event's microtasks have
 * drained.
 */
const JOIN_PROBABILITIES = [0, 0.3] as const;
const INTERRUPT_PROBABILITY = 0.8;
/**
 * The probability that the interrupting strategy holds back new calls while other events are ready.
 */
const DEFER_CALL_PROBABILITY = 0.7;
/**
 * The possible numbers of microtask ticks before a new call interrupts another event. Calls that
 * start together have no delay.
 */
const INTERRUPT_TICKS = [1, 1, 1, 2, 2, 3, 4, 6] as const;
/** The possible head starts, in ticks, of a request over an overlapping request. */
const REQUEST_TICKS = [0, 0, 0, 1, 2, 4] as const;
/** The probability that an event, such as a request or response, gets an extra delay. */
const DELAY_PROBABILITY = 0.1;
const DELAYS_MS = [1, 30, 300, 3_000, Infinity] as const;
const FAULT_PROBABILITY = 0.15;

type Chooser = (ready: readonly PendingEvent[]) => PendingEvent;

function priorityStrategy(random: Rng): Chooser {
  const priorityByEvent = new WeakMap<PendingEvent, number>();
  const priorityOf = (turn: PendingEvent): number => {
    const priority = priorityByEvent.get(turn) ?? random();
    priorityByEvent.set(turn, priority);
    return priority;
  };
  return (ready) =>
    ready.reduce((best, turn) => (priorityOf(turn) > priorityOf(best) ? turn : best), first(ready));
}

/**
 * Prefers events other than calls, so that calls tend to start in the middle of another event's
 * microtasks.
 */
function interruptingStrategy(random: Rng): Chooser {
  return (ready) => {
    const others = ready.filter(({ kind }) => kind !== 'call');
    return pick(random, others.length > 0 && random() < DEFER_CALL_PROBABILITY ? others : ready);
  };
}

const randomWalkStrategy =
  (random: Rng): Chooser =>
  (ready) =>
    pick(random, ready);

const STRATEGIES = [
  randomWalkStrategy,
  priorityStrategy,
  interruptingStrategy,
  priorityStrategy,
] as const;

/**
 * Creates a seeded random schedule. `maxDelayMs` limits the delay of each event, and should be 0 if
 * the code under test never reads the clock.
 */
export function createRandomSchedule(
  seed: number,
  maxDelayMs: number,
  overlapsRequests = false,
): Schedule {
  const random = createRng(seed);
  const strategy = STRATEGIES[Math.abs(seed) % STRATEGIES.length] ?? randomWalkStrategy;
  const choose = strategy(random);
  const joinProbability =
    strategy === interruptingStrategy ? INTERRUPT_PROBABILITY : pick(random, JOIN_PROBABILITIES);
  return {
    overlapsRequests,
    next(ready): Choice {
      const turn = ready.length === 1 ? first(ready) : choose(ready);
      const hasFault = turn.mishaps.length > 0 && random() < FAULT_PROBABILITY;
      const isDelayed = maxDelayMs > 0 && turn.dueMs === null && random() < DELAY_PROBABILITY;
      return {
        turn,
        mishap: hasFault ? pick(random, turn.mishaps) : null,
        lateMs: isDelayed ? Math.min(maxDelayMs, pick(random, DELAYS_MS)) : 0,
      };
    },
    joins(candidates, previous): InterleavedEvent | null {
      const request = candidates.find(({ kind }) => kind === 'question');
      if (request !== undefined) return { turn: request, ticks: pick(random, REQUEST_TICKS) };
      if (candidates.length === 0 || random() >= joinProbability) return null;
      const turn = pick(random, candidates);
      const isInterruption = turn.kind === 'call' && previous.kind !== 'call';
      return { turn, ticks: isInterruption ? pick(random, INTERRUPT_TICKS) : 0 };
    },
  };
}

/** Creates a schedule in which the calls take turns, so that none gets ahead of the others. */
export function createLockstepSchedule(): Schedule {
  let owner: string | undefined;
  return {
    next(ready): Choice {
      const turn =
        ready.find((each) => each.owner !== owner && each.dueMs === null) ?? first(ready);
      ({ owner } = turn);
      return { turn };
    },
    joins: () => null,
  };
}

/** Delivers all messages of one instance before those of the next. */
export const instanceByInstance: Schedule = {
  next(ready): Choice {
    const rankOf = (turn: PendingEvent): number =>
      turn.dueMs === null ? (instanceOf(turn)?.index ?? 0) : Infinity;
    return { turn: ready.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a), first(ready)) };
  },
  isFair: true,
  joins: () => null,
};

/** Restricts a schedule so that no call waits to start for longer than `limitMs()`. */
export function withIdleLimit(schedule: Schedule, limitMs: () => number): Schedule {
  return {
    ...schedule,
    next(ready, nowMs): Choice {
      const starts = ready.filter(({ kind }) => kind === 'call').map(({ sinceMs }) => sinceMs);
      const deadlineMs = Math.max(nowMs, Math.min(...starts) + limitMs());
      return schedule.next(
        ready.filter(({ dueMs }) => (dueMs ?? 0) <= deadlineMs),
        nowMs,
      );
    },
  };
}

/** Restricts a schedule so that time does not advance past `limitMs` after any undelivered message. */
export function withDelayLimit(schedule: Schedule, limitMs: number): Schedule {
  return {
    ...schedule,
    next(ready, nowMs): Choice {
      const messages = ready.filter(({ of }) => of !== '');
      const deadlineMs = Math.max(
        nowMs,
        Math.min(...messages.map(({ sinceMs }) => sinceMs)) + limitMs,
      );
      const choice = schedule.next(
        ready.filter(({ dueMs }) => (dueMs ?? 0) <= deadlineMs),
        nowMs,
      );
      return { ...choice, lateMs: Math.min(choice.lateMs ?? 0, deadlineMs - nowMs) };
    },
  };
}
