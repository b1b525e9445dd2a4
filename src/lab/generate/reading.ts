// What a draft is read for.

import type { FaultKind } from '../faults/fault.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Draft, KnobsMax } from './draft.ts';
import type { Strategy } from './strategies.ts';

export interface Reading {
  readonly replicas: number;
  /** Faults that the system under test can suffer. */
  readonly faults: readonly FaultKind[];
  readonly strategy: Strategy;
  /** The case's number in its campaign; missing where it is of none. */
  readonly index?: number;
}

/** Gives a draft's numbers their meaning. */
export type Interpret = (draft: Draft, reading: Reading) => Scenario;

/** What a system knows of its cases beyond what is true of all. */
export interface OwnCases {
  readonly interpret: Interpret;
  /** True if `interpret` generates the same cases for every strategy. */
  readonly ignoresStrategy?: boolean;
  /** What is drawn for its clusters (ClusterKnobs); nothing where it is missing. */
  readonly knobs?: KnobsMax;
  /** What is special about a scenario, in words: campaigns count them. */
  readonly features: (scenario: Scenario) => readonly string[];
}
