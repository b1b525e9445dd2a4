// Copies a replica's in-memory and on-disk state into plain data for stepping through a run. The
// copies are used only for display.

import type { SessionState } from '../kv/sessions.ts';
import { recoverAcceptor } from '../paxos/acceptor.ts';
import type { Leader, Role } from '../paxos/proposer.ts';
import type { Ballot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { AcceptanceReport } from '../protocol/message.ts';
import type { DiskContents } from '../protocol/record.ts';
import type { Effect } from './io.ts';
import type { Replica } from './replica.ts';

/** The state that an acceptor must keep across crashes. */
export interface DurableState {
  /** The acceptor generation, or null if the disk has no identity record. */
  readonly life: number | null;
  readonly promised: Ballot;
  /** The accepted proposals, one per slot. */
  readonly accepted: readonly AcceptanceReport[];
  /** Acceptances below this slot have been compacted. */
  readonly forgottenBelow: number;
  /** The latest snapshot covers all slots below this slot. Null if there is no snapshot. */
  readonly snapshot: number | null;
}

/** A leader's proposal that is not decided yet. */
export interface ProposalState {
  readonly slot: number;
  readonly command: Command;
  readonly acceptedBy: readonly number[];
}

/** A replica's role and role-specific state. A `canvasser` is a replica in the pre-vote phase. */
export type RoleState =
  | { readonly kind: 'follower' }
  | { readonly kind: 'canvasser'; readonly ballot: Ballot; readonly supporters: readonly number[] }
  | { readonly kind: 'candidate'; readonly ballot: Ballot; readonly promises: readonly number[] }
  | {
      readonly kind: 'leader';
      readonly ballot: Ballot;
      readonly configuration: number;
      readonly nextSlot: number;
      readonly openingSlot: number | null;
      readonly barrier: number | null;
      readonly proposals: readonly ProposalState[];
      readonly round: number;
      /** The latest heartbeat round that each voter acknowledged. */
      readonly heard: readonly { readonly replica: number; readonly round: number }[];
      readonly isLeaseGivenUp: boolean;
      readonly transferUntilMs: number | null;
    };

/** A read that is pending at this replica. */
export interface ReadState {
  /**
   * The requester: `c0/1` for request 1 of client 0, or `r2` for a read-index request from replica
   * 2.
   */
  readonly of: string;
  readonly key: string | null;
  /**
   * The heartbeat round or slot that the read waits for. Null until the leader returns a read
   * index.
   */
  readonly until: { readonly kind: 'round' | 'slot'; readonly number: number } | null;
}

/** A client request that is pending at this replica. */
export interface RequestState {
  /** The request label, such as `c0/1` for request 1 of client 0. */
  readonly of: string;
  /**
   * The slot where the request was proposed, or null while it waits for an earlier request of its
   * session.
   */
  readonly slot: number | null;
}

/**
 * The in-memory state of a running replica. Times are in milliseconds on the replica's local clock.
 */
export interface ReplicaState extends DurableState {
  readonly role: RoleState;
  readonly leader: number | null;
  readonly highestRound: number;
  readonly lostElections: number;
  /** The time of the last contact with a leader, or null if there was none. */
  readonly heardAtMs: number | null;
  readonly configuration: Configuration | null;
  readonly decided: readonly { readonly slot: number; readonly command: Command }[];
  readonly firstUndecided: number;
  readonly nextToApply: number;
  /** The first 100 entries of the store. `storeSize` is the total number of entries. */
  readonly store: readonly (readonly [key: string, value: string])[];
  readonly storeSize: number;
  readonly sessions: readonly (readonly [name: number, state: SessionState])[];
  readonly sessionCount: number;
  readonly logTimeMs: number;
  readonly requests?: readonly RequestState[];
  readonly reads: readonly ReadState[];
  readonly lease: { readonly ballot: Ballot; readonly untilMs: number } | null;
  /**
   * The end of the lease grace period after a restart, during which the replica votes for no
   * candidate. Null if no grace period was set.
   */
  readonly boundUntilMs: number | null;
  /**
   * The number of records written since the replica started. `durable` counts the records that are
   * synced.
   */
  readonly written: number;
  readonly durable: number;
  /** Outgoing messages that are held back until `upTo` records are durable. */
  readonly held: readonly { readonly upTo: number; readonly effect: Effect }[];
  readonly snapshotUnderWay: {
    readonly slot: number;
    readonly sessions: number;
    readonly configuration: number;
  } | null;
  readonly snapshotArriving: { readonly slot: number; readonly parts: number } | null;
}

/** The maximum number of entries copied from each table, to keep reports small. */
const ENTRIES_MAX = 100;

function firstEntries<T>(entries: Iterable<T>): T[] {
  const found: T[] = [];
  for (const entry of entries) {
    if (found.length === ENTRIES_MAX) break;
    found.push(entry);
  }
  return found;
}

const finiteOrNull = (ms: number): number | null => (Number.isFinite(ms) ? ms : null);

function leaderState(role: Leader): RoleState {
  const { kind, ballot, configuration, nextSlot, openingSlot, barrier, round } = role;
  const { isLeaseGivenUp, transferUntilMs } = role;
  return {
    kind,
    ballot,
    configuration: configuration.number,
    nextSlot,
    openingSlot,
    barrier,
    proposals: Array.from(role.proposals.values(), ({ entry, acceptedBy }) => ({
      ...entry,
      acceptedBy: [...acceptedBy],
    })),
    round,
    heard: Array.from(role.followers, ([replica, progress]) => ({
      replica,
      round: progress.round,
    })),
    isLeaseGivenUp,
    transferUntilMs,
  };
}

function roleState(role: Role): RoleState {
  switch (role.kind) {
    case 'follower':
      return { kind: 'follower' };
    case 'canvasser':
      return { kind: 'canvasser', ballot: role.ballot, supporters: [...role.supporters] };
    case 'candidate':
      return { kind: 'candidate', ballot: role.ballot, promises: [...role.promises.keys()] };
    case 'leader':
      return leaderState(role);
  }
}

const requestName = (source: { readonly client: number; readonly request: number }): string =>
  `c${String(source.client)}/${String(source.request)}`;

function requestStates({ pending, outOfOrder }: Replica): RequestState[] {
  const proposed = Array.from(pending.values(), (waiter) => ({
    of: requestName(waiter),
    slot: waiter.slot,
  }));
  const buffered = Array.from(outOfOrder.values(), ({ message }) => {
    return { of: requestName(message), slot: null };
  });
  return [...proposed, ...buffered];
}

function readStates({ reads, followerReads }: Replica): ReadState[] {
  const leaderReads = reads.map(({ reader, round }): ReadState => {
    const until = { kind: 'round', number: round } as const;
    if (reader.kind === 'peer') return { of: `r${String(reader.replica)}`, key: null, until };
    return { of: requestName(reader), key: reader.key, until };
  });
  const localReads = Array.from(followerReads.values(), (read): ReadState => {
    const until = read.slot === null ? null : ({ kind: 'slot', number: read.slot } as const);
    return { of: requestName(read), key: read.key, until };
  });
  return [...leaderReads, ...localReads];
}

/** Returns the state that a replica would recover from these disk contents. */
export function describeDisk({ records, snapshot }: DiskContents): DurableState {
  const { promised, accepted, base } = recoverAcceptor(records);
  let life: number | null = null;
  for (const record of records) if (record.kind === 'identity') life = record.life;
  return {
    life,
    promised,
    accepted: [...accepted.values()],
    forgottenBelow: base,
    snapshot: snapshot?.header.slot ?? null,
  };
}

/** Returns a copy of the replica's state that later steps do not modify. */
export function describeReplica(replica: Replica): ReplicaState {
  const { acceptor, log, sessions, pendingSnapshot, incoming, restartedAtMs } = replica;
  return {
    life: replica.life,
    promised: acceptor.promised,
    accepted: [...acceptor.accepted.values()],
    forgottenBelow: acceptor.base,
    snapshot: replica.snapshot?.header.slot ?? null,
    role: roleState(replica.role),
    leader: replica.leader,
    highestRound: replica.highestRound,
    lostElections: replica.lostElections,
    heardAtMs: finiteOrNull(replica.heardAtMs),
    configuration: replica.configuration,
    decided: Array.from(log.decided, ([slot, command]) => ({ slot, command })),
    firstUndecided: log.firstUndecided,
    nextToApply: log.nextToApply,
    store: firstEntries(replica.store.values.entries()),
    storeSize: replica.store.values.size,
    sessions: firstEntries(sessions.sessions),
    sessionCount: sessions.sessions.size,
    logTimeMs: replica.timeMs,
    requests: requestStates(replica),
    reads: readStates(replica),
    lease: replica.lease,
    boundUntilMs: finiteOrNull(
      restartedAtMs + replica.rules.graceAfterRestartMs(replica.clusterSettings.leaseMs),
    ),
    written: replica.written,
    durable: replica.durable,
    held: [...replica.waiting],
    snapshotUnderWay:
      pendingSnapshot === null
        ? null
        : {
            slot: pendingSnapshot.header.slot,
            sessions: pendingSnapshot.sessions.length,
            configuration: pendingSnapshot.header.configuration.number,
          },
    snapshotArriving:
      incoming === null ? null : { slot: incoming.header.slot, parts: incoming.chunks.length },
  };
}
