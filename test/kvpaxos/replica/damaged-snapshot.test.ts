// A replica verifies each received snapshot end to end. If a chunk was corrupted in transit, it
// discards the snapshot and restarts the transfer.

import { digestOf } from '../../../src/kvpaxos/kv/apply.ts';
import { digestOfSessions } from '../../../src/kvpaxos/kv/sessions.ts';
import { expect, test } from 'vitest';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { Envelope, SmallCluster } from './small-cluster.ts';
import {
  deliverAll,
  fireTimer,
  newWriter,
  replicaOf,
  smallCluster,
  isolate,
} from './small-cluster.ts';

const LAGGING_REPLICA = 2;

type SnapshotMessage = PeerMessage & { readonly kind: 'snapshot' };

/** Corruptions that leave the snapshot message well-formed. */
const CORRUPTIONS: readonly (readonly [string, (part: SnapshotMessage) => SnapshotMessage])[] = [
  [
    'a wrong value',
    (part) => ({ ...part, chunk: { ...part.chunk, entries: [['k3', 'another']] } }),
  ],
  ['missing entries', (part) => ({ ...part, chunk: { ...part.chunk, entries: [] } })],
  [
    'a wrong session result',
    (part) => ({
      ...part,
      chunk: {
        ...part.chunk,
        sessions: part.chunk.sessions.map((session) => ({ ...session, results: [[8, 'another']] })),
      },
    }),
  ],
  ['a wrong timestamp', (part) => ({ ...part, header: { ...part.header, timeMs: 1 } })],
];

/**
 * Returns a cluster in which one replica was isolated until the others compacted the slots it
 * missed.
 */
function clusterWithLaggingReplica(): SmallCluster {
  const cluster = smallCluster(3, {
    settings: { snapshotEverySlots: 4, keepSlots: 0, chunkEntries: 2 },
  });
  cluster.nowMs = 7;
  fireTimer(cluster, 0, 'election');
  cluster.route = isolate(LAGGING_REPLICA);
  const { write } = newWriter(cluster, 0, true);
  for (let index = 0; index < 8; index++)
    write({ kind: 'put', key: `k${String(index)}`, value: 'a' });
  fireTimer(cluster, 0, 'heartbeat');
  return cluster;
}

test.each(CORRUPTIONS)(
  'discards a snapshot and fetches it again when one chunk has %s',
  (_, corrupt) => {
    const cluster = clusterWithLaggingReplica();
    const laggingReplica = replicaOf(cluster, LAGGING_REPLICA);
    const requestedChunks: number[] = [];
    let shouldCorrupt = true;
    cluster.route = (envelope: Envelope): Envelope => {
      const { from, message } = envelope;
      if (from === LAGGING_REPLICA && message.kind === 'snapshot-next')
        requestedChunks.push(message.index);
      if (message.kind !== 'snapshot' || !shouldCorrupt) return envelope;
      const corruptMessage = corrupt(message);
      if (JSON.stringify(corruptMessage) === JSON.stringify(message)) return envelope;
      shouldCorrupt = false;
      return { ...envelope, message: corruptMessage };
    };
    fireTimer(cluster, 0, 'heartbeat');
    expect(shouldCorrupt).toBe(false);
    expect(cluster.coveragePoints).not.toContain('snapshot-installed');
    // The replica has applied only the leader's no-op, which it accepted before it was isolated.
    expect(laggingReplica.log.nextToApply).toBe(1);
    expect(laggingReplica.store.values.size).toBe(0);
    expect(laggingReplica.incoming).toBeNull();
    const before = requestedChunks.length;
    fireTimer(cluster, 0, 'heartbeat');
    fireTimer(cluster, 0, 'heartbeat');
    expect(cluster.coveragePoints).toContain('snapshot-installed');
    expect(requestedChunks.slice(before)).toEqual(requestedChunks.slice(0, before));
    expect(laggingReplica.log.nextToApply).toBe(replicaOf(cluster, 0).log.nextToApply);
    expect(digestOf(laggingReplica.store)).toBe(digestOf(replicaOf(cluster, 0).store));
    expect(digestOfSessions(laggingReplica.sessions)).toBe(
      digestOfSessions(replicaOf(cluster, 0).sessions),
    );
  },
);

test('installs an intact snapshot on the first attempt', () => {
  const cluster = clusterWithLaggingReplica();
  cluster.route = deliverAll;
  fireTimer(cluster, 0, 'heartbeat');
  expect(cluster.coveragePoints).toContain('snapshot-installed');
});
