import { expect, it } from 'vitest';
import { clientId, replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { liveRecords } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { changesFrom, newChangeFeed } from '../../../src/kvpaxos/kv/changes.ts';
import { salvage } from '../../../src/kvpaxos/replica/salvage.ts';
import { valueOf } from '../../../src/kvpaxos/kv/apply.ts';
import { addStrayKey } from '../../../src/kvpaxos/testing/stray-key.ts';
import type { SmallCluster } from './small-cluster.ts';
import { isolate, replicaOf, sendRequest } from './small-cluster.ts';
import {
  COMPACTING,
  damageForGood,
  disputed,
  readStray,
  runOnly,
  startCluster,
  wrong,
} from './disputes.ts';

const savedKeys = (cluster: SmallCluster, id: number) =>
  replicaOf(cluster, id).snapshot?.chunks.flatMap(({ entries }) => entries.map(([key]) => key));

it.each([0, 1])('the wrong replica %i of two voters repairs itself, and both serve', (wrongId) => {
  const { cluster, runForASecond } = startCluster(2, COMPACTING);
  const changes = newChangeFeed();
  replicaOf(cluster, wrongId).changes = changes;
  runForASecond();
  const slot = changes.next;
  addStrayKey(replicaOf(cluster, wrongId).store);
  runForASecond();
  runOnly(cluster, 0, 1);
  for (const id of [0, 1]) {
    expect(readStray(cluster, id, 'here')).toMatchObject({ kind: 'reply', result: null });
    expect(replicaOf(cluster, id).recomputation.repairedSlot !== null).toBe(id === wrongId);
  }
  expect(changesFrom(changes, slot)).toBeNull();
});

it('a replica with a large store waits before it recomputes', () => {
  const { cluster, runForASecond } = startCluster(2);
  addStrayKey(replicaOf(cluster, 1).store);
  replicaOf(cluster, 1).store.units += 100_000_000;
  runForASecond();
  expect(disputed(cluster)).toEqual([1]);
  runOnly(cluster, 0, 1);
  expect([wrong(cluster), disputed(cluster)]).toEqual([[], []]);
});

it('a replica without room for an unconfirmed log checks its snapshot, and then saves it', () => {
  const { cluster, runForASecond } = startCluster(3, COMPACTING);
  const leader = replicaOf(cluster, 0);
  leader.capacity = { ...leader.capacity, logUnits: 1000 };
  cluster.route = (envelope) => ('state' in envelope.message ? null : envelope);
  addStrayKey(leader.store);
  runForASecond();
  expect([wrong(cluster), savedKeys(cluster, 0)]).toEqual([[], ['log']]);
  expect(leader.log.decided.size).toBeLessThan(16);
});

it('a wrong replica repairs itself when it becomes the only voter', () => {
  const { cluster, runForASecond } = startCluster(3);
  runForASecond();
  addStrayKey(replicaOf(cluster, 0).store);
  cluster.route = (envelope) => ('state' in envelope.message ? null : envelope);
  const change = { kind: 'set', voters: [replicaId(0)] } as const;
  sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
  expect([wrong(cluster), savedKeys(cluster, 0)]).toEqual([[], ['log']]);
});

it('a diverged replica cannot become the only voter', () => {
  const { cluster, runForASecond } = startCluster(3);
  damageForGood(replicaOf(cluster, 2));
  runForASecond();
  cluster.route = isolate(2);
  replicaOf(cluster, 0).digests.clear();
  const change = { kind: 'set', voters: [replicaId(2)] } as const;
  sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
  expect(cluster.replies.at(-1)).toMatchObject({
    reason: expect.stringContaining('diverged') as string,
  });
});

it.each([0, 1])('restoring replica %i of two tied voters gives the right data', (id) => {
  const { cluster, runForASecond } = startCluster(2, COMPACTING);
  runForASecond();
  damageForGood(replicaOf(cluster, 1));
  runForASecond();
  runOnly(cluster, 0, 1);
  expect(readStray(cluster, 0, 'here')?.kind).toBe('redirect');
  const { acceptor, snapshot } = replicaOf(cluster, id);
  const disk = {
    records: liveRecords(acceptor),
    snapshot,
    compactedTo: slotAt(0),
    isDoubtful: false,
  };
  const restored = salvage(replicaId(0), disk)?.snapshot;
  expect(restored?.chunks[0]?.entries).toEqual([
    ['log', valueOf(replicaOf(cluster, 0).store, 'log')],
  ]);
});
