// Formats, opens, recovers and inspects a replica's data directory. This is the file system
// implementation of the `Disk` interface.

import { join } from 'node:path';
import type { Format } from '../../protocol/configuration.ts';
import { NEWEST_FORMAT } from '../../protocol/configuration.ts';
import type { DirectoryRules, Owner } from '../../protocol/directory-rules.ts';
import { resolveDirectoryRules } from '../../protocol/directory-rules.ts';
import { slotAt } from '../../protocol/ids.ts';
import type { Disk, DiskEvent, InitialDiskContents, Recovery } from '../../storage/disk.ts';
import { isPossibleDataLoss } from '../../storage/finding.ts';
import { describeImage } from '../../storage/inspect.ts';
import type { Manifest } from '../../storage/manifest.ts';
import type { DiskImage, ImageRecovery } from '../../storage/recover.ts';
import { recoverImage } from '../../storage/recover.ts';
import type { SegmentStart, Directory, Segment } from './directory.ts';
import {
  encodeSegmentStart,
  reopenSegment,
  newSegment,
  newSpare,
  readImage,
  requiredSectors,
  writeManifest,
  writeSnapshot,
} from './directory.ts';
import { FilesError, toFilesError } from './error.ts';
import type { FileDiskState, ReplicaMetadata } from './file-disk.ts';
import { FileDisk } from './file-disk.ts';
import type { FileLayer } from './layer.ts';
import type { ReleaseLock } from './lock.ts';
import { lockDirectory } from './lock.ts';
import {
  describeNames,
  DOUBTFUL_SUFFIX,
  isDataFile,
  isStoreFile,
  MANIFEST,
  NEW_MANIFEST,
  segmentIds,
  segmentName,
  snapshotIds,
  snapshotName,
  SPARE_FILE,
  SPARSE_FILE,
} from './names.ts';
import { NODE_LAYER } from './node-layer.ts';
import { checkDirectoryOwner } from './owner.ts';
import { AcceptanceIndex } from './acceptance-index.ts';

export interface FilesOptions {
  /** The replica and cluster that must own the directory. By default, any owner is accepted. */
  readonly owner?: Owner;
  /**
   * Format version to write until `useFormat` changes it. Default: the newest format for a new
   * directory, and the format of the cluster for an existing one.
   */
  readonly format?: Format;
  /** Approximate size of a log segment, in bytes. Default: 16 MiB. */
  readonly segmentBytes?: number;
  /** Overrides the correct ownership and locking rules, for mutation testing. */
  readonly rules?: Partial<DirectoryRules>;
  /** Replaces the file system in tests. */
  readonly layer?: FileLayer;
  readonly lock?: (directory: string, rules: DirectoryRules) => Promise<ReleaseLock>;
}

const SEGMENT_BYTES = 16 << 20;

export interface OpenFiles {
  readonly disk: Disk;
  readonly recovery: Recovery;
  /** True if the directory had no recorded owner and was assigned one on opening. */
  readonly isAdopted: boolean;
  /**
   * The value of the directory's change counter (see `change`) before this process opened the
   * directory.
   */
  readonly changeBeforeOpen: number;
  /**
   * Returns the directory's change counter. The counter only increases, so an outdated copy of the
   * directory has a lower value.
   */
  readonly change: () => number;
  /** Whether a log write is in progress. A `durable` event follows when the write completes. */
  readonly isWriting: () => boolean;
  /** The most recently saved change counters of the other replicas' directories, by replica ID. */
  readonly peerRevisions: ReadonlyMap<number, number>;
  /**
   * Saves the metadata in the manifest and advances the change counter to a value above
   * `minChange`.
   */
  readonly saveMetadata: (metadata: ReplicaMetadata, minChange?: number) => Promise<void>;
  /** Starts a sync that changes nothing. A failure is reported like that of a write. */
  readonly probe: () => void;
  /** Waits until all queued writes have completed or failed. */
  readonly settled: () => Promise<void>;
  /** Waits for all queued writes, then closes the files and releases the directory lock. */
  readonly close: () => Promise<void>;
}

function directoryOf(path: string, options: FilesOptions): Directory {
  const { layer = NODE_LAYER, segmentBytes = SEGMENT_BYTES } = options;
  return { path, layer, segmentBytes };
}

