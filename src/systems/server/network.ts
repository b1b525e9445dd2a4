// The interface for injecting network faults between nodes. It is implemented with TCP proxies and
// with network namespaces.

import type { LinkFault } from '../../lab/faults/fault.ts';
import type { ClientLink } from './client-link.ts';
import type { NodeAddress } from './definition.ts';

/** Returns whether a directed link is blocked. Nodes are identified by their scenario indexes. */
export type LinkPredicate = (from: number, to: number) => boolean;

export interface NetworkPartition {
  readonly isCut: LinkPredicate;
  /**
   * If true, existing and new connections are reset. Otherwise, data is held until the partition
   * heals.
   */
  readonly resetsConnections: boolean;
}

export type DropOrDelayFault = Extract<LinkFault, { readonly kind: 'drop' | 'delay' }>;

/** The remote hosts and ports that identify connections to a slow reader. */
export type SlowPeers = readonly (string | number)[];

/** The new connections that no partition has cut, and the total time that linlab took to identify their callers. */
export type OwnDelay = Readonly<Record<'connections' | 'ms', number>>;

/** The network of a cluster. Faults are identified by their index in the scenario. */
export interface Network {
  /** The totals since the start. Absent if the network adds no delay of its own. */
  readonly ownDelay?: OwnDelay;
  /** Ends the random delays of the scenario's noise. */
  endNoise?(): void;
  /** The addresses that nodes listen on and clients connect to. */
  readonly addresses: readonly NodeAddress[];
  /** The addresses that nodes use to reach each other. */
  readonly peerAddresses: readonly NodeAddress[];
  /** Sets up the network. Rejects with a HostError on failure. */
  open(): Promise<void>;
  /** Returns the command prefix that runs a node's program inside this network. */
  commandPrefix(node: number): readonly string[];
  /**
   * Returns whether a node accepts connections on its first port. Once this returns true, clients
   * can reach the node.
   */
  accepts(node: number): Promise<boolean>;
  /** Called after a node's process is spawned. */
  started?(node: number): void;
  /** Called after a node's process exits. */
  ended?(node: number): void;
  /** Called before a run with faults, to do slow setup that would otherwise delay the faults. */
  prepareForFaults?(): Promise<void>;
  partition(fault: number, partition: NetworkPartition): Promise<void>;
  /**
   * Starts a drop or delay fault. `target` is the affected node, if the fault is limited to one
   * node.
   */
  degrade(index: number, fault: DropOrDelayFault, target: number, seed: number): Promise<void>;
  /**
   * Hides from a node's peers that its connections are about to close. `heal` brings its machine back,
   * which then answers data on those connections with a reset.
   */
  silence(fault: number, node: number): Promise<void>;
  /** Starts a `client-link` fault, and returns a function that ends it. */
  disturbClients(link: ClientLink): () => void;
  /**
   * Makes a node stop reading. A real network has buffers, so it only holds the data of other nodes, and
   * returns the addresses at which their writes should wait.
   */
  stopReading(fault: number, node: number): Promise<SlowPeers> | void;
  /** Returns whether a node has a connection to another one that no fault can reach. */
  isBypassed?(): Promise<boolean>;
  /** Returns whether nodes have used the network under an active fault. Call it before `heal`. */
  sawTraffic(fault: number): boolean;
  heal(fault: number): Promise<void> | void;
  close(): Promise<void>;
}

/** The nodes and ports of a cluster. */
export interface ClusterLayout {
  readonly size: number;
  /** The names of each node's ports. */
  readonly names: readonly string[];
  /** Free ports for all nodes. A cluster of several nodes gets twice as many, for the proxies. */
  readonly ports: readonly number[];
  /** Returns the URL of a node that does not serve HTTP. */
  readonly urlOf?: (node: number, port: number) => string | undefined;
  /** Converts a node ID to its index in the scenario, where the initial leader is 0. */
  readonly scenarioIndexOf: (node: number) => number;
}

/** Builds the addresses of all nodes, using the layout's ports from index `portOffset` onward. */
export function addressesOf(
  { size, names, ports, urlOf }: ClusterLayout,
  hostOf: (node: number) => string,
  portOffset = 0,
): NodeAddress[] {
  return Array.from({ length: size }, (_, id) => {
    const nodePorts = ports.slice(portOffset + id * names.length);
    const host = hostOf(id);
    const port = nodePorts[0] ?? 0;
    const portsByName = Object.fromEntries(names.map((name, at) => [name, nodePorts[at] ?? 0]));
    return {
      id,
      host,
      port,
      ports: portsByName,
      url: urlOf?.(id, port) ?? `http://${host}:${String(port)}`,
    };
  });
}

/** Returns whether a fault loses data together with its connection, so that nothing is retransmitted. */
export const resetsOnLoss = (fault: DropOrDelayFault): boolean =>
  fault.kind === 'drop' && fault.connections === 'reset';

/** Returns whether a fault applies to the directed link from `from` to `to`. Null stands for the clients. */
export function affectsLink(
  { links, only }: LinkFault,
  target: number,
  from: number | null,
  to: number | null,
): boolean {
  if (only !== undefined && target !== (only.direction === 'in' ? to : from)) return false;
  return links === undefined || links.some((link) => link.from === from && link.to === to);
}
