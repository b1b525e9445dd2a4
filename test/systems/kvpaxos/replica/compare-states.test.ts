import { expect, it } from 'vitest';
import { restoreEntry } from '../../../../src/systems/kvpaxos/kv/apply.ts';
import { clientId, replicaId } from '../../../../src/systems/kvpaxos/protocol/ids.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  deliverAll,
  fireTimer,
  newWriter,
  isolate,
  replicaOf,
  sendRequest,
  smallCluster,
  startEmpty,
} from './small-cluster.ts';

function startCluster(voters = 3) {
  const cluster = smallCluster(voters);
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

function divergedCluster(
  ids: readonly number[],
  voters = 3,
  route: SmallCluster['route'] = deliverAll,
) {
  const { cluster, runForASecond } = startCluster(voters);
  cluster.route = route;
  for (const id of ids) restoreEntry(replicaOf(cluster, id).store, 'stray', 'value');
  runForASecond();
  return { cluster, runForASecond };
}

const outOfService = ({ replicas }: SmallCluster) =>
  replicas.filter(({ isDiverged }) => isDiverged).map(({ id }) => id);

function readStray(cluster: SmallCluster, id: number, mode: 'here' | 'stale') {
  sendRequest(cluster, id, { kind: 'read', client: clientId(7), request: 1, key: 'stray', mode });
  return cluster.replies.at(-1);
}

it.each([
  [[2], 3],
  [[0], 3],
  [[3, 4], 5],
  [[0, 4], 5],
])(
  'the minority %j of %i voters neither serves nor leads, and the others continue',
  (ids, voters) => {
    const { cluster } = divergedCluster(ids, voters);
    expect(outOfService(cluster)).toEqual(ids);
    for (const id of ids) {
      expect(readStray(cluster, id, 'here')?.kind).toBe('redirect');
      expect(readStray(cluster, id, 'stale')?.kind).toBe('redirect');
      fireTimer(cluster, id, 'election');
      expect(replicaOf(cluster, id).role.kind).toBe('follower');
    }
    fireTimer(cluster, 1, 'election');
    expect(readStray(cluster, 1, 'here')).toMatchObject({ kind: 'reply', result: null });
  },
);

it('a follower that only the leader contradicts serves no read and gets no transfer', () => {
  const { cluster, runForASecond } = divergedCluster([2], 3, isolate(1));
  expect(outOfService(cluster)).toEqual([]);
  expect(readStray(cluster, 2, 'here')?.kind).toBe('redirect');
  const change = { kind: 'transfer', to: replicaId(2) } as const;
  sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
  expect(cluster.replies.at(-1)?.kind).toBe('unchanged');
  cluster.route = deliverAll;
  runForASecond();
  expect(outOfService(cluster)).toEqual([2]);
});

it('a diverged replica does not give its state to an empty one', () => {
  const { cluster } = divergedCluster([2]);
  cluster.route = isolate(0);
  startEmpty(cluster, 1, 5);
  for (let count = 0; count < 3; count++) fireTimer(cluster, 1, 'election');
  expect(replicaOf(cluster, 1).configuration).toBeNull();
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
