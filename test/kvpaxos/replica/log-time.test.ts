import { expect, it } from 'vitest';
import { clientId, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import {
  fireTimer,
  newWriter,
  replicaOf,
  restart,
  sendRequest,
  smallCluster,
} from './small-cluster.ts';

it('a session survives when log time catches up with an outage at a leader transfer', () => {
  const cluster = smallCluster(3);
  fireTimer(cluster, 0, 'election');
  const lock = { kind: 'commit', if: {}, set: { lock: 'held' }, ttlMs: 20_000 } as const;
  newWriter(cluster, 0, true).write(lock);
  cluster.nowMs += 65_000;
  for (const id of [0, 1, 2]) restart(cluster, id);
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true, 2);
  write({ kind: 'delete', key: 'lock' });
  expect(replicaOf(cluster, 0).timeMs).toBeLessThan(1000);

  for (const [from, to] of [
    [0, 1],
    [1, 0],
  ] as const) {
    fireTimer(cluster, from, 'heartbeat');
    const change = { kind: 'transfer', to: replicaId(to) } as const;
    sendRequest(cluster, from, { kind: 'change', client: clientId(9), request: 1, change });
  }
  write({ kind: 'put', key: 'x', value: 'after' });
  expect(cluster.replies.at(-1)?.kind).toBe('reply');
  expect(replicaOf(cluster, 0).timeMs).toBe(cluster.nowMs);

  cluster.nowMs += 61_000;
  write({ kind: 'put', key: 'x', value: 'idle' });
  expect(cluster.replies.at(-1)?.kind).toBe('expired');
});
