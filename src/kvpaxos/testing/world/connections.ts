// Reports broken connections to replicas and clients, in scenarios with `cluster.disconnects`. A
// connection breaks when one of its messages is lost or its replica stops. If an operator edits the
// configuration files, clients also learn what each replica says about the cluster when it starts.

import type { LinkEvent } from '../type-extensions.ts';
import { CLIENT_ENDPOINT_BASE } from './client.ts';
import { BASE_DELAY_MS } from './network.ts';
import type { World } from './world.ts';
import { nodeAt, schedule } from './world.ts';
import type { Node } from './node.ts';

const RECONNECT_MS = 20;

function report(world: World, afterMs: number, to: number, link: LinkEvent): void {
  schedule(world, world.nowMs + afterMs, { kind: 'link', to, link });
}

export function isPartitioned(world: World, from: number, to: number): boolean {
  if (from >= CLIENT_ENDPOINT_BASE) return false;
  if (world.healedQuorum !== null)
    return !(world.healedQuorum.has(from) && world.healedQuorum.has(to));
  if (world.partitions.length === 0) return false;
  const pair = from * world.nodes.length + to;
  return world.partitions.some((partition) => partition.blocked.has(pair));
}

/** Breaks the connection that lost a message between two endpoints. It is soon reestablished. */
export function breakConnection(world: World, from: number, to: number): void {
  if (world.scenario.cluster?.disconnects !== true) return;
  const [observer, peer] = from >= CLIENT_ENDPOINT_BASE ? [from, to] : [to, from];
  report(world, BASE_DELAY_MS, observer, { peer, isUp: false });
  if (observer >= CLIENT_ENDPOINT_BASE) report(world, RECONNECT_MS, observer, { peer, isUp: true });
}

function reportToClients(world: World, link: LinkEvent): void {
  for (const { endpoint } of world.clients) report(world, BASE_DELAY_MS, endpoint.number, link);
}

function reportHello(world: World, { id, changedSettings }: Node): void {
  const addresses = world.nodes.map(({ address }) => address);
  const { sessionTtlMs, pipelineMax } = world.limits;
  const settings = changedSettings === null ? {} : { settings: { sessionTtlMs, pipelineMax } };
  reportToClients(world, { peer: id, isUp: true, hello: { addresses, ...settings } });
}

/** Reports that a replica has started or stopped. Replicas learn only of lost connections. */
export function reportReplicaLinks(world: World, peer: number, isUp: boolean): void {
  const node = nodeAt(world, peer);
  const isReported = world.scenario.cluster?.disconnects === true && node.incarnation > 0;
  for (const observer of isReported && !isUp ? world.nodes.keys() : []) {
    if (observer !== peer) report(world, BASE_DELAY_MS, observer, { peer, isUp });
  }
  if (world.hasHellos && isUp) reportHello(world, node);
  else if (world.hasHellos) reportToClients(world, { peer, isUp, hello: null });
  else if (isReported) reportToClients(world, { peer, isUp });
}

/** The time that a client may take to find a running replica, for each move of that replica. */
const SEARCH_MS = 100;

/**
 * Gives a stopped replica a new address. One running replica lists it at once, and the others after
 * their next start. Without a replica that the clients must have found, no client could follow, so
 * the address stays. Only the clients' connections have addresses.
 */
export function moveReplica(world: World, node: Node): void {
  const informant = world.nodes.find(
    ({ started, pauses, startedAtMs, address }) =>
      started && pauses === 0 && world.nowMs - startedAtMs >= SEARCH_MS * address,
  );
  if (informant === undefined) return;
  node.address++;
  reportHello(world, informant);
}
