// Reduces a replica's state to a canonical form. Two replicas with the same form behave identically
// from then on. Timestamps become ages and disks become their recovered state, so that states that
// differ only in their past are merged.

import { digestOf } from '../../src/kvpaxos/kv/apply.ts';
import { recoverAcceptor } from '../../src/kvpaxos/paxos/acceptor.ts';
import type { Leader, Role, FollowerProgress } from '../../src/kvpaxos/paxos/proposer.ts';
import type { GrantedLease } from '../../src/kvpaxos/paxos/rules.ts';
import type { RecoveredRecord } from '../../src/kvpaxos/protocol/record.ts';
import type { Snapshot } from '../../src/kvpaxos/protocol/snapshot.ts';
import type { Replica } from '../../src/kvpaxos/replica/replica.ts';
import { sortedByKey, canonicalText } from './plain-data.ts';

/**
 * No timeout is longer than this many clock ticks, so all older timestamps can be treated as
 * equally old.
 */
const AGE_MAX = 8;

/** The current time and tick length, used to convert a replica's timestamps to ages in ticks. */
export interface Clock {
  readonly nowMs: number;
  readonly tickMs: number;
}

/**
 * Returns the age of a timestamp in clock ticks, capped at `AGE_MAX` because greater ages are
 * equivalent.
 */
const age = ({ nowMs, tickMs }: Clock, thenMs: number): number =>
  Math.min((nowMs - thenMs) / tickMs, AGE_MAX);

const ticksUntil = ({ nowMs, tickMs }: Clock, thenMs: number): number =>
  Math.max((thenMs - nowMs) / tickMs, 0);

function canonicalLease(clock: Clock, lease: GrantedLease | null): unknown {
  if (lease === null || lease.untilMs <= clock.nowMs) return null;
  return [lease.ballot, ticksUntil(clock, lease.untilMs)];
}

/** An explored log is too short for a member to lag, so the targets for catching up are omitted. */
function canonicalProgress(clock: Clock, progress: FollowerProgress): unknown {
  const { sentAtMs, heardAtMs, announcedUpTo: _, ...rest } = progress;
  return [rest, age(clock, sentAtMs), age(clock, heardAtMs)];
}

function canonicalLeader(clock: Clock, leader: Leader): unknown {
  const {
    sentAtMs,
    followers,
    transferUntilMs,
    proposals,
    nextDigestMs: _,
    announcedUpTo: __,
    ...rest
  } = leader;
  return [
    rest,
    [...sortedByKey(sentAtMs)].map(([round, thenMs]) => [round, age(clock, thenMs)]),
    [...sortedByKey(followers)].map(([from, progress]) => [
      from,
      canonicalProgress(clock, progress),
    ]),
    transferUntilMs === null ? null : ticksUntil(clock, transferUntilMs),
    sortedByKey(proposals),
  ];
}

function canonicalRole(clock: Clock, role: Role): unknown {
  return role.kind === 'leader' ? canonicalLeader(clock, role) : role;
}

function canonicalSnapshot(snapshot: Snapshot | null): unknown {
  return snapshot === null ? null : [snapshot.header.slot, snapshot.header.digest];
}

/** Represents a disk by the state that a replica would recover from it. */
export function canonicalDisk(
  records: readonly RecoveredRecord[],
  snapshot: Snapshot | null,
): unknown {
  const acceptor = recoverAcceptor(records);
  const generations = records.flatMap((record) =>
    record.kind === 'identity' ? [record.life] : [],
  );
  const accepted = sortedByKey(acceptor.accepted);
  return [{ ...acceptor, accepted }, generations.at(-1) ?? null, canonicalSnapshot(snapshot)];
}

/**
 * Serializes a replica between two steps. Every field is listed, so that adding a field without
 * handling it here is a compile error.
 */
export function serializeReplica(replica: Replica, clock: Clock): string {
  // oxfmt-ignore
  const {
    id, peers, rules, settings, software, isWatched, changes, logUnits, lostElections, gathersReads,
    timeAppliedAtMs, clockCorrectionMs, capacity, requestedSettings, clusterSettings, replayGuard, awaitedState, comparison,
    digests, isDiverged, disputedSlot, agreedUpTo, contestedSlot, exchange, recomputation, unsavedSnapshot, durableConfiguration, unsyncedSnapshots, leaseGrantedAtMs,
    acceptor, life, written, durable, waiting, configuration, store, sessions, timeMs, role, leader,
    heardAtMs, highestRound, lease, restartedAtMs, firstPromiseRecord, log, pending, reads, followerReads, readId,
    heartbeatRoundBase, proposedSequences, outOfOrder, snapshot, pendingSnapshot, incoming, outgoing, joiners, peerCursor, ...unhandledFields
  } = replica;
  const noUnhandledFields: Record<string, never> = unhandledFields;
  // The omitted acceptor fields are caches derived from `accepted`.
  const { contiguousRange: _, learned: __, accepted, ...voter } = acceptor;
  return canonicalText([
    [voter, sortedByKey(accepted), life, written - durable],
    waiting.map(({ upTo, effect }) => [upTo - durable, effect]),
    [configuration?.number, configuration?.voters, configuration?.phase1, configuration?.phase2],
    [digestOf(store), [...sessions.sessions], timeMs],
    [canonicalRole(clock, role), leader, age(clock, heardAtMs), highestRound],
    [
      canonicalLease(clock, lease),
      ticksUntil(clock, restartedAtMs + rules.graceAfterRestartMs(clusterSettings.leaseMs)),
      Math.max(0, firstPromiseRecord - durable),
    ],
    [
      { ...log, decided: sortedByKey(log.decided) },
      [...pending],
      sortedByKey(proposedSequences),
      [...outOfOrder].map(([key, entry]) => [key, entry.message, age(clock, entry.sinceMs)]),
      reads.map(({ reader, round }) => [reader, round]),
      [...sortedByKey(followerReads)].map(([key, { sinceMs, ...entry }]) => [
        key,
        entry,
        age(clock, sinceMs),
      ]),
      readId,
      heartbeatRoundBase,
    ],
    [
      canonicalSnapshot(snapshot),
      pendingSnapshot,
      [...sortedByKey(joiners)].map(([from, joiner]) => [
        from,
        { ...joiner, localSlot: 0, targetSlot: 0 },
      ]),
      peerCursor % (peers.length || 1),
    ],
    incoming === null ? null : { ...incoming, heardAtMs: age(clock, incoming.heardAtMs) },
    [...sortedByKey(outgoing)].map(([to, entry]) => [
      to,
      canonicalSnapshot(entry.snapshot),
      age(clock, entry.sentAtMs),
    ]),
    noUnhandledFields,
  ]);
}
