// fast-check arbitraries for protocol messages, disk records and snapshots.

import fc from 'fast-check';
import type { KvOperation, KvResult, Values } from '../../../src/kvpaxos/kv/operation.ts';
import type { Ballot } from '../../../src/kvpaxos/protocol/ballot.ts';
import type { Command } from '../../../src/kvpaxos/protocol/command.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import type { Change, Configuration, Format } from '../../../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type {
  ClientMessage,
  ClientReply,
  Message,
  PeerMessage,
} from '../../../src/kvpaxos/protocol/message.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type {
  SessionEntry,
  SnapshotChunk,
  SnapshotHeader,
} from '../../../src/kvpaxos/protocol/snapshot.ts';

/**
 * Generates integers up to `max`, biased toward small values and the length boundaries of varints.
 */
function integersUpTo(max: number): fc.Arbitrary<number> {
  const edge = fc
    .tuple(fc.nat({ max: 53 }), fc.constantFrom(-1, 0))
    .map(([bit, offset]) => Math.min(max, 2 ** bit + offset));
  return fc.oneof(
    fc.nat({ max: 200 }),
    edge,
    fc.maxSafeNat().map((count) => count % (max + 1)),
  );
}

const int = integersUpTo(0xffff_ffff);
const wide = integersUpTo(Number.MAX_SAFE_INTEGER);
const digest = fc.integer();
const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 12 }),
  fc.string({ minLength: 120, maxLength: 140 }),
  fc.constant('\ud800'),
);
const list = { maxLength: 4 };

const replica = int.map(replicaId);
const client = int.map(clientId);
const slot = wide.map(slotAt);
const session = wide.map(sessionAt);
const ballot: fc.Arbitrary<Ballot> = fc.record({ round: int, replica });
const result: fc.Arbitrary<KvResult> = fc.oneof(fc.option(text), fc.boolean());
const values: fc.Arbitrary<Values> = fc
  .array(fc.tuple(text, fc.option(text)), list)
  .map((entries) => Object.fromEntries(entries));
const address = { client, request: wide };

export const format: fc.Arbitrary<Format> = fc.constantFrom(1, 2, 3);

/** A record whose `kind` is one of `kinds`. */
function taggedRecord<const K extends string, T>(
  kinds: readonly K[],
  fields: { [F in keyof T]: fc.Arbitrary<T[F]> },
): fc.Arbitrary<{ kind: K } & T> {
  return fc
    .tuple(fc.constantFrom(...kinds), fc.record(fields))
    .map(([kind, value]) => ({ kind, ...(value as T) }));
}

export const operation: fc.Arbitrary<KvOperation> = fc.oneof(
  taggedRecord(['get', 'delete'], { key: text }),
  taggedRecord(['put', 'append'], { key: text, value: text }),
  taggedRecord(['cas'], { key: text, from: fc.option(text), to: text }),
  taggedRecord(['commit'], { if: values, set: values }),
  taggedRecord(['commit'], { if: values, set: values, ttlMs: wide }),
);

const configuration: fc.Arbitrary<Configuration> = fc.record({
  number: int,
  voters: fc.array(fc.record({ replica, life: int }), list),
  phase1: int,
  phase2: int,
  format,
});

const change: fc.Arbitrary<Change> = fc.oneof(
  taggedRecord(['add', 'remove'], { replica }),
  taggedRecord(['replace'], { remove: replica, add: replica }),
  taggedRecord(['set'], { voters: fc.array(replica, list) }),
  taggedRecord(['quorums'], { phase1: int, phase2: int }),
  taggedRecord(['transfer'], { to: replica }),
);

export const command: fc.Arbitrary<Command> = fc.oneof(
  fc.constant(NO_OP),
  taggedRecord(['request'], {
    ...address,
    session: fc.option(session),
    sequence: wide,
    acknowledged: wide,
    operation,
    timeMs: wide,
  }),
  taggedRecord(['register'], { client, timeMs: wide }),
  taggedRecord(['configure'], { configuration }),
);

