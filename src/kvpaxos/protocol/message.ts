// The messages exchanged between replicas, and between clients and replicas. Messages must be
// immutable, because the simulator delivers the sent object without copying it.

import type { KvOperation, KvResult } from '../kv/operation.ts';
import type { Ballot } from './ballot.ts';
import type { Command } from './command.ts';
import type { Change, Format } from './configuration.ts';
import type { ClientId, ReplicaId, SessionId, Slot } from './ids.ts';
import type { SnapshotChunk, SnapshotHeader } from './snapshot.ts';
import type { ClusterSettings } from './cluster-settings.ts';

/** A command that was accepted for a slot in a given ballot. */
export interface Accepted {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly command: Command;
}

/** An acceptance as reported in a promise. `command` is null if it was lost to a damaged sector. */
export interface AcceptanceReport {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly command: Command | null;
}

/** A command proposed at, or decided for, a slot. */
export interface Entry {
  readonly slot: Slot;
  readonly command: Command;
}

/** The digest of a replica's state after it has applied all slots below `slot`. */
export interface StateDigest {
  readonly slot: Slot;
  readonly digest: number;
}

export type PeerMessage =
  /**
   * Pre-vote request: checks whether the receiver would promise this ballot. It keeps a candidate
   * that cannot win from disrupting the cluster.
   */
  | { readonly kind: 'canvass'; readonly ballot: Ballot; readonly configuration: number }
  /** Pre-vote grant: the sender has no active leader and would promise the ballot. */
  | { readonly kind: 'support'; readonly ballot: Ballot; readonly life: number }
  /** Phase 1a for all slots from `fromSlot` onward, in the sender's configuration. */
  | {
      readonly kind: 'prepare';
      readonly ballot: Ballot;
      readonly configuration: number;
      readonly fromSlot: Slot;
      /** The ballot of a leader that gave up its lease in favor of the sender, or null. */
      readonly revokes: Ballot | null;
      /**
       * The duration of leases in the sender's configuration, if it has any. It is 0 if the sender
       * waits for the promises of all voters. Since format 4.
       */
      readonly leaseMs?: number;
    }
  /** Phase 1b: reports all of the sender's acceptances from `fromSlot` onward. */
  | {
      readonly kind: 'promise';
      readonly ballot: Ballot;
      readonly life: number;
      readonly fromSlot: Slot;
      readonly accepted: readonly AcceptanceReport[];
    }
  /**
   * Phase 2a. It also announces that all slots below `decidedUpTo` are decided. Where the sender
   * proposed a command for such a slot, that command was chosen.
   */
  | {
      readonly kind: 'accept';
      readonly ballot: Ballot;
      readonly entries: readonly Entry[];
      readonly decidedUpTo: Slot;
    }
  /** Phase 2b: the sender has accepted the proposals for these slots. */
  | {
      readonly kind: 'accepted';
      readonly ballot: Ballot;
      readonly life: number;
      readonly slots: readonly Slot[];
    }
  /**
   * Rejects `ballot` because `promised` is higher, or because a lease or a newer configuration
   * forbids it. With `state`, it instead reports the sender's digest and requests the receiver's.
   */
  | {
      readonly kind: 'nack';
      readonly ballot: Ballot;
      readonly promised: Ballot;
      readonly state?: StateDigest;
      /** Set with `state` if a majority has contradicted it. */
      readonly isDiverged?: true;
    }
  /**
   * Shows that the leader is alive and announces decisions as `accept` does. `round` increases
   * within a term.
   */
  | {
      readonly kind: 'heartbeat';
      readonly ballot: Ballot;
      readonly round: number;
      readonly decidedUpTo: Slot;
      /** The duration of the lease that the sender requests, if any. Since format 4. */
      readonly leaseMs?: number;
      /** The sender's state, for the receiver to compare with its own. Since format 4. */
      readonly state?: StateDigest;
    }
  /**
   * Heartbeat response: the sender had promised no higher ballot when it received this round's
   * heartbeat.
   */
  | {
      readonly kind: 'heard';
      readonly ballot: Ballot;
      readonly life: number;
      readonly round: number;
      readonly decidedUpTo: Slot;
      /** The newest format that the sender can read. */
      readonly software: Format;
      /** The settings in the sender's file, if other ones are in effect. Since format 4. */
      readonly requested?: ClusterSettings;
    }
  /** Requests the decided commands from `fromSlot` onward. */
  | { readonly kind: 'catch-up'; readonly fromSlot: Slot }
  /** The decided commands of consecutive slots, in response to `catch-up`. */
  | {
      readonly kind: 'decided';
      readonly fromSlot: Slot;
      readonly commands: readonly Command[];
      readonly decidedUpTo: Slot;
      /**
       * The highest ballot round that the sender has seen. None of these commands was chosen in a
       * higher round.
       */
      readonly round: number;
    }
  /** One snapshot chunk, for a replica that needs slots that the sender has already compacted. */
  | {
      readonly kind: 'snapshot';
      readonly header: SnapshotHeader;
      readonly index: number;
      readonly chunk: SnapshotChunk;
    }
  /** Requests the next snapshot chunk. */
  | {
      readonly kind: 'snapshot-next';
      readonly slot: Slot;
      readonly digest: number;
      readonly index: number;
    }
  /**
   * Announces that the sender is a non-voting member and has executed all slots below `fromSlot`.
   */
  | {
      readonly kind: 'join';
      readonly life: number;
      readonly fromSlot: Slot;
      readonly software: Format;
    }
  /**
   * Requests a read index from the leader: the slot that the sender must reach before it serves
   * reads that arrived earlier.
   */
  | { readonly kind: 'read-index'; readonly id: number }
  | { readonly kind: 'read-at'; readonly id: number; readonly slot: Slot }
  /** The leader of this ballot transfers leadership to the receiver. */
  | { readonly kind: 'transfer'; readonly ballot: Ballot };

