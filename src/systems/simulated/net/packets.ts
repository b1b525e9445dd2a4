// The data that travels on a simulated TCP connection.

import type { OnArrival } from '../recording/recorder.ts';

/** Bytes, the frames of one ZeroMQ message, the end of the stream, or the reason why it broke. */
export type Segment = Buffer | readonly Buffer[] | 'end' | 'reset' | 'timeout';

export interface Packet {
  /** A function is a step of the handshake, which runs when the packet arrives. */
  content: Segment | (() => void);
  /** When the packet arrives or, if it was dropped, when it is sent again. */
  atMs: number;
  isDropped: boolean;
  /** When the process hands the packet to the kernel. */
  readonly writtenMs: number;
  readonly onArrival: (OnArrival | null)[];
}

export const sizeOf = (data: Buffer | readonly Buffer[]): number =>
  Buffer.isBuffer(data) ? data.length : data.reduce((sum, { length }) => sum + length, 0);
