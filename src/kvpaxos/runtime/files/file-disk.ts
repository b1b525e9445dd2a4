// File-backed storage for a running replica, with group commit: records that arrive during a sync
// are combined into the next synced write. Snapshots are written concurrently and do not block the
// log.
//
// After an error, writing stops and the sync is not retried, because the kernel may have discarded
// the data of the failed sync (Rebello et al., Can Applications Recover from fsync Failures?,
// 2020). The replica halts, and the last write is repeated when the directory is reopened.

import { join } from 'node:path';
import type { Writer } from '../../../base/bytes.ts';
import { newWriter } from '../../../base/bytes.ts';
import type { Format } from '../../protocol/configuration.ts';
import { recordUnits } from '../../protocol/limits.ts';
import type { Evidence, RecoveredRecord } from '../../protocol/record.ts';
import type { Snapshot } from '../../protocol/snapshot.ts';
import type { Slot } from '../../protocol/ids.ts';
import { slotAt } from '../../protocol/ids.ts';
import { compactionSlotAfter } from '../../storage/compaction.ts';
import type { Disk, DiskEvent, DiskWrite } from '../../storage/disk.ts';
import type { Manifest } from '../../storage/manifest.ts';
import { SECTOR } from '../../storage/sectors.ts';
import { encodeWriteToBytes } from '../../storage/write.ts';
import type { Directory, Segment, SpareFile } from './directory.ts';
import {
  encodeSegmentStart,
  isSparseSegment,
  newSparseSpare,
  newSegment,
  newSpare,
  requiredSectors,
  writeManifest,
  writeSnapshot,
} from './directory.ts';
import { MANIFEST, segmentName, snapshotName } from './names.ts';
import { toFilesError } from './error.ts';
import type { LogWrite } from './write-group.ts';
import { WriteGroup, splitIntoWriteGroups } from './write-group.ts';
import { AcceptanceIndex } from './acceptance-index.ts';

/**
 * Record sizes are measured in UTF-16 code units. Each unit takes at most this many bytes on disk:
 * three for the text and one to cover record headers.
 */
const UNIT_BYTES_MAX = 4;

/**
 * A write of at least this size is large. If a large write starts a new segment, that segment is a
 * sparse file.
 */
const LARGE_WRITE_BYTES = 1 << 20;

/**
 * After this many consecutive small writes, the log switches from a sparse segment back to a
 * zero-filled segment.
 */
const SMALL_WRITES_MAX = 100;

/** Replica state that is stored in the manifest instead of the log. */
export type ReplicaMetadata = Partial<
  Pick<Manifest, 'peerRevisions' | 'chosen' | 'settings' | keyof Evidence>
>;

export interface FileDiskState {
  readonly directory: Directory;
  readonly manifest: Manifest;
  readonly segment: Segment;
  /** Records which segment holds each acceptance in the log. */
  readonly acceptanceIndex: AcceptanceIndex;
  readonly lastSequence: number;
  /** The highest snapshot ID used so far. */
  readonly lastSnapshot: number;
  readonly format: Format;
}

export class FileDisk implements Disk {
  readonly #directory: Directory;
  readonly #report: (event: DiskEvent) => void;
  #manifest: Manifest;
  /** Resolves when all queued manifest updates have finished. */
  #manifestUpdates: Promise<void> = Promise.resolve();
  #segment: Segment;
  #acceptanceIndex: AcceptanceIndex;
  #spare: Promise<SpareFile | Error | null> | null = null;
  #lastSequence: number;
  #lastSnapshot: number;
  #format: Format;
  /** Number of writes since the last large write. */
  #smallWrites = 0;
  /**
   * Two buffers that alternate between the current write and the next. They are reused because
   * allocating a large buffer takes longer than filling it.
   */
  readonly #writers: [Writer, Writer] = [newWriter(), newWriter()];
  /**
   * The records collected for the next synced write. Null until that write's position in the log is
   * known.
   */
  #nextGroup: WriteGroup | null = null;
  #isWriting = false;
  #hasFailed = false;
  #queuedWrites: LogWrite[] = [];
  #queuedSnapshots: Snapshot[] = [];
  #logTask: Promise<void> | null = null;
  #snapshotTask: Promise<void> | null = null;
  /** Resolves when all pending segment deletions have finished. */
  #removals: Promise<void> = Promise.resolve();

