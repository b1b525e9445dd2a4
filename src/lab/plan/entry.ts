// The entries of a plan, and the settings from which they are written.

import type { Fault } from '../faults/fault.ts';
import type { Arbitrary, Draw } from '../generate/draw.ts';
import { sample } from '../generate/draw.ts';
import type { Draft } from '../generate/draft.ts';
import type { WorkloadSettings } from '../generate/interpreter-types.ts';
import type { ScenarioParts, Stage } from '../generate/stage.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import type { Durations } from './durations.ts';
import type { Observation } from './observation.ts';
import type { OperationSequences } from './sequences.ts';
import type { Episode } from '../generate/episodes.ts';

/** One planned case. */
export interface Entry {
  /** The point or the dependency, as the report names it. */
  readonly place: string;
  /** The fault, with its duration if that was learned. */
  readonly fault: string;
  /** Entries with a lower rank run first. */
  readonly rank: number;
  /** The estimated cost, as a multiple of the cheapest case. */
  readonly cost: number;
  /** `draw` is null for the planned case, and set for its later variations. */
  readonly scenario: (draw: Draw | null) => Scenario;
  /** For a row that may occur several times in one long case: returns a variation of it. */
  readonly episode?: (draw: Draw) => Episode;
  /** Whether the case counts even if its first fault never reaches its point. Default: `false`. */
  readonly mayMiss?: boolean;
  /** Whether the row makes enough writes for a snapshot. Default: `false`. */
  readonly isBulk?: boolean;
  /** Makes the entry a probe, whose run shows which further entries the plan needs. */
  readonly expand?: ((seen: Observation) => Entry[]) | undefined;
  /** For a catch-up: returns the next one, which depends on the file operations of this one. */
  readonly follow?: (seen: Observation) => Entry[];
  /** For a crash at a file operation: the key of the strike by which a catch-up makes the case unnecessary. */
  readonly strike?: string;
}

/** Returns the `scenario` of a random entry. Its planned case is the value that the seed and `nth` select. */
export const drawnFrom =
  (cases: Arbitrary<Scenario>, seed: number, nth: number): Entry['scenario'] =>
  (draw) =>
    draw ? draw(cases) : sample(cases, seed, nth);

/** The estimated cost of a case with several active clients. */
export const LOAD_COST = 4;

/** The settings that all kinds of case share. */
export interface CaseSettings {
  readonly workload: WorkloadSettings;
  readonly stage: Stage;
  /** The `pollMs` of cases in which the cluster is often unavailable. */
  readonly pollMs: number;
  /** Whether a case may use any number of keys, each of which is checked by itself. Default: `false`. */
  readonly retiresKeys?: boolean;
  /** Returns random input that depends on the campaign's seed and on a number. */
  readonly draftOf: (nth: number) => Draft;
  readonly complete: (parts: ScenarioParts) => Scenario;
}

/** The settings of the cases for the points of simulated servers. */
export interface PlanSettings {
  readonly stage: Stage;
  readonly sequences: OperationSequences;
  /** Whether runs end with a wait for convergence, delivery or rules. */
  readonly settles: boolean;
  /** Receives the length of each outage that ends before the retries do, because of its cost. */
  readonly onCappedOutage: (ms: number) => void;
  readonly onDurations: (durations: Durations) => void;
  readonly nameOf: (node: number) => string;
  readonly scenarioOf: (clients: readonly ClientPlan[], faults: readonly Fault[]) => Scenario;
}
