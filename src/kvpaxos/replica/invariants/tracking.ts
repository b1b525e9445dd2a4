// Defines the invariant IDs and the state that the cluster-wide invariant checker tracks.

import { keysWritten } from '../../kv/commit.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { NO_BALLOT } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import type { Change, Configuration } from '../../protocol/configuration.ts';
import type { ReplicaId, SessionId } from '../../protocol/ids.ts';
import type { PeerMessage } from '../../protocol/message.ts';

export type InvariantId =
  /** "Only a single value is chosen" (Paxos Made Simple, 2.1). */
  | 'chosen-once'
  /** A ballot proposes at most one command per slot. */
  | 'one-proposal-a-ballot'
  /** Within a generation, an acceptor never votes for a ballot below its promise. */
  | 'promise-kept'
  /** A slot is applied only after all earlier slots are decided. */
  | 'applied-past-decided'
  /** Replicas that executed the same slots are in the same state. */
  | 'same-state'
  /** A replica's state is never replaced by an older state. */
  | 'state-kept'
  /** Each configuration number identifies a single configuration, whose quorums intersect. */
  | 'one-configuration'
  // The invariants below are early warnings: they detect states that can lead to a safety
  // violation. If an invariant above is also violated, that violation is reported instead.
  /** "A value is chosen when a single proposal with that value has been accepted by a majority" (2.2). */
  | 'chosen-before-decided'
  /** "An acceptor must remember its information even if it fails" (2.5). */
  | 'told-is-durable'
  /** A retry of an executed request always gets a response (Ongaro, Consensus, 2014, 6.3). */
  | 'result-kept'
  /** A confirmed configuration change produces the requested voters and quorum sizes. */
  | 'change-as-asked'
  /** A snapshot is the state that replicas had at its slot, and can be restored (Ongaro, 2014, 5). */
  | 'snapshot-whole'
  /** A key is deleted once the timestamps of applied commands have passed its expiry time. */
  | 'ended-is-gone'
  /**
   * A data directory is used by only one process at a time, and only by the replica that owns it.
   */
  | 'own-folder'
  // Early-warning invariants on the internal state of a single replica, checked by `Audit`.
  /** A key with a TTL expires at the requested time, and other keys never expire. */
  | 'ends-as-asked'
  /** Watchers receive every change to the store exactly once. */
  | 'changes-told'
  /** A replica's counters match its data, and its tables stay within the configured limits. */
  | 'books-right'
  /** A request is rejected if and only if it exceeds the size limits. */
  | 'limits-kept'
  /** A follower redirects writes, and serves a follower read once it reaches the read index. */
  | 'answer-owed'
  /** A range read returns exactly the store's entries in that range. */
  | 'range-is-state'
  /**
   * Replicas do not stall needlessly. A lagging replica learns the available decisions and requests
   * the rest. A candidate with a quorum of promises waits only if a command lost to corruption may
   * have been chosen.
   */
  | 'gets-on'
  /**
   * A term ends at a configuration change or at another leader's decision. The replica then stops
   * reporting itself as the leader.
   */
  | 'reign-ends'
  /** A replica with an active leader neither requests nor grants pre-votes (Ongaro, 2014, 9.6). */
  | 'leader-stays';

const EARLY_WARNING_INVARIANTS: ReadonlySet<InvariantId> = new Set([
  'chosen-before-decided',
  'told-is-durable',
  'result-kept',
  'change-as-asked',
  'snapshot-whole',
  'ended-is-gone',
  'own-folder',
  'ends-as-asked',
  'changes-told',
  'books-right',
  'limits-kept',
  'answer-owed',
  'range-is-state',
  'gets-on',
  'reign-ends',
  'leader-stays',
]);

export const isEarlyWarning = (id: InvariantId): boolean => EARLY_WARNING_INVARIANTS.has(id);

export interface BrokenInvariant {
  readonly id: InvariantId;
  readonly replica: ReplicaId;
  readonly detail: string;
  /** The slot and the ballots that `detail` names. */
  readonly subject?: { readonly slot?: number; readonly ballots?: readonly string[] };
}

export interface Proposal {
  readonly ballot: Ballot;
  /**
   * The configuration whose quorums apply, or undefined if no leader was observed for the ballot.
   */
  readonly configuration: Configuration | undefined;
  readonly command: Command;
  /** The generation in which each acceptor accepted the proposal, indexed by replica ID. */
  readonly acceptors: (number | undefined)[];
}

export interface TrackedReplica {
  life: number;
  /** The highest ballot promised in the current generation. */
  promised: Ballot;
  /** Whether the replica has decided each slot, indexed by slot. */
  decided: boolean[];
  firstUndecided: number;
  nextToApply: number;
}

/** State that only the early-warning invariants need. */
interface EarlyWarningState {
  /** The changes that operators requested, keyed by `client.request`. */
  readonly changes: Map<string, Change>;
  /** The highest sequence number whose result the client has acknowledged, per session. */
  readonly acknowledged: Map<SessionId, number>;
  // The following arrays are indexed by replica ID.
  /** Each replica's current configuration. */
  readonly currentConfigurations: (Configuration | undefined)[];
  /** The target of each replica's latest leadership transfer. */
  readonly transferTargets: (ReplicaId | undefined)[];
}

export interface Invariants {
  readonly watched: TrackedReplica[];
  // The next three arrays are indexed by slot.
  readonly proposals: Proposal[][];
  readonly chosen: Command[];
  readonly digests: number[];
  /** The amount by which a fault has changed the digests of some replicas, or 0. */
  injectedDigest: number;
  /** The observed configurations, indexed by configuration number. */
  readonly configurations: Configuration[];
  /** The configuration of each leader's ballot, keyed by `round.replica`. */
  readonly ballotConfigurations: Map<string, Configuration>;
  /**
   * The last accept message checked, so that a broadcast is checked once instead of once per
   * recipient.
   */
  lastProposed: PeerMessage | null;
  /**
   * State for the optional invariants that detect precursors of safety violations, or null if they
   * are disabled.
   */
  readonly earlyWarning: EarlyWarningState | null;
}

/**
 * Creates the invariant checker's state. Set `hasEarlyWarnings` only if every input and effect of
 * every replica will be observed in order.
 */
export function newInvariants(replicas: number, hasEarlyWarnings = false): Invariants {
  const watched = Array.from({ length: replicas }, () => ({
    life: 0,
    promised: NO_BALLOT,
    decided: [],
    firstUndecided: 0,
    nextToApply: 0,
  }));
  return {
    watched,
    proposals: [],
    chosen: [],
    digests: [],
    injectedDigest: 0,
    configurations: [],
    ballotConfigurations: new Map(),
    lastProposed: null,
    earlyWarning: hasEarlyWarnings
      ? {
          changes: new Map(),
          acknowledged: new Map(),
          currentConfigurations: [],
          transferTargets: [],
        }
      : null,
  };
}

/** The violation that a check found in a replica's step, or null if the check passed. */
export type InvariantResult = Omit<BrokenInvariant, 'replica'> | null;

/** Returns a short description of a command for failure messages. */
export function showCommand(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'register':
      return `the session of client ${String(command.client)}`;
    case 'configure':
      return `configuration ${String(command.configuration.number)}`;
    case 'request':
      return `${command.operation.kind} ${keysWritten(command.operation).join(' ')} of client ${String(command.client)}`;
  }
}
