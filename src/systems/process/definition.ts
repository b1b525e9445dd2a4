// What is said of a program that opens sockets, one process a node, to have it tested.

import type { FaultKind } from '../../lab/faults/fault.ts';
import type { AnyModel, Operation, Operations } from '../../lab/run/operations.ts';

/** Where a node is reached. */
export interface NodeAddress {
  /** From 0. */
  readonly id: number;
  readonly host: string;
  /** The first of its ports. */
  readonly port: number;
  /** All of them, by the names that the definition gives. */
  readonly ports: Readonly<Record<string, number>>;
  /** `http://host:port` */
  readonly url: string;
}

/** What a node's program is told. It listens on its own `host` and `port`. */
export interface ProcessNode extends NodeAddress {
  /** A folder of its own, which outlives its process. */
  readonly dir: string;
  /** Where nodes reach each other, itself included: through the lab, which can cut them off there. */
  readonly nodes: readonly NodeAddress[];
}

/** The node that a client asks, and when it gives up. */
export interface AskedNode extends NodeAddress {
  readonly signal: AbortSignal;
}

/** What an operator knows who replaces the leader. */
export interface Failover {
  /** Number of the node that has led. */
  readonly lost: number;
  readonly nodes: readonly AskedNode[];
  /** Where nodes reach each other. */
  readonly peers: readonly NodeAddress[];
}

/**
 * Thrown by an adapter whose node refused an operation: it had no effect and never will. The client asks
 * the next node then. After any other error nobody knows.
 */
export class Refused extends Error {
  override readonly name = 'Refused';
}

/** Faults that can be inflicted on processes without privileges. */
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
] as const satisfies readonly FaultKind[];

export type ProcessFault = (typeof PROCESS_FAULTS)[number];

/** Those for which programs are started in another way, which not every machine and not every program allows. */
export const PREPARED_FAULTS = [
  'clock',
  'disk-full',
  'tear',
] as const satisfies readonly ProcessFault[];

export type PreparedFault = (typeof PREPARED_FAULTS)[number];

export const FAILOVER_MS = 1000;

export interface ProcessDefinition<I extends Operation = Operation, O = unknown> {
  readonly name: string;
  readonly description?: string;
  /** What campaigns should find; linearizable if nobody says. */
  readonly expected?: 'linearizable' | 'violation';
  readonly model: AnyModel;
  readonly operations: Operations;
  /** How many processes make up the system: 1 if nobody says. */
  readonly nodes?: number;
  /** Names of a node's ports, if it has several. */
  readonly ports?: readonly string[];
  /**
   * Starts a node in the foreground, on its folder, whether that is empty or not. A line for the shell,
   * in which {port}, {host}, {dir}, {id} and {url} are filled in, or a program and its arguments. A function
   * is called at each start, and may write what the program reads into the folder.
   */
  readonly command: string | ((node: ProcessNode) => string | readonly string[]);
  /**
   * What lies between nodes. `proxies`, if nobody says: TCP connections are cut and delayed. `namespaces`: each node
   * has an address of its own, and packets of any protocol are dropped; it needs nftables and `unshare -Urn`.
   */
  readonly network?: 'proxies' | 'namespaces';
  /** Where the command is run; where the lab is if nobody says. */
  readonly cwd?: string;
  /**
   * When a node can be asked: its first port accepts connections, and then a GET of this path ('/health')
   * succeeds, its output matches this, or this resolves to anything but false.
   */
  readonly ready?: string | RegExp | ((node: AskedNode) => unknown);
  /** A node must be ready within this: 20 seconds if nobody says. */
  readonly readyWithinMs?: number;
  /** Asks a node. Throws Refused where the operation surely had no effect. */
  readonly perform: (node: AskedNode, operation: I) => O | Promise<O>;
  /** An operation is given up after this: 1 second if nobody says. */
  readonly timeoutMs?: number;
  /**
   * Number of the node that leads, or null; without it the first one is taken for the leader. Scenarios
   * count nodes from whoever leads when a run begins.
   */
  readonly leader?: (nodes: readonly AskedNode[]) => number | null | Promise<number | null>;
  /** After this another node leads where the leader is gone: 1 second if nobody says. Faults last longer. */
  readonly failoverMs?: number;
  /**
   * Makes another node the leader, as an operator does where the system does not do it by itself. It is called when
   * the leader has been down, stopped or cut off from most for `failoverMs`, once in a run; the next run has fresh
   * processes.
   */
  readonly failover?: (failover: Failover) => unknown;
  /**
   * Makes the system forget all that earlier runs did. Without it each run has keys of its own where all
   * operations have a `key`, and fresh processes where not.
   */
  readonly reset?: (nodes: readonly AskedNode[]) => unknown;
  /** What it is meant to survive; `crash` and `pause`, and what can happen to links, if nobody says. */
  readonly faults?: readonly ProcessFault[];
}
