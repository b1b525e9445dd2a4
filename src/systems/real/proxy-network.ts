// Injects network faults through a TCP proxy in front of every node port. TCP streams never lose,
// duplicate or reorder data, so packet loss is modeled as a retransmission delay.

import { once } from 'node:events';
import type { Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { mixInt, hashToUnitInterval } from '../../base/hash.ts';
import { proxySockets, disturbSockets } from '../server/client-link.ts';
import { resetWhenNoticed } from './half-open.ts';
import type { NodeProcesses } from '../../platform/socket-owners.ts';
import {
  connectionKey,
  destinationOf,
  findConnectionOwners,
} from '../../platform/socket-owners.ts';
import type { NodeAddress } from '../server/definition.ts';
import type {
  NetworkPartition,
  SlowPeers,
  DropOrDelayFault,
  ClusterLayout,
  Network,
  OwnDelay,
} from '../server/network.ts';
import { addressesOf, affectsLink, resetsOnLoss } from '../server/network.ts';
import { acceptsConnections, HOST } from '../../platform/ports.ts';
import type { FlowPolicy } from '../shared/relay.ts';
import { Relay } from '../shared/relay.ts';

/** A proxy that only one caller uses, so that its connections need no lookup. */
export interface OwnLink {
  /** Null stands for the clients. */
  readonly caller: number | null;
  readonly node: number;
  /** The proxy's port, and the name of the node's port to which it leads. */
  readonly port: number;
  readonly portName: string;
  /** Returns the policy for one direction of a new connection, in place of that of `degrade`. */
  readonly newPlanner: (from: number | null, to: number | null) => FlowPolicy['plan'];
}

interface ProxyOptions {
  /** Returns a tap for a new connection to a node, if it needs one. */
  readonly tapFor?: ((node: number) => Tap | undefined) | undefined;
  /** Further proxies. Default: none. */
  readonly links?: readonly OwnLink[];
}

/** Maps the proxy port that peers connect to onto the port that the node listens on. */
interface ProxyRoute {
  readonly node: number;
  readonly port: number;
  readonly nodePort: number;
  readonly link?: OwnLink;
  /** The remaining connections whose caller has closed its side, oldest first. */
  readonly abandoned: Set<Relay>;
}

/** The IDs of the sending and receiving nodes. Null stands for a process that is not a node. */
type Endpoints = readonly [number | null, number | null];

/**
 * An active drop or delay fault, its target node, and the number of chunks that it may still
 * affect.
 */
interface ActiveLinkFault {
  readonly fault: DropOrDelayFault;
  readonly target: number;
  /** Returns the next random number in [0, 1) for the given link. */
  readonly draw: (from: number, to: number) => number;
  remaining: number;
}

/**
 * Linux retransmits unacknowledged data after this timeout, and doubles the timeout on each retry.
 */
const RETRANSMIT_MS = 200;
const RETRANSMITS_MAX = 3;

/**
 * A partition resets new connections together, after up to this long. Partitioned nodes reconnect
 * in a loop, and finding the node that opened each connection takes milliseconds.
 */
const RECONNECT_BACKOFF_MS = 50;

/**
 * The number of abandoned connections that each port keeps for a node that is cut off or paused. A
 * caller that times out and dials again would otherwise use up linlab's file descriptors.
 */
const ABANDONED_MAX = 256;

/**
 * Creates an independent random stream for each link, so that traffic on one link does not change
 * the faults on another.
 */
function createLinkRandom(seed: number): ActiveLinkFault['draw'] {
  const counters = new Map<number, number>();
  return (from, to) => {
    const link = mixInt(mixInt(seed, from), to);
    const nth = counters.get(link) ?? 0;
    counters.set(link, nth + 1);
    return hashToUnitInterval(link, nth);
  };
}

/** Decides whether a fault affects the next chunk on a link, and counts that chunk. */
function strikes(active: ActiveLinkFault, from: number, to: number): boolean {
  const { fault, target, remaining, draw } = active;
  if (remaining === 0 || !affectsLink(fault, target, from, to)) return false;
  if (draw(from, to) * 1000 >= fault.perMille) return false;
  active.remaining--;
  return true;
}

/** A proxied connection, consisting of the accepted socket and the socket to the node. */
interface ProxyConnection {
  readonly route: ProxyRoute;
  readonly relay: Relay;
  /** The node that opened the connection. Null before the lookup, or if the owner is not a node. */
  caller: number | null;
  isLookedUp: boolean;
  isHalfOpen: boolean;
}

/** Sees the data of one connection just before it is forwarded. */
export type Tap = (sender: number | null, bytes: Buffer, isRequest: boolean) => void;

/** A port of a node, and the port at which its peers reach it. Without proxies, both are the same. */
export type ProxiedPort = Readonly<Record<'port' | 'proxy', number>>;

export const proxiedPortsOf = (
  { addresses, peerAddresses }: Network,
  node: number,
): ProxiedPort[] =>
  Object.entries(addresses[node]?.ports ?? {}).map(([name, port]) => ({
    port,
    proxy: peerAddresses[node]?.ports[name] ?? port,
  }));

export class ProxyNetwork implements Network {
  readonly #options: ProxyOptions;
  ownDelay: OwnDelay = { connections: 0, ms: 0 };
  readonly addresses: readonly NodeAddress[];
  readonly peerAddresses: readonly NodeAddress[];
  readonly #layout: ClusterLayout;
  readonly #runningNodes: () => readonly NodeProcesses[];
  readonly #servers = new Map<ProxyRoute, Server>();
  readonly #connections = new Set<ProxyConnection>();
  readonly #partitions = new Map<number, NetworkPartition>();
  readonly #linkFaults = new Map<number, ActiveLinkFault>();
  /** The active faults that have applied to a connection between two nodes. */
  readonly #effective = new Set<number>();
  /** The function that brings back the machine of each silent crash. */
  readonly #silences = new Map<number, () => void>();
  #lastLookup: Promise<void> = Promise.resolve();
  /** The lookup that waits for the current one to finish. */
  #nextLookup: Promise<void> | null = null;
  /** Pending while new connections wait for their reset. */
  #backoff: Promise<void> | null = null;

  constructor(
    layout: ClusterLayout,
    runningNodes: () => readonly NodeProcesses[],
    options: ProxyOptions = {},
  ) {
    this.#options = options;
    const { size, names } = layout;
    this.#layout = layout;
    this.#runningNodes = runningNodes;
    this.addresses = addressesOf(layout, () => HOST);
    this.peerAddresses =
      size === 1 ? this.addresses : addressesOf(layout, () => HOST, size * names.length);
  }

  async open(): Promise<void> {
    const { size, names, ports } = this.#layout;
    for (const [at, port] of ports.slice(size * names.length).entries()) {
      await this.#startProxy({
        node: Math.floor(at / names.length),
        port,
        nodePort: ports[at] ?? 0,
        abandoned: new Set(),
      });
    }
    for (const link of this.#options.links ?? []) {
      const { node, port, portName } = link;
      const nodePort = this.addresses[node]?.ports[portName] ?? 0;
      await this.#startProxy({ node, port, nodePort, link, abandoned: new Set() });
    }
  }

  commandPrefix(): readonly string[] {
    return [];
  }

  accepts(node: number): Promise<boolean> {
    return acceptsConnections(this.addresses[node]?.port ?? 0);
  }

  async #startProxy(route: ProxyRoute): Promise<void> {
    // Allow half-open connections, because one side may keep sending after the other has finished.
    const server = createServer({ noDelay: true, allowHalfOpen: true, pauseOnConnect: true });
    server.on('connection', (inbound) => this.#onConnection(route, inbound));
    this.#servers.set(route, server);
    await once(server.listen(route.port, HOST), 'listening');
    // If reopening fails, the node stays unreachable for its peers until its next restart.
    server.on('error', ({ message }) =>
      process.emitWarning(`proxy of node ${String(route.node)}: ${message}`),
    );
  }

  started(node: number): void {
    for (const [route, server] of this.#servers) {
      if (route.node === node && !server.listening) server.listen(route.port, HOST);
    }
  }

  /**
   * Closes the proxies of a node that has exited, so that its peers get ECONNREFUSED as they would
   * without a proxy.
   */
  ended(node: number): void {
    for (const [route, server] of this.#servers) if (route.node === node) server.close();
  }

  #onConnection(route: ProxyRoute, inbound: Socket): void {
    const outbound = connect({
      port: route.nodePort,
      host: HOST,
      noDelay: true,
      allowHalfOpen: true,
    });
    const relay: Relay = new Relay(inbound, outbound, () => {
      this.#connections.delete(connection);
      route.abandoned.delete(relay);
    });
    const connection: ProxyConnection = {
      route,
      relay,
      caller: route.link?.caller ?? null,
      isLookedUp: false,
      isHalfOpen: false,
    };
    proxySockets.add(outbound);
    this.#connections.add(connection);
    const refuse = (): void => relay.reset();
    outbound.once('error', refuse).once('connect', () => {
      outbound.off('error', refuse);
      relay.flush();
    });
    for (const event of ['end', 'close']) inbound.once(event, () => this.#onAbandoned(connection));
    // A paused node may not accept the connection, and only reading shows that the caller has left.
    void this.#startForwarding(connection);
  }

  #onAbandoned(connection: ProxyConnection): void {
    const { abandoned } = connection.route;
    if (this.#connections.has(connection)) abandoned.add(connection.relay);
    const [oldest] = abandoned;
    if (abandoned.size > ABANDONED_MAX) oldest?.reset();
  }

  async #startForwarding(connection: ProxyConnection): Promise<void> {
    const acceptedMs = performance.now();
    const tap = this.#options.tapFor?.(connection.route.node);
    if (tap || this.#partitions.size + this.#linkFaults.size > 0) await this.#identify();
    if (!this.#connections.has(connection)) return;
    const { relay, route } = connection;
    const policyOf = (endpoints: () => Endpoints, isRequest = false): FlowPolicy => ({
      isHeld: () =>
        relay.outbound.connecting ||
        connection.isHalfOpen ||
        this.#partitionsOn(endpoints()).length > 0,
      plan:
        route.link?.newPlanner(...endpoints()) ??
        ((bytes) => {
          if (this.#losesData(endpoints())) {
            relay.reset();
            return [];
          }
          tap?.(endpoints()[0], bytes, isRequest);
          return [{ bytes, copiesAfterMs: [this.#delayOn(endpoints())], allowsReordering: false }];
        }),
    });
    relay.start(
      policyOf(() => [connection.caller, route.node], true),
      policyOf(() => [route.node, connection.caller]),
    );
    const partitions = this.#partitionsAcross(connection);
    if (partitions.length === 0 && connection.caller !== null) {
      const { connections, ms } = this.ownDelay;
      this.ownDelay = { connections: connections + 1, ms: ms + performance.now() - acceptedMs };
    }
    this.#recordEffects(connection);
    if (partitions.some(({ resetsConnections }) => resetsConnections))
      await (this.#backoff ??= wait(RECONNECT_BACKOFF_MS).then(() => void (this.#backoff = null)));
    if (this.#connections.has(connection)) this.#refresh([connection]);
  }

  prepareForFaults(): Promise<void> {
    // Retry failed lookups, because /proc/net/tcp can omit a connection while others open and
    // close.
    for (const connection of this.#connections) connection.isLookedUp = connection.caller !== null;
    return this.#identify();
  }

  /**
   * Finds the node that opened each new connection. This is slow, so it is done only in runs with
   * faults.
   */
  #identify(): Promise<void> {
    // All callers share the next lookup, so each waits for at most two, however fast nodes reconnect.
    return (this.#nextLookup ??= this.#lastLookup.then(() => {
      this.#nextLookup = null;
      return (this.#lastLookup = this.#lookUpCallers());
    }));
  }

  async #lookUpCallers(): Promise<void> {
    const unknown = [...this.#connections].filter(
      ({ isLookedUp, route }) => !isLookedUp && !route.link,
    );
    if (unknown.length === 0) return;
    const keyOf = ({ relay: { inbound }, route }: ProxyConnection): string =>
      connectionKey(inbound.remotePort ?? 0, route.port);
    const owners = await findConnectionOwners(this.#runningNodes(), unknown.map(keyOf));
    for (const connection of unknown) {
      connection.caller = owners.get(keyOf(connection)) ?? null;
      connection.isLookedUp = true;
    }
  }

  /** Returns the partitions that block a link. Partitions affect only connections between nodes. */
  #partitionsOn([from, to]: Endpoints): NetworkPartition[] {
    if (from === null || to === null) return [];
    const fromIndex = this.#layout.scenarioIndexOf(from);
    const toIndex = this.#layout.scenarioIndexOf(to);
    return [...this.#partitions.values()].filter(({ isCut }) => isCut(fromIndex, toIndex));
  }

  #partitionsAcross({ caller, route: { node } }: ProxyConnection): NetworkPartition[] {
    return [...this.#partitionsOn([caller, node]), ...this.#partitionsOn([node, caller])];
  }

  /** Returns whether a fault loses the next chunk on a link, together with its connection. */
  #losesData([sender, receiver]: Endpoints): boolean {
    if (sender === null || receiver === null || sender === receiver) return false;
    const from = this.#layout.scenarioIndexOf(sender);
    const to = this.#layout.scenarioIndexOf(receiver);
    return [...this.#linkFaults.values()].some(
      (active) => resetsOnLoss(active.fault) && strikes(active, from, to),
    );
  }

  /** Returns the delay that the active faults add to the next chunk on a link, in milliseconds. */
  #delayOn([sender, receiver]: Endpoints): number {
    if (sender === null || receiver === null) return 0;
    const from = this.#layout.scenarioIndexOf(sender);
    const to = this.#layout.scenarioIndexOf(receiver);
    let delayMs = 0;
    for (const active of this.#linkFaults.values()) {
      const { fault } = active;
      const draw = (): number => active.draw(from, to);
      const isHit = (): boolean => draw() * 1000 < fault.perMille;
      if (resetsOnLoss(fault) || !strikes(active, from, to)) continue;
      if (fault.kind === 'delay') delayMs += fault.maxMs * (fault.steady === true ? 1 : draw());
      else {
        delayMs += RETRANSMIT_MS;
        for (let nth = 1; nth < RETRANSMITS_MAX && isHit(); nth++)
          delayMs += RETRANSMIT_MS * 2 ** nth;
      }
    }
    return delayMs;
  }

  async partition(fault: number, partition: NetworkPartition): Promise<void> {
    this.#partitions.set(fault, partition);
    await this.#identify();
    this.#refresh();
  }

  async degrade(
    index: number,
    fault: DropOrDelayFault,
    target: number,
    seed: number,
  ): Promise<void> {
    const draw = createLinkRandom(mixInt(seed, index));
    this.#linkFaults.set(index, { fault, target, draw, remaining: fault.most ?? Infinity });
    await this.#identify();
    this.#refresh();
  }

  async silence(fault: number, node: number): Promise<void> {
    await this.#identify();
    const cut = [...this.#connections].filter(
      ({ caller, route }) => (caller === node) !== (route.node === node),
    );
    if (cut.length === 0) return;
    for (const connection of cut) connection.isHalfOpen = true;
    await resetWhenNoticed(
      cut.map(({ caller, relay }) => ({
        relay,
        survivor: caller === node ? relay.outbound : relay.inbound,
      })),
      new Promise((resolve) => this.#silences.set(fault, resolve)),
    );
  }

  async stopReading(fault: number, node: number): Promise<SlowPeers> {
    const index = this.#layout.scenarioIndexOf(node);
    await this.partition(fault, { isCut: (_, to) => to === index, resetsConnections: false });
    const opened = [...this.#connections].flatMap(({ caller, relay }) =>
      caller === node ? (relay.outbound.localPort ?? []) : [],
    );
    return [...Object.values(this.peerAddresses[node]?.ports ?? {}), ...opened];
  }

  readonly disturbClients = disturbSockets;

  async isBypassed(): Promise<boolean> {
    if (this.addresses.length === 1) return false;
    const owners = await findConnectionOwners(this.#runningNodes());
    return [...owners].some(([key, caller]) =>
      this.addresses.some(
        ({ id, ports }) => id !== caller && Object.values(ports).includes(destinationOf(key)),
      ),
    );
  }

  sawTraffic(fault: number): boolean {
    return this.#effective.has(fault);
  }

  #recordEffects({ caller, route }: ProxyConnection): void {
    if (caller === null || caller === route.node) return;
    const from = this.#layout.scenarioIndexOf(caller);
    const to = this.#layout.scenarioIndexOf(route.node);
    for (const [index, { isCut }] of this.#partitions) {
      if (isCut(from, to) || isCut(to, from)) this.#effective.add(index);
    }
    for (const [index, { fault, target }] of this.#linkFaults) {
      if (affectsLink(fault, target, from, to) || affectsLink(fault, target, to, from))
        this.#effective.add(index);
    }
  }

  heal(fault: number): void {
    this.#silences.get(fault)?.();
    this.#effective.delete(fault);
    this.#linkFaults.delete(fault);
    if (this.#partitions.delete(fault)) this.#refresh();
  }

  #refresh(connections: Iterable<ProxyConnection> = this.#connections): void {
    for (const connection of connections) {
      const partitions = this.#partitionsAcross(connection);
      this.#recordEffects(connection);
      if (partitions.some(({ resetsConnections }) => resetsConnections)) connection.relay.reset();
      else connection.relay.flush();
    }
  }

  async close(): Promise<void> {
    for (const { relay } of this.#connections) relay.close();
    await Promise.all(
      [...this.#servers.values()].map((server) => new Promise((closed) => server.close(closed))),
    );
  }
}
