// Buffers a worker's incoming frames until a step consumes them. Frames of a run that has not
// started yet are also kept, because the data and control sockets are not synchronized.

import { DecodeError } from '../../../base/bytes.ts';
import { readFrames } from './wire.ts';

/** The frames of one run. */
export interface Inbox {
  /** Payloads by frame. They stay after delivery, because a message can be delivered twice. */
  readonly payloads: Map<number, Uint8Array>;
  /**
   * Frames from this number on may never come, because a worker has abandoned the run. It
   * announces that with an empty frame.
   */
  cutoff: number | null;
}

export class Mailbox {
  /** Number of invalid packets and undecodable messages since the process started. */
  undecodable = 0;
  readonly #inboxes = new Map<number, Inbox>();
  #firstRun = 0;

  /** Discards the frames of all runs before `run`, including those that arrive later. */
  discardBefore(run: number): void {
    this.#firstRun = run;
    for (const other of this.#inboxes.keys()) if (other < run) this.#inboxes.delete(other);
  }

  inboxOf(run: number): Inbox {
    let inbox = this.#inboxes.get(run);
    if (inbox === undefined) {
      inbox = { payloads: new Map(), cutoff: null };
      this.#inboxes.set(run, inbox);
    }
    return inbox;
  }

  readonly #onFrame = (run: number, frame: number, payload: Uint8Array): void => {
    if (run < this.#firstRun) return;
    const inbox = this.inboxOf(run);
    if (payload.length > 0) inbox.payloads.set(frame, payload);
    else inbox.cutoff = Math.min(frame, inbox.cutoff ?? frame);
  };

  /** Buffers a packet from the data socket, up to its first invalid frame. */
  receive(packet: Uint8Array): void {
    try {
      readFrames(packet, this.#onFrame);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.undecodable++;
    }
  }
}
