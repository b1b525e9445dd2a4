// The records that an acceptor writes to disk. Replaying them in order restores its state.

import type { Ballot } from './ballot.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import type { Slot } from './ids.ts';
import type { ReplicaId } from './ids.ts';
import type { Accepted } from './message.ts';
import type { Snapshot } from './snapshot.ts';

export type DurableRecord =
  /** The first record of every log. It identifies the replica and its generation (`life`). */
  | {
      readonly kind: 'identity';
      readonly replica: ReplicaId;
      readonly life: number;
      /** Acceptances below this slot have been discarded. */
      readonly base: Slot;
    }
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  | ({ readonly kind: 'acceptance' } & Accepted);

/**
 * An acceptance whose disk record was damaged. A summary of the record in another sector still
 * gives the slot and ballot, but the command must be fetched from peers.
 */
export interface LostAcceptance {
  readonly kind: 'lost-acceptance';
  readonly slot: Slot;
  readonly ballot: Ballot;
}

export type RecoveredRecord = DurableRecord | LostAcceptance;

/**
 * A range of slots, from `from` up to but excluding `upTo`, whose acceptances on this disk are
 * known to be chosen.
 */
export interface ChosenRange {
  readonly from: Slot;
  readonly upTo: Slot;
}

/** The data that the host recovered from a replica's disk. */
export interface DiskContents {
  /** The records, in write order. */
  readonly records: readonly RecoveredRecord[];
  /** The newest intact snapshot, or null if there is none. */
  readonly snapshot: Snapshot | null;
  /**
   * The first slot whose acceptances have not been removed by compaction. A snapshot normally
   * covers the earlier slots. If that snapshot was damaged, the log's promises and acceptances
   * remain valid. However, the replica must not report an earlier slot as empty until peers have
   * sent it a state that covers the slot.
   */
  readonly compactedTo: Slot;
  /**
   * True if synced records may be missing and recovery cannot tell which. The replica must then
   * rejoin as a new acceptor before it votes again. `records` lists the surviving records.
   * Rewriting the log clears the flag.
   */
  readonly isDoubtful: boolean;
  /**
   * The slots that need not be decided again after a restart. If all replicas stop at once, no peer
   * remembers these decisions, and reporting every acceptance to a candidate could exceed the
   * message size limit.
   */
  readonly chosen?: ChosenRange;
  /** The settings with which this replica executes the slots before format 4, which record none. */
  readonly settings?: ClusterSettings;
  /** Set if a majority had contradicted the replica's state when it stopped. */
  readonly isDiverged?: boolean;
  /** The latest slot at which the state was disputed, unless a majority has confirmed it. */
  readonly disputedSlot?: Slot | undefined;
  /** The latest slot at which a voter had another digest, unless a majority has confirmed the state. */
  readonly contestedSlot?: Slot | undefined;
  /** Snapshots up to this slot are confirmed. */
  readonly agreedUpTo?: Slot | undefined;
}

/** The evidence about a replica's state. A host saves it whenever it changes. */
export type Evidence = Pick<
  DiskContents,
  'isDiverged' | 'disputedSlot' | 'contestedSlot' | 'agreedUpTo'
>;
