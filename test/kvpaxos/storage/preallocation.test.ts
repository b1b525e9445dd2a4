// Tests I/O errors during the preallocation of the next segment file.

import { expect, test } from 'vitest';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { FileLayer } from '../../../src/kvpaxos/runtime/files/layer.ts';
import type { DiskEvent } from '../../../src/kvpaxos/storage/disk.ts';
import { acceptance, IDENTITY, snapshotOf } from './arbitrary.ts';
import { memoryLayer } from './memory-layer.ts';

const lock = (): Promise<() => Promise<void>> => Promise.resolve(() => Promise.resolve());

/** These records need more than one segment. */
const RECORDS = Array.from({ length: 8 }, (_, slot) => acceptance(slot, 'x'.repeat(600)));

/**
 * Writes all records while the first `failureCount` preallocations fail. Returns the last disk
 * event and the recovered records.
 */
async function writeWithFailures(code: string, failureCount: number) {
  const memory = memoryLayer();
  const options = { layer: memory, lock, segmentBytes: 2048 };
  await formatFiles('/disk', { records: [IDENTITY], snapshot: snapshotOf(1, 1) }, options);
  let remainingFailures = failureCount;
  const layer: FileLayer = {
    ...memory,
    async create(path) {
      const file = await memory.create(path);
      if (!path.includes('spare') || remainingFailures-- <= 0) return file;
      return { ...file, write: () => Promise.reject(Object.assign(new Error(code), { code })) };
    },
  };
  const events: DiskEvent[] = [];
  const files = await openFiles('/disk', (event) => events.push(event), { ...options, layer });
  for (const [index, record] of RECORDS.entries()) {
    files.disk.write({ kind: 'persist', records: [record], upTo: index + 1 });
    await files.settled();
  }
  await files.close();
  const reopened = await openFiles('/disk', () => undefined, options);
  await reopened.close();
  return { lastEvent: events.at(-1), recoveredRecords: reopened.recovery.contents.records };
}

test('writes succeed when the disk was only temporarily full during preallocation', async () => {
  const { lastEvent: last, recoveredRecords: kept } = await writeWithFailures('ENOSPC', 1);
  expect(last).toEqual({ kind: 'durable', upTo: RECORDS.length });
  expect(kept).toEqual([IDENTITY, ...RECORDS]);
});

test.each([
  ['keeps failing with ENOSPC', 'ENOSPC', 2, 'no space left'],
  ['fails once with EIO', 'EIO', 1, 'check the disk'],
])(
  'reports a disk failure when preallocating the next log segment %s',
  async (_, code, failureCount, expectedReason) => {
    const { lastEvent: last } = await writeWithFailures(code, failureCount);
    expect(last).toEqual({ kind: 'disk-failed', reason: expect.stringContaining(expectedReason) });
  },
);
