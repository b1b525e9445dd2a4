// Counts the messages, network bytes and disk writes per command in an in-memory cluster of three
// replicas. To measure time instead, run `npm run bench -- store`.

import { expect, it } from 'vitest';
import { clientId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Costs } from './in-memory-cluster.ts';
import { createClusterWithLeader, runUntilIdle } from './in-memory-cluster.ts';

const client = clientId(1);

it('a batch of 64 reads needs no more messages than a single read', () => {
  const { cluster, leader } = createClusterWithLeader();
  const before = leader.replies.length;
  for (const count of [1, 64]) {
    for (let request = 1; request <= count; request++) {
      const message = { kind: 'read', client, request, key: 'k', mode: 'leader' } as const;
      leader.handle({ kind: 'client', message });
    }
    leader.flush();
    expect(runUntilIdle(cluster).messages).toBe(4);
  }
  expect(leader.replies.length - before).toBe(65);
});

it('a batch of 64 puts needs no more messages or disk writes than a single put', () => {
  const { cluster, leader } = createClusterWithLeader();
  leader.handle({ kind: 'client', message: { kind: 'register', client, request: 0 } });
  runUntilIdle(cluster);
  const session = sessionAt(leader.replica.log.firstUndecided - 1);
  let lastSequence = 0;
  const put = (count: number): Costs => {
    const acknowledged = lastSequence;
    for (let nth = 0; nth < count; nth++) {
      const operation = { kind: 'put', key: 'key00000001', value: 'x'.repeat(100) } as const;
      const ids = {
        client,
        session,
        request: ++lastSequence,
        sequence: lastSequence,
        acknowledged,
      };
      leader.handle({ kind: 'client', message: { kind: 'request', ...ids, operation } });
    }
    return runUntilIdle(cluster);
  };
  const singleCosts = put(1);
  const before = leader.replies.length;
  const batchCosts = put(64);
  expect(leader.replies.length - before).toBe(64);
  // Expect one round trip to each of the two followers, and one disk write per replica.
  expect([singleCosts.messages, singleCosts.writes]).toStrictEqual([4, 3]);
  expect([batchCosts.messages, batchCosts.writes]).toStrictEqual([4, 3]);
  expect(Math.round(batchCosts.bytes / 64)).toBe(252);
  expect(Math.round(batchCosts.diskBytes / 64)).toBe(528);
});
