// Extends linlab's generic types with the kvpaxos-specific cluster options, scenario fields,
// invariants, coverage points and trace entries.

import type { Format } from '../protocol/configuration.ts';
import type { Settings } from '../protocol/settings.ts';
import type { InvariantId } from '../replica/invariants.ts';
import type { Effect, Input } from '../replica/io.ts';
import type { CoveragePoint } from '../replica/coverage-points.ts';
import type { ClientInput, ClientEffect } from './client-step.ts';

/** A sent message and its scheduled deliveries. */
export interface SentFrame {
  /** Zero-based index of the message in the run. */
  readonly frame: number;
  readonly to: string;
  /**
   * Scheduled arrival times, in virtual milliseconds. A dropped message has none, and a duplicated
   * message has two.
   */
  readonly arrivals: readonly number[];
  readonly because: 'sent' | 'noise' | 'fault' | 'override' | 'down';
  /** Set if a fault held the message until its last arrival. */
  readonly isHeld?: true;
}

/** A change in the state of the connection to replica `peer`. */
export interface LinkEvent {
  readonly peer: number;
  readonly isUp: boolean;
  /**
   * The replica's description of the cluster, or null if the replica has stopped. Only clients
   * receive it, and only in scenarios in which an operator edits the configuration files.
   */
  readonly hello?: {
    /** The address of each replica. */
    readonly addresses: readonly number[];
    readonly settings?: Pick<Settings, 'sessionTtlMs' | 'pipelineMax'>;
  } | null;
}

/**
 * One step of a replica or client. `frame` is the index of the delivered message, or null if the
 * input did not arrive over the network.
 */
interface Step<StepInput, StepEffect> {
  readonly step: number;
  readonly atMs: number;
  readonly input: StepInput;
  /** If present, the step handles this event, and `input` is a timer that did not really fire. */
  readonly link?: LinkEvent;
  readonly frame: number | null;
  readonly effects: readonly StepEffect[];
  readonly sent: readonly SentFrame[];
}

declare module '../../lab/scenario/scenario.ts' {
  interface Scenario<Op extends Operation = Operation> {
    /**
     * Makes the liveness check also require that the operator's unfinished actions complete, while
     * a client keeps up to `writers` writes in flight. All replicas are healed, even with
     * `progressBy`. Default: the operator gives up.
     */
    readonly operatorProgress?: { readonly writers: number };
  }
  interface ClusterPlan {
    /** Overrides for the settings of every replica. Default: none. */
    readonly settings?: Partial<Settings>;
    /** Quorum sizes for Paxos phases 1 and 2. Default: majorities. */
    readonly quorums?: { readonly phase1: number; readonly phase2: number };
    /**
     * The newest wire and disk format that the replicas support at the start of the run. Default:
     * the newest format.
     */
    readonly software?: Format;
    /** How far ahead each replica's clock is at the start, in milliseconds. Default: `0`. */
    readonly clockOffsetsMs?: readonly number[];
    /**
     * Makes the simulator run the server and the client library around the protocol, and encode
     * every message. Listings, watches and `disconnects` imply it. The live host always does so.
     */
    readonly fullStack?: true;
    /** Makes a lost message or a crash break the simulated connection, which its ends notice. */
    readonly disconnects?: true;
  }
  interface ClientPlan<Op extends Operation = Operation> {
    /** Number of times the client runs its list of operations. Default: `1`. */
    readonly rounds?: number;
  }
  interface PlannedOperation<Op extends Operation = Operation> {
    /**
     * Makes a `get` a follower read: the contacted replica serves it after checking with the
     * leader.
     */
    readonly read?: 'here';
    /**
     * Aborts the call if it is still pending after this many milliseconds. It implies
     * `cluster.fullStack`, and has no effect on listings and watches. Default: none.
     */
    readonly abortAfterMs?: number;
    /** Aborts the call by closing the client, which then connects again. Default: a signal. */
    readonly abortBy?: 'close';
  }
}

declare module '../../lab/generate/draft.ts' {
  interface ClusterKnobs {
    readonly spares: number;
    readonly reads: number;
    readonly elections: number;
    readonly here: number;
    readonly pipeline: number;
    readonly snapshots: number;
    readonly sessions: number;
    readonly clocks: number;
    readonly quorums: number;
    readonly software: number;
    readonly limits: number;
    readonly core: number;
  }
}

declare module '../../lab/run/outcome.ts' {
  interface Marks extends Record<CoveragePoint, true> {}
  interface Invariants extends Record<InvariantId, true> {}
  interface TraceEntries {
    readonly replica: Step<Input, Effect> & { readonly replica: number };
    /**
     * A step taken by a client. `session` is the process ID that the client had in the history when
     * its session began.
     */
    readonly client: Step<ClientInput, ClientEffect> & { readonly session: number };
  }
}
