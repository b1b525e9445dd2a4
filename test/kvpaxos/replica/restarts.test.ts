// Each disk records which slots are chosen. Without that record, the first election after a full
// cluster restart would have to send the whole log in promise messages.

import { expect, test } from 'vitest';
import { ChosenRangeTracker } from '../../../src/kvpaxos/runtime/decisions.ts';
import { decide } from '../../../src/kvpaxos/paxos/log.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { HELD_UNITS } from '../../../src/kvpaxos/protocol/limits.ts';
import {
  deliverAll,
  fireTimer,
  newWriter,
  replicaOf,
  smallCluster,
  isolate,
  durableChosenRange,
  restart,
} from './small-cluster.ts';

const UNITS = 1 << 20;
const WRITES = 24;

test(
  'promise messages stay bounded after all replicas restart with large logs',
  { tags: 'slow' },
  () => {
    const cluster = smallCluster(3);
    fireTimer(cluster, 0, 'election');
    const { write } = newWriter(cluster, 0, true);
    const value = 'v'.repeat(UNITS);
    const put = (index: number): void => write({ kind: 'put', key: `k${String(index)}`, value });
    for (let index = 0; index < WRITES / 2; index++) put(index);
    // Replica 2 misses one write, so it later learns the decision without having accepted it.
    cluster.route = isolate(2);
    put(WRITES / 2);
    cluster.route = deliverAll;
    fireTimer(cluster, 0, 'heartbeat');
    for (let index = WRITES / 2 + 1; index < WRITES; index++) put(index);
    fireTimer(cluster, 0, 'heartbeat');
    const { firstUndecided } = replicaOf(cluster, 0).log;
    expect(durableChosenRange(cluster, 0)).toEqual({ from: 0, upTo: firstUndecided });

    cluster.maxMessageBytes.clear();
    for (const replicaIndex of [0, 1, 2]) restart(cluster, replicaIndex);
    expect(replicaOf(cluster, 0).log.nextToApply).toBe(firstUndecided);
    fireTimer(cluster, 1, 'election');
    expect(replicaOf(cluster, 1).role.kind).toBe('leader');
    expect(cluster.maxMessageBytes.get('promise')).toBeLessThan(HELD_UNITS);
    newWriter(cluster, 1, true, 2).write({ kind: 'append', key: 'k3', value: '' });
    fireTimer(cluster, 1, 'heartbeat');
    for (const replicaIndex of [0, 1])
      expect(replicaOf(cluster, replicaIndex).store.values.get('k3')).toBe(value);
  },
);

test('the saved range of chosen slots includes only durable acceptances of the chosen command', () => {
  const cluster = smallCluster(3);
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  for (const key of ['a', 'b', 'c']) write({ kind: 'put', key, value: key });
  const replica = replicaOf(cluster, 0);
  const { firstUndecided, decided } = replica.log;
  const tracker = new ChosenRangeTracker(replica);
  tracker.advance();
  const before = { from: 0, upTo: firstUndecided };
  // The replica learns two decisions: one that it never accepted, and one whose record is not yet
  // durable.
  decide(replica.log, firstUndecided, NO_OP);
  replica.written++;
  const next = slotAt(firstUndecided + 1);
  const ballot = replica.acceptor.promised;
  replica.acceptor.accepted.set(next, { slot: next, ballot, command: NO_OP });
  decide(replica.log, next, NO_OP);
  expect(decided.size).toBe(firstUndecided + 2);
  expect(tracker.advance()).toEqual(before);
  expect(tracker.advance()).toEqual(before);
  replica.durable++;
  expect(tracker.advance()).toEqual({ from: firstUndecided + 1, upTo: firstUndecided + 2 });
});
