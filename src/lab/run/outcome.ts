// What one execution of a scenario leaves behind, the same on every host.

import type { History, KvOutput } from 'linlab/porcupine';
import type { ClientOperation, Override } from '../scenario/scenario.ts';
import type { CarriedMessage } from './carried.ts';
import type { Complaint } from './complaint.ts';
import type { RunLog } from './log.ts';
import type { AnyModel } from './operations.ts';

/**
 * Rare branches and broken invariants that runs tell of, by name. The lab has none: a system adds its own
 * by declaring them in this module, so that whoever knows the system knows them.
 */
export interface Marks {}
export interface Invariants {}

/** Something other than the history that makes a run a violation. */
export type RunFailure =
  | {
      readonly kind: 'invariant';
      readonly id: keyof Invariants;
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
    }
  /** A replica's code threw. */
  | {
      readonly kind: 'crash';
      readonly replica: number;
      readonly atMs: number;
      readonly step: number;
      readonly detail: string;
    }
  /** No progress although nothing was wrong any more. */
  | { readonly kind: 'liveness'; readonly atMs: number; readonly detail: string };

/** What a trace tells of, by kind. A system adds what its own parts do. */
export interface TraceEntries {
  /** A fault of the scenario begins or ends; `replica` is whom it hit, where it hits one. */
  readonly fault: {
    readonly atMs: number;
    readonly fault: number;
    readonly phase: 'begin' | 'end';
    readonly replica: number | null;
  };
  /** A frame that was to arrive and did not. */
  readonly lost: {
    readonly atMs: number;
    readonly frame: number;
    /** `unreadable`: written in a format that the receiver does not know. */
    readonly because: 'partition' | 'crash' | 'unreadable';
  };
}

/** One step of one actor, or one act of the world. */
export type TraceEntry = {
  [Kind in keyof TraceEntries]: { readonly kind: Kind } & TraceEntries[Kind];
}[keyof TraceEntries];

/** When a fault was under way, in the run's own milliseconds. */
export interface FaultPeriod {
  /** Its place in the scenario. */
  readonly fault: number;
  readonly fromMs: number;
  /** Null: to the end. */
  readonly toMs: number | null;
  /** Whom it hit, null where it aims at nobody; missing where the host does not say. */
  readonly replica?: number | null;
}

/** A fault that the host injected and then found to have had no effect. */
export interface IneffectiveFault {
  /** Index of the fault in the scenario. */
  readonly fault: number;
  /** The observation and the remedy, on one line without a final period. */
  readonly reason: string;
}

export interface RunOutcome extends RunLog {
  /**
   * Of a system with operations of its own they are what it says; the type speaks of the store's, as
   * programs were written against it.
   */
  readonly history: History<ClientOperation, KvOutput>;
  /** By what its answers are judged, where the system is no key-value store. */
  readonly model?: AnyModel;
  /** What is wrong by rules that the system has of its own. */
  readonly complaint?: Complaint;
  /** All that it has carried, of a system whose messages mean nothing to the lab; present when a trace is asked for. */
  readonly messages?: readonly CarriedMessage[];
  /** At most one of each kind, in the order in which they were found. */
  readonly failures: readonly RunFailure[];
  /**
   * Names every event and payload in order and the replicas' states; 16 hexadecimal digits. Null
   * where the host runs free, so that no two runs are the same, and where nobody asked.
   */
  readonly traceHash: string | null;
  readonly steps: number;
  /** There where the run had not ended when it had taken all steps that it may: its rest is not known. */
  readonly isCutShort?: true;
  /** There where nothing is wrong and it is still not known whether the run went well: why. */
  readonly undecided?: string;
  /** Virtual time of the last response to a client. */
  readonly virtualMs: number;
  readonly marks: ReadonlyMap<keyof Marks, number>;
  /** How often a replica began to lead; null where the host does not see it. */
  readonly reigns: number | null;
  /** How often each kind of fault began. */
  readonly faultsBegun: number;
  /** Every fault that began, in order. */
  readonly faultPeriods: readonly FaultPeriod[];
  /** Faults that had no effect. A campaign does not count them as evidence. */
  readonly ineffectiveFaults?: readonly IneffectiveFault[];
  /** An error that the adapter threw outside any operation. It makes a campaign inconclusive. */
  readonly uncaughtError?: string;
  /** Abstract states of the cluster (world/abstract-state.ts); null where the host sees none. */
  readonly states: ReadonlySet<string> | null;
  /** Present when asked for, unless the run took more than 500,000 steps. */
  readonly trace: readonly TraceEntry[] | null;
  /** All draws that left the quiet network, as overrides; present when asked for. */
  readonly deviations: readonly Override[] | null;
}

/** What a deterministic host leaves behind: its trace has a name. */
export interface DeterministicOutcome extends RunOutcome {
  readonly traceHash: string;
}

/** What a caller may ask a host to keep beyond the outcome itself. */
export interface RunOptions {
  readonly trace?: boolean;
  /** False: no trace hash, which takes a fifth of a run and only pinned runs need. */
  readonly hash?: boolean;
  readonly deviations?: boolean;
  /**
   * Steps that the run may take. By default as many as its operations and its virtual time explain,
   * which no sound system needs.
   */
  readonly stepsMax?: number;
}
