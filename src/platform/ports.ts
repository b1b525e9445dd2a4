// Reserves ports that stay free while their node is down. The ports are below the ephemeral range
// used for outgoing connections. Listening on the first port of a block reserves that block against
// other linlab processes.

import type { Server } from 'node:net';
import { connect, createServer } from 'node:net';
import { HostError } from '../lab/run/system.ts';

/** The address that all nodes listen on. */
export const HOST = '127.0.0.1';

const FIRST_PORT = 10_240;
const BLOCK_SIZE = 64;
const BLOCK_COUNT = 350;

export interface ClaimedPorts {
  readonly ports: readonly number[];
  release(): Promise<void>;
}

/** Listens on a port. Resolves to null if the port is in use. */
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

/** Reserves `count` consecutive free ports until they are released or this process exits. */
export async function claimPorts(count: number): Promise<ClaimedPorts> {
  if (count >= BLOCK_SIZE) {
    throw new HostError(
      'port',
      `the system needs ${String(count)} ports, but the limit is ${String(BLOCK_SIZE - 1)}. Reduce \`nodes\` or \`ports\``,
    );
  }
  const start = Math.floor(Math.random() * BLOCK_COUNT);
  for (let nth = 0; nth < BLOCK_COUNT; nth++) {
    const first = FIRST_PORT + ((start + nth) % BLOCK_COUNT) * BLOCK_SIZE;
    const claim = await listen(first);
    if (claim === null) continue;
    claim.unref();
    const ports = Array.from({ length: count }, (_, at) => first + 1 + at);
    const free = await Promise.all(ports.map(isFree));
    if (free.every(Boolean)) return { ports, release: () => close(claim) };
    await close(claim);
  }
  throw new HostError('port', `could not find ${String(count)} consecutive free ports on ${HOST}`);
}

/** Returns whether a port accepts a connection within one second. */
export function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: HOST });
    const settle = (isListening: boolean): void => {
      socket.destroy();
      resolve(isListening);
    };
    socket.setTimeout(1000, () => settle(false));
    socket.once('connect', () => settle(true)).once('error', () => settle(false));
  });
}
