// The definition of a system that runs as server processes, one per node.

import type { AnyModel, Operation, Operations } from '../../lab/run/operations.ts';
import type { Condition } from '../shared/state-checks.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import type { ServerFaultKind } from '../../lab/faults/traits.ts';
import { kindsWith } from '../../lab/faults/traits.ts';

/** The network address of a node. */
export interface NodeAddress {
  /** The node's zero-based ID. */
  readonly id: number;
  /** A loopback address, or that of the node's own network namespace. */
  readonly host: string;
  /** The node's first port. */
  readonly port: number;
  /** All the node's ports, keyed by the names in the definition's `ports` option. */
  readonly ports: Readonly<Record<string, number>>;
  /** The node's base URL, `http://host:port`. */
  readonly url: string;
}

/** The settings passed to `command` to start a node. The node must listen on `host` and `port`. */
export interface ProcessNode extends NodeAddress {
  /** The node's data directory, which survives restarts. */
  readonly dir: string;
  /**
   * The peer addresses of all nodes, including this node. Nodes must use these addresses to reach
   * each other, so that linlab can inject network faults.
   */
  readonly nodes: readonly NodeAddress[];
}

/** A node together with the addresses of the supporting nodes. */
export interface ClusterNode extends ProcessNode {
  /** The peer addresses of the nodes of each role in the definition's `roles` option. */
  readonly roles: Readonly<Record<string, readonly NodeAddress[]>>;
}

/** The node that an adapter callback sends its request to. */
export interface TargetNode extends NodeAddress {
  /** Aborts when the request times out. Pass this signal to your client library. */
  readonly signal: AbortSignal;
  /**
   * A name such as `run3` that no earlier run on these servers had, and no concurrent run has. Add it to
   * the names of queues or tables. `command` and `ready` do not receive it, and `setup` receives that of the first run.
   */
  readonly runId?: string;
}

/** The argument of a `ready` function: the node's own address, its directory and its peers. */
export interface StartingNode extends TargetNode, ClusterNode {}

/** Declares a field whose value comes from an optional callback. */
type ResultOf<Name extends string, Value> = unknown extends Value
  ? { readonly [Field in Name]?: Value }
  : { readonly [Field in Name]: Value };

/** A node with the result of `setup` as `context`. */
export type NodeWithContext<Context> = TargetNode & ResultOf<'context', Context>;

/** A node with the result of `setup` as `context`, and the result of `connect` as `client`. */
export type ConnectedNode<Client, Context = unknown> = NodeWithContext<Context> &
  ResultOf<'client', Client>;

/** The argument of `perform`. linlab always sets the optional fields. */
export type PerformingNode<Client, Context = unknown> = ConnectedNode<Client, Context> & {
  /**
   * Identifies the caller within the run, on every node and after a timeout. A caller starts its next
   * operation only when linlab has stopped waiting for the previous one.
   */
  readonly clientId?: number;
  /** 1 for the first call with this operation, and higher after a refusal or with `retries`. */
  readonly attempt?: number;
};

/** The state of one node, as passed to `invariants` and `sometimes`. */
export interface NodeState<State> {
  readonly id: number;
  readonly state: State;
  /** The state that the node last reported. Undefined at the start of a run and after a `wipe`. */
  readonly previous: State | undefined;
}

// Results are JSON whose shape only the application knows.
// oxlint-disable-next-line typescript/no-explicit-any
type Json = any;

/** An operation that a client sent. All its retries count as one operation. */
export type CompletedOperation<I extends Operation = Operation> = I extends unknown
  ? {
      readonly kind: I['kind'];
      /** The arguments, with the value of each `resultOf`. */
      readonly args: Omit<I, 'kind'>;
      /** A `failed` operation must have no effect. An `unknown` one may or may not have taken effect. */
      readonly status: 'acknowledged' | 'failed' | 'unknown';
      /** The result of `perform`, if the operation was acknowledged. */
      readonly result?: Json;
      /** The error as a string, if the operation was not acknowledged. */
      readonly error?: string;
      /** The milliseconds from the start of the run to the first attempt. */
      readonly startMs: number;
      /** When the operation ended. Absent if its outcome is unknown, because it may take effect later. */
      readonly endMs?: number;
    }
  : never;

