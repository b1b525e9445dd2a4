/**
 * Defines the plan of a run: the clients' calls and the order of the resulting events. Plans are
 * generated, shrunk, serialized and replayed.
 */

import { formatValue } from './format-value.ts';
import type { Schedule, Step, PendingEvent } from './pending-event.ts';
import { first } from './pending-event.ts';
import { formatReference, mapReferences } from './references.ts';

export type Call = readonly [method: string, ...args: unknown[]];

export interface PlannedCall {
  /**
   * The client's letter and the call's number, such as `B2`. The ID stays the same when shrinking
   * removes other calls.
   */
  readonly id: string;
  readonly client: string;
  readonly call: Call;
}

export interface Plan {
  readonly calls: readonly PlannedCall[];
  /** The `then` calls, which run sequentially after all clients have finished. */
  readonly last: readonly PlannedCall[];
  readonly order: readonly Step[];
}

/**
 * A mode is an entry of a plan's order that names no event. With `concurrent`, events are not
 * scheduled. With `data`, the written data is compared. With `backlog`, the run ends with a look
 * at the workers' queues. With `startup`, the calls do not wait for the work that `object` has begun.
 * With `reuse`, a replay is repeated, because its damage to a shared client may have to add up.
 */
type Mode = 'concurrent' | 'data' | 'backlog' | 'startup' | 'reuse';

export const modeStep = (name: Mode): Step => ({ name, ticks: null, lateMs: 0, mishap: null });

export const hasMode = ({ order }: Plan, mode: Mode): boolean =>
  order.some(({ name }) => name === mode);

export const withMode = ({ calls, last, order }: Plan, mode: Mode): Plan => ({
  calls,
  last,
  order: [modeStep(mode), ...order.filter(({ name }) => name !== mode)],
});

/** The letter of the client that makes the final (`then`) calls. */
export const FINAL_CLIENT = 'Z';

/** The client whose calls run one at a time before the other clients start. */
export const SETUP_CLIENT = 's';

/** The IDs of the calls of the `setup` option start with this text. */
export const FIXED_SETUP = `${SETUP_CLIENT}0`;

export const isSetup = ({ client }: PlannedCall): boolean => client === SETUP_CLIENT;

export const clientLetter = (client: number): string =>
  String.fromCharCode('A'.charCodeAt(0) + client);

/** Numbers the calls of each client from 1. */
export function planCalls(clients: readonly (readonly Call[])[]): readonly PlannedCall[] {
  return clients.flatMap((calls, index) => numberCalls(clientLetter(index), calls));
}

export const numberCalls = (client: string, calls: readonly Call[]): readonly PlannedCall[] =>
  calls.map((call, index) => ({ id: `${client}${index + 1}`, client, call }));

export const clientsOf = (calls: readonly PlannedCall[]): readonly string[] => [
  ...new Set(calls.map(({ client }) => client)),
];

export const formatCall = ([method, ...args]: Call, format = formatValue): string =>
  `${method}(${args.map((arg) => format(mapReferences(arg, formatReference))).join(', ')})`;

/**
 * Returns a schedule that follows a recorded event order. The order may be incomplete, because
 * calls were removed or the code has changed. Unlisted events run immediately, except for timers,
 * which fire only when nothing else is ready.
 */
export function createReplaySchedule(order: readonly Step[]): Schedule {
  const rank = new Map(order.map(({ name }, index) => [name, index]));
  const rankOf = ({ name, dueMs }: PendingEvent): number =>
    rank.get(name) ?? (dueMs === null ? -1 : Infinity);
  return {
    overlapsRequests: true,
    next(ready) {
      const turn = ready.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a), first(ready));
      const { lateMs = 0, mishap = null } = order[rankOf(turn)] ?? {};
      return mishap === null ? { turn, lateMs } : { turn, lateMs, mishap };
    },
    joins(candidates, previous) {
      const next = order[rankOf(previous) + 1];
      if (next === undefined || next.ticks === null || !rank.has(previous.name)) return null;
      const turn = candidates.find(({ name }) => name === next.name);
      return turn === undefined ? null : { turn, ticks: next.ticks };
    },
  };
}

/**
 * Yields variants of a saved plan, for code whose events are now named or numbered differently.
 * Each variant replaces one of `steps` with another event of the same call and kind.
 */
export function* generateRenamedPlans(
  plan: Plan,
  steps: readonly Step[],
  events: readonly Step[],
): Iterable<Plan> {
  const groupOf = ({ name }: Step): string => name.replace(/:.*([?=>])(\*\d+)?$/, '$1');
  const listedNames = new Set(plan.order.map(({ name }) => name));
  for (const step of steps) {
    for (const event of events) {
      if (listedNames.has(event.name) || groupOf(event) !== groupOf(step)) continue;
      const order = plan.order.map((other) =>
        other === step ? { ...step, name: event.name } : other,
      );
      yield { ...plan, order };
    }
  }
}
