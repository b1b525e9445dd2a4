// With network namespaces, faults drop packets of any protocol between nodes, while clients can
// still reach every node.

// @module-tag own-process

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster } from '../../../src/systems/server/cluster.ts';
import { startRealCluster } from '../../../src/systems/real/starter.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { STORE } from '../server/store.ts';
import { missing } from '../../support/prerequisites.ts';

const NODES: ProcessDefinition = {
  ...STORE,
  nodes: 3,
  network: 'namespaces',
  command: ({ host, port, dir, nodes }) => [
    ...['node', `${import.meta.dirname}/fixtures/datagrams.mjs`, host, String(port), dir],
    ...nodes.map((node) => `${node.host}:${String(node.port)}`),
  ],
};

const isMissing = missing('nftables');

describe.skipIf(isMissing)('network namespaces', () => {
  let cluster: Cluster;
  beforeAll(async () => void (cluster = await startRealCluster(NODES)));
  afterAll(() => cluster.stop());

  async function ping(protocol: 'udp' | 'tcp', from: number, to: number): Promise<string> {
    return (await fetch(`${cluster.nodeAt(from).address.url}/${protocol}/${String(to)}`)).text();
  }

  it.each([
    [false, 'timeout'],
    [true, 'error'],
  ])(
    'a partition blocks UDP and TCP only on the selected link (resets connections: %s)',
    async (resets, expectedTcpEvent) => {
      await cluster.network.partition(0, {
        isCut: (from, to) => from === 0 && to === 1,
        resetsConnections: resets,
      });
      const responses = [
        ping('udp', 0, 1),
        ping('tcp', 0, 1),
        ping('udp', 0, 2),
        ping('tcp', 2, 1),
      ];
      expect(await Promise.all(responses)).toEqual(['0', expectedTcpEvent, '100', 'connect']);
      expect(cluster.network.sawTraffic(0)).toBe(true);
      await cluster.network.heal(0);
      expect(await Promise.all([ping('udp', 0, 1), ping('tcp', 0, 1)])).toEqual(['100', 'connect']);
    },
  );

  it('a drop fault keeps dropping packets after an overlapping partition heals', async () => {
    const only = { target: 1, direction: 'in' } as const;
    await cluster.network.degrade(
      0,
      { kind: 'drop', atMs: 0, forMs: 0, perMille: 500, only },
      1,
      1,
    );
    await cluster.network.partition(1, { isCut: () => true, resetsConnections: false });
    await cluster.network.heal(1);
    expect(Math.abs(Number(await ping('udp', 0, 1)) - 50)).toBeLessThan(30);
    expect(await ping('udp', 0, 2)).toBe('100');
    await cluster.network.heal(0);
  });

  it('a killed node refuses connections and restarts at the same address', async () => {
    const node = cluster.nodeAt(1);
    await node.program.kill();
    await expect(ping('tcp', 1, 0)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
    cluster.launch(node);
    await cluster.untilReady(node);
    expect(await Promise.all([ping('udp', 0, 1), ping('tcp', 1, 0)])).toEqual(['100', 'connect']);
  });

  it('nodes can write to their own disks, and stopping the cluster removes the namespaces', async () => {
    const diskCluster = await startRealCluster(NODES, new Set(['disk-full']));
    onTestFinished(() => diskCluster.stop());
    expect(existsSync(`${diskCluster.nodeAt(2).dir}/started`)).toBe(true);
    const namespace = /--net=(\S+)/.exec(diskCluster.network.commandPrefix(0).join(' '))?.[1] ?? '';
    expect(existsSync(namespace)).toBe(true);
    await diskCluster.stop();
    expect(existsSync(namespace)).toBe(false);
  });
});

it('reports a clear error on a machine that does not permit namespaces', async () => {
  vi.stubEnv('PATH', `${import.meta.dirname}/fixtures/forbidding:${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(startRealCluster(NODES)).rejects.toThrow(
    /not available on this machine: .*not permitted.*doctor/,
  );
});
