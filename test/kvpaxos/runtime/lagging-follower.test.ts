// Every message from the leader carries its commit index. A lagging follower must not rescan the
// gap in its log for each message, because that would slow down its snapshot transfer.

import { expect, it } from 'vitest';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { InMemoryReplica } from './in-memory-cluster.ts';

const from = replicaId(0);
const MISSED_SLOTS = 20_000;

function deliverAccept(
  follower: InMemoryReplica,
  round: number,
  slot: number,
  decidedUpTo: number,
): void {
  const entries = [{ slot: slotAt(slot), command: NO_OP }];
  const ballot = { round, replica: from };
  const message = { kind: 'accept', ballot, entries, decidedUpTo: slotAt(decidedUpTo) } as const;
  follower.handle({ kind: 'message', from, message });
}

it('a lagging follower scans the gap in its log once, not once per message', () => {
  const follower = new InMemoryReplica(replicaId(1));
  const { accepted } = follower.replica.acceptor;
  let lookups = 0;
  const get = accepted.get.bind(accepted);
  accepted.get = (slot) => (lookups++, get(slot));
  for (let slot = MISSED_SLOTS; slot < MISSED_SLOTS + 100; slot++)
    deliverAccept(follower, 1, slot, slot);
  expect(follower.replica.log.decided.size).toBe(99);
  expect(lookups).toBeLessThan(MISSED_SLOTS + 1000);
});

it('a follower marks a late proposal as decided when it falls into an already scanned gap', () => {
  const follower = new InMemoryReplica(replicaId(1));
  deliverAccept(follower, 1, MISSED_SLOTS, MISSED_SLOTS);
  deliverAccept(follower, 1, 4, MISSED_SLOTS);
  expect([...follower.replica.log.decided.keys()]).toEqual([4]);
});

it('a follower rescans its log when a heartbeat has a different ballot', () => {
  const follower = new InMemoryReplica(replicaId(1));
  const deliverHeartbeat = (round: number): void => {
    const ballot = { round, replica: from };
    const message = {
      kind: 'heartbeat',
      ballot,
      round: 1,
      decidedUpTo: slotAt(MISSED_SLOTS),
    } as const;
    follower.handle({ kind: 'message', from, message });
  };
  deliverAccept(follower, 1, 4, 4);
  deliverHeartbeat(2);
  expect(follower.replica.log.decided.size).toBe(0);
  deliverHeartbeat(1);
  expect([...follower.replica.log.decided.keys()]).toEqual([4]);
});
