// With maximum-size values, catch-up, snapshot transfer and elections must still work, and every
// message must stay below the transport's size limit.

import { digestOf } from '../../../src/kvpaxos/kv/apply.ts';
import { describe, expect, test } from 'vitest';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import {
  BATCH_UNITS,
  HELD_UNITS,
  IN_FLIGHT_UNITS,
  commandUnits,
} from '../../../src/kvpaxos/protocol/limits.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  deliverAll,
  feed,
  fireTimer,
  newWriter,
  replicaOf,
  settle,
  smallCluster,
  isolate,
} from './small-cluster.ts';

/** The capacity of a send queue on the `live` host. */
const FRAME_BYTES_MAX = 64 << 20;

/** The largest allowed value. Each of its code units is encoded as three bytes. */
const MAX_SIZE_VALUE = '\uffff'.repeat(1 << 20);

/** Enough maximum-size writes to exceed the capacity of two promise messages. */
const WRITES = (2 * HELD_UNITS) / MAX_SIZE_VALUE.length + 2;

/** Writes `count` maximum-size values, then sends a heartbeat so that the followers apply them. */
function writeMaxSizeValues(cluster: SmallCluster, count: number, keys = count): void {
  const { write } = newWriter(cluster, 0, true);
  for (let index = 0; index < count; index++) {
    write({ kind: 'put', key: `k${String(index % keys)}`, value: MAX_SIZE_VALUE });
  }
  fireTimer(cluster, 0, 'heartbeat');
}

/** Recomputes the acceptor's `openUnits` counter: the total size of its undecided commands. */
function computeOpenUnits({ acceptor, log }: Replica): number {
  let sum = 0;
  for (const { slot, command } of acceptor.accepted.values()) {
    if (slot >= log.firstUndecided) sum += commandUnits(command);
  }
  return sum;
}

/** Asserts that no message exceeded the size limit and that each `openUnits` counter is correct. */
function expectBounds({ maxMessageBytes: longest, replicas }: SmallCluster): void {
  for (const replica of replicas)
    expect(replica.acceptor.openUnits).toBe(computeOpenUnits(replica));
  for (const [kind, bytes] of longest) {
    expect(`${kind} ${bytes < FRAME_BYTES_MAX ? 'fits' : String(bytes)}`).toBe(`${kind} fits`);
  }
}

function clusterWithLeader(voters: number): SmallCluster {
  const cluster = smallCluster(voters, { settings: { snapshotEverySlots: 1_000_000 } });
  fireTimer(cluster, 0, 'election');
  return cluster;
}

test(
  'a replica that missed many large values catches up in bounded batches',
  { tags: 'slow' },
  () => {
    const cluster = clusterWithLeader(3);
    cluster.route = isolate(2);
    writeMaxSizeValues(cluster, WRITES);
    cluster.route = deliverAll;
    fireTimer(cluster, 0, 'heartbeat');
    const [leader, laggingReplica] = [replicaOf(cluster, 0), replicaOf(cluster, 2)];
    expect(laggingReplica.log.nextToApply).toBe(leader.log.nextToApply);
    expect(digestOf(laggingReplica.store)).toBe(digestOf(leader.store));
    expect(cluster.maxMessageBytes.get('decided')).toBeLessThan(6 * BATCH_UNITS * 3);
    expectBounds(cluster);
  },
);

test('a snapshot with many large values is sent in bounded chunks', { tags: 'search' }, () => {
  const cluster = smallCluster(3, { settings: { snapshotEverySlots: 16, keepSlots: 0 } });
  fireTimer(cluster, 0, 'election');
  cluster.route = isolate(2);
  writeMaxSizeValues(cluster, WRITES + 32, WRITES);
  cluster.route = deliverAll;
  fireTimer(cluster, 0, 'heartbeat');
  // The second heartbeat triggers catch-up for the slots after the snapshot.
  fireTimer(cluster, 0, 'heartbeat');
  const [leader, laggingReplica] = [replicaOf(cluster, 0), replicaOf(cluster, 2)];
  expect(cluster.coveragePoints).toContain('snapshot-installed');
  expect(laggingReplica.log.nextToApply).toBe(leader.log.nextToApply);
  expect(digestOf(laggingReplica.store)).toBe(digestOf(leader.store));
  expect(cluster.maxMessageBytes.get('snapshot')).toBeLessThan(6 * BATCH_UNITS * 3);
  expectBounds(cluster);
});

