/** The types through which a run works with real services. */

import type { Change } from './changes.ts';

/** The instances of the application. Clients are numbered from 0, and take the instances in turn. */
export interface Instances {
  readonly workers: { areIdle(): boolean } | null;
  /** Resolves once the client's instance has started. */
  objectOf(client: number): Promise<object>;
  call<T>(client: number, work: (object: object) => Promise<T>): Promise<T>;
}

/** A row or another sign of work in the data that idle workers poll. */
export interface Leftover {
  /** The name of its table, key or service. */
  readonly place: string;
  /** One fact names the place. The others give the value of a column, or say that it has one. */
  readonly facts: readonly string[];
  /** The facts that only the workers' last write to the row has made true. */
  readonly lastFacts: readonly string[];
  /** Returns whether the workers' requests so far have used the column of a fact. */
  readonly matters: (fact: string) => boolean;
}

export type Backlog = readonly Leftover[];

/** The real services, such as databases, whose messages are events of a run. */
export interface RealServices<World> {
  /** Null unless the test sets `instances`, `crashes` or `close`. */
  readonly deployment: Instances | null;
  readonly gate: {
    readonly queues: {
      hasUnfinishedJobs(): Promise<boolean>;
      isPolledAfterWrite(): boolean;
    };
    /** Lets the workers run on, so the run is of no further use. */
    readBacklog(world: World): Promise<Backlog>;
    /** Advances the ID counters of the tables that calls have written. */
    skipIds(world: World): Promise<void>;
  };
  /** Records the source lines of events, in the run that is reported. */
  readonly tracer: { note(event: object): void } | null;
  /** Waits until real work can make no more progress. `isWaiting` tells whether a call needs it to. */
  settle(world: World, isWaiting: () => boolean): Promise<void>;
  /** Injects no further faults in this run, and delivers the responses that were held back. */
  heal(): void;
  /** Is called when the object has been created. */
  beginCalls(knownFacts: Set<string>): Promise<void>;
  /** Returns the data that the calls have changed, or null if it is not compared. */
  readChanges(): Promise<readonly Change[] | null>;
  /** Returns the milliseconds since `epochMs` that the application's clock shows. */
  readClock(epochMs: number): number;
  /** Returns a function that ends the background work. */
  beginBackground(): () => void;
  /** Returns whether the calling code keeps real timers, as a database driver does. */
  usesRealTimers(isImmediate: boolean): boolean;
}

/** The requests of one call, counted by kind. */
export interface CallRequests {
  readonly method: string;
  readonly argsText: string;
  readonly counts: Map<string, number>;
}
