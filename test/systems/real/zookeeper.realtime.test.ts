// Runs the ZooKeeper example against real servers.

// @module-tag own-process

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { parseScenario, runCampaign } from '../../../src/index.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import { missing } from '../../support/prerequisites.ts';

afterEach(() => vi.unstubAllEnvs());

async function loadExample(barrier: string) {
  vi.stubEnv('BARRIER', barrier).resetModules();
  return (await import('../../../examples/zookeeper.ts')).system;
}

/** A follower that is cut off keeps serving reads until `syncLimit` has passed. */
const STALE_FOLLOWER = parseScenario(
  `format: linlab/system-scenario@1
replicas: 3
clients:
  - operations: [{ afterMs: 100, operation: { kind: put, key: x, value: '1.' } }]
  - operations: [{ afterMs: 700, operation: { kind: get, key: x } }]
faults:
  - { kind: partition, shape: { kind: isolate, target: 1 }, connections: hold, atMs: 0, forMs: 1400 }
`,
  'stale-follower.yaml',
);

it.skipIf(missing('zookeeper')).each([
  ['', 'violation', 5],
  ['1', 'linearizable', 1],
])(
  'with BARRIER=%s, a read at an isolated follower gives the verdict %s',
  async (barrier, verdict, times) => {
    const system = await loadExample(barrier);
    const replay = await replayScenario({
      system,
      scenario: STALE_FOLLOWER,
      host: 'live',
      times,
      isExact: true,
    });
    expect(replay.verdict, replay.record.judgement.explanation).toBe(verdict);
    if (verdict === 'violation') expect(replay.record.judgement.anomaly).toBe('stale-read');
  },
);

it.skipIf(missing('zookeeper'))(
  'with BARRIER=1, a campaign with partitions passes',
  { tags: 'search' },
  async () => {
    const { findings, verdicts, unknowns } = await runCampaign({
      system: await loadExample('1'),
      casesMax: 3,
      findingsMax: 1,
      shrink: false,
      limits: { faults: ['partition'] },
    });
    const reasons = JSON.stringify(unknowns, (key, value) =>
      key === 'scenario' ? undefined : value,
    );
    expect([findings.length, verdicts.unknown], reasons).toEqual([0, 0]);
  },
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
