// Two ends and a way between them that can fail without a word.

import type { AddressInfo, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { afterEach } from 'vitest';
import type { ReplicaConfig } from '../../../../../src/systems/kvpaxos/hosts/live/config.ts';
import { newCounters } from '../../../../../src/systems/kvpaxos/hosts/live/counters.ts';

export const endings: (() => void)[] = [];
afterEach(() => {
  for (const end of endings.splice(0).reverse()) end();
});

interface Path {
  readonly endpoint: string;
  /** From now on the connections that there are carry nothing, either way; new ones do. */
  readonly silence: () => void;
  /** As `silence`, but the listening end is told that they are gone. */
  readonly reset: () => void;
  /** How many there were so far. */
  readonly connections: () => number;
}

/** A way to an endpoint on which connections can fall silent. */
export async function pathTo(endpoint: string): Promise<Path> {
  const port = Number(/\d+$/.exec(endpoint)?.[0]);
  const sockets = new Set<Socket>();
  const fars: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    fars.push(far);
    near.pipe(far);
    far.pipe(near);
    for (const socket of [near, far]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  endings.push(() => {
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
      for (const far of fars) far.resetAndDestroy();
    },
    connections: () => fars.length,
  };
}

const ANY = 'tcp://127.0.0.1:*';

export function configOf(replica: number, peerOfOther = 'tcp://127.0.0.1:1'): ReplicaConfig {
  const replicas = [0, 1].map((id) => ({ id, peer: peerOfOther, client: ANY }));
  const listen = { peer: ANY, client: ANY };
  return { cluster: '00000000000000ab', replica, dir: '', replicas, voters: [0, 1], listen };
}

export const common = { counters: newCounters(), tell: () => undefined, change: () => 1 };
