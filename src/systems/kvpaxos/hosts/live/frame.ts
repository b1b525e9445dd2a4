// A frame between processes that run free: a header that says whose it is and what is in it, then
// the parts, each an encoded message. Everything that was waiting for one receiver travels in one
// frame. Called by the peers' and clients' sockets of both ends.

import { DecodeError } from '../../../../base/bytes.ts';
import { hashNumber, mixBytes, newHash } from '../../../../base/hash.ts';
import type { Crc32 } from './crc32.ts';
import { crc32, joinedCrc } from './crc32.ts';

/** What the parts of a frame are. */
export type FrameKind =
  /** Messages of one replica to another. */
  | 'peer'
  /** Messages of clients to a replica. */
  | 'client'
  /** Messages of a replica to clients. */
  | 'reply'
  /** A question about the replica itself, as JSON; its answer. */
  | 'ask'
  | 'answer';

const KINDS = ['peer', 'client', 'reply', 'ask', 'answer'] as const satisfies readonly FrameKind[];

export interface FrameHeader {
  readonly kind: FrameKind;
  /** Sixteen hexadecimal digits, the same for every process of one cluster; zeros for "any". */
  readonly cluster: string;
  /** The replica that sends, or NOBODY. */
  readonly from: number;
  /** The replica that is meant, or NOBODY. */
  readonly to: number;
  /** How often the sender's folder had changed; 0 where nothing is said of it. */
  readonly change: number;
}

export interface Frame {
  readonly header: FrameHeader;
  /** Whether its sender reads CRC-32: what is long should have one when it goes there. */
  readonly readsCrc: boolean;
  readonly parts: readonly Uint8Array[];
}

/** Stands for a client, which has no number. */
export const NOBODY = 0xffff;

/** Of who does not know yet with which cluster it speaks. */
export const ANY_CLUSTER = '0000000000000000';

const MAGIC = 0x78_70_76_6b; // "kvpx", read as a little-endian number.
const WIRE_VERSION = 1;

/** magic 4, version 1, kind 1, form 2, cluster 8, from 2, to 2, change 4, check 4. */
const HEADER_BYTES = 28;
const FORM_AT = 6;
const CLUSTER_AT = 8;
const CLUSTER_BYTES = 8;
const CHECK_AT = 24;

/** Bits of the form. Older software sets none of them, or the first alone. */
const FORM = {
  /** `change` is one, and not a random number. */
  change: 1,
  /** The sender reads frames whose check is a CRC-32. */
  readsCrc: 2,
  /** The check is a CRC-32. */
  hasCrc: 4,
} as const;

/** Frames from here on have a CRC-32, if their receiver reads it: it takes a fifth of the time of the hash. */
const LONG_BYTES = 1 << 14;

const has = (frame: Buffer, bit: number): boolean => (frame.readUInt16LE(FORM_AT) & bit) !== 0;

/** Of long parts: most go to several receivers, and are looked through once. */
const partCrcs = new WeakMap<Uint8Array, number>();

/** The CRC-32 of a frame that has just been put together of its parts. */
function crcOfParts(frame: Buffer, parts: readonly Uint8Array[], crc: Crc32): number {
  let check = crc(frame.subarray(0, CHECK_AT));
  let at = HEADER_BYTES;
  for (const part of parts) {
    const end = at + framedBytes(part);
    if (part.length < LONG_BYTES) check = crc(frame.subarray(at, end), check);
    else {
      const partCrc = partCrcs.get(part) ?? crc(part);
      partCrcs.set(part, partCrc);
      check = joinedCrc(crc(frame.subarray(at, at + 4), check), partCrc, part.length);
    }
    at = end;
  }
  return check;
}

/** Null where the check is one that this process cannot work out. */
function checkOf(frame: Buffer): number | null {
  const parts = frame.subarray(HEADER_BYTES);
  if (has(frame, FORM.hasCrc)) return crc32?.(parts, crc32(frame.subarray(0, CHECK_AT))) ?? null;
  const hash = newHash();
  mixBytes(hash, frame, CHECK_AT);
  mixBytes(hash, parts);
  return hashNumber(hash) >>> 0;
}

/** Nearly every frame is of the cluster of the one before it, and to convert digits is a call into Node. */
const lastCluster = { digits: ANY_CLUSTER, bytes: Buffer.alloc(CLUSTER_BYTES) };

function writeCluster(frame: Buffer, digits: string): void {
  const { bytes } = lastCluster;
  if (digits !== lastCluster.digits) {
    bytes.write(digits, 'hex');
    lastCluster.digits = bytes.toString('hex');
  }
  for (let at = 0; at < CLUSTER_BYTES; at++) frame[CLUSTER_AT + at] = bytes[at] ?? 0;
}

function readCluster(frame: Buffer): string {
  let same = 0;
  while (same < CLUSTER_BYTES && frame[CLUSTER_AT + same] === lastCluster.bytes[same]) same++;
  if (same === CLUSTER_BYTES) return lastCluster.digits;
  return frame.toString('hex', CLUSTER_AT, CLUSTER_AT + CLUSTER_BYTES);
}

