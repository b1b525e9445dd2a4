// The rules of Multi-Paxos and of the features built on it, as one small function each. A replica
// receives the rules as an object, so that a mutant can replace a single rule. Quotations are from
// Lamport, Paxos Made Simple (2001), unless another source is named.

import { matchesExpected } from '../kv/operations.ts';
import type { CommitRule } from '../kv/commit.ts';
import { allOrNothing } from '../kv/commit.ts';
import type { KvOperation, KvResult } from '../kv/operation.ts';
import type { SessionState, SessionTable } from '../kv/sessions.ts';
import { oldestSession, resultOf } from '../kv/sessions.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { compareBallots, sameBallot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import { sameCommand, isNextConfiguration } from '../protocol/command.ts';
import type { Change, Configuration } from '../protocol/configuration.ts';
import { isVoter, validateConfiguration, readQuorum } from '../protocol/configuration.ts';
import type { DirectoryRules } from '../protocol/directory-rules.ts';
import { CORRECT_DIRECTORY_RULES } from '../protocol/directory-rules.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import type { Accepted, Entry, AcceptanceReport } from '../protocol/message.ts';
import type { DurableRecord } from '../protocol/record.ts';
import type { SessionEntry, SnapshotHeader } from '../protocol/snapshot.ts';
import type { WaitingClient } from './waiting-client.ts';
import type { Log } from './log.ts';

/**
 * A lease granted by an acceptor. Until `untilMs` on its local clock, the acceptor votes for no
 * other ballot.
 */
export interface GrantedLease {
  readonly ballot: Ballot;
  readonly untilMs: number;
}

/** A response that the leader sends before the request is decided. */
export interface EarlyResponse {
  /** The result to return, or undefined to make the client retry. */
  readonly result: KvResult | undefined;
  /** Whether the leader still proposes the request. */
  readonly isProposed: boolean;
}

/**
 * The protocol decisions of a kvpaxos replica. A mutant overrides a rule of `CORRECT_RULES`.
 */
export interface Rules extends Partial<DirectoryRules> {
  // Acceptors.
  /** Returns whether an acceptor whose current promise is `promised` may promise `ballot`. */
  mayPromise(promised: Ballot, ballot: Ballot): boolean;
  /**
   * Returns whether an acceptor whose current promise is `promised` may accept a proposal of
   * `ballot`.
   */
  mayAccept(promised: Ballot, ballot: Ballot): boolean;
  /**
   * Returns whether a proposal may be accepted although the earlier slot `gap` has not been
   * accepted in the same ballot. `openFrom` is the acceptor's first undecided slot.
   */
  mayAcceptBeyondGap(gap: Slot, openFrom: Slot): boolean;
  /** Returns the records that must be durable before the proposals are acknowledged. */
  acceptanceRecords(accepted: readonly Accepted[]): readonly DurableRecord[];
  /**
   * Lets a mutant truncate the log when the acceptor accepts `last`. Acceptances in later slots are
   * discarded if their ballot is at most the returned ballot. Null discards nothing. `previous` is
   * the acceptance that `last` replaces.
   */
  truncatesBeyond(
    last: Entry,
    ballot: Ballot,
    previous: AcceptanceReport | undefined,
  ): Ballot | null;
  /** Returns the records that must be durable before the promise is sent. */
  promiseRecords(ballot: Ballot): readonly DurableRecord[];
  /**
   * Returns whether a promise reports an acceptance whose command was lost to disk corruption.
   * `isRequested` is true if the prepare request covers the slot.
   */
  reportsLost(isRequested: boolean): boolean;
  /**
   * Selects the acceptances to include in a promise. `unitsMax` is the size limit that applies to
   * other messages. Default: all acceptances.
   */
  reports?(accepted: readonly AcceptanceReport[], unitsMax: number): readonly AcceptanceReport[];
  /**
   * Returns whether a starting replica must rejoin as a new acceptor generation because its disk is
   * lost or unreliable. `hasState` is true if a snapshot covers the compacted part of the log.
   */
  beginsNewLife(isDoubtful: boolean, hasIdentity: boolean, hasState: boolean): boolean;
  /**
   * Returns whether a prepare request that starts at `fromSlot` must be rejected because the
   * acceptances below `base` were compacted. `openFrom` is the acceptor's first undecided slot.
   */
  isForgotten(fromSlot: Slot, base: Slot, openFrom: Slot): boolean;

