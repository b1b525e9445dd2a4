// In these tests, the leader and the removed voters stop right after a membership change. The new
// voters can elect a leader only if one of them has learned the new configuration.

import { expect, test } from 'vitest';
import { clientId, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  sendRequest,
  deliverAll,
  fireTimer,
  newWriter,
  replicaOf,
  smallCluster,
  isolate,
} from './small-cluster.ts';

/**
 * Replaces voters 1 and 2 with 3 and 4. Only the new voters in `informedVoters` learn of the
 * change.
 */
function replaceVoters(informedVoters: readonly number[]): SmallCluster {
  const cluster = smallCluster(3, { spares: 2 });
  fireTimer(cluster, 0, 'election');
  newWriter(cluster, 0, true).write({ kind: 'put', key: 'x', value: 'a' });
  fireTimer(cluster, 0, 'heartbeat');
  for (const spare of [3, 4, 3, 4]) {
    fireTimer(cluster, spare, 'election');
    fireTimer(cluster, 0, 'heartbeat');
  }
  expect(replicaOf(cluster, 4).store.values.get('x')).toBe('a');
  cluster.route = (envelope) =>
    envelope.to < 3 || informedVoters.includes(envelope.to) ? envelope : null;
  const voters = [0, 3, 4].map(replicaId);
  const change = { kind: 'set', voters } as const;
  sendRequest(cluster, 0, { kind: 'change', client: clientId(9), request: 1, change });
  expect(cluster.replies.at(-1)).toMatchObject({ kind: 'changed' });
  return cluster;
}

function electNewVoter(cluster: SmallCluster): number | null {
  for (let round = 0; round < 5; round++)
    for (const id of [3, 4]) fireTimer(cluster, id, 'election');
  return cluster.replicas.findIndex(({ id, role }) => id > 2 && role.kind === 'leader');
}

test.each([3, 4])(
  'the new voters elect a leader when only replica %i knows the new configuration',
  (informedVoter) => {
    const cluster = replaceVoters([informedVoter]);
    cluster.route = isolate(0, 1, 2);
    expect(electNewVoter(cluster)).toBe(informedVoter);
    newWriter(cluster, informedVoter, true, 2).write({ kind: 'append', key: 'x', value: 'b' });
    fireTimer(cluster, informedVoter, 'heartbeat');
    for (const id of [3, 4]) expect(replicaOf(cluster, id).store.values.get('x')).toBe('ab');
  },
);

test('new voters that missed the membership change elect a leader only after the removed voters return', () => {
  const cluster = replaceVoters([]);
  cluster.route = isolate(0, 1, 2);
  expect(electNewVoter(cluster)).toBe(-1);
  // Replicas 1 and 2 accepted the change, but never learned that it was chosen.
  cluster.route = isolate(0);
  for (let round = 0; round < 5; round++) {
    for (const id of [1, 2, 3, 4]) fireTimer(cluster, id, 'election');
  }
  expect(electNewVoter(cluster)).toBeGreaterThan(2);
  cluster.route = deliverAll;
});