/**
 * Locks the directory and runs `callback`. If the callback throws, the lock is released. Otherwise
 * the callback is responsible for releasing it.
 */
async function withLock<Result>(
  { path }: Directory,
  { lock = lockDirectory, rules }: FilesOptions,
  action: string,
  callback: (release: ReleaseLock) => Promise<Result>,
): Promise<Result> {
  let release: ReleaseLock | null = null;
  try {
    release = await lock(path, resolveDirectoryRules(rules));
    return await callback(release);
  } catch (error) {
    await release?.();
    throw toFilesError(path, action, error);
  }
}

/** Creates the first segment of a new log. */
async function createFirstSegment(
  directory: Directory,
  segmentStart: SegmentStart,
): Promise<Segment> {
  const bytes = encodeSegmentStart(segmentStart);
  const spare = await newSpare(directory, requiredSectors(directory, bytes.bytes));
  return newSegment(directory, spare, bytes);
}

function rejectIfFormatted({ path }: Directory, names: readonly string[]): void {
  const isUnfinished = names.includes(NEW_MANIFEST) && !names.includes(MANIFEST);
  if (isUnfinished || !names.some(isDataFile)) return;
  const advice = 'to format it, delete its data files first, which destroys that data permanently';
  throw new FilesError('formatted', path, `already contains replica data; ${advice}`);
}

interface FormatOptions extends FilesOptions {
  /** The number in the names of the first segment and snapshot. Default: 1. */
  readonly fileId?: number;
}

/** Creates a data directory with the given initial contents. Throws `FilesError`. */
export async function formatFiles(
  path: string,
  first: InitialDiskContents,
  options: FormatOptions = {},
): Promise<void> {
  const directory = directoryOf(path, options);
  const { layer } = directory;
  const { format = NEWEST_FORMAT, owner = null, fileId: id = 1 } = options;
  await layer.makeDirectory(path).catch((error: unknown) => {
    throw toFilesError(path, 'creating the directory', error);
  });
  await withLock(directory, options, 'formatting', async (release) => {
    rejectIfFormatted(directory, (await layer.list(path)) ?? []);
    // Until the manifest exists, this file marks the directory as partly formatted and never used.
    await (await layer.create(join(path, NEW_MANIFEST))).close();
    await layer.syncDirectory(path);
    const { records, snapshot } = first;
    const [identity] = records;
    const segmentStart = { id, base: 0, isFirst: true, records, format };
    const segment = await createFirstSegment(directory, segmentStart);
    await segment.file.close();
    if (snapshot !== null) await writeSnapshot(directory, id, snapshot, format);
    await writeManifest(directory, {
      owner,
      peerRevisions: new Map(),
      chosen: null,
      generation: 1,
      first: id,
      last: id,
      snapshots: snapshot === null ? [] : [{ id, slot: snapshot.header.slot }],
      compactedTo: identity?.kind === 'identity' ? identity.base : slotAt(0),
      isDoubtful: false,
    });
    await release();
  });
}

/**
 * Moves the data files of `source` to `path` on the same file system, and deletes the data files that
 * were there. The switch is atomic if their segments and snapshots have different numbers. Throws
 * `FilesError`.
 */
export async function moveFiles(
  source: string,
  path: string,
  options: FilesOptions = {},
): Promise<void> {
  const directory = directoryOf(path, options);
  const { layer } = directory;
  await withLock(directory, options, 'moving files into the directory', async (release) => {
    const oldNames = (await layer.list(path)) ?? [];
    const names = await listDataFiles(directoryOf(source, options));
    await layer.rename(join(source, MANIFEST), join(path, NEW_MANIFEST));
    await layer.syncDirectory(path);
    for (const name of names)
      if (name !== MANIFEST) await layer.rename(join(source, name), join(path, name));
    await layer.syncDirectory(path);
    await layer.rename(join(path, NEW_MANIFEST), join(path, MANIFEST));
    await layer.syncDirectory(path);
    for (const name of oldNames)
      if (isDataFile(name) && !names.includes(name)) await layer.remove(join(path, name));
    await release();
  });
}

