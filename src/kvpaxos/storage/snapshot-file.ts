// The snapshot file format: a frame for the header, followed by one frame per chunk. Any damage
// invalidates the whole file, and the state must then be fetched from peers.

import type { Writer } from '../../base/bytes.ts';
import { DecodeError, newWriter, writeU32 } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import {
  decodeSnapshotChunk,
  decodeSnapshotHeader,
  encodeSnapshotChunk,
  encodeSnapshotHeader,
} from '../protocol/codec/snapshot.ts';
import type { Format } from '../protocol/configuration.ts';
import type { Snapshot } from '../protocol/snapshot.ts';
import type { Sectors } from './sectors.ts';
import { putU32, SECTOR, sectorsFor, u32At } from './sectors.ts';
import { expectVersion, NewerDiskError, LAYOUT_VERSION } from './version.ts';

/** The ASCII bytes "LLsn", little-endian. */
const MAGIC = 0x6e734c4c;
const FRAME_BYTES = 20;

/**
 * Writes a frame with this layout: checksum, magic, version, snapshot ID, length, payload. The
 * checksum also covers the frame's index.
 */
function writeFrame(writer: Writer, id: number, index: number, encode: () => void): void {
  const at = writer.length;
  writeU32(writer, 0);
  writeU32(writer, MAGIC);
  writeU32(writer, LAYOUT_VERSION);
  writeU32(writer, id);
  writeU32(writer, 0);
  encode();
  putU32(writer.bytes, at + 16, writer.length - at - FRAME_BYTES);
  putU32(writer.bytes, at, crc32c(writer.bytes, at + 4, writer.length, index));
}

/**
 * Yields a snapshot file frame by frame, so that the caller can do other work while writing a large
 * snapshot. The frames share one buffer, so consume each frame before requesting the next.
 */
export function* snapshotFrames(
  id: number,
  { header, chunks }: Snapshot,
  format: Format,
): Generator<Uint8Array, void> {
  const writer = newWriter(1 << 16);
  let bytes = 0;
  writeFrame(writer, id, 0, () => encodeSnapshotHeader(writer, header, format));
  for (const [index, chunk] of chunks.entries()) {
    yield writer.bytes.subarray(0, writer.length);
    bytes += writer.length;
    writer.length = 0;
    writeFrame(writer, id, index + 1, () => encodeSnapshotChunk(writer, chunk, format));
  }
  yield writer.bytes.subarray(0, writer.length);
  bytes += writer.length;
  yield new Uint8Array(sectorsFor(bytes) * SECTOR - bytes);
}

/** Encodes a whole snapshot file. */
export function encodeSnapshotFile(id: number, snapshot: Snapshot, format: Format): Uint8Array {
  const frames = Array.from(snapshotFrames(id, snapshot, format), (frame) => frame.slice());
  const bytes = new Uint8Array(frames.reduce((sum, frame) => sum + frame.length, 0));
  let at = 0;
  for (const frame of frames) {
    bytes.set(frame, at);
    at += frame.length;
  }
  return bytes;
}

function readFrame(bytes: Uint8Array, at: number, id: number, index: number): Uint8Array | null {
  if (at + FRAME_BYTES > bytes.length || u32At(bytes, at + 4) !== MAGIC) return null;
  const end = at + FRAME_BYTES + u32At(bytes, at + 16);
  if (end > bytes.length || u32At(bytes, at + 12) !== id) return null;
  if (crc32c(bytes, at + 4, end, index) !== u32At(bytes, at)) return null;
  expectVersion(u32At(bytes, at + 8));
  return bytes.subarray(at + FRAME_BYTES, end);
}

function readFrames(bytes: Uint8Array, id: number): readonly [Uint8Array, ...Uint8Array[]] | null {
  const header = readFrame(bytes, 0, id, 0);
  if (header === null) return null;
  const chunks: Uint8Array[] = [];
  let at = FRAME_BYTES + header.length;
  for (;;) {
    const chunk = readFrame(bytes, at, id, chunks.length + 1);
    if (chunk === null) return [header, ...chunks];
    chunks.push(chunk);
    at += FRAME_BYTES + chunk.length;
  }
}

/** Reads snapshot `id`. Returns null if the file is incomplete or damaged. */
export function readSnapshot({ bytes }: Sectors, id: number): Snapshot | null {
  const frames = readFrames(bytes, id);
  if (frames === null) return null;
  const [first, ...rest] = frames;
  try {
    const header = decodeSnapshotHeader(first);
    if (header.chunks !== rest.length) return null;
    return { header, chunks: rest.map(decodeSnapshotChunk) };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new NewerDiskError(
      `cannot decode a snapshot that a different kvpaxos version wrote: ${error.message}`,
    );
  }
}
