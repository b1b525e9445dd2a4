// What a system knows of its scenarios that helps to make them small and plain, beyond what is true of all.

import { COMMON_FAULTS } from '../faults/common.ts';
import type { FaultDescriptors } from '../faults/descriptor.ts';
import type { FaultKind } from '../faults/fault.ts';
import type {
  ClientOperation,
  ClusterPlan,
  Override,
  PlannedOperation,
  Scenario,
} from '../scenario/scenario.ts';

/** What is special about the cluster of a failing scenario. */
export interface SpecialCluster {
  plan(): ClusterPlan;
  /** Whether the scenario fails as well with this cluster, which is then its own. */
  take(plan: ClusterPlan): Promise<boolean>;
}

/** How many faults a standard scenario has: one at most, or two. */
export type Standard = 'simple' | 'paired';

/** What a standard scenario is to show, and on which faults it may call. */
export interface Retelling {
  readonly scenario: Scenario;
  readonly signature: string;
  readonly faults: readonly FaultKind[];
}

export interface Shrinking {
  /** What a scenario has that few failures need. A known scenario tells only a failure that has all of it, too. */
  readonly rareIn?: (scenario: Scenario) => readonly string[];
  readonly faults: FaultDescriptors;
  /** Others to try in the place of an operation, the simplest first. */
  simpler(operation: ClientOperation, scenario: Scenario): Iterable<ClientOperation>;
  /** The same operation asked for as most are; itself where nothing is special about that. */
  usual(planned: PlannedOperation): PlannedOperation;
  /** The scenario that ends as most do; itself where nothing is special about its end. */
  endingAsUsual(scenario: Scenario): Scenario;
  /** Overrides that say no more than who leads first: they go where replicas change places. */
  readonly firstLeader: readonly Override['kind'][];
  /** The scenario with short names for what its operations speak of. */
  renamed(scenario: Scenario): Scenario;
  /** The plan for so many voters, without what says no more than its absence does. */
  tidy(cluster: ClusterPlan, replicas: number): ClusterPlan;
  /** Makes what is special about a cluster ordinary, part by part. */
  makeOrdinary(cluster: SpecialCluster): Promise<void>;
  /** The scenario's cluster with usual values for what is special about it. */
  usualCluster(scenario: Scenario): ClusterPlan | undefined;
  /** Scenarios that tell a failure in the same way wherever it was found, the simplest first. */
  standards(failure: Retelling, standard: Standard): Iterable<Scenario>;
}

/** Of a system that knows no more than what is true of all. */
export const COMMON_SHRINKING: Shrinking = {
  faults: COMMON_FAULTS,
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
