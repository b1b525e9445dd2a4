// When compaction keeps a suffix of the log, the disk deletes the earlier segments instead of
// copying the retained records.

import { expect, test } from 'vitest';
import type { FilesOptions } from '../../../src/kvpaxos/runtime/files/files.ts';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { recoverAcceptor } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { Recovery } from '../../../src/kvpaxos/storage/disk.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import type { FaultyLayer } from './faulty-layer.ts';
import { withFaultInjection } from './faulty-layer.ts';
import type { MemoryLayer } from './memory-layer.ts';
import { memoryLayer } from './memory-layer.ts';

const BASE = 6;
const SLOTS = 12;
/** Two of these records fill a segment. */
const RECORDS = Array.from({ length: SLOTS + 1 }, (_, slot) => acceptance(slot, 'x'.repeat(900)));
const COMPACTED_IDENTITY = { ...IDENTITY, base: slotAt(BASE) };

const optionsFor = (layer: MemoryLayer | FaultyLayer): FilesOptions => ({
  layer,
  lock: () => Promise.resolve(() => Promise.resolve()),
  segmentBytes: 2048,
});

async function newFormattedDisk(): Promise<MemoryLayer> {
  const memory = memoryLayer();
  await formatFiles(
    '/disk',
    { records: [IDENTITY], snapshot: snapshotOf(1, 1) },
    optionsFor(memory),
  );
  return memory;
}

/**
 * Writes the records, compacts the log to `retained`, and returns the number of records reported
 * durable.
 */
async function writeAndCompact(
  layer: FaultyLayer,
  retained = RECORDS.slice(BASE, SLOTS),
): Promise<number> {
  let durable = 0;
  try {
    const { disk, settled, close } = await openFiles(
      '/disk',
      (event) => (durable = event.kind === 'durable' ? event.upTo : durable),
      optionsFor(layer),
    );
    for (const [index, record] of RECORDS.slice(0, SLOTS).entries()) {
      disk.write({ kind: 'persist', records: [record], upTo: index + 1 });
      await settled();
    }
    disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(BASE, 1) });
    await settled();
    disk.write({ kind: 'rewrite', records: [COMPACTED_IDENTITY, promise(2), ...retained] });
    disk.write({ kind: 'persist', records: RECORDS.slice(SLOTS), upTo: SLOTS + 1 });
    await close();
  } catch {
    // The injected crash occurred while the disk was being opened.
  }
  return durable;
}

async function reopen(memory: MemoryLayer): Promise<Recovery> {
  const { recovery, close } = await openFiles('/disk', () => undefined, optionsFor(memory));
  await close();
  return recovery;
}

test('compaction deletes old segments and leaves the retained suffix in place', async () => {
  const memory = await newFormattedDisk();
  expect(await writeAndCompact(withFaultInjection(memory))).toBe(SLOTS + 1);
  expect(memory.names()).not.toContain('segment-00000001');
  const { contents, findings } = await reopen(memory);
  expect(findings).toEqual([]);
  expect(contents.compactedTo).toBe(BASE);
  // A full rewrite would have placed the promise before the acceptances.
  expect(contents.records).toEqual([
    COMPACTED_IDENTITY,
    ...RECORDS.slice(BASE, SLOTS),
    promise(2),
    ...RECORDS.slice(SLOTS),
  ]);
});

test.each([
  ['the last record is omitted', RECORDS.slice(BASE, SLOTS - 1)],
  [
    'a record has a different command',
    [...RECORDS.slice(BASE, SLOTS - 1), acceptance(SLOTS - 1, 'other')],
  ],
  ['the range is shifted by one slot', RECORDS.slice(BASE - 1, SLOTS - 1)],
])(
  'compaction rewrites the log if the retained records are not a suffix: %s',
  async (_, retained) => {
    const memory = await newFormattedDisk();
    await writeAndCompact(withFaultInjection(memory), retained);
    const { contents } = await reopen(memory);
    expect(contents.records).toEqual([
      COMPACTED_IDENTITY,
      promise(2),
      ...retained,
      ...RECORDS.slice(SLOTS),
    ]);
  },
);

test(
  'after a crash at any operation, every durable acceptance is either present or below the compaction point',
  { tags: 'slow' },
  async () => {
    const faultFreeLayer = withFaultInjection(await newFormattedDisk());
    await writeAndCompact(faultFreeLayer);
    for (let at = 1; at <= faultFreeLayer.operations.length; at++) {
      const memory = await newFormattedDisk();
      const durable = await writeAndCompact(withFaultInjection(memory, { kind: 'kill', at }));
      memory.cutPower(null);
      const { contents } = await reopen(memory);
      const { accepted, base } = recoverAcceptor(contents.records);
      expect(contents.isDoubtful).toBe(false);
      const missing = RECORDS.slice(0, durable).findLastIndex(
        (_, slot) => !accepted.has(slotAt(slot)),
      );
      expect(missing).toBeLessThan(Math.min(base, contents.compactedTo));
    }
  },
);

test('the segment count stays bounded when the replica restarts before each compaction', async () => {
  const memory = await newFormattedDisk();
  const open = () => openFiles('/disk', () => undefined, optionsFor(memory));
  const counts: number[] = [];
  for (let from = 0; from < 5 * SLOTS; from += SLOTS) {
    const written = Array.from({ length: SLOTS }, (_, index) =>
      acceptance(from + index, 'x'.repeat(900)),
    );
    const before = await open();
    for (const [index, record] of written.entries()) {
      before.disk.write({ kind: 'persist', records: [record], upTo: index + 1 });
      await before.settled();
    }
    before.disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(from + BASE, 1) });
    await before.close();

    const { disk, recovery, close } = await open();
    const identity = { ...IDENTITY, base: slotAt(from + BASE) };
    const retained = recovery.contents.records
      .filter((entry) => entry.kind === 'acceptance')
      .slice(BASE - SLOTS);
    disk.write({ kind: 'rewrite', records: [identity, promise(2), ...retained] });
    await close();
    counts.push(memory.names().filter((name) => name.startsWith('segment-')).length);
    const { contents, findings } = await reopen(memory);
    expect(findings).toEqual([]);
    expect(contents.records.filter((entry) => 'slot' in entry)).toEqual(written.slice(BASE));
  }
  // The records fill three segments. They may span a fourth if they start mid-segment, and the
  // record that identifies the replica may need a fifth.
  expect(Math.max(...counts), counts.join()).toBeLessThanOrEqual(5);
});

test('compaction keeps the correct suffix of a log that recovery rewrote after damage', async () => {
  const memory = await newFormattedDisk();
  await writeAndCompact(withFaultInjection(memory));
  await memory.remove('/disk/snapshot-00000002');
  const { disk, recovery, settled, close } = await openFiles(
    '/disk',
    () => undefined,
    optionsFor(memory),
  );
  expect(recovery.findings).toMatchObject([{ kind: 'snapshot-damaged' }]);
  const recovered = recovery.contents.records.filter((entry) => entry.kind === 'acceptance');
  const later = RECORDS.map((_, index) => acceptance(RECORDS.length + index, 'x'.repeat(900)));
  disk.write({ kind: 'persist', records: later, upTo: later.length });
  disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(SLOTS, 1) });
  await settled();
  const retained = [...recovered.slice(-1), ...later];
  const identity = { ...IDENTITY, base: slotAt(SLOTS) };
  disk.write({ kind: 'rewrite', records: [identity, promise(2), ...retained] });
  await close();
  const { contents, findings } = await reopen(memory);
  expect(findings).toEqual([]);
  expect(contents.records.filter((entry) => 'slot' in entry)).toEqual(retained);
});
