// The interface between a replica and its host: the inputs that the replica receives and the
// effects that it requests. Any host that meets the contracts below can run a replica.

import type { Ballot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import type { ClientMessage, ClientReply, PeerMessage } from '../protocol/message.ts';
import type { DiskContents, DurableRecord } from '../protocol/record.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { CoveragePoint } from './coverage-points.ts';

export type TimerName = 'election' | 'heartbeat' | 'snapshot';

export type Input =
  /**
   * The first input after every start. If the replica has lost data, it rejoins as a new acceptor
   * with the generation number `freshLife`. That number must exceed every generation that this
   * replica has used.
   */
  | {
      readonly kind: 'start';
      readonly disk: DiskContents;
      readonly freshLife: number;
      /**
       * Read-index request IDs and heartbeat rounds start after this number. They must stay below
       * 2^53 and must not be reused after a restart. If this field is omitted, rounds restart from
       * 0 in each term and request IDs derive from `freshLife`. In that case, `freshLife` must
       * differ on every start.
       */
      readonly namesAfter?: number;
      /**
       * The disk may be an old copy that the host failed to detect. The replica then waits out one
       * lease even if the disk looks unused.
       */
      readonly mayBeRestored?: true;
    }
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: PeerMessage }
  | { readonly kind: 'client'; readonly message: ClientMessage }
  | { readonly kind: 'timer'; readonly timer: TimerName }
  /**
   * The first `upTo` records written since the replica started are durable, as are all writes
   * requested before them.
   */
  | { readonly kind: 'durable'; readonly upTo: number }
  /** The snapshot of the slots below `slot` has reached the disk. */
  | { readonly kind: 'snapshot-durable'; readonly slot: Slot }
  /** A write failed or the disk is full. The data may or may not have been written. */
  | { readonly kind: 'disk-failed'; readonly reason: string };

export type Effect =
  /**
   * Append the records in order, and deliver a `durable` input once they are synced. `upTo` is the
   * total number of records appended in this incarnation.
   */
  | { readonly kind: 'persist'; readonly records: readonly DurableRecord[]; readonly upTo: number }
  /**
   * Replace the whole log with these records. The old log must remain until the new records are
   * synced. The rewrite is a single write, ordered with the `persist` effects.
   */
  | { readonly kind: 'rewrite'; readonly records: readonly DurableRecord[] }
  /** Replace the stored snapshot, and deliver a `snapshot-durable` input once it is synced. */
  | { readonly kind: 'save-snapshot'; readonly snapshot: Snapshot }
  /**
   * Send a message to another replica. The message may be lost, delayed, duplicated or reordered.
   */
  | { readonly kind: 'send'; readonly to: ReplicaId; readonly message: PeerMessage }
  | { readonly kind: 'reply'; readonly message: ClientReply }
  /**
   * Fire the timer once after `afterMs` plus a random jitter below `jitterMs`. Replaces a pending
   * timer of the same name.
   */
  | {
      readonly kind: 'timer';
      readonly timer: TimerName;
      readonly afterMs: number;
      readonly jitterMs: number;
    }
  /** Stop the replica because its disk can no longer be trusted. Restarting the replica is safe. */
  | { readonly kind: 'halt'; readonly reason: string }
  // The remaining effects require no action. They report internal events to observers.
  /** A message from the replica to itself, which the replica has already handled. */
  | { readonly kind: 'self'; readonly message: PeerMessage }
  /** The replica now votes as acceptor generation `life`. */
  | { readonly kind: 'live'; readonly life: number }
  | { readonly kind: 'lead'; readonly ballot: Ballot; readonly configuration: Configuration }
  | { readonly kind: 'follow' }
  | { readonly kind: 'decide'; readonly slot: Slot; readonly command: Command }
  /** The replica applied `slot`. `digest` is the digest of the resulting state. */
  | { readonly kind: 'apply'; readonly slot: Slot; readonly digest: number }
  /**
   * The replica installed a snapshot of the slots below `slot`, from its own disk or from a peer.
   */
  | { readonly kind: 'install'; readonly slot: Slot; readonly digest: number }
  /** The replica adopted this configuration. */
  | { readonly kind: 'configure'; readonly configuration: Configuration }
  /** The replica reached a coverage point. */
  | { readonly kind: 'mark'; readonly mark: CoveragePoint };
