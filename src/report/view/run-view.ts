// Defines the display data of one run, with all text already formatted. The data is built from a
// `RunRecord` in Node.js and embedded in the report, where it feeds the timeline and the tables.

import type { StepLog } from './step-log.ts';

/** A horizontal lane of the timeline. */
export interface LaneView {
  /** `c0`, `c1`, … for client processes, and `r0`, `r1`, … for replicas. */
  readonly id: string;
  readonly kind: 'client' | 'probe' | 'replica';
  /** A short annotation displayed with the lane's name, such as `spare`. May be empty. */
  readonly note: string;
}

export type OutcomeName = 'ok' | 'fail' | 'info' | 'open';

export interface OperationView {
  /** The operation's index in invocation order, counting failed operations. */
  readonly id: number;
  readonly lane: string;
  readonly key: string;
  /** The operation type, such as `get` or `put`. */
  readonly kind: string;
  /** A description short enough for a timeline bar, such as `put(x, "1")`. */
  readonly label: string;
  /** The full description of the operation. Only very long values are truncated. */
  readonly text: string;
  readonly outcome: OutcomeName;
  /** A description of the response, or the reason why the outcome is unknown. */
  readonly result: string;
  readonly callMs: number;
  /** The time of the response. Null for indeterminate (`info`) and pending (`open`) operations. */
  readonly returnMs: number | null;
  /**
   * The time at which the operation completed or the client gave up. Null for a pending operation.
   */
  readonly endedMs: number | null;
  readonly inConflict: boolean;
  /**
   * True for a liveness probe, which is sent after all faults are healed and is not part of the
   * history.
   */
  readonly isProbe: boolean;
  /** The operation's one-based position in the linearization, or null if it has none. */
  readonly order: number | null;
  /** The time at which the linearization point is drawn. */
  readonly pointMs: number | null;
  /**
   * Describes how the operation relates to the longest linearizable prefix of a failing history.
   * May be empty.
   */
  readonly begins: string;
  /** The client session and request number as they appear in messages, such as `c0/1`. */
  readonly request: string;
}

export interface FaultView {
  /** The index into the scenario's faults. The isolation of a liveness check follows them. */
  readonly id: number;
  readonly kind: string;
  /** A short label for the fault's band in the timeline. */
  readonly label: string;
  readonly sentence: string;
  readonly fromMs: number;
  readonly toMs: number;
  /**
   * The lane of the affected replica. Null if the fault has no single target or the target was not
   * recorded.
   */
  readonly lane: string | null;
  /** False if the run ended before the fault started. */
  readonly begun: boolean;
  /** Present if the view ends before the fault does. */
  readonly continues?: true;
}

/** The outcome of one delivery attempt of a message. */
export type DeliveryOutcome =
  | 'delivered'
  | 'partition'
  | 'crash'
  | 'unreadable'
  | 'untaken'
  | 'under-way';

export interface DeliveryView {
  readonly atMs: number;
  readonly fate: DeliveryOutcome;
}

/** An inclusive range of log slots. */
export type SlotRange = readonly [number, number];

export interface MessageView {
  /** The message's sequence number within the run. */
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly about: string;
  readonly content: string;
  readonly sentMs: number;
  /** True if an identical message was sent earlier on the same link. */
  readonly repeats: boolean;
  /**
   * The delivery attempts. There are none if the message was dropped when sent, and two if it was
   * duplicated.
   */
  readonly legs: readonly DeliveryView[];
  readonly because: 'sent' | 'noise' | 'fault' | 'override' | 'down';
  /** The delay in addition to the latency of a fault-free network. */
  readonly delayMs: number;
  /** The index of the scenario override that affected the message, or null. */
  readonly override: number | null;
  /** The requests that the message carries or responds to, such as `c0/1`. */
  readonly regards: readonly string[];
  /** The log slots that the message refers to. */
  readonly slots: readonly SlotRange[];
  /** A short summary of the content. Set only for messages in the failure-only view. */
  readonly says?: string;
  /** True if the message carries the incorrect response. */
  readonly isFatal?: boolean;
}

/** An interval during which a replica is the leader, down, paused or failing. */
export interface PeriodView {
  readonly id: number;
  readonly lane: string;
  readonly kind: 'leads' | 'down' | 'paused' | 'failing';
  readonly label: string;
  readonly fromMs: number;
  readonly toMs: number;
}

