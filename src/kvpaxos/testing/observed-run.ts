// Types for an observed run, which captures the state of every replica and client after each step.
// Reports are built from this data, which is held only in memory.

import type { SessionState } from '../client/describe.ts';
import type { DurableState, ReplicaState } from '../replica/describe.ts';
import type { TraceEntry } from '../../lab/run/outcome.ts';

export type { RequestState, SessionState } from '../client/describe.ts';
export type { DurableState, ReplicaState } from '../replica/describe.ts';

/** A write that was submitted to the disk but is not synced yet, so a crash may lose it. */
export interface UnsyncedWrite {
  /** The sequence number of the write on its disk. */
  readonly ticket: number;
  readonly write: Extract<
    Extract<TraceEntry, { readonly kind: 'replica' }>['effects'][number],
    { readonly kind: 'persist' | 'rewrite' | 'save-snapshot' }
  >;
}

/** The state of a replica after a step, including its disk and timers. */
export interface ObservedReplica {
  readonly replica: number;
  readonly status: 'not started' | 'runs' | 'stands still' | 'down';
  /** Null while the replica has no running process. */
  readonly state: ReplicaState | null;
  /** The state that recovery would read from the disk now. */
  readonly disk: DurableState;
  /** Whether recovery would detect that synced data is missing. */
  readonly isDoubtful: boolean;
  readonly unsynced: readonly UnsyncedWrite[];
  /** The pending timers and the virtual times at which they fire. */
  readonly timers: readonly { readonly timer: string; readonly atMs: number }[];
  /**
   * The replica's local clock reading. `clockPerMille` is its drift from virtual time, in
   * thousandths.
   */
  readonly clockMs: number;
  readonly clockPerMille: number;
  /**
   * When the leader's lease expires, computed both by the code under test and by the reference
   * implementation. Null if there is no lease.
   */
  readonly relies: ObservedLease | null;
}

/**
 * The time, on the leader's clock, until which the leader relies on its lease. It is `Infinity` if
 * the lease needs no response from other replicas, and `-Infinity` if too few have responded.
 */
export interface ObservedLease {
  readonly untilMs: number;
  /** The lease expiry that the reference rules compute from the same state. */
  readonly otherUntilMs: number;
}

/** The state of a client's current session. */
export interface ObservedSession {
  /**
   * Index of the client in the scenario. Higher indexes belong to the clients added by the final
   * liveness check.
   */
  readonly client: number;
  readonly session: number;
  /** Null until the session's first request. */
  readonly state: SessionState | null;
  /** The pending request timers and the virtual times at which they fire. */
  readonly timers: readonly {
    readonly timer: string;
    readonly request: number;
    readonly atMs: number;
  }[];
}

/** A call in which a tested rule and its reference rule returned different results. */
export interface RuleDifference {
  readonly rule: string;
  /** The result of the tested rule, such as a boolean, number, command or record. */
  readonly answer: unknown;
  readonly other: unknown;
}

export interface ObservedStep {
  readonly entry: TraceEntry;
  /** The message of the error that the replica threw in this step, or null. */
  readonly thrown: string | null;
  /**
   * The state of every replica after this step. Empty if the next trace entry was recorded before
   * the state could be captured.
   */
  readonly seen: readonly ObservedReplica[];
  /**
   * The state of every client after this step. Empty whenever the list of replica states is empty.
   */
  readonly clients: readonly ObservedSession[];
  /** The rules whose results differed from the reference in this step, each listed once. */
  readonly rules: readonly RuleDifference[];
}

/**
 * Yields the steps of a run in trace order and returns the trace hash. It can be iterated only
 * once.
 */
export type ObservedRun = Generator<ObservedStep, string, undefined>;
