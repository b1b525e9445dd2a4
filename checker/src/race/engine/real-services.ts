/** The types through which a run works with real services. */

import type { Change } from './changes.ts';

/** The instances of the application. Clients are numbered from 0, and take the instances in turn. */
export interface Instances {
  readonly workers: { areIdle(): boolean } | null;
  /** Resolves once the client's instance has started. */
  objectOf(client: number): Promise<object>;
  call<T>(client: number, work: (object: object) => Promise<T>): Promise<T>;
}

/** For each distinct state of the data that idle workers poll, the name of its table, key or service. */
export type Backlog = ReadonlyMap<string, string>;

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
  };
  /** Records the source lines of events, in the run that is reported. */
  readonly tracer: { note(event: object): void } | null;
  /** Waits until real work can make no more progress. `isWaiting` tells whether a call needs it to. */
  settle(world: World, isWaiting: () => boolean): Promise<void>;
  /** Injects no further faults in this run, and delivers the responses that were held back. */
  heal(): void;
  /** Is called when the object has been created. */
  beginCalls(): Promise<void>;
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
