// Recovery may lose data to unreadable pages and truncated files, but it must always report the
// loss.

import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { formatFiles, openFiles, recoverFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { FileLayer } from '../../../src/kvpaxos/runtime/files/layer.ts';
import type { ReadAt } from '../../../src/kvpaxos/runtime/files/read-whole.ts';
import { readWholeFile } from '../../../src/kvpaxos/runtime/files/read-whole.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { Recovery } from '../../../src/kvpaxos/storage/disk.ts';
import { isDamage } from '../../../src/kvpaxos/storage/finding.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import { isSameOrLost } from './recovery-assertions.ts';
import { memoryLayer } from './memory-layer.ts';

const PAGE = 4096;
const SEGMENT = 'segment-00000001';
const SNAPSHOT = 'snapshot-00000002';
const lock = (): Promise<() => Promise<void>> => Promise.resolve(() => Promise.resolve());
const OPTIONS = { lock, segmentBytes: 1 << 16 };

/**
 * Emulates Linux: a read stops short before the bad page, and fails only if it starts inside that
 * page.
 */
function linuxRead(bytes: Uint8Array, badPage: number): ReadAt {
  return (into, position) => {
    const badOffset = badPage * PAGE;
    if (position >= badOffset && position < badOffset + PAGE) {
      return Promise.reject(Object.assign(new Error('EIO: i/o error, read'), { code: 'EIO' }));
    }
    const end = Math.min(position + into.length, position < badOffset ? badOffset : Infinity);
    const chunk = bytes.subarray(position, end);
    into.set(chunk);
    return Promise.resolve(chunk.length);
  };
}

/** Each write is synced separately. Some are large enough to span pages. */
const WRITES: readonly (readonly DurableRecord[])[] = [
  [promise(1)],
  ...Array.from({ length: 12 }, (_, slot) => [acceptance(slot)]),
  [promise(2)],
  [acceptance(12, 'x'.repeat(5000)), promise(3)],
  [acceptance(13), acceptance(14, 'y'.repeat(9000)), acceptance(15)],
  [promise(4)],
];

interface TestDisk {
  readonly layer: FileLayer;
  readonly records: readonly DurableRecord[];
}

/** Creates an in-memory disk and syncs each of the writes to it in order. */
async function createDisk(writes: readonly (readonly DurableRecord[])[]): Promise<TestDisk> {
  const layer = memoryLayer();
  const options = { ...OPTIONS, layer };
  await formatFiles('/disk', { records: [IDENTITY], snapshot: snapshotOf(1) }, options);
  const { disk, settled, close } = await openFiles('/disk', () => undefined, options);
  let upTo = 0;
  for (const records of writes) {
    disk.write({ kind: 'persist', records, upTo: (upTo += records.length) });
    await settled();
  }
  disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(2, 20) });
  await close();
  return { layer, records: [IDENTITY, ...writes.flat()] };
}

/** Recovers the disk, using `read` to replace the contents of the file `name`. */
async function recoverWithFaultyFile(
  { layer }: TestDisk,
  name: string,
  read: (bytes: Uint8Array) => ReturnType<FileLayer['read']>,
): Promise<Recovery> {
  const faultyLayer: FileLayer = {
    ...layer,
    read: async (path) => {
      const file = await layer.read(path);
      return basename(path) === name ? read(file.bytes) : file;
    },
  };
  return recoverFiles('/disk', { ...OPTIONS, layer: faultyLayer });
}

function expectNoSilentLoss(recovery: Recovery, { records }: TestDisk): void {
  if (!recovery.contents.isDoubtful) expect(isSameOrLost(records, recovery)).toBe(true);
}

describe('unreadable pages', () => {
  test(
    'recovery never mistakes an unreadable page for the end of the log',
    { tags: 'slow' },
    async () => {
      for (let count = 1; count <= WRITES.length; count++) {
        const disk = await createDisk(WRITES.slice(0, count));
        for (let page = 0; page < OPTIONS.segmentBytes / PAGE; page++) {
          const recovery = await recoverWithFaultyFile(disk, SEGMENT, (bytes) =>
            readWholeFile(bytes.length, linuxRead(bytes, page)),
          );
          expect(recovery.findings.some(isDamage)).toBe(true);
          expectNoSilentLoss(recovery, disk);
        }
      }
    },
  );

  test('recovery falls back to the previous snapshot and keeps the log when a snapshot page is unreadable', async () => {
    const disk = await createDisk(WRITES);
    const { bytes } = await disk.layer.read(`/disk/${SNAPSHOT}`);
    expect(bytes.length).toBeGreaterThan(2 * PAGE);
    for (let page = 0; page * PAGE < bytes.length; page++) {
      const { contents, findings } = await recoverWithFaultyFile(disk, SNAPSHOT, () =>
        readWholeFile(bytes.length, linuxRead(bytes, page)),
      );
      expect(findings).toEqual([{ kind: 'snapshot-damaged', snapshot: 2, slot: 2 }]);
      expect(contents).toMatchObject({ records: disk.records, snapshot: snapshotOf(1) });
    }
  });
});

test(
  'recovery reports a truncated segment as damaged and never loses records silently',
  { tags: 'slow' },
  async () => {
    const disk = await createDisk(WRITES);
    for (let size = 0; size < OPTIONS.segmentBytes; size += 512) {
      const recovery = await recoverWithFaultyFile(disk, SEGMENT, (bytes) =>
        Promise.resolve({ bytes: bytes.slice(0, size), unreadable: new Set() }),
      );
      expect(recovery.findings.some(isDamage)).toBe(true);
      expectNoSilentLoss(recovery, disk);
    }
  },
);
