/**
 * What one run is made of: calls, and the order of what comes of them. Generated, shrunk, written down and
 * run again.
 */

import { copied } from './copy.ts';
import { tell } from './data.ts';
import type { Schedule, Step, Turn } from './turn.ts';
import { first } from './turn.ts';

export type Call = readonly [method: string, ...args: unknown[]];

export interface Planned {
  /** Its client and its number, such as `B2`; kept when others go. */
  readonly id: string;
  readonly client: string;
  readonly call: Call;
}

export interface Plan {
  readonly calls: readonly Planned[];
  /** What is made once everybody is done, one after the other. */
  readonly last: readonly Planned[];
  readonly order: readonly Step[];
}

/** Who makes the calls at the end. */
export const LAST = 'Z';

export const letterOf = (client: number): string => String.fromCharCode('A'.charCodeAt(0) + client);

/** Numbers the calls of each client from 1. */
export function planned(clients: readonly (readonly Call[])[]): readonly Planned[] {
  return clients.flatMap((calls, at) => numbered(letterOf(at), calls));
}

export const numbered = (client: string, calls: readonly Call[]): readonly Planned[] =>
  calls.map((call, nth) => ({ id: `${client}${nth + 1}`, client, call }));

export const clientsOf = (calls: readonly Planned[]): readonly string[] => [
  ...new Set(calls.map(({ client }) => client)),
];

export const tellCall = ([method, ...args]: Call): string =>
  `${method}(${args.map(tell).join(', ')})`;

export const argumentsOf = ([, ...args]: Call): unknown[] => args.map(copied);

/**
 * Makes things happen in the order that is written down. What it does not name happens at once, and a timer
 * once nothing else can: calls were taken out, or the code has changed.
 */
export function inOrder(order: readonly Step[]): Schedule {
  const rank = new Map(order.map(({ name }, at) => [name, at]));
  const placeOf = ({ name, dueMs }: Turn): number =>
    rank.get(name) ?? (dueMs === null ? -1 : Infinity);
  return {
    overlapsRequests: true,
    next(ready) {
      const turn = ready.reduce((a, b) => (placeOf(b) < placeOf(a) ? b : a), first(ready));
      const { lateMs = 0, mishap = null } = order[placeOf(turn)] ?? {};
      return mishap === null ? { turn, lateMs } : { turn, lateMs, mishap };
    },
    joins(candidates, before) {
      const next = order[placeOf(before) + 1];
      if (next === undefined || next.ticks === null || !rank.has(before.name)) return null;
      const turn = candidates.find(({ name }) => name === next.name);
      return turn === undefined ? null : { turn, ticks: next.ticks };
    },
  };
}

/**
 * Variations of a saved plan for code whose events are now named or numbered differently. In each, one
 * of `steps` is replaced by another event of the same call and kind.
 */
export function* renamings(
  plan: Plan,
  steps: readonly Step[],
  events: readonly Step[],
): Iterable<Plan> {
  const groupOf = ({ name }: Step): string => name.replace(/:.*([?=>])(\*\d+)?$/, '$1');
  const named = new Set(plan.order.map(({ name }) => name));
  for (const step of steps) {
    for (const event of events) {
      if (named.has(event.name) || groupOf(event) !== groupOf(step)) continue;
      const order = plan.order.map((one) => (one === step ? { ...step, name: event.name } : one));
      yield { ...plan, order };
    }
  }
}
