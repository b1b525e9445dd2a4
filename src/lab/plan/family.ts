// The interface between the planner and the families of cases that it chooses from.

import type { Durations } from './durations.ts';
import type { CaseSettings, Entry, PlanSettings } from './entry.ts';
import type { FileSites } from './file-sites.ts';
import type { Observation } from './observation.ts';
import type { QuietSettings } from '../generate/quiet.ts';
import type { Tolerance } from '../generate/turns.ts';
import { allowsLongFaults } from './probes.ts';
import type { FaultKind } from '../faults/fault.ts';

export interface PlannerSettings extends CaseSettings, Pick<PlanSettings, 'settles'> {
  readonly seed: number;
  /** The number of the plan's first case. */
  readonly start: number;
  /** Whether the checker searches for an order. By default, that depends on the writes. */
  readonly isSearched: boolean | undefined;
  /** Whether probes can discover the points, which needs the simulator. */
  readonly hasProbes: boolean;
  /** Whether the limits allow cases with dozens of faults. */
  readonly allowsDenseCases: boolean;
  /** Whether the user has named the strategies of the cases. */
  readonly hasStrategies: boolean;
  readonly tolerances: readonly Tolerance[];
  /** The custom faults that have no `undo`. */
  readonly finalFaults: readonly FaultKind[];
  /** The settings of the cases that wait for the recovery. Default: none waits. */
  readonly quiet?: QuietSettings | undefined;
}

/** The state that all families of one campaign share. */
export interface Context {
  readonly settings: PlannerSettings;
  /** The opening table, whose rows also occur in the long cases of real servers. */
  readonly table: readonly Entry[];
  readonly sites: FileSites;
  /** Whether the nodes of one role talk to each other. A probe may find out that they do. */
  hasPeers: boolean;
  /** Present once the first probes have measured the cost of waiting. */
  durations?: Durations;
}

/** The cases of one family in one campaign. */
export interface Cases {
  /** The entries that have not run, in order. The planner removes the first one. */
  readonly queue: Entry[];
  /** Returns a case that does not count toward the plan, for a family whose queue is empty. Default: none. */
  further?(index: number): Entry;
  /** Returns how many of the cases precede those of all other families. Default: none. */
  leading?(): number;
  /** Receives every observation of the campaign, including those of other families. */
  learn?(entry: Entry | undefined, seen: Observation): void;
  /** Returns the faults that the family lacks, each with a remedy. */
  gaps?(isFinished: boolean): string[];
}

/** The kinds of campaign that divide their work differently. */
export type Profile =
  /** Simulated nodes that talk to each other. */
  | 'replicas'
  /** Other simulated servers. */
  | 'service'
  /** The same, if runs end with a wait for background work. */
  | 'jobs'
  | 'realReplicas'
  | 'realService'
  /** After the plan, when its entries repeat with variations. */
  | 'laterReplicas'
  | 'laterService';

export interface Family {
  /** Appears in the report of a finding, and on the scoreboard. */
  readonly name: string;
  /** Returns whether the family is part of the plan. A family with entries also runs after the plan. */
  readonly isPlanned: (context: Context) => boolean;
  /** The family's part of the work, relative to the other families that have a case. */
  readonly shares: Readonly<Record<Profile, number>>;
  /** Null if the cases are random, and need no plan. */
  readonly open: ((context: Context) => Cases) | null;
  /** Whether some cases may get turns or a quiet ending. */
  readonly hasEndings: boolean;
}

/** The data of a system without peers or a failover may be meant to expire, unless it allows long faults. */
export const mayWait = ({ settings, hasPeers }: Context): boolean =>
  hasPeers ||
  (settings.stage.replicas > 1 && settings.stage.hasLeader) ||
  allowsLongFaults(settings);

export function profileOf({ settings, hasPeers }: Context, isFinished: boolean): Profile {
  if (isFinished) return hasPeers ? 'laterReplicas' : 'laterService';
  if (!settings.hasProbes) return hasPeers ? 'realReplicas' : 'realService';
  if (hasPeers) return 'replicas';
  return settings.settles ? 'jobs' : 'service';
}