async function listDataFiles({ path, layer }: Directory): Promise<readonly string[]> {
  const names = ((await layer.list(path)) ?? []).filter(isStoreFile);
  // Segments without a manifest mean that the manifest was lost, unless formatting never finished.
  const hasUsedSegments = segmentIds(names).length > 0 && !names.includes(NEW_MANIFEST);
  if (names.includes(MANIFEST) || hasUsedSegments) return names;
  const text =
    names.length === 0
      ? 'contains no replica data; check the path, or format the directory'
      : `contains only a part of a replica's files (${describeNames(names)}); move them away to start again without data`;
  throw new FilesError('not-formatted', path, text);
}

/**
 * Deletes the files that the manifest does not list. If recovery has just found possible data loss,
 * the segments are renamed to `*.doubtful` instead, so that an operator can inspect them.
 */
async function removeUnlistedFiles(
  { path, layer }: Directory,
  names: readonly string[],
  { first, last, snapshots }: Manifest,
  recovery: Recovery,
): Promise<void> {
  const hasNewDamage = recovery.findings.some(
    (finding) => isPossibleDataLoss(finding) && finding.kind !== 'in-doubt',
  );
  const segments = segmentIds(names).filter((id) => id < first || id > last);
  const listedSnapshots = snapshots.map(({ id }) => snapshotName(id));
  const snapshotFiles = snapshotIds(names).map(snapshotName);
  for (const id of segments) {
    const from = join(path, segmentName(id));
    if (hasNewDamage) await layer.rename(from, from + DOUBTFUL_SUFFIX);
    else await layer.remove(from);
  }
  for (const name of snapshotFiles)
    if (!listedSnapshots.includes(name)) await layer.remove(join(path, name));
}

/**
 * Drops recovered records that an earlier compaction made obsolete. Compaction deletes only whole
 * segment files, so some obsolete records remain on disk. They precede the `identity` record that
 * the compaction appended.
 */
function dropCompactedRecords(recovery: ImageRecovery): ImageRecovery {
  const { records, compactedTo } = recovery.contents;
  const identityIndex = records.findLastIndex(({ kind }) => kind === 'identity');
  if (identityIndex <= 0) return recovery;
  const before = records
    .slice(0, identityIndex)
    .filter(
      (record) => record.kind !== 'identity' && !('slot' in record && record.slot < compactedTo),
    );
  const remaining = [
    ...records.slice(identityIndex, identityIndex + 1),
    ...before,
    ...records.slice(identityIndex + 1),
  ];
  return { ...recovery, contents: { ...recovery.contents, records: remaining } };
}

/**
 * Reopens the last segment if the log is intact. Otherwise starts a new log that contains the
 * recovered records.
 */
async function resumeLog(
  directory: Directory,
  names: readonly string[],
  image: DiskImage,
  { contents, manifest, lastSequence, end }: ImageRecovery,
  format: Format,
): Promise<Pick<FileDiskState, 'segment' | 'lastSequence'> & { readonly first: number }> {
  const last = end === null ? undefined : image.segments.get(end.segment.id);
  // A segment whose header records no size is replaced by one that does.
  if (manifest !== null && end !== null && last !== undefined && end.segment.sectors > 0) {
    const segment = await reopenSegment(directory, end, last);
    return { segment, lastSequence, first: manifest.first };
  }
  const id = Math.max(manifest?.last ?? 0, ...segmentIds(names)) + 1;
  const { records } = contents;
  const segmentStart = { id, base: lastSequence, isFirst: true, records, format };
  const segment = await createFirstSegment(directory, segmentStart);
  return { segment, lastSequence: lastSequence + records.length, first: id };
}

/**
 * Indexes each recovered record under the segment it was read from, or under segment `first` if the
 * log was rewritten there.
 */
function buildAcceptanceIndex(
  { contents, segmentOf }: ImageRecovery,
  first: number,
): AcceptanceIndex {
  const index = new AcceptanceIndex();
  for (const record of contents.records) {
    index.add([record], Math.max(first, segmentOf.get(record) ?? first));
  }
  return index;
}

/**
 * Prepares a recovered directory for writing: resumes the log, updates the manifest and deletes
 * unused files.
 */
