// The directory of a disk: its names, how it is read as a whole, and the few changes that are made to
// it as a whole. Each change is complete or has not happened: files are written to the side and
// synced before the manifest names them, and removed after it no longer does.

import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { newWriter } from '../../../../base/bytes.ts';
import type { Format } from '../../protocol/configuration.ts';
import type { RecoveredRecord } from '../../protocol/record.ts';
import type { Snapshot } from '../../protocol/snapshot.ts';
import type { LogEnd } from '../../storage/log.ts';
import type { Manifest } from '../../storage/manifest.ts';
import { encodedManifest } from '../../storage/manifest.ts';
import type { DiskImage } from '../../storage/recover.ts';
import { SECTOR } from '../../storage/sectors.ts';
import type { SegmentHeader } from '../../storage/segment.ts';
import { encodeSegmentHeader, HEADER_COPIES, readSegmentHeader } from '../../storage/segment.ts';
import { snapshotFrames } from '../../storage/snapshot-file.ts';
import { encodeWrite } from '../../storage/write.ts';
import type { FileLayer, OpenFile, ReadFile } from './layer.ts';

export const MANIFEST = 'manifest';
/** Stands alone while a directory is formatted, and beside the manifest while that is replaced. */
export const NEW_MANIFEST = 'manifest.new';
export const SPARE = 'segment.spare';
export const HOLE = 'segment.hole';

const SEGMENT = /^segment-(\d{8})$/;
const SNAPSHOT = /^snapshot-(\d{8})$/;

const numbered = (id: number): string => String(id).padStart(8, '0');
export const segmentName = (id: number): string => `segment-${numbered(id)}`;
export const snapshotName = (id: number): string => `snapshot-${numbered(id)}`;

/** A directory, and how its files are reached. */
export interface Directory {
  readonly path: string;
  readonly layer: FileLayer;
  /** Segments are made of this size, or larger for what is larger. */
  readonly segmentBytes: number;
}

/** Numbers of the files of one kind. */
function idsOf(names: readonly string[], pattern: RegExp): number[] {
  return names.flatMap((name) => {
    const digits = pattern.exec(name)?.[1];
    return digits === undefined ? [] : [Number(digits)];
  });
}

export const segmentIds = (names: readonly string[]): number[] => idsOf(names, SEGMENT);
export const snapshotIds = (names: readonly string[]): number[] => idsOf(names, SNAPSHOT);

/**
 * A segment has its full size from the beginning. What a file lacks of it was cut off, which is as if
 * it could not be read. Older software did not write the size down, and made none below the usual one.
 */
function uncut(id: number, file: ReadFile, segmentBytes: number): ReadFile {
  const known = readSegmentHeader(file, id)?.header.sectors ?? 0;
  const sectors = known === 0 ? Math.ceil(segmentBytes / SECTOR) : known;
  const from = file.bytes.length / SECTOR;
  if (from >= sectors) return file;
  const bytes = new Uint8Array(sectors * SECTOR);
  bytes.set(file.bytes);
  const cut = Array.from({ length: sectors - from }, (_, nth) => from + nth);
  return { bytes, unreadable: new Set([...file.unreadable, ...cut]) };
}

/** Reads every file of the disk. */
export async function readImage(
  { path, layer, segmentBytes }: Directory,
  names: readonly string[],
): Promise<DiskImage> {
  const read = (name: string): Promise<ReadFile> => layer.read(join(path, name));
  const manifest = names.includes(MANIFEST) ? await read(MANIFEST) : null;
  const segments = new Map<number, ReadFile>();
  for (const id of segmentIds(names)) {
    segments.set(id, uncut(id, await read(segmentName(id)), segmentBytes));
  }
  const snapshots = new Map<number, ReadFile>();
  for (const id of snapshotIds(names)) snapshots.set(id, await read(snapshotName(id)));
  return { manifest, segments, snapshots };
}

/** Replaces the manifest as a whole. */
export async function writeManifest({ path, layer }: Directory, manifest: Manifest): Promise<void> {
  const side = join(path, NEW_MANIFEST);
  await writeFile(layer, side, [encodedManifest(manifest)]);
  await layer.rename(side, join(path, MANIFEST));
  await layer.syncDirectory(path);
}

/** Bytes of one write call: the file system's own work is split up between requests. */
const CHUNK_BYTES = 1 << 20;

