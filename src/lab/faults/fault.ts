// Defines faults as plain data. A fault identifies replicas by their index in the cluster, not by
// the sender field inside a message. Each fault includes its duration, so shrinking cannot remove
// the end of a fault and keep its start.

import { hasTraits, kindsWith } from './traits.ts';

/** A one-way network link between two replicas. */
export interface Link {
  readonly from: number;
  readonly to: number;
}

/**
 * The replica that a fault affects or that receives an operation: a replica index, the leader at that time,
 * or the previous leader. For servers, `follower` is a member that does not lead, preferably one without
 * an active fault, and `event` is the node of the event in `after`.
 */
export type Target = number | 'leader' | 'old-leader' | 'follower' | 'event';

/**
 * The topology of a network partition, using Jepsen's names. Clients can still reach every replica.
 */
export type PartitionShape =
  /** Replicas in different groups cannot communicate. A replica that is in no group is isolated. */
  | { readonly kind: 'groups'; readonly groups: readonly (readonly number[])[] }
  /** The target cannot communicate with any other replica. */
  | { readonly kind: 'isolate'; readonly target: Target }
  /** Every replica can reach a majority, but no two replicas reach the same majority. */
  | { readonly kind: 'ring' }
  /** The cluster is split in two halves, and only the bridge replica can reach both. */
  | { readonly kind: 'bridge'; readonly bridge: number }
  /** Only the link between the target and `peer` is cut. If both are the same, the next replica is the peer. */
  | { readonly kind: 'link'; readonly target: Target; readonly peer: number }
  /** The target loses either its incoming (`in`) or its outgoing (`out`) messages. */
  | { readonly kind: 'one-way'; readonly target: Target; readonly direction: 'in' | 'out' };

/** Whether a partition holds the data of TCP connections until it heals, or resets the connections. */
export type ConnectionMode = 'hold' | 'reset';

/**
 * An event that a fault or operation waits for. `nth` selects the occurrence, starting at 1. If
 * `replica` is set, only events on that replica count. If `fromMs` is set, only events from that
 * time on count.
 */
export type Trigger = { readonly fromMs?: number } &
  /** A replica becomes leader. */
  (
    | { readonly event: 'leads'; readonly nth: number; readonly replica?: number }
    /** A replica sends a message of the given kind to a peer or a client. */
    | {
        readonly event: 'sends';
        readonly message: string;
        readonly nth: number;
        readonly replica?: number;
      }
    /** A record of the given kind has become durable, but the replica has not been notified yet. */
    | {
        readonly event: 'syncs';
        readonly record: string;
        readonly nth: number;
        readonly replica?: number;
      }
    /** A replica reaches the given coverage point. */
    | {
        readonly event: 'marks';
        readonly mark: string;
        readonly nth: number;
        readonly replica?: number;
      }
    /** A client operation completes, with any outcome. */
    | { readonly event: 'answers'; readonly nth: number }
    /** For servers: the fault with this `id` has started, or has ended and its node is ready again. */
    | { readonly event: 'starts' | 'ends'; readonly fault: string; readonly nth: 1 }
    /** For servers: a top-level field of a node's `state` differs from the node's previous sample. */
    | {
        readonly event: 'changes';
        readonly field: string;
        readonly nth: number;
        readonly replica?: number;
        /** Counts a change only if the field's new value is this JSON value. Default: any value. */
        readonly to?: unknown;
      }
  );

/** A kind of event that a system reports. With `isPerNode`, the system also reports the node. */
export type TriggerKind =
  | { readonly event: 'answers' | 'leads' }
  | { readonly event: 'marks'; readonly mark: string; readonly isPerNode: boolean };

