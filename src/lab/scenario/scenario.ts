// A scenario is the complete input of one run, as plain data. On a deterministic host, the same
// scenario always produces the same sequence of events.

import type { Fault, Target, Trigger } from '../faults/fault.ts';
import type { Guarantee } from './guarantee.ts';

/**
 * The cluster options of a scenario. Omitted options use the system's defaults. A system can add
 * its own options through declaration merging.
 */
export interface ClusterPlan {
  /**
   * The number of extra replicas, which start with empty disks and can be added as voters. Default:
   * `0`.
   */
  readonly spares?: number;
  /**
   * How much faster than real time each replica's clock runs, in thousandths. Default: no drift.
   */
  readonly clocksPerMille?: readonly number[];
}

/**
 * An operation kind with named arguments. It must be serializable, because it is stored in scenario
 * files and histories.
 */
export interface Operation {
  readonly kind: string;
  readonly [argument: string]: unknown;
}

/**
 * An operation that a client invokes `afterMs` virtual milliseconds after its previous response. A
 * system can add its own invocation options.
 */
export interface PlannedOperation<Op extends Operation = Operation> {
  /**
   * If set, the client first waits for this event, up to 600 ms on kvpaxos and 2 seconds on an object or
   * on servers. Occurrences are counted from the start of the run. `afterMs` starts after both the previous
   * response and the event. A `oneShot` client waits until the rest of the scenario has ended, and never
   * sends the operation if the event has not occurred by then.
   */
  readonly after?: Trigger;
  /**
   * For servers: the node that receives the operation first, resolved when the operation is due. `leader` is
   * the last leader that linlab has seen. Default: the client's `firstReplica`.
   */
  readonly node?: Target;
  /** The delay before the invocation, in virtual milliseconds. */
  readonly afterMs: number;
  readonly operation: Op;
}

/**
 * The operations of one single-threaded client. After an indeterminate operation, the client
 * continues under a new process ID.
 */
export interface ClientPlan<Op extends Operation = Operation> {
  /** The replica that the client contacts first. Default: the client's index modulo `replicas`. */
  readonly firstReplica?: number;
  /**
   * The maximum number of operations in flight. Each appears as a separate process in the history.
   * Default: `1`.
   */
  readonly pipeline?: number;
  /**
   * For servers and Maelstrom nodes: sends each operation once, to `firstReplica` only, and waits for no
   * response. Each `afterMs` then counts from the start of the run, or from its event. Default: `false`.
   */
  readonly oneShot?: boolean;
  /** For servers: stops when the other clients and the faults have ended. Default: `false`. */
  readonly background?: boolean;
  /** The operations, in the order in which the client invokes them. */
  readonly operations: readonly PlannedOperation<Op>[];
}

/**
 * Random network and disk disturbances that last for the whole run. Each random choice is a hash of
 * the scenario's seed and the identity of the message or sync.
 */
export interface Noise {
  /** The maximum extra message delay in milliseconds. Delays are uniformly distributed from 0. */
  readonly delayMsMax: number;
  /** The fraction of messages that are lost, in thousandths. */
  readonly dropPerMille: number;
  /** The fraction of messages that are delivered twice, in thousandths. */
  readonly duplicatePerMille: number;
  /**
   * The maximum extra duration of a disk sync in milliseconds. Durations are uniformly distributed
   * from 0.
   */
  readonly diskMsMax: number;
}

/** Replaces the uniform distribution of delays. It applies to objects and Maelstrom nodes. */
export interface DelayPattern {
  /**
   * With `delay-bounded`, only a few messages are late. With `pct`, each link has a constant delay,
   * and some links later fall behind all others. Default: uniformly distributed delays.
   */
  readonly pattern?: 'delay-bounded' | 'pct';
}

/**
 * Identifies one message by its link, kind, subject and occurrence. `about` is the subject as shown
 * in the trace, such as the client and request number.
 */
export interface MessageAddress {
  /** The sender: a replica (`r0`, `r1`, …) or a client process (`c0`, `c1`, …). */
  readonly from: string;
  readonly to: string;
  readonly message: string;
  readonly about: string;
  /** The zero-based index among the matching messages on the link. */
  readonly occurrence: number;
}

/** The fields of each override kind. A system adds its own kinds through declaration merging. */
export interface Overrides {
  readonly drop: MessageAddress;
  /** The message arrives `ms` milliseconds later than on a fault-free network. */
  readonly delay: { readonly ms: number } & MessageAddress;
  /** The message is delivered again `ms` milliseconds after the first delivery. */
  readonly duplicate: { readonly ms: number } & MessageAddress;
  /** The replica's disk sync with the zero-based index `sync` takes `ms` milliseconds longer. */
  readonly 'slow-sync': { readonly replica: number; readonly sync: number; readonly ms: number };
  /**
   * Sets the jitter of one election timeout, in milliseconds. `timeout` is a zero-based index
   * into the replica's election timeouts.
   */
  readonly 'election-jitter': {
    readonly replica: number;
    readonly timeout: number;
    readonly ms: number;
  };
}

