// An in-memory disk with fault injection. The caller decides when each write is synced, which
// unsynced writes survive a crash and which synced sectors are corrupted. Writes are stored as
// records and are encoded to bytes only if a write is torn or a sector is damaged.

import { assert, unreachable } from '../../base/assert.ts';
import type { Format } from '../protocol/configuration.ts';
import { NEWEST_FORMAT } from '../protocol/configuration.ts';
import type { DirectoryRules } from '../protocol/directory-rules.ts';
import { slotAt } from '../protocol/ids.ts';
import type { RecoveredRecord } from '../protocol/record.ts';
import { compactionSlotAfter } from './compaction.ts';
import type { DiskEvent, DiskWrite, InitialDiskContents, Recovery } from './disk.ts';
import type { RecoveryFinding } from './finding.ts';
import { isPossibleDataLoss } from './finding.ts';
import { readSimulated } from './simulated-image.ts';
import type {
  Damage,
  RecoveredData,
  StoredData,
  StoredSegment,
  StoredSnapshot,
  StoredWrite,
} from './simulated-contents.ts';

/** A write that has been submitted but not synced. */
export interface PendingWrite {
  /** The write's ID. Tickets start at 1 and increase over the disk's lifetime. */
  readonly ticket: number;
  readonly write: DiskWrite;
}

interface PendingLog extends PendingWrite {
  readonly write: Exclude<DiskWrite, { readonly kind: 'save-snapshot' }>;
  readonly stored: StoredWrite;
  isSynced: boolean;
}

interface PendingSave extends PendingWrite {
  readonly write: Extract<DiskWrite, { readonly kind: 'save-snapshot' }>;
  readonly stored: StoredSnapshot;
  isSynced: boolean;
}

/** The effect of a crash on an unsynced write. */
export type CrashOutcome =
  | { readonly kind: 'kept' }
  | { readonly kind: 'lost' }
  /**
   * Only the first `sectors` sectors reached the disk. A torn rewrite or snapshot is lost entirely.
   */
  | { readonly kind: 'torn'; readonly sectors: number };

/** The state of a simulated disk. Modify it only through the functions in this module. */
export interface SimulatedDisk {
  /** The data that has been synced and reported as durable. */
  stored: StoredData;
  damages: readonly Damage[];
  /** The log writes that have not been reported as durable, in submission order. */
  log: PendingLog[];
  saves: PendingSave[];
  format: Format;
  hasFailed: boolean;
  lastTicket: number;
  lastSequence: number;
  lastSegment: number;
  lastSnapshot: number;
}

/**
 * Creates an unformatted disk, as after a disk replacement. Recovery reports it as possible data
 * loss.
 */
export function blankDisk(): SimulatedDisk {
  return {
    stored: { segment: null, snapshots: [], compactedTo: slotAt(0), isDoubtful: true },
    damages: [],
    log: [],
    saves: [],
    format: NEWEST_FORMAT,
    hasFailed: false,
    lastTicket: 0,
    lastSequence: 0,
    lastSegment: 0,
    lastSnapshot: 0,
  };
}

/** Creates a formatted disk for a new replica. */
export function formattedDisk(
  initial: InitialDiskContents,
  format: Format = NEWEST_FORMAT,
): SimulatedDisk {
  const disk = blankDisk();
  disk.format = format;
  disk.stored.segment = startSegment(disk, initial.records);
  disk.stored.isDoubtful = false;
  const { snapshot } = initial;
  if (snapshot !== null) disk.stored.snapshots = [{ id: ++disk.lastSnapshot, snapshot, format }];
  return disk;
}

/** Returns a copy of the disk's synced data. */
export function copySyncedData({ stored }: SimulatedDisk): StoredData {
  const { segment } = stored;
  return {
    ...stored,
    segment: segment === null ? null : { ...segment, writes: [...segment.writes] },
  };
}

/**
 * Restores an old copy of the disk and marks it as possibly missing data. A real replica would
 * learn of the rollback from its peers.
 */
export function restoreOldCopy(disk: SimulatedDisk, copy: StoredData): void {
  disk.stored = { ...copy, isDoubtful: true };
  disk.damages = [];
}

/** Replaces the disk's contents without marking the disk as possibly missing data. */
export function replaceDiskContents(disk: SimulatedDisk, stored: StoredData): void {
  disk.stored = stored;
  disk.damages = [];
  disk.lastSnapshot = Math.max(disk.lastSnapshot, ...stored.snapshots.map(({ id }) => id));
}

/** Sets the format for subsequent writes. */
export function useFormat(disk: SimulatedDisk, format: Format): void {
  disk.format = format;
}