/** The start time and duration of a fault. */
export interface FaultTiming {
  /** For servers: a name that is unique in the scenario, for the triggers `starts` and `ends`. Default: none. */
  readonly id?: string;
  /**
   * If set, the fault starts `atMs` after this event. If the event never occurs, the fault never
   * starts.
   */
  readonly after?: Trigger;
  /**
   * The start time in virtual milliseconds, relative to the trigger or else to the start of the
   * run.
   */
  readonly atMs: number;
  /** The duration in virtual milliseconds. */
  readonly forMs: number;
  /**
   * For a fault on one server: it ends soon after another node leads and serves. `forMs` is then the limit.
   * Default: `false`.
   */
  readonly untilFailover?: boolean;
}

/** A fault that affects one replica. */
export interface ReplicaFaultFields extends FaultTiming, TurnField {
  readonly target: Target;
}

/**
 * A fault that affects messages. Without `links`, it applies to all links, including those of
 * clients.
 */
interface LinkFaultFields extends FaultTiming, TurnField {
  readonly links?: readonly Link[];
  /** Restricts the fault to messages of this kind. */
  readonly message?: string;
  /** Restricts the fault to the incoming (`in`) or outgoing (`out`) messages of one replica. */
  readonly only?: { readonly target: Target; readonly direction: 'in' | 'out' };
  /** The maximum number of messages to affect. Default: no limit. */
  readonly most?: number;
  /** The fraction of matching messages to affect, in thousandths. */
  readonly perMille: number;
}

interface LateDeliveryFields extends LinkFaultFields {
  readonly maxMs: number;
  /**
   * For kvpaxos: holds each message or copy until this event or the end of the fault, for at most
   * `maxMs`. It then arrives even across a partition or after a restart of its receiver.
   */
  readonly until?: Trigger | 'end';
}

/** The system calls after which a server can crash. Other calls leave no trace outside the process. */
export const SYSTEM_CALLS = [
  'open',
  'write',
  'fsync',
  'truncate',
  'rename',
  'unlink',
  'mkdir',
  'link',
  'send',
] as const;

export type SystemCall = (typeof SYSTEM_CALLS)[number];

/** Selects a system call of a server. An omitted field matches every call. */
export interface CrashPoint {
  readonly call?: SystemCall;
  /** The program's innermost stack frames, each as `file:line`. */
  readonly stack?: readonly string[];
  /** Which matching call to select, counted from 1 at `atMs`. Default: `1`. */
  readonly nth?: number;
  /** Count only the first call from each call site. */
  readonly distinct?: true;
  /** In the simulator, count only the calls that leave at least this many sectors unsynced. */
  readonly sectorsMin?: number;
  /** Count the calls of the node's first start, before the run. The node restarts at once. */
  readonly firstStart?: true;
  /** Select the arrival of a reply to the `send`, before the program has seen it. */
  readonly reply?: true;
  /** The node that makes the call, for a fault of the network. Default: the fault's target. */
  readonly node?: number;
}

/** The unsynced data that a power loss destroys. Everything else survives. */
export interface DiskLoss {
  /** For `tear`: the number of directory changes and truncations to undo, newest first. Default: `0`. */
  readonly changes?: number;
  /**
   * A range of the unsynced 512-byte sectors, which excludes its end. The sectors are numbered from 0,
   * by the age of their file and then by their offset. Default: none.
   */
  readonly sectors?: readonly [from: number, to: number];
}

/** The behavior of a server's file system at a power loss. */
export interface DiskModel {
  /** Files keep their size, so a lost append leaves a tail of zeros. All directory changes then survive. */
  readonly zeros?: true;
  /** For `tear`: an `fdatasync` of overwritten data, or an `fsync` of an unchanged file, has not made directory changes durable. */
  readonly strict?: true;
}

interface PointField {
  /**
   * For servers: the fault waits from `atMs` until the target has made this system call. If the call
   * never occurs, the fault never starts.
   */
  readonly point?: CrashPoint;
}

interface TurnField {
  /**
   * For a fault on one server: it lasts until the other nodes have passed the final checks, in place of `forMs`.
   * Turn 0 starts at `atMs`. Higher turns ignore it, and follow each other after all other faults have ended.
   */
  readonly turn?: number;
}