  constructor(state: FileDiskState, report: (event: DiskEvent) => void) {
    this.#directory = state.directory;
    this.#manifest = state.manifest;
    this.#segment = state.segment;
    this.#lastSequence = state.lastSequence;
    this.#lastSnapshot = state.lastSnapshot;
    this.#format = state.format;
    this.#acceptanceIndex = state.acceptanceIndex;
    this.#report = report;
    this.#prepareSpare();
  }

  write(write: DiskWrite): void {
    if (this.#hasFailed) return;
    if (write.kind === 'save-snapshot') {
      this.#queuedSnapshots.push(write.snapshot);
      this.#snapshotTask ??= this.#saveAll();
    } else {
      this.#queuedWrites.push(write);
      this.#nextGroup?.take(this.#queuedWrites, this.#format);
      this.#logTask ??= this.#flushAll();
    }
  }

  useFormat(format: Format): void {
    this.#format = format;
  }

  /** Whether a log write is in progress. A `durable` event follows when the write completes. */
  get isWriting(): boolean {
    return this.#isWriting;
  }

  /**
   * A counter that increases with each manifest update, used to detect an outdated copy of the
   * directory.
   */
  get changeCount(): number {
    return this.#manifest.generation;
  }

  /**
   * Saves the metadata in the manifest and advances the change counter to a value above
   * `minChange`.
   */
  async saveMetadata(metadata: ReplicaMetadata, minChange = 0): Promise<void> {
    if (this.#hasFailed) return;
    try {
      await this.#updateManifest((manifest) => {
        return {
          ...manifest,
          ...metadata,
          peerRevisions: new Map(metadata.peerRevisions ?? manifest.peerRevisions),
          generation: Math.max(manifest.generation, minChange),
        };
      });
    } catch (error) {
      this.#fail('writing the manifest', error);
    }
  }