async function prepareForWriting(
  directory: Directory,
  names: readonly string[],
  image: DiskImage,
  recovery: ImageRecovery,
  options: FilesOptions,
): Promise<FileDiskState> {
  const { manifest: before, snapshots } = recovery;
  const { compactedTo, isDoubtful, snapshot } = recovery.contents;
  // Only the cluster raises the format. Without a snapshot, the cluster's format is unknown.
  const { owner, format = snapshot?.header.configuration.format ?? 1 } = options;
  const { path, layer } = directory;
  for (const name of [SPARE_FILE, SPARSE_FILE])
    if (names.includes(name)) await layer.remove(join(path, name));
  const { first, ...log } = await resumeLog(directory, names, image, recovery, format);
  const generation = (before?.generation ?? 0) + 1;
  const manifest = {
    ...before,
    owner: owner ?? before?.owner ?? null,
    peerRevisions: before?.peerRevisions ?? new Map<number, number>(),
    chosen: before?.chosen ?? null,
    generation,
    first,
    last: log.segment.id,
    snapshots,
    compactedTo,
    isDoubtful,
  };
  await writeManifest(directory, manifest);
  await removeUnlistedFiles(directory, names, manifest, recovery);
  return {
    directory,
    manifest,
    acceptanceIndex: buildAcceptanceIndex(recovery, first),
    ...log,
    lastSnapshot: Math.max(0, ...snapshotIds(names)),
    format,
  };
}

/**
 * Locks, recovers and opens a data directory. `report` receives the results of subsequent writes.
 * Recovered data that may exist only in the page cache is written again before this function
 * returns it. Throws `FilesError`.
 */
export async function openFiles(
  path: string,
  report: (event: DiskEvent) => void,
  options: FilesOptions = {},
): Promise<OpenFiles> {
  const directory = directoryOf(path, options);
  // Check that the directory exists before trying to lock it.
  await listDataFiles(directory).catch((error: unknown) => {
    throw toFilesError(path, 'reading the directory', error);
  });
  return withLock(directory, options, 'opening', async (release) => {
    const names = await listDataFiles(directory);
    const image = await readImage(directory, names);
    const recovery = dropCompactedRecords(recoverImage(image));
    // Recovery replaces an unreadable manifest. Without other data files, it may be anyone's file.
    if (recovery.manifest === null && names.filter(isDataFile).length === 1 && image.manifest) {
      const text = `has a file named ${MANIFEST} that kvpaxos cannot read, and no replica data; move it away, or choose another directory`;
      throw new FilesError('not-formatted', path, text);
    }
    const { owner, rules } = options;
    if (owner !== undefined)
      checkDirectoryOwner(path, recovery, owner, resolveDirectoryRules(rules));
    const state = await prepareForWriting(directory, names, image, recovery, options);
    const disk = new FileDisk(state, report);
    const { contents, findings } = recovery;
    const close = async (): Promise<void> => {
      await disk.close();
      await release();
    };
    const settled = (): Promise<void> => disk.settled();
    const isAdopted = owner !== undefined && recovery.manifest?.owner === null;
    return {
      disk,
      recovery: { contents, findings },
      isAdopted,
      changeBeforeOpen: recovery.manifest?.generation ?? 0,
      change: () => disk.changeCount,
      isWriting: () => disk.isWriting,
      peerRevisions: state.manifest.peerRevisions,
      saveMetadata: (metadata, minChange) => disk.saveMetadata(metadata, minChange),
      probe: () => disk.probe(),
      settled,
      close,
    };
  });
}

/**
 * Returns a directory's owner and recoverable contents without locking or modifying it. Throws
 * `FilesError`.
 */
export async function recoverFiles(
  path: string,
  options: FilesOptions = {},
): Promise<Recovery & { readonly owner: Owner | null }> {
  const directory = directoryOf(path, options);
  try {
    const names = await listDataFiles(directory);
    const recovery = dropCompactedRecords(recoverImage(await readImage(directory, names)));
    const { contents, findings, manifest } = recovery;
    return { contents, findings, owner: manifest?.owner ?? null };
  } catch (error) {
    throw toFilesError(path, 'inspecting the directory', error);
  }
}

/** Describes a directory's contents as human-readable lines, without locking or modifying it. */
export async function inspectFiles(path: string, options: FilesOptions = {}): Promise<string[]> {
  const directory = directoryOf(path, options);
  try {
    return describeImage(await readImage(directory, await listDataFiles(directory)));
  } catch (error) {
    throw toFilesError(path, 'inspecting the directory', error);
  }
}
