// Buffers a worker's incoming frames until an action consumes them. Frames of a run that has not
// started yet are also kept, because the data and control sockets are not synchronized.

import { DecodeError } from '../../../../base/bytes.ts';
import type { FrameHeader } from './wire.ts';
import { decodeFrame } from './wire.ts';

type FrameName = Omit<FrameHeader, 'run'>;

export interface Mailbox {
  /** The current run number, starting at 1. It is 0 before the first run. */
  run: number;
  /**
   * Payloads keyed by run and then by frame. They are kept after delivery because a duplicated
   * message is delivered twice.
   */
  readonly payloads: Map<number, Map<string, Uint8Array>>;
  /** Number of invalid frames and undecodable messages since the process started. */
  undecodable: number;
  /** Number of frames that arrived after their run had ended. */
  stale: number;
}

export function newMailbox(): Mailbox {
  return { run: 0, payloads: new Map(), undecodable: 0, stale: 0 };
}

function frameKey(frame: FrameName): string {
  return `${frame.from}/${String(frame.fromIncarnation)}>${frame.to}#${String(frame.linkSeq)}`;
}

/** Switches to a new run and discards the frames of earlier runs. */
export function openRun(mailbox: Mailbox, run: number): void {
  mailbox.run = run;
  for (const other of mailbox.payloads.keys()) if (other < run) mailbox.payloads.delete(other);
}

/** Buffers a frame from the data socket. Malformed and stale frames are counted and dropped. */
export function bufferFrame(mailbox: Mailbox, bytes: Uint8Array): void {
  try {
    const { header, payload } = decodeFrame(bytes);
    if (header.run < mailbox.run) {
      mailbox.stale++;
      return;
    }
    let frames = mailbox.payloads.get(header.run);
    if (frames === undefined) {
      frames = new Map();
      mailbox.payloads.set(header.run, frames);
    }
    const name = frameKey(header);
    if (!frames.has(name)) frames.set(name, payload);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    mailbox.undecodable++;
  }
}

/** Returns the payload of a frame in the current run, or `undefined` if it has not arrived. */
export function bufferedPayload(mailbox: Mailbox, frame: FrameName): Uint8Array | undefined {
  return mailbox.payloads.get(mailbox.run)?.get(frameKey(frame));
}
