// Operator actions and snapshots in a cluster whose log grows between any two reports of a member.

import { expect, it } from 'vitest';
import type { Change } from '../../../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import {
  fireTimer,
  newWriter,
  replicaOf,
  sendRequest,
  smallCluster,
  startEmpty,
} from './small-cluster.ts';

function busyCluster(settings = {}) {
  const cluster = smallCluster(3, { spares: 1, settings });
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  const writeMany = () => {
    for (let count = 0; count < 70; count++) write({ kind: 'put', key: 'x', value: 'v' });
  };
  const reportThrice = (id: number) => {
    for (let round = 0; round < 3; round++) {
      writeMany();
      fireTimer(cluster, id, 'election');
    }
  };
  const request = (change: Change) => {
    writeMany();
    sendRequest(cluster, 0, { kind: 'change', client: clientId(9), request: 1, change });
    return cluster.replies.at(-1)?.kind;
  };
  return { cluster, writeMany, reportThrice, request };
}

it('a member that keeps up becomes a voter', () => {
  const { reportThrice, request } = busyCluster();
  reportThrice(3);
  expect(request({ kind: 'add', replica: replicaId(3) })).toBe('changed');
});

it('a member that reports but receives nothing is rejected', () => {
  const { cluster, reportThrice, request } = busyCluster();
  cluster.route = (envelope) => (envelope.to === 3 ? null : envelope);
  reportThrice(3);
  expect(request({ kind: 'add', replica: replicaId(3) })).toBe('unchanged');
});

it('a wiped voter regains its vote although its reports are out of date on arrival', () => {
  const { cluster, reportThrice } = busyCluster();
  startEmpty(cluster, 2, 5);
  cluster.route = (envelope) =>
    envelope.to === 2 && envelope.message.kind === 'accept' ? null : envelope;
  reportThrice(2);
  expect(replicaOf(cluster, 0).configuration?.voters[2]?.life).toBe(5);
});

it('leadership moves to a follower between two heartbeats', () => {
  const { cluster, request } = busyCluster();
  request({ kind: 'transfer', to: replicaId(1) });
  expect(replicaOf(cluster, 1).role.kind).toBe('leader');
});

it('a store of almost 60 MiB takes a third as many snapshots as a small one', () => {
  const { cluster, writeMany } = busyCluster({ snapshotEverySlots: 20 });
  replicaOf(cluster, 0).store.units += 29 << 20;
  writeMany();
  writeMany();
  expect([0, 1].map((id) => replicaOf(cluster, id).snapshot?.header.slot)).toEqual([120, 140]);
});
