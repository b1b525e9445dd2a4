// The wire format between live processes. A frame batches the messages for one receiver. It has a
// header that identifies the cluster, sender, receiver and kind, followed by length-prefixed parts,
// each an encoded message.

import { DecodeError } from '../../base/bytes.ts';
import { hashNumber, mixBytes, newHash } from '../../base/hash.ts';
import type { Crc32 } from './crc32.ts';
import { crc32, combineCrc32 } from './crc32.ts';

/** The kind of messages that a frame contains. */
export type FrameKind =
  /** Messages from one replica to another. */
  | 'peer'
  /** Requests from clients to a replica. */
  | 'client'
  /** Replies from a replica to clients. */
  | 'reply'
  /** A query outside the Paxos protocol (`ask`) and its JSON response (`answer`). */
  | 'ask'
  | 'answer';

const KINDS = ['peer', 'client', 'reply', 'ask', 'answer'] as const satisfies readonly FrameKind[];

export interface FrameHeader {
  readonly kind: FrameKind;
  /** The cluster ID, as 16 hexadecimal digits. All zeros means any cluster. */
  readonly cluster: string;
  /** ID of the sending replica, or `NO_REPLICA`. */
  readonly from: number;
  /** ID of the receiving replica, or `NO_REPLICA`. */
  readonly to: number;
  /**
   * The revision number of the sender's data directory, or 0 if it is not provided. Peers remember
   * it to detect a restart from an outdated copy.
   */
  readonly change: number;
}

export interface Frame {
  readonly header: FrameHeader;
  /** Whether the sender supports CRC-32. If so, large frames sent back to it should use CRC-32. */
  readonly readsCrc: boolean;
  readonly parts: readonly Uint8Array[];
}

/** Used in place of a replica ID in a frame header, for example for a client. */
export const NO_REPLICA = 0xffff;

/** Wildcard cluster ID, used by a client that has not yet discovered the cluster. */
export const ANY_CLUSTER = '0000000000000000';

const MAGIC = 0x78_70_76_6b; // "kvpx", read as a little-endian number.
const WIRE_VERSION = 1;

/**
 * Field sizes in bytes: magic 4, version 1, kind 1, flags 2, cluster 8, from 2, to 2, change 4,
 * checksum 4.
 */
const HEADER_BYTES = 28;
const FLAGS_OFFSET = 6;
const CLUSTER_OFFSET = 8;
const CLUSTER_BYTES = 8;
const CHECKSUM_OFFSET = 24;

const FLAGS = {
  /** The header's `change` field is valid. Every frame must have this flag. */
  change: 1,
  /** The sender can verify CRC-32 checksums. */
  readsCrc: 2,
  /** This frame's checksum is a CRC-32. */
  hasCrc: 4,
} as const;

/**
 * Frames of at least this size use CRC-32 if the receiver supports it, because it is five times
 * faster than the default hash.
 */
const LARGE_FRAME_BYTES = 1 << 14;

const hasFlag = (frame: Buffer, bit: number): boolean =>
  (frame.readUInt16LE(FLAGS_OFFSET) & bit) !== 0;

/** Cached checksums of large messages, most of which are sent to several receivers. */
const partCrcs = new WeakMap<Uint8Array, number>();

/** Computes the CRC-32 of a frame assembled from `parts`, reusing cached checksums. */
function crcOfParts(frame: Buffer, parts: readonly Uint8Array[], crc: Crc32): number {
  let checksum = crc(frame.subarray(0, CHECKSUM_OFFSET));
  let offset = HEADER_BYTES;
  for (const part of parts) {
    const end = offset + framedBytes(part);
    if (part.length < LARGE_FRAME_BYTES) checksum = crc(frame.subarray(offset, end), checksum);
    else {
      const partCrc = partCrcs.get(part) ?? crc(part);
      partCrcs.set(part, partCrc);
      checksum = combineCrc32(
        crc(frame.subarray(offset, offset + 4), checksum),
        partCrc,
        part.length,
      );
    }
    offset = end;
  }
  return checksum;
}

/**
 * Computes a frame's checksum. Returns null if the frame uses CRC-32 and this Node.js version lacks
 * it.
 */
function computeChecksum(frame: Buffer): number | null {
  const parts = frame.subarray(HEADER_BYTES);
  if (hasFlag(frame, FLAGS.hasCrc))
    return crc32?.(parts, crc32(frame.subarray(0, CHECKSUM_OFFSET))) ?? null;
  const hash = newHash();
  mixBytes(hash, frame, CHECKSUM_OFFSET);
  mixBytes(hash, parts);
  return hashNumber(hash) >>> 0;
}

/**
 * Caches the last encoded cluster ID. The ID rarely changes between frames, and hex conversion
 * requires a native call.
 */
const lastCluster = { digits: ANY_CLUSTER, bytes: Buffer.alloc(CLUSTER_BYTES) };

function writeCluster(frame: Buffer, digits: string): void {
  const { bytes } = lastCluster;
  if (digits !== lastCluster.digits) {
    bytes.write(digits, 'hex');
    lastCluster.digits = bytes.toString('hex');
  }
  for (let offset = 0; offset < CLUSTER_BYTES; offset++)
    frame[CLUSTER_OFFSET + offset] = bytes[offset] ?? 0;
}

function readCluster(frame: Buffer): string {
  let matchingBytes = 0;
  while (
    matchingBytes < CLUSTER_BYTES &&
    frame[CLUSTER_OFFSET + matchingBytes] === lastCluster.bytes[matchingBytes]
  )
    matchingBytes++;
  if (matchingBytes === CLUSTER_BYTES) return lastCluster.digits;
  return frame.toString('hex', CLUSTER_OFFSET, CLUSTER_OFFSET + CLUSTER_BYTES);
}

