// Tests the safeguards of the deployed store that a healthy cluster never needs. No assertion depends
// on how long anything takes.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Pull, Push } from 'zeromq';
import { claimPorts } from '../../../src/platform/ports.ts';
import { formatReplica, isVoterIn } from '../../../src/kvpaxos/runtime/bootstrap.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/config.ts';
import { newCounters } from '../../../src/kvpaxos/runtime/counters.ts';
import { recoverFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { FrameHeader } from '../../../src/kvpaxos/runtime/frame.ts';
import { encodeFrame } from '../../../src/kvpaxos/runtime/frame.ts';
import { newKeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import { PeerSockets } from '../../../src/kvpaxos/runtime/peer-sockets.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { StartupProbe } from '../../../src/kvpaxos/runtime/startup-probe.ts';
import { memoryLayer } from '../storage/memory-layer.ts';

const CLUSTER = '00000000000000ab';
const ANY_PORT = 'tcp://127.0.0.1:*';

/** Configures replica 0 as one of two voters. The other is a socket that never responds. */
async function createConfig(): Promise<ReplicaConfig> {
  const dir = mkdtempSync(join(tmpdir(), 'linlab-test-'));
  const silent = new Pull({ linger: 0 });
  onTestFinished(() => {
    silent.close();
    rmSync(dir, { recursive: true });
  });
  await silent.bind(ANY_PORT);
  const endpoints = [ANY_PORT, silent.lastEndpoint ?? ''];
  const replicas = endpoints.map((endpoint, id) => ({ id, peer: endpoint, client: endpoint }));
  return { cluster: CLUSTER, replica: 0, dir, voters: [0, 1], replicas };
}

it('a replica stays a voter if the power fails right after its initialization', async () => {
  const config = await createConfig();
  const options = { layer: memoryLayer(), segmentBytes: 4096 };
  await formatReplica(config, options);
  options.layer.cutPower(null);
  const { contents } = await recoverFiles(config.dir, options);
  expect(isVoterIn(contents, 0)).toBe(true);
});

it('a listed voter that starts on an empty directory without `bootstrap` gets no vote', async () => {
  const config = await createConfig();
  const replica = await startReplica(config);
  await replica.stop();
  const { contents } = await recoverFiles(config.dir);
  expect(isVoterIn(contents, 0)).toBe(false);
});

it('a voter gives up its vote if a peer has seen a newer revision of its directory', async () => {
  const probe = vi.spyOn(StartupProbe.prototype, 'highestChangeCount').mockResolvedValue(1000);
  onTestFinished(() => probe.mockRestore());
  const logger = vi.fn();
  const replica = await startReplica(await createConfig(), { bootstrap: true, logger });
  onTestFinished(() => replica.stop());
  await expect.poll(() => logger).toHaveBeenCalledWith(expect.stringMatching(/^voters/), 'info');
  expect(replica.status().role).toBe('learner');
});

it.each<[string, Partial<FrameHeader>]>([
  ['of another cluster', { cluster: '00000000000000cd' }],
  ['for another replica', { to: 2 }],
  ['from an unknown replica', { from: 2 }],
  ['of a client', { kind: 'client' }],
  ['from an older revision of its sender', { change: 4 }],
])('the peer socket drops a frame %s', async (_, fields) => {
  const counters = newCounters();
  const config = await createConfig();
  const peers = new PeerSockets({
    config,
    counters,
    change: () => 0,
    logger: vi.fn(),
    onMessage: vi.fn(),
  });
  const sender = new Push({ linger: 0 });
  onTestFinished(() => {
    sender.close();
    peers.close();
  });
  sender.connect(await peers.listen());
  void peers.receive();
  const valid: FrameHeader = { kind: 'peer', cluster: CLUSTER, from: 1, to: 0, change: 5 };
  await sender.send(encodeFrame(valid, []));
  await sender.send(encodeFrame({ ...valid, change: 6, ...fields }, []));
  await expect.poll(() => counters.framesIn, { interval: 5 }).toBe(2);
  expect([...peers.peerChangeCounts]).toEqual([[1, 5]]);
});

it('a write fails with a read-only key, and has an unknown outcome if aborted in flight', async () => {
  const [server, admin, guest] = [newKeyPair(), newKeyPair(), newKeyPair()];
  const claimed = await claimPorts(1);
  onTestFinished(() => claimed.release());
  const client = `tcp://127.0.0.1:${String(claimed.ports[0])}`;
  const replica = await startReplica({
    ...(await createConfig()),
    voters: [0],
    replicas: [{ id: 0, peer: ANY_PORT, client, key: server.public }],
    keys: { secret: server.secret, clients: [admin.public], readOnly: [guest.public] },
  });
  onTestFinished(() => replica.stop());
  const endpoints = `${client}#${server.public}`;
  const writer = await connect({ endpoints, secretKey: admin.secret, timeoutMs: 60_000 });
  onTestFinished(() => writer.close());
  const reader = await connect({ endpoints, secretKey: guest.secret, timeoutMs: 60_000 });
  onTestFinished(() => reader.close());

  await writer.put('x', 'permitted');
  await expect.soft(reader.put('x', 'forbidden')).rejects.toMatchObject({ code: 'fail' });
  expect.soft(await reader.get('x')).toBe('permitted');

  const controller = new AbortController();
  const write = writer.put('x', 'aborted', { signal: controller.signal });
  controller.abort();
  await expect(write).rejects.toMatchObject({ code: 'unknown' });
});
