// The fault kinds that kvpaxos supports.

import type { FaultKind } from '../../lab/faults/fault.ts';
import type { Settings } from '../protocol/settings.ts';

/**
 * A change to the set of voters or to the quorum sizes. Replicas are identified by zero-based
 * index.
 */
export type Membership =
  | { readonly kind: 'add'; readonly replica: number }
  | { readonly kind: 'remove'; readonly replica: number }
  | { readonly kind: 'replace'; readonly remove: number; readonly add: number }
  | { readonly kind: 'set'; readonly voters: readonly number[] }
  | { readonly kind: 'quorums'; readonly phase1: number; readonly phase2: number };

/**
 * The owner of the data directory in a `wrong-folder` fault: a replica of this cluster, or the
 * replica with the same index in another cluster.
 */
export type DirectoryOwner = number | 'another-cluster';

export const describeWrongDirectory = (owner: DirectoryOwner): string =>
  owner === 'another-cluster'
    ? 'a data directory of another cluster'
    : `a copy of the data directory of r${String(owner)}`;

/**
 * The failure message for a second process that takes a running replica's directory lock. The
 * caller prepends the replica's name, such as `r1`.
 */
export const LOCK_STOLEN_DETAIL =
  'is still running, but a second process has opened its data directory';

/** The settings that a `change-settings` fault can change. */
export type ChangedSettings = Partial<
  Pick<
    Settings,
    | 'reads'
    | 'leaseMs'
    | 'snapshotEverySlots'
    | 'keepSlots'
    | 'chunkEntries'
    | 'sessionTtlMs'
    | 'sessionsMax'
    | 'pipelineMax'
    | 'pendingMax'
    | 'valueUnitsMax'
  >
>;

declare module '../../lab/faults/fault.ts' {
  interface Faults {
    /**
     * A crash after which the replica restarts with support for the newest wire and disk format.
     */
    readonly upgrade: ReplicaFaultFields;
    /**
     * A crash followed by a restart on the wrong data directory. If the replica rejects that
     * directory, the replica's original directory is put back.
     */
    readonly 'wrong-folder': { readonly of: DirectoryOwner } & ReplicaFaultFields;
    /** Starts a second process on the data directory of a running replica. */
    readonly 'second-start': ReplicaFaultFields;
    /**
     * A crash after which the replica restarts with these settings in its configuration file. With
     * `afterUpgrade`, `atMs` counts from when the status of every replica shows the newest format.
     */
    readonly 'change-settings': {
      readonly settings: ChangedSettings;
      readonly afterUpgrade?: true;
    } & ReplicaFaultFields;
    /** A crash after which the replica restarts at a new address. */
    readonly move: ReplicaFaultFields;
    /** A running replica gets a key that no command wrote, as after a bug in its state machine. */
    readonly diverge: ReplicaFaultFields;
    /** An operator requests a membership change, retrying until it completes or the fault ends. */
    readonly reconfigure: { readonly change: Membership } & FaultTiming;
    /** An operator requests a leadership transfer to replica `to`. */
    readonly transfer: { readonly to: number } & FaultTiming;
  }
}

/**
 * Faults that model operator mistakes with data directories. A correct replica detects the mistake
 * and does not open the directory.
 */
export const FOLDER_FAULTS = [
  'wrong-folder',
  'second-start',
] as const satisfies readonly FaultKind[];

/** The steps of an operator's procedures. They are generated only as part of a procedure. */
export const OPERATOR_FAULTS = ['change-settings', 'move'] as const satisfies readonly FaultKind[];

/** The kvpaxos fault kinds that campaigns inject by default, in display order. */
export const FAULT_KINDS = [
  'partition',
  'crash',
  'tear',
  'damage',
  'wipe',
  'disk-full',
  'upgrade',
  'reconfigure',
  'transfer',
  'pause',
  'drop',
  'delay',
  'duplicate',
  'reorder',
  ...FOLDER_FAULTS,
  ...OPERATOR_FAULTS,
] as const satisfies readonly FaultKind[];

/** The faults that Paxos does not promise to tolerate. Campaigns inject them only on request. */
export const OPTIONAL_FAULTS = ['diverge'] as const satisfies readonly FaultKind[];

export type StoreFaultKind = (typeof FAULT_KINDS | typeof OPTIONAL_FAULTS)[number];

/**
 * Faults that can be injected into real-time processes from outside, without special privileges.
 */
export const LIVE_FAULTS = [
  'partition',
  'crash',
  'reconfigure',
  'transfer',
  'pause',
  'drop',
  'delay',
  'duplicate',
  'reorder',
  ...FOLDER_FAULTS,
  'change-settings',
] as const satisfies readonly FaultKind[];
