// Reads and creates the files in a replica's data directory. Each change to the directory is
// atomic: a file is written and synced before the manifest lists it, and is deleted only after the
// manifest stops listing it.

import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { newWriter } from '../../../base/bytes.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { RecoveredRecord } from '../../protocol/record.ts';
import type { Snapshot } from '../../protocol/snapshot.ts';
import type { LogEnd } from '../../storage/log.ts';
import type { Manifest } from '../../storage/manifest.ts';
import { encodeManifest } from '../../storage/manifest.ts';
import type { DiskImage } from '../../storage/recover.ts';
import { SECTOR } from '../../storage/sectors.ts';
import type { SegmentHeader } from '../../storage/segment.ts';
import { encodeSegmentHeader, HEADER_COPIES, readSegmentHeader } from '../../storage/segment.ts';
import { snapshotFrames } from '../../storage/snapshot-file.ts';
import { encodeWrite } from '../../storage/write.ts';
import type { FileLayer, OpenFile, FileContents } from './layer.ts';
import {
  MANIFEST,
  NEW_MANIFEST,
  segmentIds,
  segmentName,
  snapshotIds,
  snapshotName,
  SPARE_FILE,
  SPARSE_FILE,
} from './names.ts';

/** A data directory and the file system interface used to access it. */
export interface Directory {
  readonly path: string;
  readonly layer: FileLayer;
  /**
   * Standard size of a log segment. A segment is made larger if its initial records need the space.
   */
  readonly segmentBytes: number;
}

/**
 * Pads a truncated segment to its original size and marks the missing sectors as unreadable.
 * Segments are created at full size, so a shorter file has lost data. A segment whose header records
 * no size has at least the standard size.
 */
function padTruncatedSegment(id: number, file: FileContents, segmentBytes: number): FileContents {
  const recordedSectors = readSegmentHeader(file, id)?.header.sectors ?? 0;
  const sectors = recordedSectors === 0 ? Math.ceil(segmentBytes / SECTOR) : recordedSectors;
  const from = file.bytes.length / SECTOR;
  if (from >= sectors) return file;
  const bytes = new Uint8Array(sectors * SECTOR);
  bytes.set(file.bytes);
  const missingSectors = Array.from({ length: sectors - from }, (_, index) => from + index);
  return { bytes, unreadable: new Set([...file.unreadable, ...missingSectors]) };
}

/** Reads the manifest, all log segments and all snapshots into memory. */
export async function readImage(
  { path, layer, segmentBytes }: Directory,
  names: readonly string[],
): Promise<DiskImage> {
  const read = (name: string): Promise<FileContents> => layer.read(join(path, name));
  const manifest = names.includes(MANIFEST) ? await read(MANIFEST) : null;
  const segments = new Map<number, FileContents>();
  for (const id of segmentIds(names)) {
    segments.set(id, padTruncatedSegment(id, await read(segmentName(id)), segmentBytes));
  }
  const snapshots = new Map<number, FileContents>();
  for (const id of snapshotIds(names)) snapshots.set(id, await read(snapshotName(id)));
  return { manifest, segments, snapshots };
}

/** Replaces the manifest atomically. */
export async function writeManifest({ path, layer }: Directory, manifest: Manifest): Promise<void> {
  const tempPath = join(path, NEW_MANIFEST);
  await writeFile(layer, tempPath, [encodeManifest(manifest)]);
  await layer.rename(tempPath, join(path, MANIFEST));
  await layer.syncDirectory(path);
}

/**
 * Large files are written and synced in chunks of this size, so that requests can be served between
 * chunks.
 */
const CHUNK_BYTES = 1 << 20;

