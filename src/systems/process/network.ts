// What lies between the nodes of a system: proxies (links.ts), or network namespaces (namespaces/).

import type { LinkFault } from '../../lab/faults/fault.ts';
import type { NodeAddress } from './definition.ts';

/** Which directed links are cut, by the numbers that the scenario has for nodes. */
export type IsCut = (from: number, to: number) => boolean;

export interface Cut {
  readonly isCut: IsCut;
  /** Ends connections and takes none; otherwise what is sent waits until the link is whole again. */
  readonly breaksOff: boolean;
}

export type Hurting = Extract<LinkFault, { readonly kind: 'drop' | 'delay' }>;

/** Faults are named by their places in the scenario. */
export interface Network {
  /** Where nodes listen and clients ask them. */
  readonly addresses: readonly NodeAddress[];
  /** Where nodes reach each other. */
  readonly doors: readonly NodeAddress[];
  /** Rejects with HostError. */
  open(): Promise<void>;
  /** A program with its arguments that starts a node's program in this network. */
  entrance(node: number): readonly string[];
  /** Whether a node accepts connections on its first port; clients reach it from then on. */
  accepts(node: number): Promise<boolean>;
  /** The program of a node has been spawned. */
  started?(node: number): void;
  /** The program of a node has ended. */
  ended?(node: number): void;
  /** Before a run with faults: does now what would make them late. */
  expectFaults?(): Promise<void>;
  cut(fault: number, cut: Cut): Promise<void>;
  /** `hit`: the node that the fault aims at, if it aims at one. */
  hurt(index: number, fault: Hurting, hit: number, seed: number): Promise<void>;
  /** Returns whether nodes have used the network under an active fault. Call it before `heal`. */
  sawTraffic(fault: number): boolean;
  heal(fault: number): Promise<void> | void;
  close(): Promise<void>;
}

/** What every network knows of its cluster. */
export interface Layout {
  readonly size: number;
  /** Of each node's ports. */
  readonly names: readonly string[];
  /** Free ones: for each node, and as many again where there are several nodes. */
  readonly ports: readonly number[];
  /** What the scenario calls a node. */
  readonly placeOf: (node: number) => number;
}

/** The addresses of all nodes, with the ports of the layout from the `shift`-th on. */
export function addressesOf(
  { size, names, ports }: Layout,
  hostOf: (node: number) => string,
  shift = 0,
): NodeAddress[] {
  return Array.from({ length: size }, (_, id) => {
    const own = ports.slice(shift + id * names.length);
    const [host, port] = [hostOf(id), own[0] ?? 0];
    const named = Object.fromEntries(names.map((name, at) => [name, own[at] ?? 0]));
    return { id, host, port, ports: named, url: `http://${host}:${String(port)}` };
  });
}

/** Whether a fault is on a link. */
export function isOn({ links, only }: Hurting, hit: number, from: number, to: number): boolean {
  if (only !== undefined && hit !== (only.direction === 'in' ? to : from)) return false;
  return links === undefined || links.some((link) => link.from === from && link.to === to);
}