/** Selects which replica serves a read and with which consistency. */
export type ReadMode =
  /** The leader serves the read. Linearizable. */
  | 'leader'
  /**
   * The contacted replica serves the read after it obtains a read index from the leader.
   * Linearizable.
   */
  | 'here'
  /** The contacted replica serves the read from its local state, which may be stale. */
  | 'stale';

/**
 * A message from a client to a replica. `request` is the request ID, which stays the same in
 * retries.
 */
export type ClientMessage =
  /** Starts a session. */
  | { readonly kind: 'register'; readonly client: ClientId; readonly request: number }
  | {
      readonly kind: 'request';
      readonly client: ClientId;
      readonly session: SessionId;
      readonly request: number;
      /** The sequence number within the session, starting at 1. */
      readonly sequence: number;
      /** The client has received the responses to all requests up to this sequence number. */
      readonly acknowledged: number;
      readonly operation: KvOperation;
    }
  | {
      readonly kind: 'read';
      readonly client: ClientId;
      readonly request: number;
      readonly key: string;
      readonly mode: ReadMode;
    }
  /** An operator's request to reconfigure the cluster or transfer leadership. */
  | {
      readonly kind: 'change';
      readonly client: ClientId;
      readonly request: number;
      readonly change: Change;
    };

interface ReplyHeader {
  readonly client: ClientId;
  /** The ID of the request that this reply belongs to. */
  readonly request: number;
}

/** A message from a replica to a client. */
export type ClientReply =
  | ({ readonly kind: 'registered'; readonly session: SessionId } & ReplyHeader)
  | ({ readonly kind: 'reply'; readonly result: KvResult } & ReplyHeader)
  /**
   * The sender is not the leader. `leader` is the presumed leader, or null if unknown. A non-voting
   * member may instead name a replica that could know the leader.
   */
  | ({ readonly kind: 'redirect'; readonly leader: ReplicaId | null } & ReplyHeader)
  /**
   * The replica is overloaded, and the client should retry later. An earlier attempt may still take
   * effect.
   */
  | ({ readonly kind: 'busy' } & ReplyHeader)
  /** Every replica will always reject this request. It had no effect and never will. */
  | ({ readonly kind: 'refused'; readonly reason: string } & ReplyHeader)
  /** The session has expired. An earlier attempt may or may not have taken effect. */
  | ({ readonly kind: 'expired' } & ReplyHeader)
  /** The change is in progress or complete. */
  | ({ readonly kind: 'changed' } & ReplyHeader)
  /** The change or write was not proposed this time, for a reason that may be temporary. */
  | ({ readonly kind: 'unchanged'; readonly reason: string } & ReplyHeader);

export type Message = PeerMessage | ClientMessage | ClientReply;
