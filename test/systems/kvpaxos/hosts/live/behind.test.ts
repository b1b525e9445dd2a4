// A follower that is far behind hears with every message how much is decided. It needs its time for the snapshot.

import { expect, it } from 'vitest';
import { NO_OP } from '../../../../../src/systems/kvpaxos/protocol/command.ts';
import { replicaId, slotAt } from '../../../../../src/systems/kvpaxos/protocol/ids.ts';
import { Fed } from './fed.ts';

const from = replicaId(0);
const MISSED = 20_000;

function accept(follower: Fed, round: number, slot: number, decidedUpTo: number): void {
  const entries = [{ slot: slotAt(slot), command: NO_OP }];
  const ballot = { round, replica: from };
  const message = { kind: 'accept', ballot, entries, decidedUpTo: slotAt(decidedUpTo) } as const;
  follower.take({ kind: 'message', from, message });
}

it('looks once at what it misses, not with every message', () => {
  const follower = new Fed(replicaId(1));
  const { accepted } = follower.replica.acceptor;
  let looks = 0;
  const get = accepted.get.bind(accepted);
  accepted.get = (slot) => (looks++, get(slot));
  for (let slot = MISSED; slot < MISSED + 100; slot++) accept(follower, 1, slot, slot);
  expect(follower.replica.log.decided.size).toBe(99);
  expect(looks).toBeLessThan(MISSED + 1000);
});

it('learns what comes late into a gap that it has looked at', () => {
  const follower = new Fed(replicaId(1));
  accept(follower, 1, MISSED, MISSED);
  accept(follower, 1, 4, MISSED);
  expect([...follower.replica.log.decided.keys()]).toEqual([4]);
});

it('looks anew for the leader of another ballot', () => {
  const follower = new Fed(replicaId(1));
  const beat = (round: number): void => {
    const ballot = { round, replica: from };
    const message = { kind: 'heartbeat', ballot, round: 1, decidedUpTo: slotAt(MISSED) } as const;
    follower.take({ kind: 'message', from, message });
  };
  accept(follower, 1, 4, 4);
  beat(2);
  expect(follower.replica.log.decided.size).toBe(0);
  beat(1);
  expect([...follower.replica.log.decided.keys()]).toEqual([4]);
});
