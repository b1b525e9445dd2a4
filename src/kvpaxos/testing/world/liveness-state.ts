// The state of the final liveness check, which runs after the cluster has healed.

import type { Client } from './client.ts';

/** Tracks the clients that the healed cluster still has to serve. */
export interface LivenessCheck {
  readonly healedMs: number;
  /**
   * Number of clients that can run concurrently without causing backpressure or session eviction.
   */
  readonly capacity: number;
  /** Clients that have not started yet. The last element starts next. */
  waiting: Client[];
  /**
   * The running clients, each with the indexes of its operations that have not yet completed
   * promptly.
   */
  readonly active: Map<Client, Set<number>>;
  /**
   * True once the scenario's clients have been served and the check is probing individual replicas.
   */
  isProbingReplicas: boolean;
  hasAnySuccess: boolean;
  /** Whether all clients and probes have been served. */
  isServed: boolean;
  /** Every healed replica must apply the slots below this one. */
  readonly catchUpSlot: number;
}

/** Tracks the actions that the operator still has to finish in the healed cluster. */
export interface OperatorCheck {
  readonly healedMs: number;
  /** The time allowed for each action. */
  readonly limitMs: number;
  /** The client that keeps writing. It uses no lanes if there is no load. */
  readonly writer: Client;
  /** The number of writes that must still succeed before the operator sends a request. */
  warmUpWrites: number;
  /** Indexes of the faults whose requests remain, in order. */
  readonly requests: number[];
  /** The time at which the operator began to wait for the current action. */
  sinceMs: number;
}