function storedWrite(
  disk: SimulatedDisk,
  records: readonly RecoveredRecord[],
  syncedUpTo: number,
): StoredWrite {
  const sequence = disk.lastSequence + 1;
  disk.lastSequence += records.length;
  return { records, sequence, syncedUpTo, format: disk.format, sectors: Infinity };
}

/** Creates a new log segment that holds these records as synced. */
function startSegment(disk: SimulatedDisk, records: readonly RecoveredRecord[]): StoredSegment {
  const base = disk.lastSequence;
  const write = storedWrite(disk, records, base);
  return { id: ++disk.lastSegment, base, writes: records.length === 0 ? [] : [write] };
}

/** Returns the sequence number up to which all records have been reported as durable. */
function syncedUpTo({ log, lastSequence }: SimulatedDisk): number {
  const next = log[0];
  return next === undefined ? lastSequence : next.stored.sequence - 1;
}

/** Queues a write and returns its ticket. A failed disk ignores the write. */
export function submitWrite(disk: SimulatedDisk, write: DiskWrite): number {
  const ticket = ++disk.lastTicket;
  if (disk.hasFailed) return ticket;
  switch (write.kind) {
    case 'persist':
    case 'rewrite': {
      const stored = storedWrite(disk, write.records, syncedUpTo(disk));
      disk.log.push({ ticket, write, stored, isSynced: false });
      return ticket;
    }
    case 'save-snapshot': {
      const { snapshot } = write;
      const stored = { id: ++disk.lastSnapshot, snapshot, format: disk.format };
      disk.saves.push({ ticket, write, stored, isSynced: false });
      return ticket;
    }
  }
  return unreachable(write);
}

/** Returns the writes that are not synced yet, in submission order. */
export function unsyncedWrites(disk: SimulatedDisk): PendingWrite[] {
  const pending = [...disk.log, ...disk.saves].filter(({ isSynced }) => !isSynced);
  return pending.sort((left, right) => left.ticket - right.ticket);
}

/** Applies a pending log write to the stored data. */
function applyLogWrite(disk: SimulatedDisk, { write, stored }: PendingLog): void {
  const { segment, snapshots, compactedTo } = disk.stored;
  assert(segment !== null, 'a blank disk must be recovered before it is written to');
  if (write.kind === 'persist') {
    if (write.records.length > 0) segment.writes.push(stored);
    return;
  }
  const writes = write.records.length === 0 ? [] : [stored];
  const newest = snapshots[0]?.snapshot.header.slot ?? slotAt(0);
  disk.stored.segment = { id: ++disk.lastSegment, base: stored.sequence - 1, writes };
  disk.stored.compactedTo = compactionSlotAfter(compactedTo, newest, write.records);
  disk.stored.isDoubtful = false;
}

function applySnapshotWrite(disk: SimulatedDisk, { stored }: PendingSave): void {
  disk.stored.snapshots = [stored, ...disk.stored.snapshots.slice(0, 1)];
}

function findByTicket<Pending extends { readonly ticket: number }>(
  queue: readonly Pending[],
  ticket: number,
): Pending | undefined {
  return queue.find((pending) => pending.ticket === ticket);
}

/** Removes and returns the first write in the queue if it is synced. */
function takeSynced<Pending extends { readonly isSynced: boolean }>(
  queue: Pending[],
): Pending | null {
  return queue[0]?.isSynced === true ? (queue.shift() ?? null) : null;
}

/**
 * Marks a write as synced and returns the resulting events. There are none while an earlier write
 * in its queue is unsynced, and there can be several if this write was blocking later writes.
 */
export function complete(disk: SimulatedDisk, ticket: number): DiskEvent[] {
  assert(!disk.hasFailed, 'cannot complete a write on a failed disk');
  const { log, saves } = disk;
  const pending = findByTicket(log, ticket) ?? findByTicket(saves, ticket);
  assert(
    pending?.isSynced === false,
    'the ticket must belong to a submitted write that is not synced yet',
  );
  pending.isSynced = true;
  const events: DiskEvent[] = [];
  let upTo: number | null = null;
  for (let entry = takeSynced(log); entry !== null; entry = takeSynced(log)) {
    applyLogWrite(disk, entry);
    if (entry.write.kind === 'persist') ({ upTo } = entry.write);
  }
  if (upTo !== null) events.push({ kind: 'durable', upTo });
  for (let entry = takeSynced(saves); entry !== null; entry = takeSynced(saves)) {
    applySnapshotWrite(disk, entry);
    events.push({ kind: 'snapshot-durable', slot: entry.stored.snapshot.header.slot });
  }
  return events;
}

/**
 * Simulates a write error such as a full disk. The disk then accepts and completes no more writes.
 */
