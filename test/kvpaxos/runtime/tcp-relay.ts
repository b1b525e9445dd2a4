// A TCP relay that can silently discard traffic, and shared setup for socket tests.

import type { AddressInfo, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { afterEach } from 'vitest';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/config.ts';
import { newCounters } from '../../../src/kvpaxos/runtime/counters.ts';

export const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0).reverse()) cleanup();
});

interface TcpRelay {
  readonly endpoint: string;
  /**
   * Discards all further data on existing connections, in both directions. New connections still
   * work.
   */
  readonly silence: () => void;
  /** Like `silence`, but also sends a TCP reset to the server. */
  readonly reset: () => void;
  /** Returns the number of connections accepted so far. */
  readonly connections: () => number;
}

/** Starts a relay that forwards connections to `endpoint`. */
export async function startRelay(endpoint: string): Promise<TcpRelay> {
  const port = Number(/\d+$/.exec(endpoint)?.[0]);
  const sockets = new Set<Socket>();
  const upstreams: Socket[] = [];
  const server = createServer((downstream) => {
    const upstream = connect(port, '127.0.0.1');
    upstreams.push(upstream);
    downstream.pipe(upstream);
    upstream.pipe(downstream);
    for (const socket of [downstream, upstream]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  cleanups.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const silence = (): void => {
    for (const socket of sockets) socket.unpipe().resume();
  };
  return {
    endpoint: `tcp://127.0.0.1:${String((server.address() as AddressInfo).port)}`,
    silence,
    reset: () => {
      silence();
      for (const upstream of upstreams) upstream.resetAndDestroy();
    },
    connections: () => upstreams.length,
  };
}

const ANY_PORT = 'tcp://127.0.0.1:*';

export function createConfig(replica: number, peerEndpoint = 'tcp://127.0.0.1:1'): ReplicaConfig {
  const replicas = [0, 1].map((id) => ({ id, peer: peerEndpoint, client: ANY_PORT }));
  const listen = { peer: ANY_PORT, client: ANY_PORT };
  return { cluster: '00000000000000ab', replica, dir: '', replicas, voters: [0, 1], listen };
}

export const commonSocketOptions = {
  counters: newCounters(),
  logger: () => undefined,
  change: () => 1,
};