interface CrashFields extends ReplicaFaultFields, PointField {}

/** The fields of each fault kind. A system adds its own kinds through declaration merging. */
export interface Faults {
  /** `connections` applies to hosts with real sockets. If it is absent, the seed decides. */
  readonly partition: {
    readonly shape: PartitionShape;
    readonly connections?: ConnectionMode;
  } & FaultTiming &
    PointField &
    TurnField;
  /** Volatile state and unsynced writes are lost; the replica restarts from its disk. */
  readonly crash: CrashFields;
  /**
   * A crash in which each unsynced write may be kept, lost or torn. For servers, `silent` leaves the
   * connections half open, and `seed` selects the same losses on every host. `lost` overrides `seed`.
   */
  readonly tear: {
    readonly silent?: true;
    readonly seed?: number;
    readonly lost?: DiskLoss;
  } & DiskModel &
    CrashFields;
  /** A silent `tear` that keeps renames and all other changes to directories. */
  readonly 'power-loss': { readonly seed?: number; readonly lost?: DiskLoss } & Pick<
    DiskModel,
    'zeros'
  > &
    CrashFields;
  /** A server's machine stops without closing its connections. Its completed writes survive. */
  readonly 'silent-crash': CrashFields;
  /** A server receives SIGTERM, and starts again once it has exited and the fault has ended. */
  readonly restart: ReplicaFaultFields;
  /** Each of these calls on a server's disk fails with `EIO`. */
  readonly 'io-error': { readonly call: 'write' | 'fsync' } & ReplicaFaultFields;
  /**
   * The requests to a server (`in`) or its responses (`out`) are held until the fault ends, or are lost
   * when their connection is reset. `most` limits the number of affected connections.
   */
  readonly 'client-link': {
    readonly direction: 'in' | 'out';
    readonly connections: ConnectionMode;
    readonly most?: number;
  } & ReplicaFaultFields &
    PointField;
  /** A server stops reading from its connections, and the senders' buffers are full. */
  readonly 'slow-reader': ReplicaFaultFields;
  /** An action from the `customFaults` of a server's definition. Its `undo` runs when the fault ends. */
  readonly custom: { readonly name: string } & ReplicaFaultFields;
  /** Clients start no operation, while the servers keep running. */
  readonly idle: FaultTiming;
  /**
   * A crash that also corrupts sectors already synced to disk, provided that the cluster can
   * tolerate losing them. With `recent`, one of the last log sectors is corrupted, which may hold
   * undecided entries. With `unreadable` (kvpaxos only), reads of the log stop early at the
   * affected sector. With `valueFile` (servers only), an acknowledged value is corrupted instead, and
   * the number selects one of the files that hold such values.
   */
  readonly damage: {
    readonly recent?: true;
    readonly unreadable?: true;
    readonly valueFile?: number;
  } & ReplicaFaultFields;
  /**
   * A crash that also erases the disk, if the cluster can tolerate the loss. With `old` (kvpaxos
   * only), the disk is instead restored from a copy taken when the replica last started.
   */
  readonly wipe: { readonly old?: true } & ReplicaFaultFields;
  /**
   * Every disk write fails. A replica that sees the error exits and restarts when the fault ends.
   * By default the disk is out of space and nothing is written. With `io`, writes fail with an I/O
   * error, and each may be kept, lost or torn.
   */
  readonly 'disk-full': { readonly io?: true } & ReplicaFaultFields;
  /** The replica is paused. Incoming messages are queued until it resumes. */
  readonly pause: ReplicaFaultFields &
    PointField & {
      /** For servers: the fault waits from `atMs` until the target has sent this statement to a database. */
      readonly statement?: string;
      /**
       * For servers: the process keeps running. Instead, each call that changes or syncs a file in its `dir`
       * takes this many milliseconds longer, or until the fault ends. From `forMs` on, the disk hangs.
       */
      readonly diskMs?: number;
    };
  /**
   * The replica's wall clock jumps ahead by `byMs`, or back if `byMs` is negative. With `drifts`,
   * the offset builds up gradually over the duration of the fault.
   */
  readonly clock: { readonly byMs: number; readonly drifts?: true } & ReplicaFaultFields;
  /**
   * Messages are lost. TCP retransmits the data of servers, unless `connections` is `reset`: each affected
   * piece of data is then lost together with its connection.
   */
  readonly drop: { readonly connections?: 'reset' } & LinkFaultFields;
  /**
   * Messages are delayed by up to `maxMs`. With `steady`, the delay is exactly `maxMs`, which
   * preserves their order.
   */
  readonly delay: { readonly steady?: true } & LateDeliveryFields;
  /** Messages are delivered a second time, up to `maxMs` later. */
  readonly duplicate: LateDeliveryFields;
  /**
   * Messages are briefly delayed, so that messages sent within the next `maxMs` can arrive first.
   */
  readonly reorder: { readonly maxMs: number } & LinkFaultFields;
}

