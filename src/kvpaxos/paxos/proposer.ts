// The Paxos proposer. A candidate collects a quorum of promises, and a leader counts the
// acceptances of its proposals. Phase 1 runs once per term and covers all undecided slots. Each
// term belongs to one configuration, so a new configuration requires a new ballot.

import { assert } from '../../base/assert.ts';
import type { Ballot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import { NO_OP } from '../protocol/command.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { nextSlot } from '../protocol/ids.ts';
import type { Entry, AcceptanceReport } from '../protocol/message.ts';
import type { WaitingClient } from './waiting-client.ts';
import { selectCommand } from './choose.ts';
import type { Log } from './log.ts';
import type { Rules } from './rules.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';

/**
 * A replica in the pre-vote phase, which checks that it could win an election before it uses
 * `ballot`.
 */
export interface PreCandidate {
  readonly kind: 'canvasser';
  readonly ballot: Ballot;
  readonly configuration: Configuration;
  readonly supporters: Set<ReplicaId>;
  /** Whether the election needs every voter instead of a quorum. */
  readonly isUnanimous?: boolean;
}

export interface Candidate {
  readonly kind: 'candidate';
  readonly ballot: Ballot;
  readonly configuration: Configuration;
  readonly fromSlot: Slot;
  readonly promises: Map<ReplicaId, readonly AcceptanceReport[]>;
  /** Whether the election needs every voter instead of a quorum. */
  readonly isUnanimous?: boolean;
}

/** A proposal that is not decided yet. */
export interface Proposal {
  readonly entry: Entry;
  readonly acceptedBy: Set<ReplicaId>;
  /**
   * The number of heartbeats since the proposal was sent. Retransmission starts after one full
   * heartbeat interval.
   */
  age: number;
}

/** The leader's view of another voter. */
export interface FollowerProgress {
  /** The latest heartbeat round that the voter acknowledged. */
  round: number;
  /** The time at which the leader sent `round`. */
  sentAtMs: number;
  /** The leader's log position when it sent `round`. */
  announcedUpTo: Slot;
  /** The time of the voter's latest response. */
  heardAtMs: number;
  /** The voter knows the decisions for all slots below this slot. */
  decidedUpTo: Slot;
  /** The newest format version that the voter supports, or 0 until the voter reports it. */
  software: number;
  /**
   * The last slot of the batch most recently retransmitted to this voter. Null unless further
   * batches are waiting to be retransmitted.
   */
  repeatedUpTo: Slot | null;
  /** The settings in the voter's file, if it has reported that other ones are in effect. */
  requested: ClusterSettings | null;
}

export interface Leader {
  readonly kind: 'leader';
  readonly ballot: Ballot;
  readonly configuration: Configuration;
  nextSlot: Slot;
  readonly proposals: Map<Slot, Proposal>;
  /**
   * The slot of the no-op that this leader proposed at the start of its term. Null if the leader
   * must first complete a configuration change that an earlier leader proposed.
   */
  readonly openingSlot: Slot | null;
  /**
   * The slot of a proposed configuration change, if any. The leader must not propose later slots in
   * this term.
   */
  barrier: Slot | null;
  /**
   * The client that waits for the configuration change. If the term ends first, the client retries
   * and gets a response based on the configuration at that time.
   */
  changeRequester: WaitingClient | null;
  /** The number of the latest heartbeat round. */
  round: number;
  /** The send time of each heartbeat round that can still be acknowledged. */
  readonly sentAtMs: Map<number, number>;
  /** The log position that each of those rounds announced, at index `round % ROUNDS_KEPT`. */
  readonly announcedUpTo: Slot[];
  readonly followers: Map<ReplicaId, FollowerProgress>;
  /** The time from which a heartbeat carries the next state digest. */
  nextDigestMs: number;
  /** Set when the leader gives up its lease for the rest of the term. */
  isLeaseGivenUp: boolean;
  /**
   * The deadline of a leadership transfer, or null if none is in progress. The leader proposes
   * nothing during a transfer.
   */
  transferUntilMs: number | null;
}

export interface Follower {
  readonly kind: 'follower';
}

export type Role = Follower | PreCandidate | Candidate | Leader;

export function newPreCandidate(
  ballot: Ballot,
  configuration: Configuration,
  isUnanimous: boolean,
): PreCandidate {
  return { kind: 'canvasser', ballot, configuration, supporters: new Set(), isUnanimous };
}

export function newCandidate(
  ballot: Ballot,
  configuration: Configuration,
  fromSlot: Slot,
  isUnanimous: boolean,
): Candidate {
  return { kind: 'candidate', ballot, configuration, fromSlot, promises: new Map(), isUnanimous };
}

/** Groups the acceptances reported in the candidate's promises by slot. */
export function reportsBySlot(candidate: Candidate): Map<Slot, AcceptanceReport[]> {
  const bySlot = new Map<Slot, AcceptanceReport[]>();
  for (const promise of candidate.promises.values()) {
    for (const report of promise) {
      const others = bySlot.get(report.slot);
      if (others === undefined) bySlot.set(report.slot, [report]);
      else others.push(report);
    }
  }
  return bySlot;
}

/**
 * The proposals with which a new leader must start. If disk corruption hides a command that may
 * have been chosen, the plan names that command's slot instead.
 */
export type RecoveryPlan =
  | {
      readonly kind: 'ready';
      readonly entries: readonly Entry[];
      readonly openingSlot: Slot | null;
      readonly barrier: Slot | null;
      /** Whether the command of a corrupted acceptance was proven not to have been chosen. */
      readonly overruled: boolean;
    }
  /**
   * A command may have been chosen at `slot`, but no promise received so far contains an intact
   * copy.
   */
  | { readonly kind: 'undetermined'; readonly slot: Slot };

function firstUnusedSlot(log: Log, bySlot: ReadonlyMap<Slot, unknown>): Slot {
  let end = log.firstUndecided;
  for (const slot of bySlot.keys()) if (slot >= end) end = nextSlot(slot);
  for (const slot of log.decided.keys()) if (slot >= end) end = nextSlot(slot);
  return end;
}

/**
 * Returns whether `command` is a configuration change that must be the last proposal of the term.
 */
function endsRecovery(command: Command, current: Configuration, rules: Rules): boolean {
  return (
    command.kind === 'configure' &&
    rules.endsOpening(command, current) &&
    rules.endsReign(current, command.configuration, false)
  );
}

/**
 * Computes the first proposals of a new leader. Each undecided slot up to the highest reported slot
 * gets the command that Paxos requires, or a no-op. The term's own no-op comes last. The plan stops
 * early at a configuration change, because later slots belong to the new configuration.
 */
export function planRecovery(candidate: Candidate, rules: Rules, log: Log): RecoveryPlan {
  const bySlot = reportsBySlot(candidate);
  const missingVoters = candidate.configuration.voters.length - candidate.promises.size;
  const end = firstUnusedSlot(log, bySlot);
  const entries: Entry[] = [];
  let overruled = false;
  for (let slot = log.firstUndecided; slot < end; slot = nextSlot(slot)) {
    let command = log.decided.get(slot);
    if (command === undefined) {
      const reports = bySlot.get(slot) ?? [];
      const choice = selectCommand(rules, candidate.configuration, reports, missingVoters);
      if (choice.kind === 'undetermined') return { kind: 'undetermined', slot };
      overruled ||= choice.overruled;
      command = choice.command ?? NO_OP;
    }
    // Decided slots are proposed again too, because acceptors ignore proposals beyond a gap.
    entries.push({ slot, command });
    if (endsRecovery(command, candidate.configuration, rules)) {
      return { kind: 'ready', entries, openingSlot: null, barrier: slot, overruled };
    }
  }
  entries.push({ slot: end, command: NO_OP });
  return { kind: 'ready', entries, openingSlot: end, barrier: null, overruled };
}

export function newLeader(
  { ballot, configuration }: Candidate,
  firstSlot: Slot,
  openingSlot: Slot | null,
  barrier: Slot | null,
): Leader {
  return {
    kind: 'leader',
    ballot,
    configuration,
    nextSlot: firstSlot,
    proposals: new Map(),
    openingSlot,
    barrier,
    changeRequester: null,
    round: 0,
    sentAtMs: new Map(),
    announcedUpTo: [],
    followers: new Map(),
    nextDigestMs: 0,
    isLeaseGivenUp: false,
    transferUntilMs: null,
  };
}

/** Tracks a proposal until it is decided. */
export function addProposal(leader: Leader, entry: Entry): void {
  assert(!leader.proposals.has(entry.slot), () => `slot ${String(entry.slot)} is proposed twice`);
  leader.proposals.set(entry.slot, { entry, acceptedBy: new Set(), age: 0 });
  if (entry.slot >= leader.nextSlot) leader.nextSlot = nextSlot(entry.slot);
}

/** Counts an acceptance. Returns the command if a quorum has now accepted it, otherwise null. */
export function countAccepted(
  leader: Leader,
  rules: Rules,
  from: ReplicaId,
  slot: Slot,
): Command | null {
  const proposal = leader.proposals.get(slot);
  if (proposal === undefined) return null;
  proposal.acceptedBy.add(rules.voterFor(from, proposal.acceptedBy));
  const { size } = proposal.acceptedBy;
  return rules.isPhase2Quorum(size, leader.configuration) ? proposal.entry.command : null;
}

/**
 * Returns the proposals to retransmit to `peer`: the first overdue proposal and every
 * unacknowledged proposal after it. An acceptor ignores proposals that follow a missing proposal,
 * so all of them must be resent. Waiting for each to become overdue would keep the peer from
 * catching up under load.
 */
export function overdueProposals(leader: Leader, rules: Rules, peer: ReplicaId): Entry[] {
  const overdue: Entry[] = [];
  for (const proposal of leader.proposals.values()) {
    if (proposal.acceptedBy.has(peer)) continue;
    if (overdue.length > 0 || rules.isOverdue(proposal.age)) overdue.push(proposal.entry);
  }
  return overdue;
}

/** Returns an unused ballot for `replica` that is higher than every ballot the replica has seen. */
export function ballotAbove(highestRound: number, replica: ReplicaId): Ballot {
  return { round: highestRound + 1, replica };
}
