// The log is held in memory, so its total size must trigger compaction as well as its slot count.

import { expect, test } from 'vitest';
import { applyOperation } from '../../../src/kvpaxos/kv/apply.ts';
import { liveRecords } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import {
  RETAINED_LOG_UNITS,
  LOG_UNITS,
  commandUnits,
} from '../../../src/kvpaxos/protocol/limits.ts';
import { salvage } from '../../../src/kvpaxos/replica/salvage.ts';
import { takeSnapshot } from '../../../src/kvpaxos/replica/snapshots.ts';
import { fireTimer, newWriter, replicaOf, smallCluster } from './small-cluster.ts';

test('compacts the log when large values exceed the size limit, even with few slots', () => {
  const cluster = smallCluster(1);
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  const put = (key: number): void =>
    write({ kind: 'put', key: String(key), value: 'x'.repeat(1 << 20) });
  const count = 2 + RETAINED_LOG_UNITS / 2 ** 20;
  for (let key = 0; key < count; key++) put(key);
  const replica = replicaOf(cluster, 0);
  expect(replica.log.base).toBe(0);
  // Simulate a log that has reached its size limit.
  replica.logUnits += LOG_UNITS;
  put(count);
  expect(cluster.coveragePoints).toContain('snapshot-taken');
  const retainedUnits = [...replica.log.decided.values()].reduce(
    (sum, command) => sum + commandUnits(command),
    0,
  );
  expect(retainedUnits).toBeGreaterThan(RETAINED_LOG_UNITS / 2);
  expect(retainedUnits).toBeLessThanOrEqual(RETAINED_LOG_UNITS);
  expect(replica.logUnits).toBe(0);
});

test('starts a snapshot even while large values keep arriving', () => {
  const cluster = smallCluster(1);
  fireTimer(cluster, 0, 'election');
  const replica = replicaOf(cluster, 0);
  replica.logUnits += LOG_UNITS;
  const step = { replica, nowMs: 0, effects: [], toSelf: [] };
  let writeCount = 0;
  const writeLargeValues = (count: number): void => {
    for (let index = 0; index < count; index++) {
      const key = String(writeCount++ % 32);
      applyOperation(replica.store, { kind: 'put', key, value: 'x'.repeat(1 << 20) });
    }
  };
  writeLargeValues(32);
  let slices = 0;
  for (; replica.pendingSnapshot === null && slices < 100; slices++) {
    writeLargeValues(4);
    takeSnapshot(step);
  }
  expect(slices).toBeLessThan(10);
});

test('rebuilding a cluster from one replica’s disk recovers the large values written after the last snapshot', () => {
  const cluster = smallCluster(1);
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  const value = 'x'.repeat(1 << 20);
  for (let key = 0; key < 12; key++) write({ kind: 'put', key: String(key), value });
  const { id, life, acceptor, snapshot } = replicaOf(cluster, 0);
  const identity = { kind: 'identity', replica: id, life, base: slotAt(0) } as const;
  const records = [identity, ...liveRecords(acceptor)];
  const salvaged = salvage(id, { records, snapshot, compactedTo: slotAt(0), isDoubtful: false });
  const recoveredEntries = salvaged?.snapshot.chunks.flatMap(({ entries }) => entries) ?? [];
  expect(recoveredEntries.length).toBe(12);
});
