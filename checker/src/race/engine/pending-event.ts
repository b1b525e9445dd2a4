/**
 * Types shared by the simulated environment, the schedules and the failure reports: pending events,
 * scheduling decisions and executed steps.
 */

/**
 * The kinds of event whose order is nondeterministic in Node: the start of a call, a request
 * (`question`), a response (`answer`), a notification (`push`) and a timer. Promise callbacks are
 * not included, because the language defines their order.
 */
export type TurnKind = 'call' | 'question' | 'answer' | 'push' | 'timer';

export const DEPENDENCY_FAULTS = ['refused', 'lost', 'twice'] as const;

/**
 * A fault of a dependency: the request never arrives (`refused`), its response is dropped (`lost`),
 * or it is executed twice (`twice`).
 */
export type DependencyFault = (typeof DEPENDENCY_FAULTS)[number];

/** A fault injected into a request. `crash` ends the instance that has sent it. */
export type RequestFault = DependencyFault | 'crash';

/** The tables, keys or files that a request uses. The name `*` stands for all of them. */
export interface Access {
  readonly reads: readonly string[];
  /** The names that the request may change or lock. */
  readonly writes: readonly string[];
  /** Those of `writes` to which the request only adds a record. Default: none. */
  readonly inserts?: readonly string[];
  /** Whether the request ends a transaction. Default: `false`. */
  readonly ends?: boolean;
  /** Requests to different stores never conflict. Default: the name of the dependency. */
  readonly store?: string;
  /** The arguments of a call to a `slow` dependency. Unlike the other fields, they are no estimate. */
  readonly args?: readonly unknown[];
}

/** A pending event that the scheduler can run next. */
export interface PendingEvent {
  /**
   * Identifies the event, for example `B1` (a call starts), `B1:db.put?` (its request arrives) or
   * `B1:db.put=` (the response arrives). Repeated events get a suffix such as `*2`. Names contain
   * no whitespace, because replay strings separate them with spaces.
   */
  readonly name: string;
  /** The event's name without its owner and suffix, such as `db.put?`. */
  readonly label: string;
  /** The event's 1-based position among the events with the same owner and label. */
  readonly nth: number;
  readonly kind: TurnKind;
  /** The ID of the call that caused the event, or an empty string if no call did. */
  readonly owner: string;
  /** The name of the dependency that sends or receives the message. Empty for calls and timers. */
  readonly of: string;
  /** The virtual time at which the event became pending, in milliseconds. */
  readonly sinceMs: number;
  /** The number of steps that had run when the event became pending. */
  readonly since: number;
  /** The virtual time at which a timer fires, in milliseconds. Null for other events. */
  readonly dueMs: number | null;
  /** The faults that may be injected into this event. */
  readonly mishaps: readonly RequestFault[];
  /** The data that a request reads and writes, if that is known. */
  readonly access?: Access | undefined;
  /** Returns a human-readable description. linlab includes this text in trace hashes. */
  tell(): string;
  fire(fault: RequestFault | null): void;
}

/** A scheduling decision: the event to run next, with an optional delay and fault. */
export interface Choice {
  readonly turn: PendingEvent;
  /**
   * The virtual time that passes before the event, in milliseconds. The delay ends early if a timer
   * is due. Default: `0`.
   */
  readonly lateMs?: number;
  /** The fault to inject. Default: `null`. */
  readonly mishap?: RequestFault | null;
}

/** An event that runs before the previous event's microtasks have drained. */
export interface InterleavedEvent {
  readonly turn: PendingEvent;
  /**
   * The number of microtask ticks to wait. With 0 the event runs immediately, like the second call
   * in a `Promise.all`.
   */
  readonly ticks: number;
}

/** An executed event, with the information needed to replay it. */
export interface Step {
  readonly name: string;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: RequestFault | null;
}

/** An executed event. Its name is computed lazily, because most passing runs never need it. */
export class ExecutedStep implements Step {
  readonly turn: PendingEvent;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: RequestFault | null;
  readonly atMs: number;

  constructor(
    turn: PendingEvent,
    ticks: number | null,
    lateMs: number,
    mishap: RequestFault | null,
    atMs: number,
  ) {
    this.turn = turn;
    this.ticks = ticks;
    this.lateMs = lateMs;
    this.mishap = mishap;
    this.atMs = atMs;
  }

  get name(): string {
    return this.turn.name;
  }
}

/** A scheduling policy, which decides the order of events. */
export interface Schedule {
  /**
   * Chooses the next event. `ready` is never empty and is in the default order: events of the
   * current call, then other events from oldest to newest, then the next timer.
   */
  next(ready: readonly PendingEvent[], nowMs: number): Choice;
  /**
   * Whether the schedule guarantees that no event is starved. If not, long runs switch to
   * first-come, first-served order. Default: `false`.
   */
  readonly isFair?: boolean;
  /** Whether `joins` is also offered requests, which then execute concurrently in their dependency. */
  readonly overlapsRequests?: boolean;
  /**
   * Chooses an event to run before the microtasks of the event `before` have drained, or returns
   * null for none.
   */
  joins(candidates: readonly PendingEvent[], before: PendingEvent): InterleavedEvent | null;
}

/** Runs events one at a time in the default order, without delays or faults. */
export const defaultSchedule: Schedule = {
  next: (ready) => ({ turn: first(ready) }),
  joins: () => null,
};

/** Chooses the event that would occur first on a network with a fixed latency of 1 ms. */
export function chooseEarliest(ready: readonly PendingEvent[]): Choice {
  const arrivalMs = ({ dueMs, sinceMs }: PendingEvent): number => dueMs ?? sinceMs + 1;
  const turn = ready.reduce(
    (best, candidate) => (arrivalMs(candidate) < arrivalMs(best) ? candidate : best),
    first(ready),
  );
  return turn.dueMs === null ? { turn, lateMs: 1 } : { turn };
}

/** Returns the first item. Throws if the list is empty. */
export function first<T>(items: readonly T[]): T {
  const [item] = items;
  if (item === undefined)
    throw new Error('porcupine-ts: internal error: the scheduler has no event to choose from');
  return item;
}