/** The argument of each function in the `rules` of a definition. */
export interface SettledSystem<
  I extends Operation = Operation,
  Client = unknown,
  Context = unknown,
> {
  /** The operations that the clients sent, in the order in which they started. */
  readonly operations: readonly CompletedOperation<I>[];
  /** Returns the acknowledged operations of one kind. */
  readonly acknowledged: <Kind extends I['kind']>(
    kind: Kind,
  ) => CompletedOperation<I & { readonly kind: Kind }>[];
  /** The nodes that serve clients, by ID, as `perform` receives them. */
  readonly nodes: readonly [ConnectedNode<Client, Context>, ...ConnectedNode<Client, Context>[]];
  /** The nodes of each role. The `url` of a database is its connection string. */
  readonly roles: Readonly<Record<string, readonly [NodeAddress, ...NodeAddress[]]>>;
  /** The result of `setup`. */
  readonly context: Context;
  /** Aborts when the rule has taken too long. */
  readonly signal: AbortSignal;
}

/** A Node.js program that runs unchanged both in the simulator and as a real process. */
export interface NodeProgramOptions {
  /** The main file: CommonJS, an ES module or TypeScript. A path is relative to `cwd`. */
  readonly entry: string | URL;
  /**
   * The program's arguments. A function is called at every start, and may read and write files in
   * the node's directory. Default: none.
   */
  readonly args?:
    | readonly (string | number)[]
    | ((node: ClusterNode) => readonly (string | number)[]);
  /** Environment variables to add to those of linlab. Default: none. */
  readonly env?:
    | Readonly<Record<string, string | number>>
    | ((node: ClusterNode) => Readonly<Record<string, string | number>>);
  /**
   * Whether some simulated cases split and merge the chunks of TCP connections, as real networks
   * can. Default: `true`.
   */
  readonly splitsChunks?: boolean;
}

export type DatabaseKind = 'postgres' | 'redis';

/** Supporting nodes, such as the database of a service. Clients do not contact them. */
export interface Role extends Pick<
  ProcessDefinition,
  'command' | 'node' | 'ready' | 'exitsOnPurpose' | 'toleratedFailures'
> {
  /**
   * Starts a private server from the installed programs, in place of `command` or `node`. It also runs
   * with the simulator. The `url` of such a node is its connection string. Default: none.
   */
  readonly database?: DatabaseKind;
  /**
   * Runs the migrations of a `database` once, outside the simulation. Every case starts from the
   * resulting state. It must close its connections. Default: none.
   */
  readonly setup?: (database: Pick<NodeAddress, 'url' | 'host' | 'port'>) => unknown;
  /** The number of nodes with this role. Default: `1`. */
  readonly nodes?: number;
  /**
   * Set this to `false` for a worker that listens on no port. It starts last, after `setup`, and only
   * `ready` decides when it is ready. Default: `true`.
   */
  readonly listens?: boolean;
  /**
   * The only faults that may target these nodes. With `['partition', 'client-link']`, a stand-in for an
   * outside service can be unreachable or lose a response, but keeps its memory. Default: all faults.
   */
  readonly faults?: readonly ProcessFault[];
}

/** The argument of the `failover` callback. */
export interface Failover {
  /** The ID of the leader that became unavailable. */
  readonly lost: number;
  /** The client addresses of all nodes. */
  readonly nodes: readonly TargetNode[];
  /** The addresses that nodes use to reach each other. */
  readonly peers: readonly NodeAddress[];
}

/** The argument of the callbacks of a custom fault. */
export interface FaultTools<Context = unknown> {
  /** The node that the fault strikes, with its data directory and the peer addresses. */
  readonly node: StartingNode & NodeWithContext<Context>;
  /** The client addresses of all nodes that serve clients, by ID. */
  readonly nodes: readonly NodeWithContext<Context>[];
  /** Kills the node. It stays down until `start` is called or the fault has been undone. */
  readonly stop: () => Promise<void>;
  /** Starts the node after `stop`, and waits until it is ready. */
  readonly start: () => Promise<void>;
}

