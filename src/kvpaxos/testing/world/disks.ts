// Simulates sync latency, the loss of unsynced writes in a crash, and the corruption of synced
// sectors. Each random choice is a hash of the seed and the affected event.

import { clusterSettingsOf } from '../../protocol/cluster-settings.ts';
import { SETTINGS_FORMAT } from '../../protocol/configuration.ts';
import type { DiskContents } from '../../protocol/record.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import type { DiskEvent, DiskWrite } from '../../storage/disk.ts';
import type { CrashOutcome } from '../../storage/simulated.ts';
import {
  blankDisk,
  complete,
  crash,
  fail,
  restoreOldCopy,
  readBack,
  submitWrite,
  unsyncedWrites,
} from '../../storage/simulated.ts';
import type { DiskFile } from '../../storage/simulated-image.ts';
import { listDiskFiles, readSimulated, SPARE_SECTORS } from '../../storage/simulated-image.ts';
import { isPossibleDataLoss } from '../../storage/finding.ts';
import type { Damage, SectorFault as SectorHarm } from '../../storage/simulated-contents.ts';
import { randomUnit, randomKey, randomUpTo } from './keyed-random.ts';
import {
  assessDataLoss,
  recordRepair,
  clearRetiredGenerations,
  isSurvivable,
} from './data-loss.ts';
import type { DataLoss, Node } from './node.ts';
import { BASE_SYNC_MS } from './node.ts';
import type { World } from './world.ts';
import { recordDeviation, markDisrupted, schedule, timingOverride } from './world.ts';

/**
 * Maximum number of sectors that survive in a torn write. This is roughly the size of one write.
 */
const TORN_SECTORS_MAX = 3;
/** Maximum number of sectors that one fault corrupts. */
const DAMAGED_SECTORS_MAX = 3;
/**
 * Number of attempts to find corruption that the cluster can tolerate. After that, the fault
 * corrupts nothing.
 */
const DAMAGE_TRIES = 4;
/** Number of sectors at the end of the log that count as recently written. */
const RECENT_SECTORS = 8;
/** Approximate number of sectors covered by the last two writes. */
const LAST_SECTORS = 4;
const SECTOR_BITS = 512 * 8;

/** Submits a write and schedules its sync. Writes may be synced out of order. */
export function startWrite(world: World, node: Node, write: DiskWrite): void {
  const { noise, seed } = world.network;
  const ticket = submitWrite(node.disk, write);
  const { id: replica, incarnation } = node;
  if (node.diskFailures > 0) {
    markDisrupted(world, world.nowMs);
    schedule(world, world.nowMs, { kind: 'disk-fails', replica, incarnation });
    return;
  }
  const index = node.syncs++;
  const override = timingOverride(world, 's', node.id, index);
  let extraMs = override?.kind === 'slow-sync' ? override.ms : 0;
  if (noise !== null && noise.diskMsMax > 0 && !world.network.isHealed) {
    extraMs += randomUpTo(randomKey(seed, node.id, index), 'slow-sync', noise.diskMsMax);
  }
  if (extraMs > 0) {
    markDisrupted(world, world.nowMs + extraMs);
    recordDeviation(world, { kind: 'slow-sync', replica, sync: index, ms: extraMs });
  }
  schedule(world, world.nowMs + BASE_SYNC_MS + extraMs, {
    kind: 'synced',
    replica,
    incarnation,
    ticket,
  });
}

/** Returns the distinct record kinds in an unsynced write. */
export function recordKinds(node: Node, ticket: number): readonly string[] {
  const pending = unsyncedWrites(node.disk).find((write) => write.ticket === ticket)?.write;
  if (pending === undefined || pending.kind === 'save-snapshot') return [];
  return [...new Set(pending.records.map(({ kind }) => kind))];
}

/** Marks a write as synced and returns the disk events to deliver to the replica. */
export function finishWrite(world: World, node: Node, ticket: number): readonly DiskEvent[] {
  const hasDataLoss = node.dataLoss.kind !== 'none';
  const pending = hasDataLoss
    ? unsyncedWrites(node.disk).find((write) => write.ticket === ticket)
    : null;
  const events = complete(node.disk, ticket);
  if (pending?.write !== undefined) recordRepair(node, pending.write);
  if (events.some(({ kind }) => kind === 'snapshot-durable')) {
    clearRetiredGenerations(world.nodes, world.memberships);
  }
  return events;
}

/**
 * Fails a write. Returns the failure event for the replica, or null if the disk has already
 * reported a failure.
 */
export function failWrite(node: Node): DiskEvent | null {
  const reason = node.hasDiskErrors ? 'input or output error' : 'no space is left on the device';
  return fail(node.disk, reason)[0] ?? null;
}

const LOST: CrashOutcome = { kind: 'lost' };

/** Simulates a crash that loses all unsynced writes. */
export function loseUnsynced(node: Node): void {
  crash(node.disk, () => LOST);
}

/** Simulates a power failure, in which each unsynced write is kept, lost or torn at random. */
export function tearUnsynced(world: World, node: Node): void {
  crash(node.disk, ({ ticket }) => {
    const key = randomKey(world.scenario.seed, node.id, ticket);
    const roll = randomUnit(key, 'tear');
    if (roll < 0.25) return { kind: 'kept' };
    if (roll < 0.5) return LOST;
    return { kind: 'torn', sectors: randomUpTo(key, 'tear-sectors', TORN_SECTORS_MAX) };
  });
}

/** Returns whether the cluster could tolerate the given data loss on a replica. */
function wouldSurvive(world: World, node: Node, loss: DataLoss): boolean {
  const before = node.dataLoss;
  node.dataLoss = loss;
  const survives = isSurvivable(world.nodes, world.memberships);
  node.dataLoss = before;
  return survives;
}