describe('elections with large values', { tags: 'slow' }, () => {
  test('a candidate that missed many large values wins only after it has caught up', () => {
    const cluster = clusterWithLeader(3);
    cluster.route = isolate(2);
    writeMaxSizeValues(cluster, WRITES);
    cluster.route = isolate(0);
    cluster.nowMs += 1000;
    fireTimer(cluster, 2, 'election');
    expect(replicaOf(cluster, 2).role.kind).toBe('candidate');
    expect(cluster.coveragePoints).toContain('refused-compacted');
    expect(replicaOf(cluster, 2).log.firstUndecided).toBe(replicaOf(cluster, 1).log.firstUndecided);
    cluster.nowMs += 1000;
    fireTimer(cluster, 2, 'election');
    expect(replicaOf(cluster, 2).role.kind).toBe('leader');
    expect(digestOf(replicaOf(cluster, 2).store)).toBe(digestOf(replicaOf(cluster, 1).store));
    expectBounds(cluster);
  });

  test('a candidate wins when the previous leader left a full pipeline of undecided writes', () => {
    const cluster = clusterWithLeader(3);
    const writers = Array.from({ length: 64 }, (_, index) =>
      newWriter(cluster, 0, true, 1 + index),
    );
    fireTimer(cluster, 0, 'heartbeat');
    // Acceptances are lost, so that nothing is decided.
    cluster.route = (envelope) => (envelope.message.kind === 'accepted' ? null : envelope);
    for (const { write } of writers) write({ kind: 'put', key: 'x', value: MAX_SIZE_VALUE });
    const leader = replicaOf(cluster, 0);
    expect(leader.acceptor.openUnits).toBe(computeOpenUnits(leader));
    expect(leader.acceptor.openUnits).toBeGreaterThanOrEqual(IN_FLIGHT_UNITS);
    expect(leader.acceptor.openUnits).toBeLessThan(IN_FLIGHT_UNITS + BATCH_UNITS * 2);
    expect(cluster.replies.filter(({ kind }) => kind === 'busy').length).toBeGreaterThan(50);
    cluster.route = isolate(0);
    cluster.nowMs += 1000;
    fireTimer(cluster, 2, 'election');
    fireTimer(cluster, 2, 'heartbeat');
    expect(replicaOf(cluster, 2).role.kind).toBe('leader');
    expect(replicaOf(cluster, 2).store.values.get('x')).toBe(MAX_SIZE_VALUE);
    expect(computeOpenUnits(replicaOf(cluster, 2))).toBe(0);
    expect(replicaOf(cluster, 2).acceptor.openUnits).toBe(0);
    expectBounds(cluster);
  });
});

test(
  'a follower with a gap in its log accepts only a bounded amount of data until it catches up',
  { tags: 'slow' },
  () => {
    const cluster = clusterWithLeader(3);
    const { write } = newWriter(cluster, 0, true);
    fireTimer(cluster, 0, 'heartbeat');
    const laggingReplica = replicaOf(cluster, 2);
    const gap = laggingReplica.log.firstUndecided;
    // Replica 2 receives every proposal except the first, and no catch-up messages.
    cluster.route = (envelope) => {
      const { to, message } = envelope;
      if (to !== 2) return envelope;
      if (message.kind === 'accept' && message.entries[0]?.slot !== gap) return envelope;
      return message.kind === 'heartbeat' ? envelope : null;
    };
    for (let index = 0; index < WRITES; index++)
      write({ kind: 'put', key: 'x', value: MAX_SIZE_VALUE });
    expect(laggingReplica.log.firstUndecided).toBe(gap);
    expect(laggingReplica.acceptor.openUnits).toBe(computeOpenUnits(laggingReplica));
    expect(laggingReplica.acceptor.openUnits).toBeGreaterThanOrEqual(HELD_UNITS);
    expect(laggingReplica.acceptor.openUnits).toBeLessThan(HELD_UNITS + 3 * BATCH_UNITS);
    cluster.route = deliverAll;
    fireTimer(cluster, 0, 'heartbeat');
    expect(laggingReplica.log.nextToApply).toBe(replicaOf(cluster, 0).log.nextToApply);
    write({ kind: 'put', key: 'y', value: 'a' });
    expect(
      laggingReplica.acceptor.accepted.has(slotAt(replicaOf(cluster, 0).log.nextToApply - 1)),
    ).toBe(true);
    expectBounds(cluster);
  },
);

test('a new leader re-proposes undecided values in messages of bounded size', () => {
  const cluster = clusterWithLeader(3);
  const { write } = newWriter(cluster, 0, true);
  fireTimer(cluster, 0, 'heartbeat');
  cluster.route = (envelope) => (envelope.message.kind === 'accepted' ? null : envelope);
  for (let index = 0; index < 3; index++) write({ kind: 'put', key: 'x', value: MAX_SIZE_VALUE });
  const accepts: number[] = [];
  cluster.route = (envelope) => {
    const { from, message } = envelope;
    if (from === 2 && message.kind === 'accept') accepts.push(message.entries.length);
    return isolate(0)(envelope);
  };
  cluster.nowMs += 1000;
  feed(cluster, 2, { kind: 'timer', timer: 'election' });
  settle(cluster);
  expect(replicaOf(cluster, 2).role.kind).toBe('leader');
  // Each of the two peers is sent the three values and the no-op in separate messages.
  expect(accepts).toEqual([1, 1, 1, 1, 1, 1, 1, 1]);
});

test('one heartbeat retransmits all lost batches to a responsive follower, but only one to an unresponsive follower', () => {
  const cluster = smallCluster(3, { settings: { batchUnits: 64 } });
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  const leader = replicaOf(cluster, 0);
  const gap = leader.log.firstUndecided;
  cluster.route = (envelope) =>
    envelope.message.kind === 'accept' && envelope.to !== 0 ? null : envelope;
  for (let index = 0; index < 4; index++) write({ kind: 'put', key: 'x', value: 'a'.repeat(40) });
  fireTimer(cluster, 0, 'heartbeat');
  expect(leader.log.firstUndecided).toBe(gap);
  const accepts: number[][] = [[], [], []];
  cluster.route = (envelope) => {
    const { to, message } = envelope;
    if (message.kind === 'accept') accepts[to]?.push(message.entries.length);
    return isolate(2)(envelope);
  };
  fireTimer(cluster, 0, 'heartbeat');
  expect(leader.log.firstUndecided).toBe(gap + 4);
  expect(accepts).toEqual([[], [1, 1, 1, 1], [1]]);
});
