// Tests two latency optimizations: a leader waits only for its fastest followers, and followers
// start an election as soon as the leader disconnects.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'linlab/client';
import { startReplica } from 'linlab/replica';
import { expect, it, onTestFinished } from 'vitest';
import { newCounters } from '../../../src/kvpaxos/runtime/counters.ts';
import { PeerSockets } from '../../../src/kvpaxos/runtime/peer-sockets.ts';
import { FollowerRanking } from '../../../src/kvpaxos/runtime/follower-ranking.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import { claimPorts } from '../../../src/platform/ports.ts';
import { waitUntil } from './cluster-harness.ts';

/** A timeout long enough that it never expires during a test. */
const NEVER_MS = 600_000;

async function startCluster(heartbeatMs: number) {
  const [directory, reservation] = [
    mkdtempSync(join(tmpdir(), 'linlab-test-')),
    await claimPorts(6),
  ];
  const endpointAt = (nth: number): string => `tcp://127.0.0.1:${String(reservation.ports[nth])}`;
  const voters = [0, 1, 2];
  const replicas = voters.map((id) => ({ id, peer: endpointAt(id), client: endpointAt(3 + id) }));
  const start = (replica: number) => {
    // Only replica 0 has no election jitter, so it starts the first election and wins.
    const settings = {
      electionMs: NEVER_MS,
      electionJitterMs: replica === 0 ? 0 : 1e9,
      heartbeatMs,
    };
    const config = { cluster: '00000000000000ab', replica, voters, replicas, settings };
    return startReplica({ ...config, dir: join(directory, String(replica)) }, { bootstrap: true });
  };
  const followers = await Promise.all([start(1), start(2)]);
  await waitUntil('both followers have started', () =>
    followers.every((server) => server.status().role === 'follower'),
  );
  const all = [await start(0), ...followers] as const;
  const store = await connect({ endpoints: replicas.map(({ client }) => client) });
  onTestFinished(async () => {
    await store.close();
    for (const server of all) await server.stop();
    await reservation.release();
    rmSync(directory, { recursive: true });
  });
  await store.put('x', '');
  await waitUntil('all replicas recognize replica 0 as the leader', () =>
    all.every((server) => server.status().leader === 0),
  );
  return { all, store };
}

it('followers elect a new leader without waiting for a timeout when the leader disconnects', async () => {
  const { all, store } = await startCluster(600);
  // A follower that has not connected to the leader yet cannot notice its end.
  const framesOut = () => all.map((server) => server.status().counters.framesOut);
  const before = framesOut();
  await waitUntil('both followers have answered a heartbeat', () =>
    framesOut().every((count, id) => count > (before[id] ?? 0)),
  );
  await all[0].stop();
  await store.append('x', 'after');
  expect(await store.get('x')).toBe('after');
});

it.each([1, 2] as const)(
  'writes continue without waiting for a heartbeat when follower %i stops',
  async (stoppedId) => {
    const { all, store } = await startCluster(NEVER_MS);
    const stopping = all[stoppedId].stop();
    let count = 0;
    const write = () => store.append('x', 'a').then(() => count++);
    let hasStopped = false;
    void stopping.then(() => (hasStopped = true));
    while (!hasStopped) await write();
    await write();
    expect(await store.get('x')).toHaveLength(count);
  },
);

it('FollowerRanking ranks followers separately for heartbeats and for proposals', () => {
  const ranking = new FollowerRanking();
  ranking.quorumFollowers = 1;
  const receive = (from: number, message: object): void =>
    ranking.onMessage(from, message as PeerMessage);
  const deferrableFollowers = (kind: PeerMessage['kind']): number[] =>
    [1, 2].filter((id) => ranking.canDefer(id, kind));
  receive(1, { kind: 'accepted', slots: [5] });
  expect(deferrableFollowers('heartbeat')).toEqual([]);
  receive(2, { kind: 'heard', round: 7 });
  receive(1, { kind: 'heard', round: 7 });
  expect([
    deferrableFollowers('heartbeat'),
    deferrableFollowers('accept'),
    deferrableFollowers('read-at'),
  ]).toEqual([[1], [2], []]);
  receive(1, { kind: 'heard', round: 8 });
  expect(deferrableFollowers('heartbeat')).toEqual([2]);
  receive(2, { kind: 'promise' });
  expect([deferrableFollowers('heartbeat'), deferrableFollowers('accept')]).toEqual([[], []]);
});

it('FollowerRanking lets the leader delay messages to every follower except the first to accept the latest slot', () => {
  const ranking = new FollowerRanking();
  ranking.quorumFollowers = 1;
  const deferrableAfterAccept = (from: number, slot: number): number[] => {
    ranking.onMessage(from, { kind: 'accepted', slots: [slot] } as unknown as PeerMessage);
    return [1, 2].filter((id) => ranking.canDefer(id));
  };
  expect([1, 2].filter((id) => ranking.canDefer(id))).toEqual([]);
  expect([
    deferrableAfterAccept(2, 5),
    deferrableAfterAccept(1, 5),
    deferrableAfterAccept(1, 6),
    deferrableAfterAccept(2, 6),
    deferrableAfterAccept(1, 3),
  ]).toEqual([[1], [1], [2], [2], [2]]);
});

/**
 * Creates the peer sockets of one replica in a cluster of two. `peer` is the other replica's
 * endpoint.
 */
function createPeerSockets(
  replica: number,
  peer: string,
  receivedMessages: PeerMessage[] = [],
): PeerSockets {
  const replicas = [0, 1].map((id) => ({ id, peer, client: peer }));
  const listen = { peer: 'tcp://127.0.0.1:*', client: peer };
  const sockets = new PeerSockets({
    config: { cluster: '00000000000000ab', replica, dir: '', voters: [0, 1], replicas, listen },
    counters: newCounters(),
    logger: () => undefined,
    change: () => 1,
    onMessage: (_, message) => void receivedMessages.push(message),
  });
  onTestFinished(() => sockets.close());
  return sockets;
}

it('a follower sends duplicate requests for the same snapshot chunk only once', async () => {
  const receivedMessages: PeerMessage[] = [];
  const leader = createPeerSockets(0, 'inproc://nobody', receivedMessages);
  const follower = createPeerSockets(1, await leader.listen());
  void leader.receive();
  const chunkRequest = (index: number) =>
    ({ kind: 'snapshot-next', slot: slotAt(8), digest: 1, index }) as const;
  for (const index of [3, 3, 3, 4]) follower.send(replicaId(0), chunkRequest(index));
  follower.flush();
  await waitUntil('the leader receives the requests', () => receivedMessages.length > 0);
  expect(receivedMessages).toEqual([chunkRequest(3), chunkRequest(4)]);
});

it('a follower outside the quorum receives the last deferred heartbeat even if no further message is sent', async () => {
  const receivedMessages: PeerMessage[] = [];
  const follower = createPeerSockets(1, 'inproc://nobody', receivedMessages);
  const leader = createPeerSockets(0, await follower.listen());
  void follower.receive();
  leader.configure({ ...firstConfiguration([replicaId(0), replicaId(1)]), phase2: 1 });
  const ballot = { round: 1, replica: replicaId(0) };
  for (let round = 1; round <= 100; round++) {
    leader.send(replicaId(1), { kind: 'heartbeat', ballot, round, decidedUpTo: slotAt(0) });
    leader.flush();
  }
  await expect.poll(() => receivedMessages.at(-1)).toMatchObject({ round: 100 });
  expect(receivedMessages.length).toBeLessThan(100);
});
