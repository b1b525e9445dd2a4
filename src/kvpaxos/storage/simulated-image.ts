// Converts the simulated disk to bytes, which are needed for torn writes, sector corruption and
// inspection.

import { unreachable } from '../../base/assert.ts';
import { newWriter } from '../../base/bytes.ts';
import type { DirectoryRules } from '../protocol/directory-rules.ts';
import { CORRECT_DIRECTORY_RULES } from '../protocol/directory-rules.ts';
import { encodeManifest } from './manifest.ts';
import type { ReadRequest } from './read-sectors.ts';
import { generateSectorReads } from './read-sectors.ts';
import type { DiskImage } from './recover.ts';
import { recoverImage } from './recover.ts';
import type { Sectors } from './sectors.ts';
import { SECTOR } from './sectors.ts';
import { encodeSegmentHeader } from './segment.ts';
import { encodeSnapshotFile } from './snapshot-file.ts';
import type {
  Damage,
  SectorLocation,
  RecoveredData,
  StoredData,
  StoredSegment,
} from './simulated-contents.ts';
import { encodeWrite } from './write.ts';

/** The number of empty sectors appended to a segment to represent the unused part of its file. */
export const SPARE_SECTORS = 4;

function encodeSegment(segment: StoredSegment): Uint8Array {
  const name = { id: segment.id, salt: segment.id };
  const writer = newWriter(16 * SECTOR);
  const header = { ...name, base: segment.base, isFirst: true, sectors: 0 };
  encodeSegmentHeader(writer, header);
  const tornRanges: (readonly [from: number, to: number])[] = [];
  for (const write of segment.writes) {
    const from = writer.length;
    encodeWrite(writer, name, from / SECTOR, write);
    tornRanges.push([Math.min(writer.length, from + write.sectors * SECTOR), writer.length]);
  }
  const bytes = new Uint8Array(writer.length + SPARE_SECTORS * SECTOR);
  bytes.set(writer.bytes.subarray(0, writer.length));
  for (const [from, to] of tornRanges) bytes.fill(0, from, to);
  return bytes;
}

function applyDamage(
  bytes: Uint8Array,
  { area, id }: Omit<SectorLocation, 'sector'>,
  damages: readonly Damage[],
): Sectors {
  const unreadable = new Set<number>();
  for (const { area: damagedArea, id: damagedId, sector, corruption } of damages) {
    const at = sector * SECTOR;
    if (damagedArea !== area || damagedId !== id || at + SECTOR > bytes.length) continue;
    switch (corruption.kind) {
      case 'flip': {
        const byte = at + (corruption.bit >>> 3);
        bytes[byte] = (bytes[byte] ?? 0) ^ (1 << (corruption.bit & 7));
        continue;
      }
      case 'lose':
        unreadable.add(sector);
        bytes.fill(0, at, at + SECTOR);
        continue;
      case 'zero':
        bytes.fill(0, at, at + SECTOR);
        continue;
    }
    unreachable(corruption);
  }
  return { bytes, unreadable };
}

/**
 * Simulates a Linux read, which stops before an unreadable sector and fails if it starts in one.
 */
function readOnce({ bytes, unreadable }: Sectors, { into, position }: ReadRequest): number | null {
  const ahead = [...unreadable].filter((sector) => (sector + 1) * SECTOR > position);
  const end = Math.min(position + into.length, ...ahead.map((sector) => sector * SECTOR));
  if (end <= position) return null;
  into.set(bytes.subarray(position, end));
  return end - position;
}

/** Returns a file as a replica would see it after reading it with the given rules. */
function simulateRead(file: Sectors, rules: DirectoryRules): Sectors {
  if (file.unreadable.size === 0) return file;
  const reads = generateSectorReads(file.bytes.length, rules);
  let next = reads.next();
  while (next.done !== true) next = reads.next(readOnce(file, next.value));
  return next.value;
}

/** Returns all files of the disk as they would be read with the given damage. */
export function buildDiskImage(
  stored: StoredData,
  damages: readonly Damage[] = [],
  rules = CORRECT_DIRECTORY_RULES,
): DiskImage {
  const read = (bytes: Uint8Array, area: SectorLocation['area'], id: number): Sectors =>
    simulateRead(applyDamage(bytes, { area, id }, damages), rules);
  const { segment, snapshots, compactedTo, isDoubtful } = stored;
  if (segment === null) return { manifest: null, segments: new Map(), snapshots: new Map() };
  const { id } = segment;
  const names = snapshots.map(({ id, snapshot }) => ({ id, slot: snapshot.header.slot }));
  const manifest = {
    owner: null,
    peerRevisions: new Map(),
    chosen: null,
    generation: id,
    first: id,
    last: id,
    snapshots: names,
    compactedTo,
    isDoubtful,
  };
  return {
    manifest: read(encodeManifest(manifest), 'manifest', 0),
    segments: new Map([[id, read(encodeSegment(segment), 'segment', id)]]),
    snapshots: new Map(
      snapshots.map(({ id, snapshot, format }) => {
        const bytes = encodeSnapshotFile(id, snapshot, format);
        return [id, read(bytes, 'snapshot', id)];
      }),
    ),
  };
}

/** Encodes the disk, applies the damage and runs recovery on the resulting bytes. */
export function readSimulated(
  stored: StoredData,
  damages: readonly Damage[],
  rules = CORRECT_DIRECTORY_RULES,
): RecoveredData {
  const { contents, findings, snapshots } = recoverImage(buildDiskImage(stored, damages, rules));
  return {
    records: contents.records,
    compactedTo: contents.compactedTo,
    snapshots: stored.snapshots.filter(({ id }) => snapshots.some((name) => name.id === id)),
    findings,
  };
}

/** A file on the disk, with its size in sectors. */
export interface DiskFile extends Omit<SectorLocation, 'sector'> {
  readonly sectors: number;
}

/** Lists the files that can be corrupted, covering both synced and torn writes. */
export function listDiskFiles(stored: StoredData): DiskFile[] {
  const { manifest, segments, snapshots } = buildDiskImage(stored);
  const size = ({ bytes }: Sectors): number => bytes.length / SECTOR;
  const files: DiskFile[] = [];
  if (manifest !== null) files.push({ area: 'manifest', id: 0, sectors: size(manifest) });
  for (const [id, file] of segments) files.push({ area: 'segment', id, sectors: size(file) });
  for (const [id, file] of snapshots) files.push({ area: 'snapshot', id, sectors: size(file) });
  return files;
}