function writeHeader(frame: Buffer, header: FrameHeader, hasCrc: boolean): void {
  frame.writeUInt32LE(MAGIC, 0);
  frame[4] = WIRE_VERSION;
  frame[5] = KINDS.indexOf(header.kind);
  const readsCrc = crc32 === undefined ? 0 : FORM.readsCrc;
  frame.writeUInt16LE(FORM.change | readsCrc | (hasCrc ? FORM.hasCrc : 0), FORM_AT);
  writeCluster(frame, header.cluster);
  frame.writeUInt16LE(header.from, 16);
  frame.writeUInt16LE(header.to, 18);
  frame.writeUInt32LE(header.change, 20);
}

/** Bytes that a part adds to a frame. */
export const framedBytes = (part: Uint8Array): number => 4 + part.length;

/** What comes before the first part of a frame. */
const ROOM_BYTES = HEADER_BYTES + 4;

/** Long parts that have room before them: the first frame that holds nothing else is made around its part. */
const withRoom = new WeakSet<Uint8Array>();

/** Up to so many bytes are copied one by one: a view of them takes longer to make. */
const FEW_BYTES = 256;

/** A copy of the first bytes, to be sent. */
export function copiedPart(bytes: Uint8Array, length = bytes.length): Uint8Array {
  // Out of Node's pool: an array of its own asks the system for memory.
  if (length <= FEW_BYTES) {
    const few = Buffer.allocUnsafe(length);
    for (let at = 0; at < length; at++) few[at] = bytes[at] ?? 0;
    return few;
  }
  if (length < LONG_BYTES) return Buffer.from(bytes.subarray(0, length));
  const part = Buffer.allocUnsafeSlow(ROOM_BYTES + length).subarray(ROOM_BYTES);
  part.set(bytes.subarray(0, length));
  withRoom.add(part);
  return part;
}

/** A frame of these parts, but for its header. */
function frameOf(parts: readonly Uint8Array[]): Buffer {
  const [first] = parts;
  if (first !== undefined && parts.length === 1 && withRoom.delete(first)) {
    const frame = Buffer.from(
      first.buffer,
      first.byteOffset - ROOM_BYTES,
      ROOM_BYTES + first.length,
    );
    frame.writeUInt32LE(first.length, HEADER_BYTES);
    return frame;
  }
  const size = parts.reduce((sum, part) => sum + framedBytes(part), HEADER_BYTES);
  const frame = Buffer.allocUnsafe(size);
  let at = HEADER_BYTES;
  for (const part of parts) {
    frame.writeUInt32LE(part.length, at);
    frame.set(part, at + 4);
    at += framedBytes(part);
  }
  return frame;
}

/** `readsCrc`: whether the receiver has said that it does. */
export function encodeFrame(
  header: FrameHeader,
  parts: readonly Uint8Array[],
  readsCrc = false,
): Buffer {
  const frame = frameOf(parts);
  const crc = readsCrc && frame.length >= LONG_BYTES ? crc32 : undefined;
  writeHeader(frame, header, crc !== undefined);
  const check = crc === undefined ? checkOf(frame) : crcOfParts(frame, parts, crc);
  frame.writeUInt32LE(check ?? 0, CHECK_AT);
  return frame;
}

function readHeader(frame: Buffer): FrameHeader {
  if (frame.length < HEADER_BYTES) throw new DecodeError('frame ends early', frame.length);
  if (frame.readUInt32LE(0) !== MAGIC) throw new DecodeError('not a frame of this store', 0);
  const version = frame[4] ?? 0;
  if (version !== WIRE_VERSION) {
    throw new DecodeError(`frame of unknown version ${String(version)}`, 4);
  }
  if (frame.readUInt32LE(CHECK_AT) !== checkOf(frame)) {
    throw new DecodeError('damaged frame', CHECK_AT);
  }
  const kind = KINDS[frame[5] ?? KINDS.length];
  if (kind === undefined) throw new DecodeError('frame of unknown kind', 5);
  return {
    kind,
    cluster: readCluster(frame),
    from: frame.readUInt16LE(16),
    to: frame.readUInt16LE(18),
    change: has(frame, FORM.change) ? frame.readUInt32LE(20) : 0,
  };
}

/** Takes a frame apart; the parts are not looked into. Throws DecodeError. */
export function decodeFrame(bytes: Uint8Array): Frame {
  const { buffer, byteOffset } = bytes;
  const frame = Buffer.from(buffer, byteOffset, bytes.byteLength);
  const header = readHeader(frame);
  const parts: Uint8Array[] = [];
  for (let at = HEADER_BYTES; at < frame.length;) {
    const end = at + 4 <= frame.length ? at + 4 + frame.readUInt32LE(at) : Infinity;
    if (end > frame.length) throw new DecodeError('part ends early', at);
    parts.push(new Uint8Array(buffer, byteOffset + at + 4, end - at - 4));
    at = end;
  }
  return { header, readsCrc: has(frame, FORM.readsCrc), parts };
}