export const record: fc.Arbitrary<DurableRecord> = fc.oneof(
  taggedRecord(['identity'], { replica, life: int, base: slot }),
  taggedRecord(['promise'], { ballot }),
  taggedRecord(['acceptance'], { slot, ballot, command }),
);

export const header: fc.Arbitrary<SnapshotHeader> = fc.record({
  slot,
  configuration,
  round: int,
  timeMs: wide,
  chunks: int,
  digest,
});

const sessionEntry: fc.Arbitrary<SessionEntry> = fc.record({
  session,
  last: wide,
  activeMs: wide,
  results: fc.array(fc.tuple(wide, result), list),
});

export const chunk: fc.Arbitrary<SnapshotChunk> = fc.record(
  {
    entries: fc.array(fc.tuple(text, text), list),
    ends: fc.array(fc.tuple(text, wide), list),
    sessions: fc.array(sessionEntry, list),
  },
  { requiredKeys: ['entries', 'sessions'] },
);

const election: fc.Arbitrary<PeerMessage> = fc.oneof(
  taggedRecord(['canvass'], { ballot, configuration: int }),
  taggedRecord(['support'], { ballot, life: int }),
  taggedRecord(['prepare'], {
    ballot,
    configuration: int,
    fromSlot: slot,
    revokes: fc.option(ballot),
  }),
  taggedRecord(['promise'], {
    ballot,
    life: int,
    fromSlot: slot,
    accepted: fc.array(fc.record({ slot, ballot, command: fc.option(command) }), list),
  }),
  taggedRecord(['nack'], { ballot, promised: ballot }),
  taggedRecord(['transfer'], { ballot }),
);

const log: fc.Arbitrary<PeerMessage> = fc.oneof(
  taggedRecord(['accept'], {
    ballot,
    entries: fc.array(fc.record({ slot, command }), list),
    decidedUpTo: slot,
  }),
  taggedRecord(['accepted'], { ballot, life: int, slots: fc.array(slot, list) }),
  taggedRecord(['heartbeat'], { ballot, round: wide, decidedUpTo: slot }),
  taggedRecord(['heard'], { ballot, life: int, round: wide, decidedUpTo: slot, software: format }),
  taggedRecord(['catch-up'], { fromSlot: slot }),
  taggedRecord(['decided'], {
    fromSlot: slot,
    commands: fc.array(command, list),
    decidedUpTo: slot,
    round: int,
  }),
);

const follower: fc.Arbitrary<PeerMessage> = fc.oneof(
  taggedRecord(['snapshot'], { header, index: int, chunk }),
  taggedRecord(['snapshot-next'], { slot, digest, index: int }),
  taggedRecord(['join'], { life: int, fromSlot: slot, software: format }),
  taggedRecord(['read-index'], { id: wide }),
  taggedRecord(['read-at'], { id: wide, slot }),
);

const clientRequest: fc.Arbitrary<ClientMessage> = fc.oneof(
  taggedRecord(['register'], address),
  taggedRecord(['request'], { ...address, session, sequence: wide, acknowledged: wide, operation }),
  taggedRecord(['read'], {
    ...address,
    key: text,
    mode: fc.constantFrom('leader' as const, 'here' as const, 'stale' as const),
  }),
  taggedRecord(['change'], { ...address, change }),
);

const clientReply: fc.Arbitrary<ClientReply> = fc.oneof(
  taggedRecord(['registered'], { ...address, session }),
  taggedRecord(['reply'], { ...address, result: fc.oneof(result, values) }),
  taggedRecord(['redirect'], { ...address, leader: fc.option(replica) }),
  taggedRecord(['busy', 'expired', 'changed'], address),
  taggedRecord(['refused', 'unchanged'], { ...address, reason: text }),
);

export const message: fc.Arbitrary<Message> = fc.oneof(
  election,
  log,
  follower,
  clientRequest,
  clientReply,
);