function writeHeader(frame: Buffer, header: FrameHeader, hasCrc: boolean): void {
  frame.writeUInt32LE(MAGIC, 0);
  frame[4] = WIRE_VERSION;
  frame[5] = KINDS.indexOf(header.kind);
  const readsCrc = crc32 === undefined ? 0 : FLAGS.readsCrc;
  frame.writeUInt16LE(FLAGS.change | readsCrc | (hasCrc ? FLAGS.hasCrc : 0), FLAGS_OFFSET);
  writeCluster(frame, header.cluster);
  frame.writeUInt16LE(header.from, 16);
  frame.writeUInt16LE(header.to, 18);
  frame.writeUInt32LE(header.change, 20);
}

/** Returns the size of an encoded message within a frame, including its length prefix. */
export const framedBytes = (part: Uint8Array): number => 4 + part.length;

/** Size of the frame header plus the first message's length prefix. */
const HEADROOM_BYTES = HEADER_BYTES + 4;

/**
 * Large messages allocated with free space in front for a header. The first frame that contains
 * only such a message is built in place, without copying.
 */
const partsWithHeadroom = new WeakSet<Uint8Array>();

/** Up to this size, copying byte by byte is faster than creating a subarray. */
const SMALL_COPY_BYTES = 256;

/** Copies the first `length` bytes into a buffer for sending. */
export function copyPart(bytes: Uint8Array, length = bytes.length): Uint8Array {
  // Use Node's buffer pool, because a standalone array needs its own memory allocation.
  if (length <= SMALL_COPY_BYTES) {
    const copy = Buffer.allocUnsafe(length);
    for (let offset = 0; offset < length; offset++) copy[offset] = bytes[offset] ?? 0;
    return copy;
  }
  if (length < LARGE_FRAME_BYTES) return Buffer.from(bytes.subarray(0, length));
  const part = Buffer.allocUnsafeSlow(HEADROOM_BYTES + length).subarray(HEADROOM_BYTES);
  part.set(bytes.subarray(0, length));
  partsWithHeadroom.add(part);
  return part;
}

/** Assembles a frame from `parts`, leaving the header unwritten. */
function assembleFrame(parts: readonly Uint8Array[]): Buffer {
  const [first] = parts;
  if (first !== undefined && parts.length === 1 && partsWithHeadroom.delete(first)) {
    const frame = Buffer.from(
      first.buffer,
      first.byteOffset - HEADROOM_BYTES,
      HEADROOM_BYTES + first.length,
    );
    frame.writeUInt32LE(first.length, HEADER_BYTES);
    return frame;
  }
  const size = parts.reduce((sum, part) => sum + framedBytes(part), HEADER_BYTES);
  const frame = Buffer.allocUnsafe(size);
  let offset = HEADER_BYTES;
  for (const part of parts) {
    frame.writeUInt32LE(part.length, offset);
    frame.set(part, offset + 4);
    offset += framedBytes(part);
  }
  return frame;
}

/** Encodes a frame. Set `readsCrc` if the receiver has advertised CRC-32 support. */
export function encodeFrame(
  header: FrameHeader,
  parts: readonly Uint8Array[],
  readsCrc = false,
): Buffer {
  const frame = assembleFrame(parts);
  const crc = readsCrc && frame.length >= LARGE_FRAME_BYTES ? crc32 : undefined;
  writeHeader(frame, header, crc !== undefined);
  const checksum = crc === undefined ? computeChecksum(frame) : crcOfParts(frame, parts, crc);
  frame.writeUInt32LE(checksum ?? 0, CHECKSUM_OFFSET);
  return frame;
}

function readHeader(frame: Buffer): FrameHeader {
  if (frame.length < HEADER_BYTES) throw new DecodeError('truncated frame', frame.length);
  if (frame.readUInt32LE(0) !== MAGIC) throw new DecodeError('not a kvpaxos frame', 0);
  const version = frame[4] ?? 0;
  if (version !== WIRE_VERSION) {
    throw new DecodeError(`frame of unknown version ${String(version)}`, 4);
  }
  if (frame.readUInt32LE(CHECKSUM_OFFSET) !== computeChecksum(frame)) {
    throw new DecodeError('damaged frame', CHECKSUM_OFFSET);
  }
  if (!hasFlag(frame, FLAGS.change))
    throw new DecodeError('frame of an unsupported version of kvpaxos', FLAGS_OFFSET);
  const kind = KINDS[frame[5] ?? KINDS.length];
  if (kind === undefined) throw new DecodeError('frame of unknown kind', 5);
  return {
    kind,
    cluster: readCluster(frame),
    from: frame.readUInt16LE(16),
    to: frame.readUInt16LE(18),
    change: frame.readUInt32LE(20),
  };
}

/**
 * Validates a frame and splits it into its header and still-encoded messages. Throws `DecodeError`.
 */
export function decodeFrame(bytes: Uint8Array, partsMax = Infinity): Frame {
  const { buffer, byteOffset } = bytes;
  const frame = Buffer.from(buffer, byteOffset, bytes.byteLength);
  const header = readHeader(frame);
  const parts: Uint8Array[] = [];
  for (let offset = HEADER_BYTES; offset < frame.length;) {
    const end = offset + 4 <= frame.length ? offset + 4 + frame.readUInt32LE(offset) : Infinity;
    if (end > frame.length) throw new DecodeError('truncated message in frame', offset);
    if (parts.length === partsMax) throw new DecodeError('too many messages in frame', offset);
    parts.push(new Uint8Array(buffer, byteOffset + offset + 4, end - offset - 4));
    offset = end;
  }
  return { header, readsCrc: hasFlag(frame, FLAGS.readsCrc), parts };
}