export function fail(disk: SimulatedDisk, reason: string): DiskEvent[] {
  if (disk.hasFailed) return [];
  disk.hasFailed = true;
  return [{ kind: 'disk-failed', reason }];
}

function sectorsLeft(outcome: CrashOutcome): number {
  switch (outcome.kind) {
    case 'kept':
      return Infinity;
    case 'lost':
      return 0;
    case 'torn':
      return outcome.sectors;
  }
  return unreachable(outcome);
}

/**
 * Simulates a crash. `outcomeOf` is called for each unsynced write, in order, to decide how much of
 * it survives.
 */
export function crash(
  disk: SimulatedDisk,
  outcomeOf: (pending: PendingWrite) => CrashOutcome,
): void {
  const { log, saves } = disk;
  disk.log = [];
  disk.saves = [];
  let isReachable = true;
  for (const pending of log) {
    const sectors = pending.isSynced ? Infinity : sectorsLeft(outcomeOf(pending));
    // Until a rewrite completes, the manifest points to the old log, so the writes after the
    // rewrite are lost too.
    if (pending.write.kind === 'rewrite' && sectors !== Infinity) isReachable = false;
    pending.stored.sectors = sectors;
    if (isReachable) applyLogWrite(disk, pending);
  }
  for (const pending of saves) {
    if (pending.isSynced || outcomeOf(pending).kind === 'kept') applySnapshotWrite(disk, pending);
  }
}

/** Corrupts a synced sector. The damage becomes visible at the next recovery. */
export function damageSector(disk: SimulatedDisk, damage: Damage): void {
  disk.damages = [...disk.damages, damage];
}

/** Recovers the log directly from the stored records. This is valid only if no write is torn. */
function replay(segment: StoredSegment): Pick<RecoveredData, 'records' | 'findings'> {
  const records: RecoveredRecord[] = [];
  const { writes } = segment;
  const hole = writes.findIndex(({ sectors }) => sectors === 0);
  const end = hole === -1 ? writes.length : hole;
  for (const write of writes.slice(0, end))
    for (const record of write.records) records.push(record);
  const sequence = writes[hole]?.sequence;
  const laterWrites = writes.slice(end).filter(({ sectors }) => sectors !== 0);
  if (sequence === undefined || laterWrites.length === 0) return { records, findings: [] };
  const dropped = laterWrites.reduce((sum, write) => sum + write.records.length, 0);
  return { records, findings: [{ kind: 'hole', sequence, dropped }] };
}

type OnDisk = Pick<SimulatedDisk, 'stored' | 'damages'>;

function isUndamaged({ stored, damages }: OnDisk): boolean {
  const hasTornWrite = stored.segment?.writes.some(
    ({ sectors }) => sectors !== 0 && sectors !== Infinity,
  );
  return damages.length === 0 && hasTornWrite !== true;
}

/**
 * Recovers a disk's contents without modifying the disk. It encodes the disk to bytes only if a
 * write is torn or a sector is damaged.
 */
export function readBack(disk: OnDisk, rules?: DirectoryRules): RecoveredData {
  const { stored, damages } = disk;
  if (!isUndamaged(disk)) return readSimulated(stored, damages, rules);
  const { segment, snapshots, compactedTo, isDoubtful } = stored;
  if (segment === null) {
    return { records: [], findings: [{ kind: 'manifest-lost' }], snapshots, compactedTo };
  }
  const { records, findings } = replay(segment);
  const earlierFindings: readonly RecoveryFinding[] = isDoubtful ? [{ kind: 'in-doubt' }] : [];
  return { records, findings: [...earlierFindings, ...findings], snapshots, compactedTo };
}

/**
 * Recovers the disk after a crash or before the first start, and prepares it for new writes. The
 * log is rewritten from the recovered records, which repairs damage while a redundant copy is still
 * intact.
 */
export function recover(disk: SimulatedDisk, rules?: DirectoryRules): Recovery {
  assert(
    disk.log.length + disk.saves.length === 0,
    'cannot recover a disk that has pending writes; crash it first',
  );
  const { records, findings, snapshots, compactedTo } = readBack(disk, rules);
  const isDoubtful = findings.some(isPossibleDataLoss);
  // The log and the manifest are rewritten. The older snapshot was not read, so any damage to it
  // remains.
  const older = snapshots[1]?.id;
  disk.damages = disk.damages.filter(({ area, id }) => area === 'snapshot' && id === older);
  disk.hasFailed = false;
  disk.stored = { segment: startSegment(disk, records), snapshots, compactedTo, isDoubtful };
  const snapshot = snapshots[0]?.snapshot ?? null;
  return { contents: { records, snapshot, isDoubtful, compactedTo }, findings };
}
