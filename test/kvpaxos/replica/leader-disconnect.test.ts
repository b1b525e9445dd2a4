import { expect, it } from 'vitest';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { onPeerDisconnected } from '../../../src/kvpaxos/replica/election.ts';
import { fireTimer, replicaOf, smallCluster } from './small-cluster.ts';

it('a follower sets its election timer only on the first disconnection from the leader', () => {
  const cluster = smallCluster(3);
  fireTimer(cluster, 0, 'election');
  const timersAfter = (peer: number) =>
    onPeerDisconnected(replicaOf(cluster, 1), replicaId(peer)).length;
  expect([2, 0, 0].map(timersAfter)).toEqual([0, 1, 0]);
});
