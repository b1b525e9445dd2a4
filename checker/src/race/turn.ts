/**
 * The words of a race: what can happen next, and what did. Everything here is data that the world makes,
 * a schedule chooses from and a failure is told by.
 */

/** What is open in Node, and nothing else: the language fixes in which order promises go on. */
export type TurnKind = 'call' | 'question' | 'answer' | 'push' | 'timer';

/** How a question may go wrong: it never arrives; its answer never comes; it arrives twice. */
export const MISHAPS = ['refused', 'lost', 'twice'] as const;

export type Mishap = (typeof MISHAPS)[number];

/** Something that can happen next. */
export interface Turn {
  /**
   * Such as `B1` (a call begins), `B1:db.put?` (its question arrives), `B1:db.put=` (the answer), `*2` behind
   * it where the same comes again. No white space: order.ts writes names in a row.
   */
  readonly name: string;
  /** Its name without its owner: `db.put?`; and the how-manieth such turn of its owner it is, from 1. */
  readonly label: string;
  readonly nth: number;
  readonly kind: TurnKind;
  /** The call that it is part of; empty for what no call has begun. */
  readonly owner: string;
  /** Which dependency is asked, answers or pushes; empty for calls and timers. */
  readonly of: string;
  readonly sinceMs: number;
  /** How many things had happened when it became possible. */
  readonly since: number;
  /** When a timer fires. */
  readonly dueMs: number | null;
  readonly mishaps: readonly Mishap[];
  /** For people. */
  tell(): string;
  fire(mishap: Mishap | null): void;
}

/** What was chosen. */
export interface Choice {
  readonly turn: Turn;
  /** It takes so much longer than everything else; less where a timer fires before. */
  readonly lateMs?: number;
  readonly mishap?: Mishap | null;
}

/** What is chosen to happen before every promise has gone on. */
export interface Joined {
  readonly turn: Turn;
  /** After so many steps of promises: 0 is at once, as two calls in a `Promise.all`. */
  readonly ticks: number;
}

/** Something that happened: enough to make it happen again. */
export interface Step {
  readonly name: string;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: Mishap | null;
}

/** Who decides what happens next. */
export interface Schedule {
  /** `ready` holds one at least, in quiet order: who is at it goes on, then the oldest; timers last. */
  next(ready: readonly Turn[], nowMs: number): Choice;
  /** Whether nobody is starved who tries again and again, as where everything takes its time. */
  readonly isFair?: boolean;
  /** Whether `joins` is also offered requests, which then execute concurrently in their dependency. */
  readonly overlapsRequests?: boolean;
  joins(candidates: readonly Turn[], before: Turn): Joined | null;
}

/** The schedule that takes everything in quiet order, and one thing at a time. */
export const quiet: Schedule = {
  next: (ready) => ({ turn: first(ready) }),
  joins: () => null,
};

/** The first of what is not empty. */
export function first<T>(items: readonly T[]): T {
  const [item] = items;
  if (item === undefined) throw new Error('porcupine-ts: nothing can happen next');
  return item;
}