/**
 * A single explicit deviation from fault-free network, disk or clock behavior, such as one dropped
 * message.
 */
export type Override = {
  [Kind in keyof Overrides]: { readonly kind: Kind } & Overrides[Kind];
}[keyof Overrides];

/**
 * The ending of a run of servers. A `full` run has all of its final waits, even after a violation. A
 * `prolonged` run extends the last wait at once while wrong results may still be repaired.
 */
export type Ending = 'full' | 'prolonged';

/** The expected result of replaying a scenario against the system on which it was found. */
export interface Expectation {
  readonly system: string;
  readonly verdict: 'linearizable' | 'holds' | 'violation' | 'unknown';
  /** The failure signature, or null if the run passes. */
  readonly signature: string | null;
  readonly traceHash: string;
  /** The system's own version. */
  readonly protocolVersion: number;
  /** The version of the host that simulated servers, an object or Maelstrom nodes. Default: none. */
  readonly simulatorVersion?: number;
  /** Default: the run skips its long waits after a violation. */
  readonly ending?: Ending;
  /** The guarantees to check. Default: linearizability only. */
  readonly guarantees?: readonly Guarantee[];
  /** The key order of each commit's `if` and `set` that has several keys. Default: as written. */
  readonly keyOrder?: readonly (readonly string[])[];
}

/** The campaign seed and case that produced a scenario. This does not affect execution. */
export interface Provenance {
  readonly seed: number;
  readonly case: number;
  /** For servers: the family of the plan that chose the case, such as `swarm`. */
  readonly family?: string;
  readonly note?: string;
}

/** The format tag of scenarios whose operations a system's definition declares. */
export const SYSTEM_SCENARIO_FORMAT = 'linlab/system-scenario@1' as const;

/**
 * The complete input of one run: the cluster, client operations, faults and random seed. A system
 * can add its own fields through declaration merging.
 */
export interface Scenario<Op extends Operation = Operation> {
  /** The file format and its version: the first for kvpaxos, the second for any other system. */
  readonly format: 'linlab/scenario@1' | typeof SYSTEM_SCENARIO_FORMAT;
  /** A short name for the scenario. Default: none. */
  readonly name?: string;
  /** A description of the behavior that the scenario demonstrates. Default: none. */
  readonly about?: string;
  /** The number of initial voters. */
  readonly replicas: number;
  /** The cluster options. Default: the system's defaults. */
  readonly cluster?: ClusterPlan;
  /** The clients, which run concurrently. */
  readonly clients: readonly ClientPlan<Op>[];
  /** The faults to inject. */
  readonly faults: readonly Fault[];
  /** Random disturbances. With null, messages arrive in order after a constant delay. */
  readonly noise: (Noise & DelayPattern) | null;
  /**
   * The seed for noise and link faults. Each random choice is a hash of the seed and the identity
   * of the affected event.
   */
  readonly seed: number;
  /** Changes to individual events, such as one dropped message. */
  readonly overrides: readonly Override[];
  /**
   * The liveness deadline in milliseconds, or null for none. After the last response, all faults
   * end and every client must be served again within this time, or within the cluster's recovery
   * time if that is longer. In a replay, the `progressWithinMs` of a definition replaces it.
   */
  readonly progressWithinMs: number | null;
  /**
   * Heals only one quorum for the final liveness check. The other replicas keep their faults and
   * are partitioned from that quorum. By default, all replicas are healed.
   */
  readonly progressBy?: 'quorum';
  /**
   * The guarantees to check on a server. Convergence and delivery guarantees add final reads to the
   * run. Default: those of the system.
   */
  readonly guarantees?: readonly Guarantee[];
  /**
   * For servers: faults keep their schedule after the clients have finished, and wait this many more
   * milliseconds for their points. By default, pending crashes then start at once, other pending
   * faults are dropped, and active faults end within 3 seconds.
   */
  readonly backgroundMs?: number;
  /**
   * For servers: leaves the cluster alone for this many milliseconds between the end of all faults and
   * the final checks, so that it can finish its recovery. Default: `0`.
   */
  readonly quietMs?: number;
  /**
   * For servers that are often unavailable: linlab asks for the leader at this interval, and a client
   * that every node refuses waits for up to this long. A fault on `leader` then waits for no election.
   * By default, these times are 150 ms and 50 ms.
   */
  readonly pollMs?: number;
  /**
   * `oneShot` clients skip a write while this many of their writes are pending or indeterminate, because
   * the checker may have to try every order of those. Default: no limit.
   */
  readonly openWritesMax?: number;
  /**
   * For simulated servers that use ZeroMQ: libzmq's I/O thread runs up to this many milliseconds late,
   * and a socket handles connections only while the program uses it. Campaigns set `1`. By default,
   * all background work happens at once.
   */
  readonly zeromqThreadMs?: number;
  /** The result that `linlab replay --expected` compares with. Default: none. */
  readonly expected?: Expectation;
  /** The campaign and case that produced the scenario. Default: none. */
  readonly provenance?: Provenance;
  /** Lets `linlab shrink` recognize its own unedited output. Default: none. */
  readonly checksum?: string;
}
