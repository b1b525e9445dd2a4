// Tests the TCP proxies between nodes, which must identify the sender of each connection to apply
// network faults.

// @module-tag own-process

import { once } from 'node:events';
import { connect, createServer, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { LinkPredicate } from '../../../src/systems/server/network.ts';
import type { Cluster } from '../../../src/systems/server/cluster.ts';
import { startRealCluster } from '../../../src/systems/real/starter.ts';
import { ProxyNetwork } from '../../../src/systems/real/proxy-network.ts';
import { claimPorts, HOST } from '../../../src/platform/ports.ts';
import type { Program } from '../../../src/systems/real/program.ts';
import { Relay } from '../../../src/systems/shared/relay.ts';
import { STORE } from '../server/store.ts';
import { missing } from '../../support/prerequisites.ts';

const shouldSkip = missing('proc', 'util-linux');

let cluster: Cluster;
beforeAll(async () => {
  const program = `${import.meta.dirname}/fixtures/caller.mjs`;
  cluster = await startRealCluster({
    ...STORE,
    nodes: 3,
    // The server runs as a daemon, so its connections do not belong to a child of the command.
    command: ({ port, nodes }) => [
      ...['/bin/sh', '-c', 'setsid --fork node "$@"; sleep 300', 'sh', program, String(port)],
      ...nodes.map(({ url }) => url),
    ],
  });
});
afterAll(() => cluster.stop());

async function ping(from: number, to: number): Promise<string> {
  const response = await fetch(`${cluster.nodes[from]?.address.url ?? ''}/${String(to)}`);
  return response.text();
}

const isolated: LinkPredicate = (from, to) => from === 0 || to === 0;

it.skipIf(shouldSkip).each([true, false])(
  'a partition blocks only the links of the isolated node (resets connections: %s)',
  async (resets) => {
    expect(await ping(0, 1)).toBe('pong');
    await cluster.network.partition(7, { isCut: isolated, resetsConnections: resets });
    const before = cluster.network.ownDelay ?? { connections: NaN, ms: NaN };
    const responses = await Promise.all([ping(0, 1), ping(1, 0), ping(1, 2), ping(2, 1)]);
    expect(responses).toStrictEqual(['unreachable', 'unreachable', 'pong', 'pong']);
    expect(cluster.network.sawTraffic(7)).toBe(true);
    expect(cluster.network.ownDelay?.connections).toBe(before.connections + 2);
    expect(cluster.network.ownDelay?.ms).toBeGreaterThan(before.ms);
    await cluster.network.heal(7);
    expect(await ping(0, 1)).toBe('pong');
  },
);

it.skipIf(shouldSkip)('a delay fault slows down traffic in both directions', async () => {
  const timed = { atMs: 0, forMs: 0, perMille: 1000 };
  await cluster.network.degrade(1, { kind: 'delay', ...timed, maxMs: 300, steady: true }, 0, 1);
  const startMs = performance.now();
  expect(await ping(0, 1)).toBe('pong');
  expect(performance.now() - startMs).toBeGreaterThan(600);
  expect(cluster.network.sawTraffic(1)).toBe(true);
  await cluster.network.heal(1);
});

it.skipIf(shouldSkip)(
  'throttles connection owner lookups while an isolated node keeps reconnecting',
  async () => {
    const lookups = vi.spyOn(cluster.nodes[0]?.program as Program, 'group', 'get');
    await cluster.network.partition(8, { isCut: isolated, resetsConnections: true });
    lookups.mockClear();
    const startMs = performance.now();
    for (let nth = 0; nth < 20; nth++) expect(await ping(0, 1)).toBe('unreachable');
    const throttleIntervals = (performance.now() - startMs) / 50;
    expect(lookups.mock.calls.length).toBeGreaterThan(0);
    expect(lookups.mock.calls.length).toBeLessThanOrEqual(throttleIntervals + 2);
    lookups.mockRestore();
    await cluster.network.heal(8);
    expect(await ping(0, 1)).toBe('pong');
  },
);

it.skipIf(shouldSkip)('the proxy refuses connections to a node while it is down', async () => {
  const node = cluster.nodeAt(1);
  await node.program.kill();
  await expect(
    once(connect(cluster.network.peerAddresses[1]?.port ?? 0, HOST), 'connect'),
  ).rejects.toThrow('ECONNREFUSED');
  cluster.launch(node);
  await cluster.untilReady(node);
  expect(await ping(0, 1)).toBe('pong');
});

/** Opens proxies for which this process is node 0, and `serve` is node 1. */
async function openNetwork(serve: (socket: Socket) => void, onLookup?: () => void) {
  const reservation = await claimPorts(4);
  const { ports } = reservation;
  const network = new ProxyNetwork(
    { size: 2, names: ['port'], ports, scenarioIndexOf: (id) => id },
    () => {
      onLookup?.();
      return [{ node: 0, group: process.pid }];
    },
  );
  const server = createServer({ allowHalfOpen: true }, serve).listen(ports[1], HOST);
  onTestFinished(async () => {
    server.close();
    await network.close();
    await reservation.release();
  });
  await network.open();
  return { network, server, dial: () => connect(ports[3] ?? 0, HOST).on('error', () => undefined) };
}

const reply = (socket: Socket): void =>
  void socket
    .on('error', () => undefined)
    .resume()
    .once('end', () => socket.end('reply'));

it.skipIf(shouldSkip)('callers share a lookup while new connections keep arriving', async () => {
  let lookups = 0;
  const { network, server, dial } = await openNetwork(reply, () => void (++lookups < 50 && dial()));
  dial();
  await once(server, 'connection');
  await Promise.all(Array.from({ length: 20 }, () => network.prepareForFaults()));
  expect(lookups).toBe(1);
});

it.skipIf(shouldSkip)(
  'a partition holds only 256 connections that the caller has closed',
  async () => {
    const { network, dial } = await openNetwork(reply);
    await network.partition(0, { isCut: isolated, resetsConnections: false });
    const sockets = Array.from({ length: 300 }, () => dial().end('request'));
    const replies = sockets.map((socket) => text(socket).catch(() => ''));
    await expect
      .poll(() => sockets.filter(({ closed }) => !closed).length, { timeout: 20_000 })
      .toBe(256);
    network.heal(0);
    expect((await Promise.all(replies)).filter(Boolean).length).toBeGreaterThanOrEqual(256);
  },
);

it.skipIf(shouldSkip)('the proxy resets a connection that the node refuses', async () => {
  const { server, dial } = await openNetwork(reply);
  server.close();
  await expect(text(dial())).rejects.toThrow('ECONNRESET');
});

it('a relay adds no further listeners while it waits for a socket to close', () => {
  const relay = new Relay(new Socket().destroy(), new Socket(), () => undefined);
  const policy = { isHeld: () => false, plan: () => [] };
  relay.start(policy, policy);
  for (let nth = 0; nth < 20; nth++) relay.flush();
  expect(relay.outbound.listenerCount('finish')).toBe(1);
});

it.skipIf(shouldSkip)(
  'the proxy delivers a delayed reply on a half-closed connection',
  async () => {
    const { network, dial } = await openNetwork(reply);
    await network.degrade(
      0,
      { kind: 'delay', atMs: 0, forMs: 0, perMille: 1000, maxMs: 100, steady: true },
      0,
      1,
    );
    expect(await text(dial().end('request'))).toBe('reply');
  },
);