  // Proposers.
  /**
   * Returns a replica's highest known ballot round after it catches up, given its own value
   * (`seen`) and the sender's value (`reported`). The replica's future ballots use higher rounds.
   */
  roundAfter(seen: number, reported: number): number;
  /**
   * Returns whether a vote from generation `life` of replica `from` counts toward a quorum.
   * `isBinding` is false for a pre-vote.
   */
  counts(configuration: Configuration, from: ReplicaId, life: number, isBinding: boolean): boolean;
  /** Returns whether an acceptance in ballot `accepted` counts for the leader of `termBallot`. */
  isOfReign(termBallot: Ballot, accepted: Ballot): boolean;
  /**
   * Returns the voter to credit for an acceptance sent by `from`, given the voters already counted.
   */
  voterFor(from: ReplicaId, acceptedBy: ReadonlySet<ReplicaId>): ReplicaId;
  /**
   * Returns whether to retransmit an unacknowledged proposal that was sent `age` heartbeats ago.
   */
  isOverdue(age: number): boolean;
  /** Returns whether `count` promises are enough to become leader. */
  isPhase1Quorum(count: number, configuration: Configuration): boolean;
  /** Returns whether `count` acceptances are enough to choose a command. */
  isPhase2Quorum(count: number, configuration: Configuration): boolean;
  /**
   * Returns whether `count` acceptors whose votes are unknown could have chosen a command on their
   * own.
   */
  mayHaveChosen(count: number, configuration: Configuration): boolean;
  /**
   * Returns the command that a new leader must propose for a slot, given the acceptances that its
   * quorum reported. Null allows any command.
   */
  chooseCommand(accepted: readonly Accepted[]): Command | null;
  /**
   * Returns whether a new leader must stop proposing after `command`, which it recovered from an
   * earlier leader. This is normally true only for a configuration change.
   */
  endsOpening(command: Command, configuration: Configuration): boolean;
  /**
   * Returns how many milliseconds a former leader waits before it starts an election, or null to
   * wait forever.
   */
  awaitsSuccessorMs(electionMs: number): number | null;
  /**
   * Returns whether a voter that rejects a candidate also sends it decided commands to help it
   * catch up. `theirs` is the candidate's configuration number, and `ours` is the voter's.
   */
  sendsMissedDecisions(theirs: number, ours: number): boolean;
  /**
   * Returns whether learning that `decided` was chosen at `slot` proves that the leader has been
   * superseded. `proposed` is the leader's pending proposal for the slot. It is undefined if the
   * leader already knows the decision, or if the slot is at or above `nextSlot`, the leader's next
   * free slot.
   */
  isOvertaken(slot: Slot, decided: Command, nextSlot: Slot, proposed: Command | undefined): boolean;

  // Learners.
  /**
   * Returns whether the command accepted locally in ballot `accepted` is the decided command, when
   * the leader of ballot `leader` announces that the slot is decided.
   */
  isDecidedAs(accepted: Ballot, leader: Ballot): boolean;
  /**
   * Returns whether a replica must request missing commands. Called when a batch of decisions
   * starting at `fromSlot` has not advanced the replica's first undecided slot.
   */
  showsGap(fromSlot: Slot, firstUndecided: Slot): boolean;
  /** Returns the next slot to apply, or null if no slot is ready. */
  nextToApply(log: Log): Slot | null;
  /**
   * Returns whether a snapshot of the slots below `slot` may replace a state that has applied the
   * slots below `nextToApply`.
   */
  mayInstall(slot: Slot, nextToApply: Slot): boolean;
  /**
   * Returns the slot to record in a snapshot of a state that has applied all slots below `next`.
   * `decided` is the retained log, and `newest` describes the previous snapshot.
   */
  snapshotSlot(next: Slot, decided: ReadonlyMap<Slot, Command>, newest: SnapshotHeader): Slot;
  /**
   * Returns the configuration to store in a snapshot. `applied` is the current configuration, and
   * `newest` describes the previous snapshot. `isBehind` is true if `snapshotSlot` returned a slot
   * below the next slot to apply.
   */
  snapshotConfiguration(
    applied: Configuration,
    accepted: ReadonlyMap<Slot, AcceptanceReport>,
    newest: SnapshotHeader,
    isBehind: boolean,
  ): Configuration;
  /** Returns the sessions to store in a snapshot. */
  snapshotSessions(sessions: readonly SessionEntry[]): readonly SessionEntry[];
  /** Returns the first slot to apply after restoring a snapshot of the slots below `slot`. */
  resumesAt(slot: Slot): Slot;

