// Tests how `coalesceMessages` merges the messages queued for one peer.

import { expect, it } from 'vitest';
import { coalesceMessages } from '../../../src/kvpaxos/server/coalesce.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';

const ballot = { round: 3, replica: replicaId(0) };
const accept = (slot: number, decidedUpTo = 0, round = 3): PeerMessage => ({
  kind: 'accept',
  ballot: { ...ballot, round },
  entries: [{ slot: slotAt(slot), command: NO_OP }],
  decidedUpTo: slotAt(decidedUpTo),
});
const accepted = (slot: number): PeerMessage => ({
  kind: 'accepted',
  ballot,
  life: 1,
  slots: [slotAt(slot)],
});
const heartbeat = { kind: 'heartbeat', ballot, round: 1, decidedUpTo: slotAt(0) } as const;

const summarize = (messages: readonly PeerMessage[]): unknown[] =>
  messages.map((message) => {
    if (message.kind === 'accept')
      return [message.entries.map(({ slot }) => slot), message.decidedUpTo];
    return message.kind === 'accepted' ? message.slots : message.kind;
  });

it('merges accept messages for consecutive slots and keeps the latest commit index', () => {
  const messages = [accept(5, 4), accept(6, 4), accept(7, 5), heartbeat, accept(8, 6)];
  expect(summarize(coalesceMessages(messages))).toStrictEqual([
    [[5, 6, 7], 5],
    'heartbeat',
    [[8], 6],
  ]);
});

it('does not merge accept messages with different ballots or nonconsecutive slots', () => {
  const messages = [accept(5), accept(7), accept(8, 0, 4), accept(9, 0, 4)];
  expect(summarize(coalesceMessages(messages))).toStrictEqual([
    [[5], 0],
    [[7], 0],
    [[8, 9], 0],
  ]);
});

it('merges consecutive accepted messages into one', () => {
  expect(summarize(coalesceMessages([accepted(5), accepted(6), accepted(9)]))).toStrictEqual([
    [5, 6, 9],
  ]);
});

it('keeps only the last of several catch-up requests', () => {
  const catchUpRequest = (slot: number): PeerMessage => ({
    kind: 'catch-up',
    fromSlot: slotAt(slot),
  });
  expect(coalesceMessages([catchUpRequest(64), catchUpRequest(128), heartbeat])).toStrictEqual([
    catchUpRequest(128),
    heartbeat,
  ]);
});

it('keeps only the last heartbeat of each ballot', () => {
  const later = { ...heartbeat, round: 2 };
  const other = { ...heartbeat, ballot: { ...ballot, round: 4 } };
  expect(coalesceMessages([heartbeat, later, other])).toStrictEqual([later, other]);
});
