/**
 * Ways to choose what happens next, taken in turns: a random walk; a random priority for each event, which
 * is like a latency of its own; and calls that begin in the very moment in which something else goes on.
 * Called by race.ts.
 */

import type { Dice } from './dice.ts';
import { dice, pick } from './dice.ts';
import type { Choice, Joined, Schedule, Turn } from './turn.ts';
import { first } from './turn.ts';

/** How often something else happens in the same moment. */
const JOINS = [0, 0.3] as const;
const JOINS_OF_INTRUDERS = 0.8;
/** How often an intruder waits for such a moment, while others go on. */
const INTRUDERS_WAIT = 0.7;
/** Steps of promises before it does, where something is going on; those who call together call at once. */
const TICKS = [1, 1, 1, 2, 2, 3, 4, 6] as const;
/** The head start of a request over one that overlaps it. */
const REQUEST_TICKS = [0, 0, 0, 1, 2, 4] as const;
/** How often an answer, or a question, takes much longer than everything else. */
const LATE = 0.1;
const LATE_MS = [1, 30, 300, 3_000, Infinity] as const;
const MISHAP = 0.15;

type Chooser = (ready: readonly Turn[]) => Turn;

function priorities(roll: Dice): Chooser {
  const drawn = new WeakMap<Turn, number>();
  const of = (turn: Turn): number => {
    const known = drawn.get(turn) ?? roll();
    drawn.set(turn, known);
    return known;
  };
  return (ready) => ready.reduce((best, turn) => (of(turn) > of(best) ? turn : best), first(ready));
}

/** Calls rather begin while something goes on than by themselves. */
function intruders(roll: Dice): Chooser {
  return (ready) => {
    const others = ready.filter(({ kind }) => kind !== 'call');
    return pick(roll, others.length > 0 && roll() < INTRUDERS_WAIT ? others : ready);
  };
}

const walk =
  (roll: Dice): Chooser =>
  (ready) =>
    pick(roll, ready);

const WAYS = [walk, priorities, intruders, priorities] as const;

/** `lateMs`: how long an answer may take at most; 0 where nobody looks at a clock. */
export function chance(seed: number, lateMs: number, overlapsRequests = false): Schedule {
  const roll = dice(seed);
  const way = WAYS[Math.abs(seed) % WAYS.length] ?? walk;
  const choose = way(roll);
  const joins = way === intruders ? JOINS_OF_INTRUDERS : pick(roll, JOINS);
  return {
    overlapsRequests,
    next(ready): Choice {
      const turn = ready.length === 1 ? first(ready) : choose(ready);
      const hasMishap = turn.mishaps.length > 0 && roll() < MISHAP;
      const isLate = lateMs > 0 && turn.dueMs === null && roll() < LATE;
      return {
        turn,
        mishap: hasMishap ? pick(roll, turn.mishaps) : null,
        lateMs: isLate ? Math.min(lateMs, pick(roll, LATE_MS)) : 0,
      };
    },
    joins(candidates, before): Joined | null {
      const request = candidates.find(({ kind }) => kind === 'question');
      if (request !== undefined) return { turn: request, ticks: pick(roll, REQUEST_TICKS) };
      if (candidates.length === 0 || roll() >= joins) return null;
      const turn = pick(roll, candidates);
      const isNews = turn.kind === 'call' && before.kind !== 'call';
      return { turn, ticks: isNews ? pick(roll, TICKS) : 0 };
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
