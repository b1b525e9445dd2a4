// Facts about a run's nodes that a host can observe without knowing their protocol.

import type { Trigger } from '../faults/fault.ts';

/** The fields of a node's state that changed, formatted for display. Null marks a removed field. */
export interface StateChange {
  readonly atMs: number;
  /** The node's index in the scenario. */
  readonly replica: number;
  readonly fields: Readonly<Record<string, string | null>>;
}

/** The moment at which linlab first saw a new leader, or saw that there was none. */
export interface LeaderChange {
  readonly atMs: number;
  readonly replica: number | null;
  /** Present if `atMs` is known to be within 2 ms of the change, and is not the time of a later poll. */
  readonly isExact?: true;
}

/** An operation that started although the event in its `after` field had not occurred. */
export interface ExpiredWait {
  /** The index of the client in the scenario. */
  readonly client: number;
  /** The index among the client's operations. */
  readonly operation: number;
  /** The time at which the client stopped waiting. */
  readonly atMs: number;
  /** The length of the wait, in milliseconds. */
  readonly waitedMs: number;
}

/** The event that a fault or operation has waited for. */
export interface FiredTrigger {
  readonly trigger: Trigger;
  readonly atMs: number;
  /** Absent if the event has no node. */
  readonly replica?: number;
}

/** The invocation of one of a scenario's operations. */
export interface Dispatch {
  /** The index of the client in the scenario. */
  readonly client: number;
  /** The index among the client's operations. */
  readonly operation: number;
  /** The node that the operation was sent to first. */
  readonly node: number;
  /** The length of the wait for the event in `after`, in milliseconds. */
  readonly waitedMs: number;
}

/** The states that violate an invariant, formatted for display. */
export interface StateTable {
  /** The violation, without the states. */
  readonly summary: string;
  readonly columns: readonly { readonly name: string; readonly differs: boolean }[];
  readonly rows: readonly { readonly name: string; readonly cells: readonly string[] }[];
}

/** How a real server was started. */
export interface StartCommand {
  /** The command, without the values of its environment variables. */
  readonly command: string;
  /** The names of the environment variables that the command sets. */
  readonly variables: readonly string[];
}

/** The nodes that a liveness check has cut off from the others, for the rest of the run. */
export interface FinalIsolation {
  readonly fromMs: number;
  readonly replicas: readonly number[];
}

export interface Observations {
  /** The name of each node, by its index in the scenario. Default: `r0`, `r1` and so on. */
  readonly nodeNames?: readonly string[];
  /** The node that responded to each operation, in invocation order. Null if none responded. */
  readonly responders?: readonly (number | null)[];
  /** The changes of leader, starting with the first leader. */
  readonly leaders?: readonly LeaderChange[];
  /** The changes in the state that the system's `state` option returns. */
  readonly stateChanges?: readonly StateChange[];
  /** The property that the run was checked for, if it is not linearizability. */
  readonly property?: string;
  /** How long the run waited for the system to settle after all faults had ended. */
  readonly waitedMs?: number;
  /**
   * Present if the final reads followed a wait for late writes, or gave the same results after such a wait.
   * Without it, a write that they miss is not called lost.
   */
  readonly hasLateReads?: true;
  /** The operations that stopped waiting for their event. Absent if there are none. */
  readonly expiredWaits?: readonly ExpiredWait[];
  /** For servers whose operations have `after` or `node`, or whose faults refer to a fault, the state or an event's node. */
  readonly firedTriggers?: readonly FiredTrigger[];
  /** The scenario's invoked operations, in the order of the history. Absent if each client kept its order and its node. */
  readonly dispatches?: readonly Dispatch[];
  /** The command of each real server, by its index in the scenario. */
  readonly programs?: readonly StartCommand[];
  /** The `version` of the definition. */
  readonly serverVersion?: string;
  readonly finalIsolation?: FinalIsolation;
}

const FIELDS = [
  'nodeNames',
  'responders',
  'leaders',
  'stateChanges',
  'property',
  'waitedMs',
  'hasLateReads',
  'expiredWaits',
  'firedTriggers',
  'dispatches',
  'programs',
  'serverVersion',
  'finalIsolation',
] as const;

/** Copies the observations that an outcome has. */
export function observationsOf(outcome: Observations): Observations {
  return Object.fromEntries(
    FIELDS.flatMap((name) => (name in outcome ? [[name, outcome[name]]] : [])),
  );
}

/** The value of `replica` in a failure that concerns the whole system. */
export const NO_REPLICA = -1;
