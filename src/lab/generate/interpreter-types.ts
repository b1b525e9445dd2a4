// Types for interpreters, which convert the raw random input of a case (its draft) into a scenario.

import type { FaultKind, TriggerKind } from '../faults/fault.ts';
import type { Operations } from '../run/operations.ts';
import type { Noise, Scenario } from '../scenario/scenario.ts';
import type { Draft, KnobsMax } from './draft.ts';
import type { Strategy } from './strategies.ts';

/** The information needed to generate cases for a system other than kvpaxos. */
export interface WorkloadSettings {
  readonly operations: Operations;
  /** The kinds of background noise that the system's hosts support. No other noise is generated. */
  readonly noise: readonly (keyof Noise)[];
  /**
   * The time to replace a failed leader, in milliseconds. Scripted faults last longer than this.
   * Default: `0`.
   */
  readonly failoverMs?: number;
  /**
   * Whether the nodes are servers, real or simulated. Their cases are shorter, and the host reads
   * every node at the end. Default: `false`.
   */
  readonly runsServers?: boolean;
  /** The events that faults may wait for. Without them, the strategy is ignored. Default: none. */
  readonly triggers?: readonly TriggerKind[] | undefined;
  /** The liveness deadline of each scenario. Default: none. */
  readonly progressWithinMs?: number | undefined;
  /** Further nodes that the first cases target. Default: none. */
  readonly roleNodes?: readonly number[] | undefined;
  /** How many of the last nodes of the main role start outside the cluster. Default: `0`. */
  readonly spares?: number | undefined;
  /** Whether the host has crash points and the other faults of servers. Default: `false`. */
  readonly hasServerFaults?: boolean | undefined;
  /** The only fault kinds that may target each node, by index. Default: all kinds. */
  readonly nodeFaults?: readonly (readonly FaultKind[] | undefined)[] | undefined;
  /** The number of nodes of one role that may be down at once. Default: no limit. */
  readonly nodesDownMax?: number | undefined;
  /** Whether the servers are real processes. Default: `false`. */
  readonly isLive?: boolean;
  /** Whether the host adds a prefix to the keys of each run. Default: `false`. */
  readonly prefixesKeys?: boolean | undefined;
  /** Whether the host calls a `failover` function after `failoverMs`. Default: `false`. */
  readonly callsFailover?: boolean | undefined;
}

export interface InterpretContext {
  readonly replicas: number;
  /** The fault kinds that may be injected. */
  readonly faults: readonly FaultKind[];
  readonly strategy: Strategy;
  /** The case's index in its campaign. Absent outside a campaign. */
  readonly index?: number;
  /** Whether the size limits allow a dense case, which has 40 to 200 operations. Default: `false`. */
  readonly mayBeDense?: boolean;
}

/** Converts a draft into a scenario. */
export type Interpret = (draft: Draft, context: InterpretContext) => Scenario;

/** System-specific hooks for case generation. */
export interface GenerationHooks {
  /**
   * Converts a case's raw random input into a scenario for this system. Default: derived from the
   * workload in `GeneratorSettings.workload` if that is set, otherwise the kvpaxos interpreter.
   */
  readonly interpret: Interpret;
  /** True if `interpret` generates the same cases for every strategy. Default: `false`. */
  readonly ignoresStrategy?: boolean;
  /** The maximum value of each of the system's `ClusterKnobs`. Default: no knobs. */
  readonly knobs?: KnobsMax;
  /**
   * Returns labels for a scenario's notable features. Campaigns count the cases with each label.
   * Default: the kvpaxos labels, or none if `GeneratorSettings.workload` describes a custom workload.
   */
  readonly features: (scenario: Scenario) => readonly string[];
}
