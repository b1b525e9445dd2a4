// The events in the simulator's event queue.

import type { SessionTimer } from '../../client/session.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { Message } from '../../protocol/message.ts';
import type { TimerName } from '../../replica/io.ts';
import type { DiskEvent } from '../../storage/disk.ts';
import type { LinkEvent } from '../type-extensions.ts';

/**
 * Identifies a message in flight by its sender, the sender's incarnation, its receiver and its
 * sequence number on that link.
 */
export interface FrameId {
  /** Zero-based index of the message in the run. */
  readonly frame: number;
  readonly from: string;
  readonly fromIncarnation: number;
  readonly to: string;
  /**
   * Zero-based sequence number among the messages that this incarnation of the sender has sent on
   * this link.
   */
  readonly linkSeq: number;
}

export interface Delivery {
  readonly kind: 'deliver';
  readonly id: FrameId;
  readonly message: Message;
  readonly payloadHash: number;
  /** The wire format in which the message is encoded. */
  readonly format: Format;
  /**
   * The sender's endpoint number: a replica index, or a session ID plus `CLIENT_ENDPOINT_BASE`.
   * `to` uses the same numbering.
   */
  readonly from: number;
  readonly to: number;
  /** The receiving replica's incarnation when the message was sent. */
  readonly toIncarnation: number;
  /** Whether a fault has held the message. `toIncarnation` is then the one at its release. */
  readonly wasHeld: boolean;
}

/** A message that a fault with `until` holds. */
export interface HeldMessage {
  readonly fault: number;
  readonly delivery: Delivery;
  readonly sentAtMs: number;
  /** The arrival times in the trace. The last one is corrected at the release. */
  readonly arrivals: number[];
}

export type WorldEvent =
  | Delivery
  | { readonly kind: 'release'; readonly held: HeldMessage }
  /** The operator checks and continues the actions that were unfinished at the healing. */
  | { readonly kind: 'finish-actions' }
  | {
      readonly kind: 'replica-timer';
      readonly replica: number;
      readonly timer: TimerName;
      readonly setting: number;
    }
  | {
      readonly kind: 'synced';
      readonly replica: number;
      readonly incarnation: number;
      readonly ticket: number;
    }
  | { readonly kind: 'disk-fails'; readonly replica: number; readonly incarnation: number }
  /** Delivers a disk event to a replica. */
  | {
      readonly kind: 'disk-says';
      readonly replica: number;
      readonly incarnation: number;
      readonly event: DiskEvent;
    }
  /** The operator sends or retries the request of a `reconfigure` or `transfer` fault. */
  | { readonly kind: 'operate'; readonly fault: number }
  | { readonly kind: 'start'; readonly replica: number; readonly incarnation: number }
  | {
      readonly kind: 'client-timer';
      readonly client: number;
      readonly session: number;
      readonly timer: SessionTimer;
      readonly request: number;
      readonly setting: number;
    }
  /** Tells the replica or client with endpoint number `to` about one of its connections. */
  | { readonly kind: 'link'; readonly to: number; readonly link: LinkEvent }
  | { readonly kind: 'invoke'; readonly client: number; readonly setting: number }
  /**
   * The deadline by which the healed cluster must have served this client, or any client if
   * `client` is null.
   */
  | { readonly kind: 'served-by-now'; readonly client: number | null }
  /** The deadline by which every healed replica must have caught up. */
  | { readonly kind: 'caught-up-by-now' }
  | { readonly kind: 'fault-begin' | 'fault-end'; readonly fault: number };
