// Types for interpreters, which convert the raw random input of a case (its draft) into a scenario.

import type { FaultKind } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Draft, KnobsMax } from './draft.ts';
import type { Strategy } from './strategies.ts';

export interface InterpretContext {
  readonly replicas: number;
  /** The fault kinds that may be injected. */
  readonly faults: readonly FaultKind[];
  readonly strategy: Strategy;
  /** The case's index in its campaign. Absent outside a campaign. */
  readonly index?: number;
  /** Whether the size limits allow a dense case, which has 40 to 200 operations. Default: `false`. */
  readonly mayBeDense?: boolean;
  /** Whether the case must be random, because a plan supplies the scripted ones. Default: `false`. */
  readonly isRandom?: boolean;
}

/** Converts a draft into a scenario. */
export type Interpret = (draft: Draft, context: InterpretContext) => Scenario;

/** System-specific hooks for case generation. */
export interface GenerationHooks {
  /**
   * Converts a case's raw random input into a scenario for this system. Default: derived from the
   * workload in `GeneratorSettings.asked` if that is set, otherwise the kvpaxos interpreter.
   */
  readonly interpret: Interpret;
  /** True if `interpret` generates the same cases for every strategy. Default: `false`. */
  readonly ignoresStrategy?: boolean;
  /** The maximum value of each of the system's `ClusterKnobs`. Default: no knobs. */
  readonly knobs?: KnobsMax;
  /**
   * Returns labels for a scenario's notable features. Campaigns count the cases with each label.
   * Default: the kvpaxos labels, or none if `GeneratorSettings.asked` describes a custom workload.
   */
  readonly features: (scenario: Scenario) => readonly string[];
}
