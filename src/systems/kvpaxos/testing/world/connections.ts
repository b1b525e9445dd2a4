// Reports broken connections to replicas and clients, in scenarios with `cluster.disconnects`. A
// connection breaks when one of its messages is lost or its replica stops.

import type { LinkEvent } from '../type-extensions.ts';
import { CLIENT_ENDPOINT_BASE } from './client.ts';
import { BASE_DELAY_MS } from './network.ts';
import type { World } from './world.ts';
import { schedule } from './world.ts';

const RECONNECT_MS = 20;

function report(world: World, afterMs: number, to: number, link: LinkEvent): void {
  schedule(world, world.nowMs + afterMs, { kind: 'link', to, link });
}

/** Breaks the connection that lost a message between two endpoints. It is soon reestablished. */
export function breakConnection(world: World, from: number, to: number): void {
  if (world.scenario.cluster?.disconnects !== true) return;
  const [observer, peer] = from >= CLIENT_ENDPOINT_BASE ? [from, to] : [to, from];
  report(world, BASE_DELAY_MS, observer, { peer, isUp: false });
  if (observer >= CLIENT_ENDPOINT_BASE) report(world, RECONNECT_MS, observer, { peer, isUp: true });
}

/** Reports that a replica has started or stopped. Replicas learn only of lost connections. */
export function reportReplicaLinks(world: World, peer: number, isUp: boolean): void {
  if (world.scenario.cluster?.disconnects !== true) return;
  const clients = world.clients.map(({ endpoint }) => endpoint.number);
  for (const observer of isUp ? clients : [...world.nodes.keys(), ...clients]) {
    if (observer !== peer) report(world, BASE_DELAY_MS, observer, { peer, isUp });
  }
}