  /** Syncs the manifest without changing it, so that an idle replica notices a faulty disk. */
  probe(): void {
    const { path, layer } = this.#directory;
    this.#manifestUpdates = this.#manifestUpdates
      .then(async () => {
        const file = await layer.open(join(path, MANIFEST));
        await file.datasync().finally(() => file.close());
      })
      .catch((error: unknown) => this.#fail('syncing the manifest', error));
  }

  /** Waits until all queued writes have completed or failed. */
  async settled(): Promise<void> {
    while (this.#logTask !== null || this.#snapshotTask !== null) {
      await this.#logTask;
      await this.#snapshotTask;
    }
    await this.#removals;
    await this.#manifestUpdates;
  }

  /** Waits for all queued writes, then closes the files. */
  async close(): Promise<void> {
    await this.settled();
    const spare = await this.#spare;
    if (spare !== null && !(spare instanceof Error)) await spare.file.close();
    await this.#segment.file.close();
  }

  #fail(action: string, cause: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#queuedWrites = [];
    this.#nextGroup = null;
    this.#queuedSnapshots = [];
    const { message } = toFilesError(this.#directory.path, action, cause);
    this.#report({ kind: 'disk-failed', reason: message });
  }

  /** Writes the queued log records, one group at a time, until the queue is empty. */
  async #flushAll(): Promise<void> {
    // Yield to the event loop so that writes from the same iteration share a group.
    await new Promise((resume) => setImmediate(resume));
    try {
      while (this.#queuedWrites.length > 0 || this.#nextGroup?.isEmpty === false)
        await this.#flushOne();
    } catch (error) {
      this.#fail('writing the log', error);
    }
    this.#logTask = null;
  }

  /** Performs the next log rewrite, or writes one group of the appends that precede it. */
  async #flushOne(): Promise<void> {
    const group = this.#nextGroup ?? this.#newGroup(this.#segment.nextSector, this.#lastSequence);
    this.#nextGroup = null;
    group.take(this.#queuedWrites, this.#format);
    const [first] = this.#queuedWrites;
    if (group.isEmpty && first?.kind === 'rewrite') {
      this.#queuedWrites.shift();
      await this.#rewrite(first.records);
      return;
    }
    this.#isWriting = true;
    if (group.records.length > 0) await this.#append(group);
    this.#isWriting = false;
    if (group.upTo !== null && !this.#hasFailed)
      this.#report({ kind: 'durable', upTo: group.upTo });
  }

  #newGroup(start: number, last: number): WriteGroup {
    const [writer] = this.#writers.reverse() as [Writer, Writer];
    return new WriteGroup(writer, this.#segment, start, last + 1);
  }

  async #append(group: WriteGroup): Promise<void> {
    const { records } = group;
    const segment = this.#segment;
    const bytes = group.encode(this.#lastSequence);
    const end = segment.nextSector + bytes.length / SECTOR;
    this.#smallWrites = bytes.length < LARGE_WRITE_BYTES ? this.#smallWrites + 1 : 0;
    if (end > segment.sectors || this.#shouldLeaveSparseSegment()) {
      await this.#startSegment(records, false);
      return;
    }
    const writing = segment.file.write(bytes, segment.nextSector * SECTOR);
    this.#nextGroup = this.#newGroup(end, this.#lastSequence + records.length);
    this.#nextGroup.take(this.#queuedWrites, this.#format);
    await writing;
    segment.nextSector = end;
    this.#lastSequence += records.length;
    this.#acceptanceIndex.add(records, segment.id);
  }

  /**
   * Replaces the log with `records`. If the records already form the tail of the log, the earlier
   * segments are deleted instead. Copying the records would block other writes, for seconds if the
   * values are large.
   */
  async #rewrite(records: readonly RecoveredRecord[]): Promise<void> {
    const last = this.#segment.id;
    const first = this.#manifest.isDoubtful ? null : this.#acceptanceIndex.keepOnly(records, last);
    if (first === null) return this.#startSegment(records, true);
    const { compactedTo } = manifestFieldsAfterRewrite(this.#manifest, records);
    const group = this.#newGroup(this.#segment.nextSector, this.#lastSequence);
    const isKept = ({ kind }: RecoveredRecord): boolean =>
      kind === 'identity' || kind === 'promise';
    group.add(records.filter(isKept), this.#format);
    await this.#append(group);
    // Delete the old segments in the background, so that the next write does not wait.
    const removing = this.#removeBefore(first, compactedTo);
    this.#removals = this.#removals.then(() => removing);
  }

  async #removeBefore(first: number, compactedTo: Slot): Promise<void> {
    try {
      const before = await this.#updateManifest((manifest) => ({
        ...manifest,
        first: Math.max(first, manifest.first),
        compactedTo: slotAt(Math.max(compactedTo, manifest.compactedTo)),
      }));
      await this.#remove(before.first, first);
    } catch (error) {
      this.#fail('compacting the log', error);
    }
  }

  /** Deletes the segments with IDs in `[from, to)`. The manifest must no longer list them. */
  async #remove(from: number, to: number): Promise<void> {
    const { path, layer } = this.#directory;
    for (let id = from; id < to; id++) await layer.remove(join(path, segmentName(id)));
  }

  /**
   * Whether to switch from a sparse segment file back to a preallocated file. Sparse files sync
   * more slowly, so they are worthwhile only while writes are large.
   */
  #shouldLeaveSparseSegment(): boolean {
    return this.#smallWrites >= SMALL_WRITES_MAX && isSparseSegment(this.#directory, this.#segment);
  }

  /**
   * Switches to a new segment that starts with `records`. If `isFirst` is set, the segment replaces
   * the whole log and the old segments are deleted.
   */
  async #startSegment(records: readonly RecoveredRecord[], isFirst: boolean): Promise<void> {
    const id = this.#segment.id + 1;
    const base = this.#lastSequence;
    const [first = [], ...rest] = splitIntoWriteGroups(records);
    const segmentStart = encodeSegmentStart({
      id,
      base,
      isFirst,
      records: first,
      format: this.#format,
    });
    const startsWithLargeWrite = segmentStart.bytes.length >= LARGE_WRITE_BYTES;
    const needsSparseFile =
      rest.length > 0 || (startsWithLargeWrite && this.#smallWrites < SMALL_WRITES_MAX);
    const spare = needsSparseFile
      ? await newSparseSpare(this.#directory, recordUnits(records) * UNIT_BYTES_MAX)
      : await this.#takeSpare(segmentStart.bytes);
    const segment = await newSegment(this.#directory, spare, segmentStart);
    await this.#fill(segment, base + first.length, rest);
    const before = await this.#updateManifest((manifest) => ({
      ...manifest,
      first: isFirst ? id : manifest.first,
      last: id,
      ...(isFirst ? manifestFieldsAfterRewrite(manifest, records) : {}),
    }));
    const old = this.#segment;
    this.#segment = segment;
    this.#lastSequence = base + records.length;
    if (isFirst) this.#acceptanceIndex = new AcceptanceIndex();
    this.#acceptanceIndex.add(records, id);
    if (!needsSparseFile) this.#prepareSpare();
    await old.file.close();
    if (isFirst) await this.#remove(before.first, id);
  }

  /**
   * Writes and syncs the remaining initial records of a new segment. They become part of the log
   * only when the manifest lists the segment.
   */
  async #fill(
    segment: Segment,
    syncedUpTo: number,
    groups: readonly (readonly RecoveredRecord[])[],
  ): Promise<void> {
    let last = syncedUpTo;
    for (const records of groups) {
      const batch = { records, sequence: last + 1, syncedUpTo: last, format: this.#format };
      const bytes = encodeWriteToBytes(segment, segment.nextSector, batch, this.#writers[0]);
      await segment.file.write(bytes, segment.nextSector * SECTOR);
      segment.nextSector += bytes.length / SECTOR;
      last += records.length;
    }
  }

  /** Preallocates the file for the next segment in the background. */
  #prepareSpare(): void {
    const sectors = requiredSectors(this.#directory, new Uint8Array(0));
    this.#spare = newSpare(this.#directory, sectors).catch((cause: unknown) => {
      const error = toFilesError(this.#directory.path, 'preallocating a log segment', cause);
      // A full disk is not fatal yet. The file is created from scratch when it is needed, and there
      // may be space by then.
      return error.code === 'no-space' ? null : error;
    });
  }

  /** Returns a zero-filled file that is large enough for a segment starting with `bytes`. */
  async #takeSpare(bytes: Uint8Array): Promise<SpareFile> {
    const spare = await this.#spare;
    this.#spare = null;
    if (spare instanceof Error) throw spare;
    const sectors = requiredSectors(this.#directory, bytes);
    if (spare !== null && spare.sectors * SECTOR >= bytes.length) return spare;
    await spare?.file.close();
    return newSpare(this.#directory, sectors);
  }

  /** Updates the manifest and returns its previous contents. Updates run one at a time. */
  async #updateManifest(change: (manifest: Manifest) => Manifest): Promise<Manifest> {
    const update = this.#manifestUpdates.then(async () => {
      const before = this.#manifest;
      if (this.#hasFailed) throw new Error('cannot update the manifest after a disk failure');
      const changed = change(before);
      const next = { ...changed, generation: changed.generation + 1 };
      await writeManifest(this.#directory, next);
      this.#manifest = next;
      return before;
    });
    this.#manifestUpdates = update.then(
      () => undefined,
      () => undefined,
    );
    return update;
  }

  async #saveAll(): Promise<void> {
    try {
      for (
        let next = this.#queuedSnapshots.shift();
        next !== undefined;
        next = this.#queuedSnapshots.shift()
      ) {
        await this.#save(next);
      }
    } catch (error) {
      this.#fail('writing a snapshot', error);
    }
    this.#snapshotTask = null;
  }

  async #save(snapshot: Snapshot): Promise<void> {
    const id = ++this.#lastSnapshot;
    const { slot } = snapshot.header;
    await writeSnapshot(this.#directory, id, snapshot, this.#format);
    const before = await this.#updateManifest((manifest) => ({
      ...manifest,
      snapshots: [{ id, slot }, ...manifest.snapshots.slice(0, 1)],
    }));
    if (!this.#hasFailed) this.#report({ kind: 'snapshot-durable', slot });
    const { path, layer } = this.#directory;
    for (const obsolete of before.snapshots.slice(1)) {
      await layer.remove(join(path, snapshotName(obsolete.id)));
    }
  }
}

/** Returns the manifest fields that change when the log is rewritten with `records`. */
function manifestFieldsAfterRewrite(
  { compactedTo, snapshots }: Manifest,
  records: readonly RecoveredRecord[],
): Pick<Manifest, 'compactedTo' | 'isDoubtful'> {
  const newest = snapshots[0]?.slot ?? slotAt(0);
  return { compactedTo: compactionSlotAfter(compactedTo, newest, records), isDoubtful: false };
}
