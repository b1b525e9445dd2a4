// The format of packets between workers. A packet is one ZeroMQ message with the frames of many
// runs, because each ZeroMQ message costs more than several steps of a replica.
//
// A frame is a header and one encoded message. The header has its own checksum, so a corrupted
// frame is never mistaken for another. The step that receives a message checks the message's hash.

import type { Writer } from '../../../base/bytes.ts';
import { DecodeError, newReader, readU32, writeBytes, writeU32 } from '../../../base/bytes.ts';
import { mixInt } from '../../../base/hash.ts';

const CHECKSUM_SEED = 0xb5;

const checksumOf = (run: number, frame: number, length: number): number =>
  mixInt(mixInt(mixInt(CHECKSUM_SEED, run), frame), length) >>> 2;

/** Appends the frame with the given number in the given run. */
export function writeFrame(packet: Writer, run: number, frame: number, payload: Writer): void {
  writeU32(packet, run);
  writeU32(packet, frame);
  writeU32(packet, payload.length);
  writeU32(packet, checksumOf(run, frame, payload.length));
  writeBytes(packet, payload);
}

/** Calls `onFrame` for each frame of a packet. Throws `DecodeError` at the first invalid one. */
export function readFrames(
  packet: Uint8Array,
  onFrame: (run: number, frame: number, payload: Uint8Array) => void,
): void {
  // The decoders are faster if they never see a Buffer.
  const { buffer, byteOffset } = packet;
  const reader = newReader(new Uint8Array(buffer, byteOffset, packet.length));
  do {
    const run = readU32(reader);
    const frame = readU32(reader);
    const length = readU32(reader);
    const isIntact = readU32(reader) === checksumOf(run, frame, length);
    if (!isIntact || reader.offset + length > packet.length)
      throw new DecodeError('damaged frame', reader.offset);
    onFrame(run, frame, new Uint8Array(buffer, byteOffset + reader.offset, length));
    reader.offset += length;
  } while (reader.offset < packet.length);
}
