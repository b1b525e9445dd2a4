// Runs the ZooKeeper example against real servers.

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { runCampaign } from '../../../src/index.ts';
import { missing } from '../../setup/prerequisites.ts';

afterEach(() => vi.unstubAllEnvs());

it.skipIf(missing('zookeeper')).each([
  ['', 1],
  ['1', 0],
])(
  'with BARRIER=%s, partitioning the leader and a follower gives %i findings',
  async (barrier, count) => {
    vi.stubEnv('BARRIER', barrier).resetModules();
    const { system } = await import('../../../examples/zookeeper.ts');
    const limits = { faults: ['partition'] } as const;
    const { findings, verdicts, unknowns } = await runCampaign({
      system,
      seed: 1,
      // The short cases show the stale read only by chance, and the first long case follows them.
      casesMax: count === 0 ? 3 : 8,
      findingsMax: 1,
      shrink: false,
      limits,
    });
    const reasons = JSON.stringify(unknowns, (key, value) =>
      key === 'scenario' ? undefined : value,
    );
    expect([findings.length, verdicts.unknown], reasons).toEqual([count, 0]);
  },
  900_000,
);

it('ignores a handshake response that arrives after the connection was closed', async () => {
  vi.doMock('linlab', async (original) => ({
    ...(await original<object>()),
    defineSystem: (definition: unknown) => definition,
  }));
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void (vi.doUnmock('linlab'), server.close()));
  await once(server, 'listening');
  vi.resetModules();
  const { system } = await import('../../../examples/zookeeper.ts');
  const { connect } = system as unknown as { connect: (node: object) => Promise<unknown> };
  const controller = new AbortController();
  const { port } = server.address() as AddressInfo;
  const result = connect({ host: '127.0.0.1', port, signal: controller.signal }).catch(String);
  const [socket] = await once(server, 'connection');
  await once(socket, 'data');
  controller.abort();
  // A ConnectResponse: length, protocol version, timeout, session ID and an empty password.
  socket.end(
    Buffer.from('00000014 00000000 00001770 0100000016c30001 00000000'.replaceAll(' ', ''), 'hex'),
  );
  // An exception in the client's socket handler would fail the run as an unhandled error.
  await once(socket, 'close');
  expect(await result).toContain('AbortError');
});