/** A fault to inject during a run: its kind, its timing and the fields specific to that kind. */
export type Fault = {
  [Kind in keyof Faults]: { readonly kind: Kind } & Faults[Kind];
}[keyof Faults];

/** The name of a kind of fault, such as `crash`, `partition` or `custom:compact`. */
export type FaultKind = Fault['kind'] | `custom:${string}`;

const CUSTOM_PREFIX = 'custom:';

/** In lists and counts of fault kinds, each custom fault is a kind of its own, such as `custom:compact`. */
export const customKind = (name: string): FaultKind => `${CUSTOM_PREFIX}${name}`;

/** Returns the name in a result of `customKind`, or null for any other kind. */
export const customNameOf = (kind: string): string | null =>
  kind.startsWith(CUSTOM_PREFIX) ? kind.slice(CUSTOM_PREFIX.length) : null;

export const listedKindOf = (fault: Fault): FaultKind =>
  fault.kind === 'custom' ? customKind(fault.name) : fault.kind;

/** A fault that drops, delays, duplicates or reorders messages. */
export type LinkFault = Extract<Fault, { readonly perMille: number }>;

/** Returns the event that releases the messages that a fault holds, if there is one. */
export const releaseTriggerOf = (fault: Fault): Trigger | undefined =>
  'until' in fault && fault.until !== 'end' ? fault.until : undefined;

/** Returns the fault's target replica, or null if it has none. */
export function targetOf(fault: Fault): Target | null {
  if ('target' in fault) return fault.target;
  if ('perMille' in fault) return fault.only?.target ?? null;
  return fault.kind === 'partition' && 'target' in fault.shape ? fault.shape.target : null;
}

/** Returns a fault with another target. A fault without a target is unchanged. */
export function withTarget(fault: Fault, target: Target): Fault {
  if ('target' in fault) return { ...fault, target };
  if ('perMille' in fault)
    return fault.only ? { ...fault, only: { ...fault.only, target } } : fault;
  if (fault.kind !== 'partition' || !('target' in fault.shape)) return fault;
  return { ...fault, shape: { ...fault.shape, target } };
}

/** Returns the `id` of the fault whose start or end a trigger waits for. */
export const awaitedFaultOf = (trigger: Trigger | undefined): string | undefined =>
  trigger !== undefined && 'fault' in trigger ? trigger.fault : undefined;

/** Returns whether only servers report an event. */
export const isServerEvent = ({ event }: Trigger): boolean =>
  event === 'starts' || event === 'ends' || event === 'changes';

/**
 * The number of bits in the `faultKinds` mask, which selects the fault kinds of a generated case.
 * There are more kinds than bits, so some kinds share a bit.
 */
export const FAULT_BITS = 14;

/** The faults that kill a node and restart it. */
export const CRASH_KINDS: readonly FaultKind[] = kindsWith({
  process: ['crashes'],
  disk: ['kept', 'unsynced', 'erased'],
});