  // Configurations.
  /**
   * Returns whether a configuration change ends the term, which forces a new phase 1 on the new
   * quorum. `isApplied` is true if the leader has applied the change and its phase 1 covered all
   * later slots.
   */
  endsReign(current: Configuration, next: Configuration, isApplied: boolean): boolean;
  /**
   * Returns the reason to reject a configuration, or null if it is valid. Only non-intersecting
   * quorums are unsafe. An empty voter list, duplicate voters and unreachable quorum sizes cannot
   * violate safety, because each voter is counted once. They are rejected to alert the operator.
   */
  refusesConfiguration(next: Configuration, change: Change): string | null;
  /**
   * Returns whether a member's log has caught up with the leader's log, allowing for messages in
   * flight. This matters for availability, because a lagging voter can neither apply new commands
   * nor lead. Safety does not depend on it: a candidate has applied all slots before its
   * configuration, and its phase 1 does not cover them.
   */
  hasCaughtUp(member: Slot, leader: Slot): boolean;
  /**
   * Returns whether a replica may serve clients and start elections. A non-voter must not, because
   * it would count itself toward read quorums and could return stale data. `usesReadIndex` is true
   * for a follower read, which first gets a read index from the leader.
   */
  mayServe(
    configuration: Configuration,
    self: ReplicaId,
    life: number,
    usesReadIndex: boolean,
  ): boolean;

  // Reads.
  /**
   * Returns whether a leader may serve a read from local state without confirming its leadership.
   * `openingSlot` is the slot of the term's initial no-op, and `next` is the next slot to apply.
   */
  mayAnswerLocally(configuration: Configuration, openingSlot: Slot | null, next: Slot): boolean;
  /**
   * Returns the earliest heartbeat round that can confirm a read. `round` and `heldLease` are the
   * leader's latest round and lease status when the read arrived.
   */
  confirmingRound(round: number, heldLease: boolean): number;
  /**
   * Returns whether responses from `count` voters, including the leader, prove that no newer leader
   * exists.
   */
  isReadQuorum(count: number, configuration: Configuration): boolean;
  /**
   * Returns whether a new leader has applied enough of the log to serve reads. `openingSlot` is the
   * slot of the term's initial no-op, and `next` is the next slot to apply.
   */
  mayReadAfter(openingSlot: Slot | null, next: Slot): boolean;
  /**
   * Returns the slot up to which a follower must apply the log before it serves a read. `slot` is
   * the read index that the leader returned.
   */
  readsFrom(slot: Slot, accepted: ReadonlyMap<Slot, AcceptanceReport>, promised: Ballot): Slot;
  /**
   * Returns whether a follower drops a read that has waited for `waitedMs`. Default: true after one
   * election timeout.
   */
  givesUpRead?(waitedMs: number, electionMs: number): boolean;
  /**
   * Returns whether reads treat a key as absent before the key is deleted for expiry. `atMs` is the
   * key's expiry time, `logMs` is the latest applied command timestamp, and `localMs` is the
   * replica's local clock. Default: `false`.
   */
  hidesBeforeEnd?(atMs: number, logMs: number, localMs: number): boolean;
  /**
   * Returns how many milliseconds a leader may rely on its lease, measured from when it sent an
   * acknowledged heartbeat.
   */
  leaseLastsMs(leaseMs: number, driftPerMille: number): number;
  /**
   * Returns whether `lease` prevents the acceptor from promising `ballot`. `revokes` is the ballot
   * of a leader that has given up its lease, if any.
   */
  isBoundByLease(
    lease: GrantedLease,
    nowMs: number,
    ballot: Ballot,
    revokes: Ballot | null,
  ): boolean;
  /**
   * Returns whether a voter must durably promise the leader's ballot before it grants a lease.
   * `promised` is the voter's current promise, and `isSynced` is true if that promise is on disk.
   */
  promisesWithLease(promised: Ballot, isSynced: boolean): boolean;
  /**
   * An `accept` message can raise the promised ballot above `previous` even if none of its
   * proposals is accepted. Returns whether to write the new ballot to disk in that case. Applies
   * only to lease reads. Default: `true`.
   */
  persistsRaisedBallot?(previous: Ballot): boolean;
  /**
   * Returns whether a replica that is asked to take over leadership must still honor leases from
   * other terms. These include any lease that it may have granted before a restart. `promised` is
   * the replica's promised ballot, and `ballot` belongs to the transferring leader.
   */
  bindsSuccessor(promised: Ballot, ballot: Ballot): boolean;
  /**
   * Returns how many milliseconds a restarted acceptor rejects candidates, in case it granted a
   * lease before the restart.
   */
  graceAfterRestartMs(leaseMs: number): number;
  /** Returns whether a leader gives up its lease when it transfers leadership. */
  transferEndsLease(configuration: Configuration): boolean;

