// Ports that nobody takes while the node that has them is down: below those that systems give to
// outgoing connections, and kept from other labs by listening on the first of each block.

import type { Server } from 'node:net';
import { connect, createServer } from 'node:net';
import { HostError } from '../../lab/run/system.ts';

/** Where every node listens. */
export const HOST = '127.0.0.1';

const FIRST_PORT = 10_240;
const BLOCK = 64;
const BLOCKS = 350;

export interface ClaimedPorts {
  readonly ports: readonly number[];
  release(): Promise<void>;
}

/** Listens on a port, or answers null where somebody does already. */
function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(null));
    server.listen({ port, host: HOST, exclusive: true }, () => resolve(server));
  });
}

async function close(server: Server): Promise<void> {
  await new Promise((closed) => server.close(closed));
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server !== null) await close(server);
  return server !== null;
}

/** Ports that are free now and belong to the caller until it releases them, or ends. */
export async function claimPorts(count: number): Promise<ClaimedPorts> {
  if (count >= BLOCK) {
    throw new HostError(
      'port',
      `${String(count)} ports are too many: ${String(BLOCK - 1)} at most`,
    );
  }
  const start = Math.floor(Math.random() * BLOCKS);
  for (let nth = 0; nth < BLOCKS; nth++) {
    const first = FIRST_PORT + ((start + nth) % BLOCKS) * BLOCK;
    const claim = await listen(first);
    if (claim === null) continue;
    claim.unref();
    const ports = Array.from({ length: count }, (_, at) => first + 1 + at);
    const free = await Promise.all(ports.map(isFree));
    if (free.every(Boolean)) return { ports, release: () => close(claim) };
    await close(claim);
  }
  throw new HostError('port', `no ${String(count)} free ports in a row on ${HOST}`);
}

/** Whether somebody accepts connections on a port, within a second. */
export function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: HOST });
    const settle = (isThere: boolean): void => {
      socket.destroy();
      resolve(isThere);
    };
    socket.setTimeout(1000, () => settle(false));
    socket.once('connect', () => settle(true)).once('error', () => settle(false));
  });
}