/** Writes and syncs a file in pieces. Does not sync the directory entry. */
async function writeFile(
  layer: FileLayer,
  path: string,
  pieces: Iterable<Uint8Array>,
): Promise<void> {
  const file = await layer.create(path);
  try {
    let offset = 0;
    let syncedUpTo = 0;
    for (const piece of pieces) {
      await file.write(piece, offset);
      offset += piece.length;
      // Sync after each chunk. Otherwise a concurrent log sync would wait for the whole file.
      if (offset - syncedUpTo < CHUNK_BYTES) continue;
      await file.datasync();
      syncedUpTo = offset;
    }
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Writes and syncs a snapshot file. The caller must then add it to the manifest. */
export async function writeSnapshot(
  { path, layer }: Directory,
  id: number,
  snapshot: Snapshot,
  format: Format,
): Promise<void> {
  await writeFile(layer, join(path, snapshotName(id)), snapshotFrames(id, snapshot, format));
  await layer.syncDirectory(path);
}

/**
 * Creates and syncs a zero-filled file, so that later writes do not change its size or allocate
 * blocks.
 */
export async function createZeroedFile(
  { layer }: Directory,
  path: string,
  size: number,
): Promise<OpenFile> {
  const file = await layer.create(path);
  try {
    const zeros = new Uint8Array(Math.min(size, CHUNK_BYTES));
    for (let offset = 0; offset < size; offset += zeros.length) {
      await file.write(zeros.subarray(0, Math.min(zeros.length, size - offset)), offset);
      // Sync after each chunk. Otherwise a concurrent log sync would wait for the whole file.
      await file.datasync();
    }
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** A file that reads as zeros and is ready to become the next log segment. */
export interface SpareFile {
  readonly file: OpenFile;
  readonly name: typeof SPARE_FILE | typeof SPARSE_FILE;
  readonly sectors: number;
}

export async function newSpare(directory: Directory, sectors: number): Promise<SpareFile> {
  const file = await createZeroedFile(
    directory,
    join(directory.path, SPARE_FILE),
    sectors * SECTOR,
  );
  return { file, name: SPARE_FILE, sectors };
}

/**
 * Size of a sparse segment as a multiple of the standard size. Starting a segment takes longer than
 * a large write, so it should happen rarely.
 */
const SPARSE_SIZE_FACTOR = 8;

/**
 * Creates a sparse segment file for large writes. Zero-filling the file would write every byte
 * twice, which for large writes costs more than allocating blocks at each sync.
 */
export async function newSparseSpare(
  { path, layer, segmentBytes }: Directory,
  bytes: number,
): Promise<SpareFile> {
  const sectors = Math.ceil((SPARSE_SIZE_FACTOR * segmentBytes + bytes) / SECTOR);
  const file = await layer.create(join(path, SPARSE_FILE));
  try {
    await file.write(new Uint8Array(SECTOR), (sectors - 1) * SECTOR);
    return { file, name: SPARSE_FILE, sectors };
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Infers from a segment's size whether it was created as a sparse file for large writes. */
export function isSparseSegment({ segmentBytes }: Directory, { sectors }: SegmentHeader): boolean {
  return sectors * SECTOR >= SPARSE_SIZE_FACTOR * segmentBytes;
}

/** The active log segment, to which records are appended. */
export interface Segment extends SegmentHeader {
  /** Opened so that every write is synced. */
  readonly file: OpenFile;
  /** First sector that is still empty. */
  nextSector: number;
}

export interface SegmentStart {
  readonly id: number;
  readonly base: number;
  readonly isFirst: boolean;
  readonly records: readonly RecoveredRecord[];
  readonly format: Format;
}

/** Encodes the initial records of a new segment, leaving space for the header at the front. */
export function encodeSegmentStart(start: SegmentStart): {
  readonly header: Omit<SegmentHeader, 'sectors'>;
  readonly bytes: Uint8Array;
} {
  const { id, base, isFirst, records, format } = start;
  const header = { id, base, isFirst, salt: randomInt(2 ** 32) };
  const writer = newWriter(16 * SECTOR);
  writer.length = HEADER_COPIES * SECTOR;
  if (records.length > 0) {
    const batch = { records, sequence: base + 1, syncedUpTo: base, format };
    encodeWrite(writer, header, writer.length / SECTOR, batch);
  }
  return { header, bytes: writer.bytes.subarray(0, writer.length) };
}

/**
 * Builds a segment field by field. Object spread would create a different V8 hidden class and force
 * the write path to be recompiled.
 */
function buildSegment(header: SegmentHeader, file: OpenFile, nextSector: number): Segment {
  const { id, salt, base, isFirst, sectors } = header;
  return { id, salt, base, isFirst, sectors, file, nextSector };
}

/**
 * Turns a file that was created in advance into a synced log segment. The caller must then add the
 * segment to the manifest.
 */
export async function newSegment(
  { path, layer }: Directory,
  { file, name: spare, sectors }: SpareFile,
  { header: partialHeader, bytes }: ReturnType<typeof encodeSegmentStart>,
): Promise<Segment> {
  const header = { ...partialHeader, sectors };
  const writer = newWriter(HEADER_COPIES * SECTOR);
  encodeSegmentHeader(writer, header);
  bytes.set(writer.bytes);
  await file.write(bytes, 0);
  await file.datasync();
  await file.close();
  const name = join(path, segmentName(header.id));
  await layer.rename(join(path, spare), name);
  await layer.syncDirectory(path);
  return buildSegment(header, await layer.openSynced(name), bytes.length / SECTOR);
}

/**
 * Reopens a recovered segment for appending. The segment's last write is repeated because it may
 * exist only in the page cache, including after a failed sync (Rebello et al., Can Applications
 * Recover from fsync Failures?, 2020).
 */
export async function reopenSegment(
  { path, layer }: Directory,
  { segment, lastWrite, nextSector }: LogEnd,
  { bytes }: FileContents,
): Promise<Segment> {
  const file = await layer.openSynced(join(path, segmentName(segment.id)));
  try {
    await file.write(bytes.slice(lastWrite * SECTOR, nextSector * SECTOR), lastWrite * SECTOR);
    return buildSegment(segment, file, nextSector);
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Returns the size, in sectors, of a new segment whose initial contents are `bytes`. */
export function requiredSectors({ segmentBytes }: Directory, bytes: Uint8Array): number {
  return Math.ceil((segmentBytes + bytes.length) / SECTOR);
}