/** A `pause` that delays the target's disk, and leaves its process running. */
export type SlowDiskFault = Extract<Fault, { readonly kind: 'pause' }> & {
  readonly diskMs: number;
};

export const slowsDisk = (fault: Fault): fault is SlowDiskFault =>
  fault.kind === 'pause' && fault.diskMs !== undefined;

/** Returns whether no call to the target's disk returns before the fault ends. */
export const hangsDisk = (fault: Fault): boolean => slowsDisk(fault) && fault.diskMs >= fault.forMs;

/**
 * Returns whether a fault of this kind stops its target, or cuts it off from the other nodes. A fault for
 * which `slowsDisk` holds does neither.
 */
export const silencesNode = (kind: FaultKind): boolean =>
  kind === 'partition' ||
  kind === 'pause' ||
  hasTraits(kind, { process: ['crashes', 'terminates'] });

/** Returns whether a fault of this kind may discard a server's unsynced writes. */
export const cutsPower = (kind: string): boolean => hasTraits(kind, { disk: ['unsynced'] });

/** Returns whether a fault on a server may end early, once another node leads and serves. */
export const endsOnFailover = (fault: Fault): boolean =>
  fault.untilFailover === true &&
  targetOf(fault) !== null &&
  (fault.after ?? stopPointOf(fault) ?? turnOf(fault)) === undefined;

/** Removes a fault's trigger. `node` replaces the target `event`. Default: the trigger's `replica`, or node 0. */
export function withoutTrigger({ after, ...fault }: Fault, node?: number | null): Fault {
  if (targetOf(fault) !== 'event') return fault;
  return withTarget(fault, node ?? (after && 'replica' in after ? after.replica : null) ?? 0);
}

/** Removes the events that start and end a fault, and its `id`, so that recorded times can replace them all. */
export function withoutEvents(
  { id: _id, untilFailover: _end, ...fault }: Fault,
  node?: number | null,
): Fault {
  return withoutTrigger(fault, node);
}

export const turnOf = (fault: Fault): number | undefined =>
  'turn' in fault ? fault.turn : undefined;

/** Returns whether a fault starts only after the ordinary final checks. */
export const isLateTurn = (fault: Fault): boolean => (turnOf(fault) ?? 0) > 0;

/** Returns the call that a fault waits for. */
export function stopPointOf(fault: Fault): CrashPoint | undefined {
  if ('point' in fault) return fault.point;
  return 'statement' in fault ? { call: 'send', stack: [fault.statement] } : undefined;
}

export const crashPointOf = (fault: Fault): CrashPoint | undefined =>
  CRASH_KINDS.includes(fault.kind) ? stopPointOf(fault) : undefined;

/** Replaces or removes the call that a fault waits for. The same node makes the new call. */
export function withStopPoint(fault: Fault, point: CrashPoint | undefined): Fault {
  const { node } = stopPointOf(fault) ?? {};
  const [field, value] =
    'statement' in fault
      ? ['statement', point?.stack?.[0]]
      : ['point', point && { ...(node !== undefined && { node }), ...point }];
  const others = Object.entries(fault).filter(([name]) => name !== field);
  return Object.fromEntries(value === undefined ? others : [...others, [field, value]]) as Fault;
}

/** The current roles of a cluster's nodes. Only a host of servers chooses a follower. */
export interface NodeRoles {
  leader(): number;
  oldLeader(): number;
  follower?(): number;
}

/**
 * Returns the index of the node that a target names in a cluster of `size` nodes. The caller replaces
 * `event` with its node first.
 */
export function resolveTarget(target: Target, size: number, roles: NodeRoles): number {
  if (typeof target === 'number') return target % size;
  if (target === 'leader') return roles.leader();
  if (target === 'old-leader') return roles.oldLeader();
  if (target === 'follower' && roles.follower) return roles.follower();
  throw new RangeError(`the \`target\` ${target} needs a system of servers`);
}