  // Sessions.
  /**
   * Returns a response for the leader to send before the request is decided, or null to wait for
   * the decision. `current` is the key's value. `isIdle` is true if the leader has applied all its
   * proposals.
   */
  answersEarly(
    operation: KvOperation,
    current: string | null,
    session: SessionState | undefined,
    sequence: number,
    isIdle: boolean,
  ): EarlyResponse | null;
  /**
   * Returns whether a compare-and-set that expects `from` succeeds when the key's value is
   * `current`.
   */
  casHolds(current: string | null, from: string | null): boolean;
  /**
   * Decides whether a multi-key commit succeeds and which keys it writes. Default: all keys if
   * every condition holds, otherwise none.
   */
  readonly commits?: CommitRule;
  /**
   * Returns the client that receives the result of the request applied at `slot`. `key` identifies
   * that request, and `waiting` maps request keys to waiting clients.
   */
  answered(
    waiting: ReadonlyMap<number, WaitingClient>,
    slot: Slot,
    key: number,
  ): WaitingClient | undefined;
  /**
   * Returns whether a leader discards its pending requests when it steps down. `waiting` is the
   * number of pending requests.
   */
  stopsWaiting(waiting?: number): boolean;
  /** Returns the cached result of an already executed request, if the session still has it. */
  resultAgain(session: SessionState, sequence: number): KvResult | undefined;
  /** Returns the session to evict when the session table is full, or null to evict no session. */
  sessionToEvict(table: SessionTable, self: ReplicaId): number | null;
  /**
   * Returns whether request `sequence` was already executed, given the session's last executed
   * sequence number.
   */
  isDuplicate(last: number, sequence: number): boolean;
  /**
   * Returns whether to skip a duplicate request in the log. `isLast` is true if it duplicates the
   * session's latest request. `current` is the key's value.
   */
  skipsExecuted(isLast: boolean, operation: KvOperation, current: string | null): boolean;
  /**
   * Returns whether `sequence` is the next sequence number of its session. Either this rule or
   * `isDuplicate` prevents double execution. Only this rule prevents a reordered request from being
   * mistaken for a duplicate and dropped without a response.
   */
  isNext(last: number, sequence: number): boolean;
  /**
   * Returns whether a leader buffers an out-of-order request. `last` is the session's last proposed
   * or executed sequence number. Default: `true`.
   */
  holdsEarly?(last: number, sequence: number): boolean;
  /**
   * Returns whether a session last active at `activeMs` has expired. `logMs` is the replicated log
   * time, and `localMs` is the replica's local clock. For an expiring key, `activeMs` is the expiry
   * time and `ttlMs` is 0.
   */
  isExpired(activeMs: number, logMs: number, ttlMs: number, localMs: number): boolean;
  /**
   * Returns whether to execute a request whose session is unknown or expired. `current` is the
   * key's value.
   */
  executesUnknown(operation: KvOperation, current: string | null): boolean;
}