/**
 * Replaces a replica's disk with an empty disk or an old copy, if the cluster can tolerate the
 * loss.
 */
export function wipeDisk(world: World, node: Node, fault: number): void {
  const loss: DataLoss = { kind: 'life', life: node.life };
  if (!wouldSurvive(world, node, loss)) return;
  node.dataLoss = loss;
  node.generationChangedAtMs = world.nowMs;
  const cause = world.scenario.faults[fault];
  if (cause?.kind === 'wipe' && cause.old === true && node.diskAtStart !== null) {
    restoreOldCopy(node.disk, node.diskAtStart);
    return;
  }
  const { lastTicket } = node.disk;
  node.disk = blankDisk();
  node.evidence = undefined;
  node.disk.lastTicket = lastTicket;
}

function randomCorruption(key: number): SectorHarm {
  const roll = randomUnit(key, 'damage-kind');
  if (roll < 0.4) return { kind: 'flip', bit: randomUpTo(key, 'damage-bit', SECTOR_BITS - 1) };
  return roll < 0.7 ? { kind: 'zero' } : { kind: 'lose' };
}

/** Returns the index of the log's last written sector, counting sectors across all disk areas. */
function endOfLog(areas: readonly DiskFile[]): number {
  let before = 0;
  let end = 0;
  for (const { area, sectors } of areas) {
    before += sectors;
    if (area === 'segment') end = before - SPARE_SECTORS - 1;
  }
  return end;
}

/**
 * Picks one written log sector to make unreadable. With `targetsTail`, the sector is near the end
 * of the log.
 */
function unreadableSector(key: number, areas: readonly DiskFile[], targetsTail: boolean): Damage[] {
  const log = areas.find(({ area }) => area === 'segment');
  if (log === undefined) return [];
  const end = log.sectors - SPARE_SECTORS - 1;
  const sector =
    end - randomUpTo(key, 'damage-sector', Math.min(end, targetsTail ? LAST_SECTORS - 1 : end));
  return [{ area: log.area, id: log.id, sector, corruption: { kind: 'lose' } }];
}

function generateDamages(
  world: World,
  node: Node,
  fault: number,
  attempt: number,
  areas: readonly DiskFile[],
): Damage[] {
  const sectors = areas.reduce((sum, area) => sum + area.sectors, 0);
  const logEnd = endOfLog(areas);
  const base = randomKey(world.scenario.seed, node.id, fault * 64 + attempt * 8);
  const cause = world.scenario.faults[fault];
  const { recent: targetsTail = false, unreadable = false } = cause?.kind === 'damage' ? cause : {};
  if (unreadable) return unreadableSector(base, areas, targetsTail);
  const count = targetsTail ? 1 : 1 + randomUpTo(base, 'damage-count', DAMAGED_SECTORS_MAX - 1);
  const last = targetsTail ? LAST_SECTORS - 1 : RECENT_SECTORS;
  return Array.from({ length: sectors === 0 ? 0 : count }, (_, index) => {
    const key = randomKey(base, index, 0);
    // Favor recently written sectors, because their data is the most likely to be needed.
    const recent = targetsTail || randomUnit(key, 'damage-recent') < 0.6;
    let sector = recent
      ? Math.max(0, logEnd - randomUpTo(key, 'damage-sector', last))
      : randomUpTo(key, 'damage-sector', sectors - 1);
    let areaIndex = 0;
    while (sector >= (areas[areaIndex]?.sectors ?? Infinity))
      sector -= areas[areaIndex++]?.sectors ?? 0;
    const { area, id } = areas[areaIndex] ?? { area: 'manifest', id: 0 };
    return { area, id, sector, corruption: randomCorruption(key) };
  });
}

/**
 * Corrupts synced sectors. Skips corruption that would lose records undetectably, which no protocol
 * can survive, or that exceeds the cluster's fault tolerance.
 */
export function damageDisk(world: World, node: Node, fault: number): void {
  const { stored } = node.disk;
  const areas = listDiskFiles(stored);
  const intactContents = readBack({ stored, damages: [] });
  for (let attempt = 0; attempt < DAMAGE_TRIES; attempt++) {
    const damages = generateDamages(world, node, fault, attempt, areas);
    const { records, snapshots, compactedTo, findings } = readSimulated(stored, damages);
    const isDoubtful = findings.some(isPossibleDataLoss);
    const contents = { records, snapshot: snapshots[0]?.snapshot ?? null, compactedTo, isDoubtful };
    if (!isDoubtful && records.length < intactContents.records.length) continue;
    const loss = assessDataLoss(node, contents);
    if (node.dataLoss.kind === 'life' && loss.kind !== 'life') continue;
    if (!wouldSurvive(world, node, loss)) continue;
    node.disk.damages = damages;
    node.dataLoss = loss;
    if (isDoubtful) node.generationChangedAtMs = world.nowMs;
    return;
  }
}

/**
 * Adds the settings that the live host records in a directory of an old format. They are left out
 * unless a disk may fall back to an older snapshot, so that they cannot hide a premature status.
 */
export function withRecordedSettings({ scenario }: World, contents: DiskContents): DiskContents {
  const { faults, cluster } = scenario;
  const mayFallBack = faults.some(({ kind }) => kind === 'damage' || kind === 'wipe');
  if (!mayFallBack || !faults.some((fault) => 'afterUpgrade' in fault)) return contents;
  if ((contents.snapshot?.header.configuration.format ?? SETTINGS_FORMAT) >= SETTINGS_FORMAT)
    return contents;
  return {
    ...contents,
    settings: clusterSettingsOf({ ...DEFAULT_SETTINGS, ...cluster?.settings }),
  };
}