export type EventKind =
  | 'start'
  | 'restart'
  | 'crash'
  | 'life'
  | 'follow'
  | 'promise'
  | 'written'
  | 'synced'
  | 'unsaved'
  | 'decide'
  | 'snapshot'
  | 'configure'
  | 'operator'
  | 'mark'
  | 'log'
  | 'broken';

/** An instantaneous event on a replica's timeline. */
export interface EventView {
  readonly id: number;
  readonly lane: string;
  readonly kind: EventKind;
  readonly atMs: number;
  readonly label: string;
  readonly sentence: string;
  /** The slot and the ballots of a violated invariant. */
  readonly subject?: { readonly slot?: number; readonly ballots?: readonly string[] };
}

/** A voter configuration, with the time and the replica at which it first appeared. */
export interface ConfigurationView {
  readonly number: number;
  readonly sentence: string;
  readonly atMs: number;
  readonly lane: string;
}

export interface OverrideView {
  readonly id: number;
  readonly sentence: string;
  /** The IDs of the messages that the override affected. Empty if there is no trace. */
  readonly messages: readonly number[];
}

/**
 * The longest linearizable prefix of a non-linearizable history, and the operations that cannot
 * extend it.
 */
export interface LongestPrefixView {
  /** The key with the conflict. Operations on other keys are ignored. */
  readonly key: string;
  /** The total number of operations on the key. */
  readonly count: number;
  /**
   * The operations of the prefix in order, each with its linearization point and the key's
   * resulting value.
   */
  readonly beginning: readonly {
    readonly id: number;
    readonly pointMs: number;
    readonly value: string;
  }[];
  /** The candidates for the next operation, each with the reason why it is invalid. */
  readonly next: readonly { readonly id: number; readonly why: string }[];
  /** False if the search reached its limit, in which case a longer prefix may exist. */
  readonly isComplete: boolean;
}

/** The part of a run that is relevant to its failure. */
export interface FailureView {
  /** The end of the failure-only view. Later events are unrelated to the failure. */
  readonly endMs: number;
  /** The relevant messages, each with a summary in `says`. */
  readonly messages: readonly MessageView[];
  /**
   * The ID of the operation with the incorrect response, or null if no single operation was
   * identified.
   */
  readonly wrong: number | null;
  /**
   * For a stalled run, the IDs of the last successful operation and of some operations that never
   * got a response.
   */
  readonly stall?: { readonly last: number | null; readonly waiting: readonly number[] };
  /** Whether to keep the lanes of nodes that have no message or event in this view. */
  readonly showsAllNodes?: true;
  /** For a run that made progress too slowly, the ID of the operation that took too long. */
  readonly slow?: number;
}

/** The data for the step-by-step view, or the reason why it is unavailable. */
export type OptionalStepLog =
  | {
      readonly kind: 'steps';
      readonly stepLog: StepLog;
      /**
       * Describes each protocol rule that occurs in the steps as a question, such as "Which replica
       * does the client try next?". Keyed by rule name.
       */
      readonly questions: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'none'; readonly why: string };

export interface RunView {
  readonly format: 'linlab/run-view@1';
  /** The time at which the timeline ends. */
  readonly endMs: number;
  readonly traced: boolean;
  readonly lanes: readonly LaneView[];
  readonly operations: readonly OperationView[];
  readonly faults: readonly FaultView[];
  readonly messages: readonly MessageView[];
  readonly periods: readonly PeriodView[];
  readonly events: readonly EventView[];
  readonly overrides: readonly OverrideView[];
  /** The voter configurations in order of first appearance. */
  readonly configurations: readonly ConfigurationView[];
  /**
   * The longest linearizable prefix. Null if the history is linearizable or no prefix was computed.
   */
  readonly stuck: LongestPrefixView | null;
  /** Null if the run has no failure to highlight. */
  readonly failure: FailureView | null;
  readonly stepping: OptionalStepLog;
  /** Notes that describe the data omitted from the report. */
  readonly leftOut: readonly string[];
  /**
   * The idle intervals. They are precomputed for long runs, whose messages are decoded only on
   * demand.
   */
  readonly quiet?: readonly { readonly fromMs: number; readonly toMs: number }[];
}