/** Writes and syncs a file, piece by piece; its name is not synced yet. */
async function writeFile(
  layer: FileLayer,
  path: string,
  pieces: Iterable<Uint8Array>,
): Promise<void> {
  const file = await layer.create(path);
  try {
    let [at, syncedUpTo] = [0, 0];
    for (const piece of pieces) {
      await file.write(piece, at);
      at += piece.length;
      // What the log syncs meanwhile would wait for all of it.
      if (at - syncedUpTo < CHUNK_BYTES) continue;
      await file.datasync();
      syncedUpTo = at;
    }
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Writes and syncs a snapshot; the manifest does not name it yet. */
export async function writeSnapshot(
  { path, layer }: Directory,
  id: number,
  snapshot: Snapshot,
  format: Format,
): Promise<void> {
  await writeFile(layer, join(path, snapshotName(id)), snapshotFrames(id, snapshot, format));
  await layer.syncDirectory(path);
}

/** A file of zeros, synced: writing into it later changes nothing but its bytes. */
export async function zeroedFile(
  { layer }: Directory,
  path: string,
  size: number,
): Promise<OpenFile> {
  const file = await layer.create(path);
  try {
    const zeros = new Uint8Array(Math.min(size, CHUNK_BYTES));
    for (let at = 0; at < size; at += zeros.length) {
      await file.write(zeros.subarray(0, Math.min(zeros.length, size - at)), at);
      // Piece by piece: what the log syncs meanwhile would wait for all of them.
      await file.datasync();
    }
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** A file that may become a segment, and reads as zeros. */
export interface Spare {
  readonly file: OpenFile;
  readonly name: typeof SPARE | typeof HOLE;
  readonly sectors: number;
}

export async function newSpare(directory: Directory, sectors: number): Promise<Spare> {
  const file = await zeroedFile(directory, join(directory.path, SPARE), sectors * SECTOR);
  return { file, name: SPARE, sectors };
}

/** How much more than a usual segment one with a hole holds: beginning one takes longer than a long write. */
const HOLE_SEGMENTS = 8;

/**
 * For long writes: to write zeros first would be to write everything twice, which costs them more than that the
 * file system finds room at each sync.
 */
export async function newHole(
  { path, layer, segmentBytes }: Directory,
  bytes: number,
): Promise<Spare> {
  const sectors = Math.ceil((HOLE_SEGMENTS * segmentBytes + bytes) / SECTOR);
  const file = await layer.create(join(path, HOLE));
  try {
    await file.write(new Uint8Array(SECTOR), (sectors - 1) * SECTOR);
    return { file, name: HOLE, sectors };
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Whether a segment was made for long writes. */
export function isHole({ segmentBytes }: Directory, { sectors }: SegmentHeader): boolean {
  return sectors * SECTOR >= HOLE_SEGMENTS * segmentBytes;
}

/** The segment that takes the writes. */
export interface Segment extends SegmentHeader {
  /** Syncs what is written into it. */
  readonly file: OpenFile;
  /** First sector that is still empty. */
  nextSector: number;
}

export interface Beginning {
  readonly id: number;
  readonly base: number;
  readonly isFirst: boolean;
  readonly records: readonly RecoveredRecord[];
  readonly format: Format;
}

/** A segment's first bytes: room for its header, and the records it begins with. */
export function beginningOf(beginning: Beginning): {
  readonly header: Omit<SegmentHeader, 'sectors'>;
  readonly bytes: Uint8Array;
} {
  const { id, base, isFirst, records, format } = beginning;
  const header = { id, base, isFirst, salt: randomInt(2 ** 32) };
  const writer = newWriter(16 * SECTOR);
  writer.length = HEADER_COPIES * SECTOR;
  if (records.length > 0) {
    const batch = { records, sequence: base + 1, syncedUpTo: base, format };
    encodeWrite(writer, header, writer.length / SECTOR, batch);
  }
  return { header, bytes: writer.bytes.subarray(0, writer.length) };
}

/** Field by field: a spread object has a hidden class of its own, and all that writes would be compiled anew for it. */
function segmentOf(header: SegmentHeader, file: OpenFile, nextSector: number): Segment {
  const { id, salt, base, isFirst, sectors } = header;
  return { id, salt, base, isFirst, sectors, file, nextSector };
}

/** Makes a segment out of a spare, synced; the manifest does not name it yet. */
export async function newSegment(
  { path, layer }: Directory,
  { file, name: spare, sectors }: Spare,
  { header: beginning, bytes }: ReturnType<typeof beginningOf>,
): Promise<Segment> {
  const header = { ...beginning, sectors };
  const writer = newWriter(HEADER_COPIES * SECTOR);
  encodeSegmentHeader(writer, header);
  bytes.set(writer.bytes);
  await file.write(bytes, 0);
  await file.datasync();
  await file.close();
  const name = join(path, segmentName(header.id));
  await layer.rename(join(path, spare), name);
  await layer.syncDirectory(path);
  return segmentOf(header, await layer.openSynced(name), bytes.length / SECTOR);
}

/**
 * Goes on in a segment as it was read. Its last write may have been in memory only, also after a sync that
 * failed (Rebello et al., Can Applications Recover from fsync Failures?, 2020): it is written once more.
 */
export async function continuedSegment(
  { path, layer }: Directory,
  { segment, lastWrite, nextSector }: LogEnd,
  { bytes }: ReadFile,
): Promise<Segment> {
  const file = await layer.openSynced(join(path, segmentName(segment.id)));
  try {
    await file.write(bytes.slice(lastWrite * SECTOR, nextSector * SECTOR), lastWrite * SECTOR);
    return segmentOf(segment, file, nextSector);
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** How large a segment must be that begins with so many bytes. */
export function sectorsOf({ segmentBytes }: Directory, bytes: Uint8Array): number {
  return Math.ceil((segmentBytes + bytes.length) / SECTOR);
}