/** A fault of your own, such as compacting a log or replacing a member. */
export interface CustomFault<Context = unknown> {
  /** Starts the fault. If it throws or returns a failed `Response`, the fault is not counted as applied. */
  readonly apply: (tools: FaultTools<Context>) => unknown;
  /**
   * Ends the fault, even if `apply` has thrown. It is called again until it succeeds, for up to
   * `readyWithinMs` after all other faults have ended. Default: none.
   */
  readonly undo?: (tools: FaultTools<Context>) => unknown;
  /**
   * States that the fault only takes its own node out, so that it counts toward `toleratedFailures`.
   * Some cases then keep it active until the other nodes have served. Default: `false`.
   */
  readonly isTolerated?: boolean;
  /**
   * States that the fault may be active together with other custom faults that have this option, as two
   * requests to change the members may. Default: `false`, so it is skipped while another one is active.
   */
  readonly mayOverlap?: boolean;
}

/**
 * Throw this from `perform` when a node rejected an operation, so that the operation has not taken
 * effect and never will. The client then tries the next node. After other errors, except a refused
 * connection, the outcome of a write is indeterminate.
 *
 * @example
 * ```ts
 * if (reply.error === 'not leader') throw new Refused(reply.error);
 * ```
 */
export class Refused extends Error {
  override readonly name = 'Refused';
}

/** Faults that can be injected into processes without root privileges. */
export const PROCESS_FAULTS = [
  'partition',
  'crash',
  'wipe',
  'pause',
  'clock',
  'disk-full',
  'drop',
  'delay',
  'tear',
  'power-loss',
  'silent-crash',
  'client-link',
  'slow-reader',
  'idle',
  'restart',
  'io-error',
  'damage',
] as const satisfies readonly ServerFaultKind[];

export type ProcessFault = (typeof PROCESS_FAULTS)[number];

/**
 * Faults that require starting the processes in a special environment, which some machines and
 * programs do not support.
 */
export const PREPARED_FAULTS = kindsWith({ needs: ['faketime', 'fuse', 'mount'] });

export type PreparedFault = (typeof PREPARED_FAULTS)[number];

/** Options for a system that runs as server processes. */
export interface ProcessDefinition<
  I extends Operation = Operation,
  O = unknown,
  Client = unknown,
  Context = unknown,
  State = unknown,
