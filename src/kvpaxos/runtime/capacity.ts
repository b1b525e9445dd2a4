// Derives how much data a live replica can hold from its heap limit and its disk, and keeps the
// replica's limits up to date as the free disk space changes.

import { readdir, stat, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { LOG_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { LocalSettings } from '../protocol/cluster-settings.ts';
import { storeBytes, UNIT_BYTES } from '../replica/quota.ts';
import type { Capacity, Replica } from '../replica/replica.ts';
import { isOutOfDescriptors } from './descriptors.ts';
import { isStoreFile } from './files/names.ts';
import type { Logger } from './logger.ts';

/** The sizes of the store's files and of the free space on their file system, in bytes. */
interface DiskUsage {
  readonly usedBytes: number;
  readonly freeBytes: number;
}

/** The size of a replica's data and the room that it has, in bytes. */
export interface StorageStatus {
  /** The size of the store as the quota counts it. */
  readonly storeBytes: number;
  readonly quotaBytes: number;
  readonly heapUsedBytes: number;
  readonly heapLimitBytes: number;
  /** The size of the data directory, or null if it cannot be measured. */
  readonly diskUsedBytes: number | null;
  /** The free space on the data directory's file system, or null if it cannot be measured. */
  readonly diskFreeBytes: number | null;
}

/** The part of the heap limit that the program and the young generation need. */
const HEAP_RESERVE_BYTES = 32 << 20;
/** The heap holds the store, the values of up to two snapshots, and a log as large as the store. */
const HEAP_BYTES_PER_BYTE = 4;
/** The disk holds three snapshots and two such logs, and a code unit takes up to three bytes. */
const DISK_BYTES_PER_BYTE = 8;
/** The smallest command takes a whole sector if it is synced alone. */
const DISK_BYTES_PER_LOG_UNIT = 16;
const LOG_UNITS_MIN = 1 << 16;

const MEASURE_EVERY_MS = 1000;
const WARNING_SHARE = 0.9;

export function capacityFor(
  settings: LocalSettings,
  heapLimitBytes: number,
  disk: DiskUsage | null,
): Capacity {
  const { usedBytes = 0, freeBytes = Infinity } = disk ?? {};
  const heapShare =
    Math.max(heapLimitBytes - HEAP_RESERVE_BYTES, heapLimitBytes / 8) / HEAP_BYTES_PER_BYTE;
  const room = Math.min(heapShare, (usedBytes + freeBytes) / DISK_BYTES_PER_BYTE);
  const logUnits = Math.min(heapShare / UNIT_BYTES, freeBytes / DISK_BYTES_PER_LOG_UNIT);
  return {
    quotaBytes: settings.quotaBytes ?? Math.floor(room),
    clientBytes: Math.floor(heapShare / 2),
    logUnits: Math.min(
      scaleLimit(LOG_UNITS, settings),
      Math.max(LOG_UNITS_MIN, Math.floor(logUnits)),
    ),
  };
}

/** Returns null if the directory and its parent cannot be measured. */
async function measureDisk(dir: string): Promise<DiskUsage | null> {
  const system = await statfs(dir).catch(() => statfs(dirname(dir)).catch(() => null));
  if (system === null) return null;
  const names = await readdir(dir).catch((error: unknown) =>
    isOutOfDescriptors(error) ? null : [],
  );
  if (names === null) return null;
  let usedBytes = 0;
  for (const name of names.filter(isStoreFile)) {
    // The replica may delete a file at any time.
    usedBytes += await stat(join(dir, name)).then(
      ({ blocks }) => blocks * 512,
      () => 0,
    );
  }
  return { usedBytes, freeBytes: system.bavail * system.bsize };
}

/** A log keeps up to three segments beyond what it needs, so a small disk gets small segments. */
const SEGMENTS_PER_DISK = 32;
const SEGMENT_BYTES_MIN = 1 << 18;
const SEGMENT_BYTES_MAX = 16 << 20;

export class CapacityMonitor {
  readonly #replica: Replica;
  readonly #dir: string;
  readonly #log: Logger;
  #disk: DiskUsage | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isNearlyFull = false;
  #isClosed = false;

  constructor(replica: Replica, dir: string, log: Logger) {
    this.#replica = replica;
    this.#dir = dir;
    this.#log = log;
  }

  /** Sets the replica's capacity now and then periodically. */
  async start(): Promise<void> {
    this.#disk = (await measureDisk(this.#dir)) ?? this.#disk;
    if (this.#isClosed) return;
    const { settings, store } = this.#replica;
    const capacity = capacityFor(settings, getHeapStatistics().heap_size_limit, this.#disk);
    this.#replica.capacity = capacity;
    const isNearlyFull = storeBytes(store) > WARNING_SHARE * capacity.quotaBytes;
    if (isNearlyFull && !this.#isNearlyFull) {
      const usage = `the store uses ${String(storeBytes(store))} bytes of its quota of ${String(capacity.quotaBytes)}`;
      this.#log(`${usage}; delete keys, or give the replicas more memory or disk space`, 'warn');
    }
    this.#isNearlyFull = isNearlyFull;
    this.#timer = setTimeout(() => void this.start(), MEASURE_EVERY_MS);
  }

  /** The size of new log segments that suits the disk. */
  get segmentBytes(): number {
    const { usedBytes = 0, freeBytes = Infinity } = this.#disk ?? {};
    const bytes = 2 ** Math.floor(Math.log2((usedBytes + freeBytes) / SEGMENTS_PER_DISK));
    return Math.min(SEGMENT_BYTES_MAX, Math.max(SEGMENT_BYTES_MIN, bytes));
  }

  status(): StorageStatus {
    const heap = getHeapStatistics();
    return {
      storeBytes: storeBytes(this.#replica.store),
      quotaBytes: this.#replica.capacity.quotaBytes,
      heapUsedBytes: heap.used_heap_size,
      heapLimitBytes: heap.heap_size_limit,
      diskUsedBytes: this.#disk?.usedBytes ?? null,
      diskFreeBytes: this.#disk?.freeBytes ?? null,
    };
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }
}
