// A replica that loses its disk rejoins as a new acceptor generation, and may reuse a ballot of its
// previous generation. These tests check that delayed messages for that ballot are harmless.
// "Reused ballots" in docs/kvpaxos/safety.md explains why.

import { expect, test } from 'vitest';
import { clientId, replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { NEWEST_FORMAT } from '../../../src/kvpaxos/protocol/configuration.ts';
import type { Envelope } from './small-cluster.ts';
import {
  sendRequest,
  deliverAll,
  feed,
  fireTimer,
  newWriter,
  replicaOf,
  settle,
  smallCluster,
  startEmpty,
  isolate,
} from './small-cluster.ts';

test('a replica that lost its disk can be elected through a prepare that it sent before the loss, without losing writes', () => {
  const cluster = smallCluster(3);
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  write({ kind: 'put', key: 'x', value: 'a' });
  fireTimer(cluster, 0, 'heartbeat');

  // Replica 2 starts an election with ballot 2.2, and its prepare messages are delayed.
  const delayedPrepares: Envelope[] = [];
  cluster.route = (envelope) => {
    if (envelope.message.kind !== 'prepare') return isolate(0)(envelope);
    delayedPrepares.push(envelope);
    return null;
  };
  fireTimer(cluster, 2, 'election');
  expect(delayedPrepares.map(({ to, message }) => [to, message])).toMatchObject([
    [0, { ballot: { round: 2, replica: 2 }, configuration: 0 }],
    [1, { ballot: { round: 2, replica: 2 }, configuration: 0 }],
  ]);

  // Replica 2 loses its disk and rejoins as a voter in generation 5. Replica 1 accepts the new
  // configuration, but does not learn that it was chosen.
  startEmpty(cluster, 2, 5);
  cluster.route = ({ from, to, message }) => {
    const isBlocked = message.kind === 'prepare' || message.kind === 'heartbeat';
    const isHiddenFromReplica1 = to === 1 && message.kind !== 'accept';
    return isBlocked || isHiddenFromReplica1 ? null : { from, to, message };
  };
  const wipedReplica = replicaOf(cluster, 2);
  for (let round = 0; round < 4 && (wipedReplica.configuration?.number ?? 0) < 1; round++) {
    fireTimer(cluster, 2, 'election');
  }
  expect(wipedReplica.configuration?.voters[2]).toEqual({ replica: 2, life: 5 });
  expect(replicaOf(cluster, 1).configuration?.number).toBe(0);
  expect(wipedReplica.highestRound).toBe(1);

  // Replica 2 uses ballot 2.2 again, and replica 1 responds to the delayed prepare.
  cluster.route = ({ from, to, message }) =>
    from === 0 || to === 0 || message.kind === 'prepare' ? null : { from, to, message };
  fireTimer(cluster, 2, 'election');
  expect(wipedReplica.role).toMatchObject({ kind: 'candidate', ballot: { round: 2, replica: 2 } });
  const [, oldPrepare] = delayedPrepares;
  expect(oldPrepare).toBeDefined();
  if (oldPrepare === undefined) return;
  feed(cluster, 1, { kind: 'message', from: oldPrepare.from, message: oldPrepare.message });
  settle(cluster);
  expect(wipedReplica.role).toMatchObject({ kind: 'leader', ballot: { round: 2, replica: 2 } });

  // The earlier write must survive, and all replicas must apply new writes.
  cluster.route = deliverAll;
  newWriter(cluster, 2, true, 2).write({ kind: 'append', key: 'x', value: 'b' });
  for (let round = 0; round < 3; round++) fireTimer(cluster, 2, 'heartbeat');
  for (const { store, log } of cluster.replicas) {
    expect([store.values.get('x'), log.nextToApply]).toEqual(['ab', wipedReplica.log.nextToApply]);
  }
});

test('a response to a heartbeat sent before the leader lost its disk does not confirm a read', () => {
  const namesAfter = 2 ** 40;
  const cluster = smallCluster(3, { namesAfter });
  fireTimer(cluster, 0, 'election');
  fireTimer(cluster, 0, 'heartbeat');
  cluster.route = (envelope) => (envelope.message.kind === 'heard' ? null : envelope);
  sendRequest(cluster, 0, {
    kind: 'read',
    client: clientId(1),
    request: 1,
    key: 'x',
    mode: 'leader',
  });
  const ballot = { round: 1, replica: replicaId(0) };
  const fields = { ballot, life: 0, decidedUpTo: slotAt(1), software: NEWEST_FORMAT } as const;
  const receiveHeartbeatResponse = (round: number): void => {
    const message = { kind: 'heard', ...fields, round } as const;
    feed(cluster, 0, { kind: 'message', from: replicaId(1), message });
  };
  for (const round of [1, 2, 3, 4]) receiveHeartbeatResponse(round);
  expect(cluster.replies).toEqual([]);
  receiveHeartbeatResponse(namesAfter + 3);
  expect(cluster.replies).toMatchObject([{ kind: 'reply', request: 1 }]);
});
