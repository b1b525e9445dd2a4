// The format of frames between workers: an identifying header followed by one encoded message. The
// header has its own checksum, so a corrupted frame is never mistaken for another frame. Corruption
// of the message is detected by comparing its hash at every delivery.

import {
  DecodeError,
  newReader,
  newWriter,
  readString,
  readU32,
  readU8,
  writeString,
  writeU32,
  writeU8,
  copyWrittenBytes,
} from '../../../../base/bytes.ts';
import type { Writer } from '../../../../base/bytes.ts';
import { hashNumber, mixBytes, newHash } from '../../../../base/hash.ts';
import { encodeMessage } from '../../protocol/codec/message.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { Message } from '../../protocol/message.ts';

const MAGIC = 0xb5;

/**
 * Identifies a frame by run, sender, sender incarnation, receiver and sequence number on that link.
 */
export interface FrameHeader {
  readonly run: number;
  readonly from: string;
  readonly fromIncarnation: number;
  readonly to: string;
  readonly linkSeq: number;
}

interface Frame {
  readonly header: FrameHeader;
  /** The encoded message. */
  readonly payload: Uint8Array;
}

function headerChecksum(bytes: Uint8Array, length: number): number {
  const hash = newHash();
  mixBytes(hash, bytes, length);
  return hashNumber(hash) >>> 0;
}

const scratch: Writer = newWriter();

/** Encodes a frame. Returns its bytes and the offset at which the message starts. */
export function encodeFrame(
  header: FrameHeader,
  message: Message,
  format: Format,
): { readonly bytes: Uint8Array; readonly payloadAt: number } {
  scratch.length = 0;
  writeU8(scratch, MAGIC);
  writeU32(scratch, header.run);
  writeString(scratch, header.from);
  writeU32(scratch, header.fromIncarnation);
  writeString(scratch, header.to);
  writeU32(scratch, header.linkSeq);
  writeU32(scratch, headerChecksum(scratch.bytes, scratch.length));
  const payloadAt = scratch.length;
  encodeMessage(scratch, message, format);
  return { bytes: copyWrittenBytes(scratch), payloadAt };
}

/**
 * Splits a frame into its header and undecoded payload. Throws `DecodeError` if the header is
 * invalid.
 */
export function decodeFrame(bytes: Uint8Array): Frame {
  const reader = newReader(bytes);
  if (readU8(reader) !== MAGIC) throw new DecodeError('not a frame', 0);
  const run = readU32(reader);
  const from = readString(reader);
  const fromIncarnation = readU32(reader);
  const to = readString(reader);
  const linkSeq = readU32(reader);
  const checksumOffset = reader.offset;
  if (readU32(reader) !== headerChecksum(bytes, checksumOffset)) {
    throw new DecodeError('damaged frame header', checksumOffset);
  }
  const header = { run, from, fromIncarnation, to, linkSeq };
  return { header, payload: bytes.subarray(reader.offset) };
}
