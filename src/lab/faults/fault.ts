// Faults as plain data. Faults name replicas by their owner, the index in the cluster, never by
// what a message claims. A fault carries its duration, so that no half of one can be left over.

/** One-directional link between two replicas. */
export interface Link {
  readonly from: number;
  readonly to: number;
}

/** Who is hit: a replica's index, whoever leads when the fault begins, or whoever led before that. */
export type Target = number | 'leader' | 'old-leader';

/** Shapes of a partition between replicas (Jepsen's names). Clients reach every replica. */
export type PartitionShape =
  /** Replicas in different groups do not hear each other; who is in no group is alone. */
  | { readonly kind: 'groups'; readonly groups: readonly (readonly number[])[] }
  /** One replica hears nobody and is heard by nobody. */
  | { readonly kind: 'isolate'; readonly target: Target }
  /** Every replica sees a majority, no two the same one. */
  | { readonly kind: 'ring' }
  /** Two halves that hear each other only through one replica. */
  | { readonly kind: 'bridge'; readonly bridge: number }
  /** What `from` sends does not arrive anywhere, what it is sent does; or the reverse. */
  | { readonly kind: 'one-way'; readonly target: Target; readonly direction: 'in' | 'out' };

/**
 * Something that happens in a run, and the how-manieth time counts: 1 for the first. `replica`: only
 * what it does is counted; by default what any replica does.
 */
export type Trigger =
  /** A replica begins to lead. */
  | { readonly event: 'leads'; readonly nth: number; readonly replica?: number }
  /** A replica sends a message of this kind to another one, or to a client. */
  | {
      readonly event: 'sends';
      readonly message: string;
      readonly nth: number;
      readonly replica?: number;
    }
  /** A write with a record of this kind is durable, and its replica has not been told so yet. */
  | {
      readonly event: 'syncs';
      readonly record: string;
      readonly nth: number;
      readonly replica?: number;
    }
  /** A replica takes a rare branch (a coverage mark). */
  | {
      readonly event: 'marks';
      readonly mark: string;
      readonly nth: number;
      readonly replica?: number;
    }
  /** A client learns what became of its operation. */
  | { readonly event: 'answers'; readonly nth: number };

/** When a fault begins and how long it lasts. */
export interface Timed {
  /** Where it is there: begins `atMs` after this has happened, and never if it does not. */
  readonly after?: Trigger;
  /** Virtual milliseconds from the start of the run, or from its trigger. */
  readonly atMs: number;
  readonly forMs: number;
}

/** A fault that hits one replica. */
export interface OnReplica extends Timed {
  readonly target: Target;
}

/** Links are all of the cluster, clients included, where none are named. */
interface OnLinks extends Timed {
  readonly links?: readonly Link[];
  /** Only messages of this kind are hit. */
  readonly message?: string;
  /** Only messages that one replica is sent (`in`) or sends (`out`) are hit. */
  readonly only?: { readonly target: Target; readonly direction: 'in' | 'out' };
  /** No more messages than so many are hit: 1 for the next one alone. */
  readonly most?: number;
  /** Share of the messages that are hit, in thousandths. */
  readonly perMille: number;
}

/** Faults by kind, with what each has to say. A system adds those that only it can suffer. */
export interface Faults {
  readonly partition: { readonly shape: PartitionShape } & Timed;
  /** Volatile state and unsynced writes are lost; the replica restarts from its disk. */
  readonly crash: OnReplica;
  /** As a crash, but each unsynced write may be kept, lost or torn in the middle. */
  readonly tear: OnReplica;
  /**
   * As a crash, and some synced sectors are damaged meanwhile, where the cluster can bear it;
   * `recent`: one of the last of the log, which may hold what is not decided yet; `unreadable`: one of the log, and
   * a read ends early there. Only the store can suffer that.
   */
  readonly damage: { readonly recent?: true; readonly unreadable?: true } & OnReplica;
  /**
   * As a crash, and the disk is replaced by an empty one, where the cluster can bear it; `old`: by a copy that
   * was made of it when the replica last started. Only the store can suffer that.
   */
  readonly wipe: { readonly old?: true } & OnReplica;
  /**
   * Every write fails; a replica that notices ends and restarts when the disk works again. For want
   * of space nothing of it is written; `io`: for an error of the device, and each may be kept, lost
   * or torn all the same.
   */
  readonly 'disk-full': { readonly io?: true } & OnReplica;
  /** The replica stands still; what arrives meanwhile waits for it. */
  readonly pause: OnReplica;
  /**
   * The time of day that the replica is told is `byMs` ahead of the right one (behind: negative), from one moment
   * to the next; `drifts`: little by little, in the time that the fault lasts.
   */
  readonly clock: { readonly byMs: number; readonly drifts?: true } & OnReplica;
  readonly drop: OnLinks;
  /** Hit messages arrive later by up to `maxMs`; `steady`: by exactly as much, so in order. */
  readonly delay: { readonly maxMs: number; readonly steady?: true } & OnLinks;
  /** Hit messages arrive a second time, up to `maxMs` later. */
  readonly duplicate: { readonly maxMs: number } & OnLinks;
  /** Hit messages are overtaken by those sent in the next `maxMs`: a delay within a short window. */
  readonly reorder: { readonly maxMs: number } & OnLinks;
}

export type Fault = {
  [Kind in keyof Faults]: { readonly kind: Kind } & Faults[Kind];
}[keyof Faults];

export type FaultKind = Fault['kind'];

/** A fault that hits messages on links. */
export type LinkFault = Extract<Fault, { readonly perMille: number }>;

/** Whom a fault aims at, or null for one that aims at nobody. */
export function targetOf(fault: Fault): Target | null {
  if ('target' in fault) return fault.target;
  if ('perMille' in fault) return fault.only?.target ?? null;
  return fault.kind === 'partition' && 'target' in fault.shape ? fault.shape.target : null;
}

/** Bits of drafts that stand for kinds of faults (descriptor.ts): kinds beyond them share one with an earlier kind. */
export const FAULT_BITS = 14;

/** The faults that kill a node and restart it. */
export const CRASH_KINDS: readonly FaultKind[] = ['crash', 'wipe', 'tear'];
