// The hooks through which a system adds its own simplifications to the shrinker.

import { SERVER_FAULTS } from '../faults/server-faults.ts';
import type { FaultDescriptors } from '../faults/descriptor.ts';
import type { FaultKind } from '../faults/fault.ts';
import type {
  Operation,
  ClusterPlan,
  Override,
  PlannedOperation,
  Scenario,
} from '../scenario/scenario.ts';

/** Lets a hook read and simplify the cluster options of the scenario being shrunk. */
export interface ClusterShrinker {
  plan(): ClusterPlan;
  /**
   * Tries the given cluster options and keeps them if the failure reproduces. Returns whether they
   * were kept.
   */
  take(plan: ClusterPlan): Promise<boolean>;
}

/**
 * Selects which predefined ("standard") scenarios the shrinker tries: those with at most one fault
 * (`simple`) or those with two faults (`paired`).
 */
export type StandardTier = 'simple' | 'paired';

/**
 * The failure that a predefined scenario should reproduce, and the fault kinds that the scenario
 * may use.
 */
export interface FailureToReproduce {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly faults: readonly FaultKind[];
}

export interface ShrinkHooks {
  /**
   * Returns whether the host adds operations that the scenario does not list. Such a scenario is
   * larger than it looks. Default: never.
   */
  readonly hasUnlistedLoad?: (scenario: Scenario) => boolean;
  /** Whether the system ignores the number of replicas in a scenario. Default: `false`. */
  readonly hasFixedSize?: boolean;
  readonly faults: FaultDescriptors;
  /** Returns simpler replacements for an operation, simplest first. */
  simpler(operation: Operation, scenario: Scenario): Iterable<Operation>;
  /**
   * Resets an operation's system-specific options, such as which replica serves a read. Must return
   * the same object if they are already the defaults.
   */
  usual(planned: PlannedOperation): PlannedOperation;
  /**
   * Resets the options that control how a run ends, such as which replicas are healed for the
   * liveness check. Must return the same object if they are already the defaults.
   */
  endingAsUsual(scenario: Scenario): Scenario;
  /**
   * The override kinds whose only purpose is to decide which replica wins the first election. The
   * shrinker drops these overrides when it swaps two replicas.
   */
  readonly firstLeader: readonly Override['kind'][];
  /** Returns the scenario with short names for its keys and values. */
  renamed(scenario: Scenario): Scenario;
  /** Adapts cluster options to `replicas` voters and removes redundant options. */
  tidy(cluster: ClusterPlan, replicas: number): ClusterPlan;
  /** Tries to reset the cluster options to their defaults, one at a time. */
  makeOrdinary(cluster: ClusterShrinker): Promise<void>;
  /** Returns the scenario's cluster options with typical values in place of the custom values. */
  usualCluster(scenario: Scenario): ClusterPlan | undefined;
  /**
   * Returns predefined scenarios that may reproduce the failure, simplest first. Trying them lets
   * different cases that hit the same bug shrink to the same scenario.
   */
  standards(failure: FailureToReproduce, tier: StandardTier): Iterable<Scenario>;
}

/** The default hooks, which make no system-specific simplifications. */
export const DEFAULT_SHRINK_HOOKS: ShrinkHooks = {
  faults: SERVER_FAULTS,
  simpler: () => [],
  usual: (planned) => planned,
  endingAsUsual: (scenario) => scenario,
  firstLeader: [],
  renamed: (scenario) => scenario,
  tidy: (cluster) => cluster,
  makeOrdinary: () => Promise.resolve(),
  usualCluster: ({ cluster }) => cluster,
  standards: () => [],
};
