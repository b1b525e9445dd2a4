// The manifest lists the current log segments and snapshots. Its file holds two copies, far apart,
// so that it survives damage to either. An update replaces the whole file by renaming, because
// overwriting the copies in turn would temporarily leave only one valid copy.

import type { Writer } from '../../base/bytes.ts';
import { newReader, newWriter, writeU32, writeU8, writeWide } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import { readSettings, writeSettings } from '../protocol/codec/configuration.ts';
import type { Owner } from '../protocol/directory-rules.ts';
import type { Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { ChosenRange, Evidence } from '../protocol/record.ts';
import type { RecoveryFinding } from './finding.ts';
import type { Sectors } from './sectors.ts';
import { padToSector, putU32, SECTOR, u32At, wideAt } from './sectors.ts';
import { expectVersion, LAYOUT_VERSION } from './version.ts';

/** The ASCII bytes "LLmf", little-endian. */
const MAGIC = 0x666d4c4c;

/** The sectors at which the two copies start. Each copy has its own 4 KiB page. */
export const MANIFEST_SECTORS = [0, 8] as const;
const MANIFEST_FILE_SECTORS = 16;

/** A manifest that lists more segments than this is invalid. */
const SEGMENTS_MAX = 0x1_0000;

export interface SnapshotRef {
  readonly id: number;
  readonly slot: Slot;
}

export interface Manifest extends Evidence {
  /** The disk's owner, or null if the version that wrote the manifest did not record it. */
  readonly owner: Owner | null;
  /** The last known revision of each peer's data directory, by replica ID. */
  readonly peerRevisions: ReadonlyMap<number, number>;
  /** The slots known to be chosen, or null if there are none. */
  readonly chosen: ChosenRange | null;
  /** See `DiskContents.settings`. */
  readonly settings?: ClusterSettings | undefined;
  /** The manifest's revision, which increases with every update. */
  readonly generation: number;
  /** The log is in the segments from `first` to `last`. */
  readonly first: number;
  readonly last: number;
  /** At most two snapshots, newest first. */
  readonly snapshots: readonly SnapshotRef[];
  readonly compactedTo: Slot;
  /** True if a recovery detected possible data loss and the log has not been rewritten since. */
  readonly isDoubtful: boolean;
}

/**
 * The byte offset of the owner, past the longest possible snapshot list. The field is all zeros if
 * there is no owner.
 */
const OWNER_OFFSET = 64;

function writeOwner(bytes: Uint8Array, { cluster, replica }: Owner): void {
  bytes[OWNER_OFFSET] = 1;
  putU32(bytes, OWNER_OFFSET + 1, replica);
  putU32(bytes, OWNER_OFFSET + 5, Number.parseInt(cluster.slice(0, 8), 16));
  putU32(bytes, OWNER_OFFSET + 9, Number.parseInt(cluster.slice(8), 16));
}

function readOwner(bytes: Uint8Array, copyOffset: number): Owner | null {
  const at = copyOffset + OWNER_OFFSET;
  if (bytes[at] !== 1) return null;
  const digits = [at + 5, at + 9].map((half) => u32At(bytes, half).toString(16).padStart(8, '0'));
  return { cluster: digits.join(''), replica: u32At(bytes, at + 1) };
}

/** The byte offset of the peer revisions: a count, followed by pairs of replica ID and revision. */
const PEER_REVISIONS_OFFSET = 80;

function writePeerRevisions(bytes: Uint8Array, revisions: ReadonlyMap<number, number>): void {
  let at = PEER_REVISIONS_OFFSET;
  bytes[at++] = revisions.size;
  for (const [replica, revision] of revisions) {
    bytes[at] = replica;
    putU32(bytes, at + 1, revision);
    at += 5;
  }
}

function readPeerRevisions(bytes: Uint8Array, copyOffset: number): Map<number, number> {
  const count = bytes[copyOffset + PEER_REVISIONS_OFFSET] ?? 0;
  const offsets = Array.from(
    { length: count },
    (_, index) => copyOffset + PEER_REVISIONS_OFFSET + 1 + index * 5,
  );
  return new Map(offsets.map((at) => [bytes[at] ?? 0, u32At(bytes, at + 1)]));
}

/**
 * The byte offset of the evidence: two slots and a mark, or zeros if there is none. An old manifest
 * can have the mark `DIVERGED` without slots.
 */
const EVIDENCE_OFFSET = 399;
const DIVERGED = 1;
const DISPUTED = 2;
const CONTESTED = 3;

function writeEvidence(writer: Writer, evidence: Evidence): void {
  const { contestedSlot, disputedSlot, isDiverged, agreedUpTo = 0 } = evidence;
  writer.length = EVIDENCE_OFFSET;
  writeWide(writer, disputedSlot ?? contestedSlot ?? 0);
  writeWide(writer, agreedUpTo);
  if (disputedSlot !== undefined) writeU8(writer, isDiverged === true ? DIVERGED : DISPUTED);
  else if (contestedSlot !== undefined) writeU8(writer, CONTESTED);
}

function readEvidence(bytes: Uint8Array, copyOffset: number): Evidence {
  const at = copyOffset + EVIDENCE_OFFSET;
  const mark = bytes[at + 16];
  const slot = slotAt(wideAt(bytes, at));
  const agreedUpTo = slotAt(wideAt(bytes, at + 8));
  if (mark === 0) return agreedUpTo === 0 ? {} : { agreedUpTo };
  if (mark === CONTESTED) return { contestedSlot: slot, agreedUpTo };
  return { disputedSlot: slot, agreedUpTo, isDiverged: mark === DIVERGED };
}

/** The byte offset of the settings, which follow a byte that is 1 if they are present. */
const SETTINGS_OFFSET = 416;

/**
 * The byte offset of the chosen range, stored as two slots at the end of the sector. Both are zero
 * if there is no range.
 */
const CHOSEN_OFFSET = SECTOR - 16;

function writeChosen(writer: Writer, { from, upTo }: ChosenRange): void {
  writer.length = CHOSEN_OFFSET;
  writeWide(writer, from);
  writeWide(writer, upTo);
}

function readChosen(bytes: Uint8Array, copyOffset: number): ChosenRange | null {
  const at = copyOffset + CHOSEN_OFFSET;
  const from = wideAt(bytes, at);
  const upTo = wideAt(bytes, at + 8);
  return from < upTo ? { from: slotAt(from), upTo: slotAt(upTo) } : null;
}

/** Encodes one copy of the manifest as one sector. */
function encodeCopy(manifest: Manifest): Uint8Array {
  const writer = newWriter(SECTOR);
  writeU32(writer, 0);
  writeU32(writer, MAGIC);
  writeU32(writer, LAYOUT_VERSION);
  writeWide(writer, manifest.generation);
  writeU32(writer, manifest.first);
  writeU32(writer, manifest.last);
  writeWide(writer, manifest.compactedTo);
  writeU8(writer, manifest.isDoubtful ? 1 : 0);
  writeU8(writer, manifest.snapshots.length);
  for (const { id, slot } of manifest.snapshots) {
    writeU32(writer, id);
    writeWide(writer, slot);
  }
  padToSector(writer);
  if (manifest.owner !== null) writeOwner(writer.bytes, manifest.owner);
  writePeerRevisions(writer.bytes, manifest.peerRevisions);
  writeEvidence(writer, manifest);
  if (manifest.settings !== undefined) {
    writer.length = SETTINGS_OFFSET;
    writeU8(writer, 1);
    writeSettings(writer, manifest.settings);
  }
  if (manifest.chosen !== null) writeChosen(writer, manifest.chosen);
  putU32(writer.bytes, 0, crc32c(writer.bytes, 4, SECTOR));
  return writer.bytes.subarray(0, SECTOR);
}

/** Encodes the manifest file with its two identical copies. */
export function encodeManifest(manifest: Manifest): Uint8Array {
  const bytes = new Uint8Array(MANIFEST_FILE_SECTORS * SECTOR);
  for (const sector of MANIFEST_SECTORS) bytes.set(encodeCopy(manifest), sector * SECTOR);
  return bytes;
}

function readCopy(bytes: Uint8Array, at: number): Manifest | null {
  if (at + SECTOR > bytes.length || u32At(bytes, at + 4) !== MAGIC) return null;
  if (crc32c(bytes, at + 4, at + SECTOR) !== u32At(bytes, at)) return null;
  expectVersion(u32At(bytes, at + 8));
  const first = u32At(bytes, at + 20);
  const last = u32At(bytes, at + 24);
  const count = bytes[at + 37] ?? 0;
  if (first > last || last - first >= SEGMENTS_MAX || count > 2) return null;
  const snapshots = Array.from({ length: count }, (_, index) => {
    const from = at + 38 + index * 12;
    return { id: u32At(bytes, from), slot: slotAt(wideAt(bytes, from + 4)) };
  });
  return {
    owner: readOwner(bytes, at),
    peerRevisions: readPeerRevisions(bytes, at),
    chosen: readChosen(bytes, at),
    ...readEvidence(bytes, at),
    ...(bytes[at + SETTINGS_OFFSET] === 1 && {
      settings: readSettings(newReader(bytes.subarray(at + SETTINGS_OFFSET + 1))),
    }),
    generation: wideAt(bytes, at + 12),
    first,
    last,
    snapshots,
    compactedTo: slotAt(wideAt(bytes, at + 28)),
    isDoubtful: bytes[at + 36] === 1,
  };
}

/** Reads the newest intact copy of the manifest. `manifest` is null if both copies are damaged. */
export function readManifest({ bytes }: Sectors): {
  readonly manifest: Manifest | null;
  readonly findings: readonly RecoveryFinding[];
} {
  const copies = MANIFEST_SECTORS.map((sector) => readCopy(bytes, sector * SECTOR));
  const generations = copies.map((copy) => copy?.generation ?? -1);
  const newest = Math.max(...generations);
  const manifest = copies[generations.indexOf(newest)] ?? null;
  if (manifest === null) return { manifest, findings: [{ kind: 'manifest-lost' }] };
  const findings = generations.flatMap((generation, copy): RecoveryFinding[] =>
    generation < newest ? [{ kind: 'manifest-copy', copy }] : [],
  );
  return { manifest, findings };
}
