// Everything that the general generator knows about a system: its definition, its host and its probes.

import type { CrashPoint, FaultKind, TriggerKind } from '../../faults/fault.ts';
import type { Operations } from '../../run/operations.ts';
import type { QuietSettings } from '../quiet.ts';
import type { Stage } from '../stage.ts';
import type { Tolerance } from '../turns.ts';

/** A call that a probe has seen. `peer` receives it, if it is a request. */
export interface Site {
  readonly node: number;
  readonly point: CrashPoint;
  readonly peer?: number | undefined;
  /** How often faults wait for this call, relative to the others. */
  readonly weight: number;
}

/** The parts of a scenario that only servers support. */
export interface ServerSettings {
  /** Whether runs end with a wait for background work. */
  readonly hasJobs: boolean;
  readonly hasSlowDisks: boolean;
  readonly losesOneMessage: boolean;
  readonly triggers: readonly TriggerKind[];
  /** The fields of `state` that a probe has seen. */
  readonly stateFields: readonly string[];
  readonly sites: readonly Site[];
  /** The custom faults that have no `undo`. */
  readonly finalFaults: readonly FaultKind[];
  readonly tolerances: readonly Tolerance[];
  /** Absent if the data may expire during a quiet ending. */
  readonly quiet?: QuietSettings | undefined;
}

export interface SwarmSettings {
  readonly stage: Stage;
  readonly operations: Operations;
  /** Whether the nodes of one role talk to each other. */
  readonly hasPeers: boolean;
  /** Whether the checker searches for an order. By default, that depends on the model and the writes. */
  readonly isSearched?: boolean | undefined;
  /** The time that the cluster needs to react to a fault. */
  readonly reactionMs: number;
  /** The limit on the length of a case, in multiples of its own unit of time. */
  readonly unitsMax: number;
  /** The longest case that costs an acceptable number of steps. By default, no case has a slow pace. */
  readonly affordableMs?: number | undefined;
  /** The longest duration of a fault. */
  readonly faultMsMax: number;
  /** Absent for nodes whose messages linlab delivers. */
  readonly server?: ServerSettings | undefined;
}

/** The settings of one case. Its other times are multiples of `unitMs`. */
export interface Scene extends SwarmSettings {
  readonly unitMs: number;
  readonly lengthMs: number;
}
