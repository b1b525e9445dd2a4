// The types of an explorer configuration: a small cluster, its client requests, a prologue that
// runs before the exploration, and a fault budget.

import type { SessionRules } from '../../src/kvpaxos/client/outcome.ts';
import type { SingleKeyOperation } from '../../src/kvpaxos/kv/operation.ts';
import type { Rules } from '../../src/kvpaxos/paxos/rules.ts';
import type { Change } from '../../src/kvpaxos/protocol/configuration.ts';
import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage, ReadMode } from '../../src/kvpaxos/protocol/message.ts';
import type { Settings } from '../../src/kvpaxos/protocol/settings.ts';

/** A request from a client or an operator. Each client sends its requests in order. */
export interface PlannedRequest {
  readonly client: number;
  readonly action:
    | SingleKeyOperation
    | { readonly kind: 'change'; readonly change: Change }
    /** Registers an additional session. */
    | { readonly kind: 'register' };
  /** The read mode for a get. */
  readonly read: ReadMode;
  /** The maximum number of times that the request is delivered, counting retries and duplicates. */
  readonly copies: number;
  /** The replicas that may receive the request, or null for any replica. */
  readonly at: readonly ReplicaId[] | null;
  /**
   * If true, the client sends the request without waiting for or acknowledging its earlier
   * requests.
   */
  readonly isPipelined: boolean;
}

/** One deterministic step that runs before the exploration. */
export type PrologueStep =
  | { readonly kind: 'election' | 'heartbeat'; readonly replica: ReplicaId }
  | { readonly kind: 'tick' }
  /** Syncs a replica's oldest write. Applies only if `disks` is `later`. */
  | { readonly kind: 'sync'; readonly replica: ReplicaId }
  /** Restarts a replica, which loses its unsynced writes. */
  | { readonly kind: 'crash'; readonly replica: ReplicaId; readonly loss: 'nothing' }
  | { readonly kind: 'ask'; readonly request: number; readonly replica: ReplicaId }
  /**
   * Delivers messages, oldest first, until none is left. Messages to the replicas in `without` are
   * dropped, and messages of the kinds in `late` stay in flight.
   */
  | {
      readonly kind: 'settle';
      readonly without: readonly ReplicaId[];
      readonly late?: readonly PeerMessage['kind'][];
    };

/**
 * The maximum number of events of each kind in one execution. The explorer tries every interleaving
 * within these limits.
 */
export interface Budget {
  /** The maximum number of election timeouts for each replica. */
  readonly elections: readonly number[];
  /** The maximum number of heartbeat rounds, counted across all leaders. */
  readonly heartbeats: number;
  /**
   * The maximum number of crashes, each followed by a restart. Permanent crashes need no separate
   * limit, because they are equivalent to never delivering another message to the replica.
   */
  readonly crashes: number;
  /**
   * The maximum number of crashes that erase the whole disk. The next field, `corruptions`, limits
   * the crashes that corrupt one acceptance record.
   */
  readonly wipes: number;
  readonly corruptions: number;
  /**
   * The maximum number of duplicated messages. Lost messages need no limit, because a loss is
   * equivalent to an indefinitely late delivery.
   */
  readonly duplicates: number;
  /** The maximum number of ticks of the shared clock. Applies only with `clocks: 'together'`. */
  readonly ticks: number;
  /** The maximum number of client requests that time out. */
  readonly timeouts: number;
}

export interface Configuration {
  readonly name: string;
  readonly description: string;
  /** The number of initial voters. Their IDs start at 0. */
  readonly voters: number;
  /**
   * The number of non-voting members. They start with an empty disk, and their IDs follow those of
   * the voters.
   */
  readonly joiners: number;
  readonly settings: Settings;
  /**
   * The length of a clock tick in milliseconds. Ticks well below 1 ms do not show in command
   * timestamps.
   */
  readonly tickMs: number;
  /**
   * With `free`, clocks are independent: a replica's clock ticks only on an election timeout or a
   * pre-vote request, so an election is possible at any time. With `together`, all replicas share
   * one clock that advances on `tick` events.
   */
  readonly clocks: 'free' | 'together';
  /** Whether writes are synced in the same step, or later and one at a time. */
  readonly disks: 'at once' | 'later';
  /** Message kinds that are always dropped, because they are irrelevant to this configuration. */
  readonly mute: readonly PeerMessage['kind'][];
  readonly requests: readonly PlannedRequest[];
  readonly prologue: readonly PrologueStep[];
  readonly budget: Budget;
}

/** The replica and client rules under test. */
export interface Implementation {
  readonly rules: Rules;
  readonly sessionRules: SessionRules;
}