/**
 * Returns the command of "the highest-numbered proposal among the responses" (Paxos Made Simple,
 * 2.2, P2c).
 */
function highestAccepted(accepted: readonly Accepted[]): Command | null {
  let highest: Accepted | null = null;
  for (const candidate of accepted) {
    if (highest === null || compareBallots(candidate.ballot, highest.ballot) > 0) {
      highest = candidate;
    }
  }
  return highest === null ? null : highest.command;
}

/** A member counts as caught up if it is at most this many slots behind the leader. */
const CAUGHT_UP_SLOTS = 64;

/**
 * The rules of unmodified kvpaxos.
 */
export const CORRECT_RULES: Rules = {
  ...CORRECT_DIRECTORY_RULES,
  // An acceptor promises only a request "with number n greater than that of any prepare request to
  // which it has already responded" (2.2).
  mayPromise: (promised, ballot) => compareBallots(ballot, promised) > 0,
  // An acceptor accepts proposal n "unless it has already responded to a prepare request having a
  // number greater than n" (2.2).
  mayAccept: (promised, ballot) => compareBallots(ballot, promised) >= 0,
  // A configuration takes effect at the very next slot, which requires a log without gaps (Lamport,
  // Malkhi and Zhou 2010).
  mayAcceptBeyondGap: () => false,
  // Unlike a Raft follower, an acceptor never truncates its log, because later slots may already be
  // chosen.
  truncatesBeyond: () => null,
  // "An acceptor must remember its information even if it fails" (2.5)
  acceptanceRecords: (accepted) =>
    accepted.map(({ slot, ballot, command }) => ({ kind: 'acceptance', slot, ballot, command })),
  promiseRecords: (ballot) => [{ kind: 'promise', ballot }],
  // Corruption must not be mistaken for the end of the log (Protocol-Aware Recovery, FAST 2018,
  // section 3).
  reportsLost: (isRequested) => isRequested,
  // A promise must be complete regardless of its size, because the candidate treats omitted slots
  // as free.
  reports: (accepted) => accepted,
  // A candidate may still count a promise that was sent before the disk was lost. See Michael et
  // al., Recovering Shared Objects Without Stable Storage (DISC 2017).
  beginsNewLife: (isDoubtful, hasIdentity) => isDoubtful || !hasIdentity,
  // Compacted slots are available only as a snapshot (Paxos Made Live, 2007, 5.1).
  isForgotten: (fromSlot, base) => fromSlot < base,

  // The ballots of a new configuration must exceed the ballot that chose it. They then outrank any
  // proposal that earlier configurations left in its slots (Lamport, Malkhi and Zhou 2010).
  roundAfter: (seen, reported) => Math.max(seen, reported),
  counts: isVoter,
  // A command is chosen only if a quorum accepts it in a single ballot. Counting across ballots
  // causes the bug in figure 8 of In Search of an Understandable Consensus Algorithm (5.4.2).
  isOfReign: sameBallot,
  voterFor: (from) => from,
  isOverdue: (age) => age > 0,
  // "the requirement is only that phase 1 and phase 2 quorums intersect" (Flexible Paxos, 3)
  isPhase1Quorum: (count, configuration) => count >= configuration.phase1,
  isPhase2Quorum: (count, configuration) => count >= configuration.phase2,
  mayHaveChosen: (count, configuration) => count >= configuration.phase2,
  chooseCommand: highestAccepted,
  // A leader stops proposing after a configuration change and waits for it to take effect. A change
  // whose configuration number is already used never takes effect, so the leader must not wait for
  // such a change.
  endsOpening: isNextConfiguration,
  awaitsSuccessorMs: (electionMs) => electionMs,
  sendsMissedDecisions: (theirs, ours) => theirs < ours,
  // A command that this leader did not propose can only have been chosen in a higher ballot (P2b).
  // If the leader continued, followers would mistake its proposal for the chosen command (see
  // `isDecidedAs`).
  isOvertaken: (slot, decided, nextSlot, proposed) =>
    proposed === undefined ? slot >= nextSlot : !sameCommand(proposed, decided),

  // A ballot proposes one command per slot, but another ballot may have proposed a different
  // command.
  isDecidedAs: sameBallot,
  // Decisions beyond a gap trigger a catch-up request. Duplicate decisions do not.
  showsGap: (fromSlot, firstUndecided) => fromSlot > firstUndecided,
  // All replicas must apply the same sequence of commands, so a replica never skips a gap (section
  // 3).
  nextToApply: (log) => (log.decided.has(log.nextToApply) ? log.nextToApply : null),
  mayInstall: (slot, nextToApply) => slot > nextToApply,
  snapshotSlot: (next) => next,
  snapshotConfiguration: (applied) => applied,
  snapshotSessions: (sessions) => sessions,
  resumesAt: (slot) => slot,

  // The configuration is part of the replicated state. See Lamport, Malkhi and Zhou, Reconfiguring
  // a State Machine (2010).
  endsReign: () => true,
  refusesConfiguration: (next) => validateConfiguration(next),
  hasCaughtUp: (member, leader) => member + CAUGHT_UP_SLOTS >= leader,
  mayServe: isVoter,

  mayAnswerLocally: () => false,
  // The heartbeat round must start after the read arrives (Ongaro, Consensus, 2014, 6.4).
  confirmingRound: (round) => round + 1,
  isReadQuorum: (count, configuration) => count >= readQuorum(configuration),
  // Slots are decided in any order, so only applying the term's no-op proves that all earlier slots
  // are applied.
  mayReadAfter: (openingSlot, next) => openingSlot !== null && next > openingSlot,
  readsFrom: (slot) => slot,
  // If a read has waited for a whole election timeout, its read-index request or the response was
  // lost, or the leader has changed.
  givesUpRead: (waitedMs, electionMs) => waitedMs >= electionMs,
  // Treating a key as expired by the local clock is unsafe. The key could reappear if a replica
  // with a slower clock serves the next read.
  hidesBeforeEnd: () => false,
  // Gray and Cheriton, Leases (1989): the holder's clock may be slow and the grantor's fast.
  leaseLastsMs: (leaseMs, driftPerMille) =>
    (leaseMs * (1000 - driftPerMille)) / (1000 + driftPerMille),
  isBoundByLease: (lease, nowMs, ballot, revokes) =>
    nowMs < lease.untilMs &&
    !sameBallot(lease.ballot, ballot) &&
    !(revokes !== null && sameBallot(lease.ballot, revokes)),
  // A voter with no promise on disk assumes after a restart that no leader exists, and would not
  // honor the lease.
  promisesWithLease: () => true,
  persistsRaisedBallot: () => true,
  // A transfer message may be delayed. It revokes only the lease of its own term, not the lease of
  // a later term.
  bindsSuccessor: () => true,
  graceAfterRestartMs: (leaseMs) => leaseMs,
  transferEndsLease: () => true,

  // Never respond before the command is chosen, because another leader could still replace it.
  answersEarly: () => null,
  casHolds: matchesExpected,
  commits: allOrNothing,
  // Match by request key, because another leader may have used the slot for a different command.
  answered: (waiting, _slot, key) => waiting.get(key),
  stopsWaiting: () => true,
  resultAgain: resultOf,
  sessionToEvict: (table) => oldestSession(table)?.[0] ?? null,
  isDuplicate: (last, sequence) => sequence <= last,
  // A new leader may propose a retry before it has applied the original request (Ongaro 2014, 6.3).
  skipsExecuted: () => true,
  isNext: (last, sequence) => sequence === last + 1,
  holdsEarly: () => true,
  isExpired: (activeMs, logMs, ttlMs) => activeMs + ttlMs < logMs,
  executesUnknown: () => false,
};
