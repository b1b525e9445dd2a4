import { expect, it } from 'vitest';
import { restoreEntry } from '../../../../src/systems/kvpaxos/kv/apply.ts';
import type { SmallCluster } from './small-cluster.ts';
import { deliverAll, fireTimer, newWriter, replicaOf, smallCluster } from './small-cluster.ts';

function startCluster() {
  const cluster = smallCluster(3);
  // The lab's own comparison would end the test before the replicas make theirs.
  for (const replica of cluster.replicas) replica.isWatched = false;
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  const runForASecond = () => {
    for (let count = 0; count < 21; count++) {
      write({ kind: 'append', key: 'log', value: '.' });
      fireTimer(cluster, 0, 'heartbeat');
    }
  };
  return { cluster, runForASecond };
}

const matches = ({ replicas }: SmallCluster) =>
  replicas.map(({ comparison }) => comparison?.matches);

it.each([
  ['a follower', 2, [undefined, true, false]],
  ['the leader', 0, [undefined, false, false]],
])('followers notice within a second that %s has other data', (_, id, expected) => {
  const { cluster, runForASecond } = startCluster();
  runForASecond();
  expect(matches(cluster)).toEqual([undefined, true, true]);
  restoreEntry(replicaOf(cluster, id).store, 'stray', 'value');
  runForASecond();
  expect(matches(cluster)).toEqual(expected);
});

it('a lagging follower compares its state when it reaches the slot of the digest', () => {
  const { cluster, runForASecond } = startCluster();
  cluster.route = (envelope) =>
    envelope.to === 2 && envelope.message.kind !== 'heartbeat' ? null : envelope;
  runForASecond();
  const { comparison } = replicaOf(cluster, 1);
  expect(replicaOf(cluster, 2).comparison).not.toEqual(comparison);
  cluster.route = deliverAll;
  fireTimer(cluster, 0, 'heartbeat');
  expect(replicaOf(cluster, 2).comparison).toEqual(comparison);
  expect(comparison?.slot).toBeLessThan(replicaOf(cluster, 2).log.nextToApply);
});
