// Tests the file-backed disk with values as large as a segment.

// @module-tag slow

import { expect, test } from 'vitest';
import type { FilesOptions } from '../../../src/kvpaxos/runtime/files/files.ts';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { InitialDiskContents } from '../../../src/kvpaxos/storage/disk.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import type { FaultyLayer } from './faulty-layer.ts';
import { withFaultInjection } from './faulty-layer.ts';
import { memoryLayer } from './memory-layer.ts';

const INITIAL_CONTENTS: InitialDiskContents = { records: [IDENTITY], snapshot: snapshotOf(1, 1) };

const largeRecord = (slot: number): DurableRecord => acceptance(slot, String(slot).repeat(1 << 20));

const optionsFor = (layer: FaultyLayer): FilesOptions => ({
  layer,
  lock: () => Promise.resolve(() => Promise.resolve()),
  segmentBytes: 1 << 20,
});

test('does not zero-fill the space for a large value before writing it', async () => {
  const memory = memoryLayer();
  let bytes = 0;
  const countingLayer = withFaultInjection({
    ...memory,
    create: async (path) => {
      const file = await memory.create(path);
      const write = (piece: Uint8Array, position: number): Promise<void> => {
        bytes += piece.length;
        return file.write(piece, position);
      };
      return { ...file, write };
    },
  });
  await formatFiles('/disk', INITIAL_CONTENTS, optionsFor(countingLayer));
  const { disk, settled, close } = await openFiles(
    '/disk',
    () => undefined,
    optionsFor(countingLayer),
  );
  await settled();
  bytes = 0;
  for (let slot = 0; slot < 8; slot++) {
    disk.write({ kind: 'persist', records: [largeRecord(slot)], upTo: slot + 1 });
    await settled();
  }
  await close();
  expect(bytes).toBeLessThan(10 << 20);
});

test('large values in a rewritten log survive a power failure', async () => {
  const memory = memoryLayer();
  const layer = withFaultInjection(memory);
  await formatFiles('/disk', INITIAL_CONTENTS, optionsFor(layer));
  const { disk, settled, close } = await openFiles('/disk', () => undefined, optionsFor(layer));
  const records = [IDENTITY, promise(1), ...[0, 1, 2, 3, 4, 5].map(largeRecord)];
  disk.write({ kind: 'rewrite', records });
  await settled();
  disk.write({ kind: 'persist', records: [promise(2)], upTo: 1 });
  await close();
  memory.cutPower(null);
  const reopened = await openFiles('/disk', () => undefined, optionsFor(layer));
  await reopened.close();
  expect(reopened.recovery.findings).toEqual([]);
  expect(reopened.recovery.contents.records).toEqual([...records, promise(2)]);
});