> {
  /** The name to pass to `--system`. */
  readonly name: string;
  /** A one-sentence description of the system. Default: the value of `name`. */
  readonly description?: string;
  /** The version of the servers, such as `etcd 3.4.23`, for reports of real processes. Default: none. */
  readonly version?: string;
  /** The verdict that campaigns should reach. Default: `linearizable`. */
  readonly expected?: 'linearizable' | 'violation';
  readonly model: AnyModel;
  readonly operations: Operations;
  /**
   * The guarantees to check unless a campaign requests others, such as `['eventual']` or
   * `['at-least-once', 'in-order']`. Default: `['linearizable']`.
   */
  readonly guarantees?: readonly Guarantee[];
  /**
   * Named rules that must hold after all faults have ended and the system has settled. Each fails an
   * assertion or returns false to report a violation. Any other error is a violation if the rule holds
   * in the same case without faults or concurrency. A rule is called repeatedly, so it must not change
   * the system. Default: none.
   */
  readonly rules?: Readonly<Record<string, (system: SettledSystem<I, Client, Context>) => unknown>>;
  /**
   * How many times a client sends an operation again, with the same arguments, while its outcome is
   * unknown. Give one number for all operations, or one for each kind, as in `{ place: 2 }`. Default: `0`.
   */
  readonly retries?: number | Readonly<Partial<Record<I['kind'], number>>>;
  /**
   * For rules, convergence and delivery: the milliseconds without any change after which the final results
   * count. It must exceed the system's longest retry, sync or visibility timeout. Some cases also wait
   * this long before their final checks. Default: 20 minutes
   * in the simulator, or more if the program has long timers. Real processes get 10 seconds, after which a missing item gives `unknown`.
   */
  readonly settleMs?: number;
  /** The number of nodes that serve clients. Default: `1`. */
  readonly nodes?: number;
  /**
   * How many of the last `nodes` run outside the cluster until a custom fault adds them. A fault that is
   * meant for a follower or a majority never strikes them. Default: `0`.
   */
  readonly spares?: number;
  /**
   * The number of nodes of one role that may be down at once. A node that has crashed counts for the
   * rest of its case, because it may still be recovering. Lower it for a cluster that keeps its data in
   * memory. Default: all nodes.
   */
  readonly nodesDownMax?: number;
  /**
   * The number of these nodes that may stay down, isolated or with a failing disk. The cluster must then
   * read and write within `progressWithinMs`, or else within at least a minute. Default: no such check, but three or more
   * nodes that stop whenever one is out leave the test undecided.
   */
  readonly toleratedFailures?: number;
  /**
   * States that these nodes exit on purpose and rely on a supervisor. `true` permits every exit that a
   * fault may explain. A list, such as `['disk-full']`, permits exits at any time after those faults.
   * Aborts and uncaught exceptions remain findings, except after a disk fault and in some restarts.
   * Default: `false`.
   */
  readonly exitsOnPurpose?: boolean | readonly (ProcessFault | 'custom')[];
  /** The name of those nodes in reports, which append each node's ID. Default: `n`. */
  readonly role?: string;
  /**
   * Supporting nodes by role name. Each role starts after the previous one is ready, and before the
   * nodes that serve clients. Faults affect them too. Default: none.
   */
  readonly roles?: Readonly<Record<string, Role>>;
  /**
   * The names of the ports that each node listens on, such as `['client', 'peer']`. Default:
   * `['port']`.
   */
  readonly ports?: readonly string[];
  /**
   * The command that starts a node in the foreground. It must work with both an empty and an
   * existing data directory.
   *
   * A string is a shell command in which `{port}`, `{host}`, `{dir}`, `{id}`, `{url}` and named
   * ports are substituted, as are `{db.port}` and so on for the first node of a role `db`. A function returns a shell command or an argument array. It is called at
   * every start, and may write configuration files to the node's directory.
   */
  readonly command?: string | ((node: ClusterNode) => string | readonly string[]);
  /**
   * The Node.js program of a node, in place of `command`. The system can then also run in the
   * simulator.
   */
  readonly node?: NodeProgramOptions;
  /**
   * How network faults are injected. `proxies` interrupts and delays TCP connections. `namespaces`
   * gives each node its own IP address and drops packets of any protocol, which requires nftables
   * and `unshare -Urn`. Default: `proxies`, or `namespaces` if the nodes bypass the proxies or need
   * their ports.
   */
  readonly network?: 'proxies' | 'namespaces';
  /** The working directory of `command`. Default: the current working directory. */
  readonly cwd?: string;
  /**
   * The files and directories outside `dir` whose loss is harmless, such as `['logs', '/tmp/app-*.pid']`.
   * A path is relative to `cwd`, and `*` matches any part of a name. Disk faults reach only `dir`, so a
   * node that changes any other file leaves the test undecided. Default: none.
   */
  readonly disposableFiles?: readonly string[];
  /**
   * An extra readiness check, run once the node's first port accepts connections. A path such as
   * `/health` must respond successfully to GET. A regular expression must match the node's output.
   * A function must return anything other than `false`. Default: only the port is checked.
   */
  readonly ready?: string | RegExp | ((node: StartingNode) => unknown);
  /**
   * The time limit for a node to become ready, in milliseconds. A restart that keeps exiting for this
   * long, or is not ready after twice as long, is a finding. Default: `20000`.
   */
  readonly readyWithinMs?: number;
  /**
   * Prepares a new cluster once all nodes are ready, for example by creating tables. `connect`,
   * `perform`, `leader`, `state` and `reset` receive the result as `node.context`. Default: none.
   */
  readonly setup?: (nodes: readonly TargetNode[]) => Context | Promise<Context>;
  /** Releases the result of `setup` before the cluster is stopped. Default: none. */
  readonly teardown?: (context: Context, nodes: readonly TargetNode[]) => unknown;
  /**
   * Opens one client's connection to a node. `perform` receives the result as `node.client`. After
   * an error other than `Refused`, a timeout or a restart of the node, the client connects again.
   * `node.signal` aborts if connecting takes too long, and after `close`. Default: none.
   */
  readonly connect?: (node: NodeWithContext<Context>) => Client | Promise<Client>;
  /** Closes a result of `connect`. Default: none. */
  readonly close?: (client: Client) => unknown;
  /**
   * Sends an operation to a node and returns the result. Throw `Refused` if the operation
   * definitely had no effect.
   */
  readonly perform: (node: PerformingNode<Client, Context>, operation: I) => O | Promise<O>;
  /** The timeout for one operation, in milliseconds. Default: `1000`. */
  readonly timeoutMs?: number;
  /**
   * Returns the ID of the current leader, or null if there is none. Scenarios number the nodes
   * starting from the leader at the start of the run. Default: node 0 is treated as the leader.
   */
  readonly leader?: (
    nodes: readonly (TargetNode & { readonly context?: Context })[],
  ) => number | null | Promise<number | null>;
  /**
   * The time it takes to replace an unavailable leader, in milliseconds. Generated faults last
   * longer than this. Default: `1000` if `leader` or `failover` is set, otherwise `0`.
   */
  readonly failoverMs?: number;
  /**
   * Promotes another node, for systems that rely on an operator to do so. Called at most once per
   * run, after the leader has been down, paused or partitioned from the majority for `failoverMs`.
   * The next run starts new processes. Default: none.
   */
  readonly failover?: (failover: Failover) => unknown;
  /**
   * Clears the system's data between runs. Without `reset`, each run uses a unique key prefix if
   * all operations have a string `key` and there are no `rules`, and starts new processes otherwise. A write
   * that has timed out may take effect after `reset`, so linlab repeats a failure that it could explain.
   */
  readonly reset?: (nodes: readonly NodeWithContext<Context>[]) => unknown;
  /**
   * Fetches the data of a node that `invariants` and `sometimes` examine and that reports show. It
   * is called about every 50 ms during a run. Default: none.
   */
  readonly state?: (node: ConnectedNode<Client, Context>) => State | Promise<State>;
  /**
   * Decodes a binary message for the story of a simulated run, as in `accept slot=3 value=5.`. It receives
   * one write to a socket, a datagram, or a ZeroMQ or WebSocket frame. The first word of the result names
   * the message. Return null for other data. Default: the size, and the test's values in the data.
   */
  readonly describeMessage?: (data: Uint8Array) => string | null | undefined;
  /** Decodes one write to the file with the given name in the same way. Default: as for `describeMessage`. */
  readonly describeRecord?: (data: Uint8Array, file: string) => string | null | undefined;
  /**
   * Named conditions on the nodes that responded to `state`. Each returns false or fails an assertion
   * to report a violation. The nodes are not sampled at the same instant. Default: none.
   */
  readonly invariants?: Readonly<Record<string, Condition<[nodes: readonly NodeState<State>[]]>>>;
  /**
   * Named conditions or patterns of log lines (coverage points) that must occur during a campaign,
   * which is inconclusive otherwise. Generated faults can start when one occurs. Default: none.
   */
  readonly sometimes?: Readonly<
    Record<string, RegExp | ((nodes: readonly NodeState<State>[]) => boolean)>
  >;
  /**
   * After all faults have ended, a read and a write must succeed within this many milliseconds.
   * Default: at least a minute, and up to 20 minutes in the simulator.
   */
  readonly progressWithinMs?: number;
  /**
   * Whether the system must recover: after the faults, every node must answer, and reads and writes must
   * succeed again. `false` turns off no other check. Default: `true`.
   */
  readonly strict?: boolean;
  /**
   * The faults that the system should tolerate. Default: `crash`, `pause`, `client-link`, `slow-reader`
   * and `idle` and, where the host has them, `power-loss`, `tear`, `partition`, `drop`, `delay` and `silent-crash`.
   */
  readonly faults?: readonly ProcessFault[];
  /**
   * Your own faults by name, which are injected in addition to `faults`. Only one of them is active at
   * a time, unless they have `mayOverlap`. `--faults` selects one as `custom:NAME`. Default: none.
   */
  readonly customFaults?: Readonly<Record<string, CustomFault<Context>>>;
}
