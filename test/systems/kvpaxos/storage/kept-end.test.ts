// A log that begins anew with what is its end: its first segments go, and nothing is written twice.

import { expect, test } from 'vitest';
import type { FilesOptions } from '../../../../src/systems/kvpaxos/hosts/files/files.ts';
import { formatFiles, openFiles } from '../../../../src/systems/kvpaxos/hosts/files/files.ts';
import { recoverAcceptor } from '../../../../src/systems/kvpaxos/paxos/acceptor.ts';
import { slotAt } from '../../../../src/systems/kvpaxos/protocol/ids.ts';
import type { Recovery } from '../../../../src/systems/kvpaxos/storage/disk.ts';
import { acceptance, IDENTITY, promise, snapshotOf } from './arbitrary.ts';
import type { FaultyLayer } from './faulty-layer.ts';
import { faulty } from './faulty-layer.ts';
import type { MemoryLayer } from './memory-layer.ts';
import { memoryLayer } from './memory-layer.ts';

const BASE = 6;
const SLOTS = 12;
/** Two of them fill a segment. */
const RECORDS = Array.from({ length: SLOTS + 1 }, (_, slot) => acceptance(slot, 'x'.repeat(900)));
const MARK = { ...IDENTITY, base: slotAt(BASE) };

const optionsFor = (layer: MemoryLayer | FaultyLayer): FilesOptions => ({
  layer,
  lock: () => Promise.resolve(() => Promise.resolve()),
  segmentBytes: 2048,
});

async function formatted(): Promise<MemoryLayer> {
  const memory = memoryLayer();
  await formatFiles(
    '/disk',
    { records: [IDENTITY], snapshot: snapshotOf(1, 1) },
    optionsFor(memory),
  );
  return memory;
}

/** Resolves with how many records were reported. */
async function work(layer: FaultyLayer, kept = RECORDS.slice(BASE, SLOTS)): Promise<number> {
  let durable = 0;
  try {
    const { disk, settled, close } = await openFiles(
      '/disk',
      (event) => (durable = event.kind === 'durable' ? event.upTo : durable),
      optionsFor(layer),
    );
    for (const [nth, record] of RECORDS.slice(0, SLOTS).entries()) {
      disk.write({ kind: 'persist', records: [record], upTo: nth + 1 });
      await settled();
    }
    disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(BASE, 1) });
    await settled();
    disk.write({ kind: 'rewrite', records: [MARK, promise(2), ...kept] });
    disk.write({ kind: 'persist', records: RECORDS.slice(SLOTS), upTo: SLOTS + 1 });
    await close();
  } catch {
    // It was killed while it was opened.
  }
  return durable;
}

async function reopened(memory: MemoryLayer): Promise<Recovery> {
  const { recovery, close } = await openFiles('/disk', () => undefined, optionsFor(memory));
  await close();
  return recovery;
}

test('what is there already is not written again, and what has to go is gone', async () => {
  const memory = await formatted();
  expect(await work(faulty(memory))).toBe(SLOTS + 1);
  expect(memory.names()).not.toContain('segment-00000001');
  const { contents, findings } = await reopened(memory);
  expect(findings).toEqual([]);
  expect(contents.compactedTo).toBe(BASE);
  // Written anew, the promise would come before them.
  expect(contents.records).toEqual([
    MARK,
    ...RECORDS.slice(BASE, SLOTS),
    promise(2),
    ...RECORDS.slice(SLOTS),
  ]);
});

test.each([
  ['one is left out', RECORDS.slice(BASE, SLOTS - 1)],
  ['one has another command', [...RECORDS.slice(BASE, SLOTS - 1), acceptance(SLOTS - 1, 'other')]],
  ['one from below stays in the place of another', RECORDS.slice(BASE - 1, SLOTS - 1)],
])('what is not the end of the log is written anew: %s', async (_, kept) => {
  const memory = await formatted();
  await work(faulty(memory), kept);
  const { contents } = await reopened(memory);
  expect(contents.records).toEqual([MARK, promise(2), ...kept, ...RECORDS.slice(SLOTS)]);
});

test('killed at any operation, it has all that was reported or says that it need not', async () => {
  const whole = faulty(await formatted());
  await work(whole);
  for (let at = 1; at <= whole.operations.length; at++) {
    const memory = await formatted();
    const durable = await work(faulty(memory, { kind: 'kill', at }));
    memory.powerFails(null);
    const { contents } = await reopened(memory);
    const { accepted, base } = recoverAcceptor(contents.records);
    expect(contents.isDoubtful).toBe(false);
    const missing = RECORDS.slice(0, durable).findLastIndex(
      (_, slot) => !accepted.has(slotAt(slot)),
    );
    expect(missing).toBeLessThan(Math.min(base, contents.compactedTo));
  }
});

test('a log stays short although its replica starts again before each compaction', async () => {
  const memory = await formatted();
  const open = () => openFiles('/disk', () => undefined, optionsFor(memory));
  const counts: number[] = [];
  for (let from = 0; from < 5 * SLOTS; from += SLOTS) {
    const written = Array.from({ length: SLOTS }, (_, nth) =>
      acceptance(from + nth, 'x'.repeat(900)),
    );
    const before = await open();
    for (const [nth, record] of written.entries()) {
      before.disk.write({ kind: 'persist', records: [record], upTo: nth + 1 });
      await before.settled();
    }
    before.disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(from + BASE, 1) });
    await before.close();

    const { disk, recovery, close } = await open();
    const mark = { ...IDENTITY, base: slotAt(from + BASE) };
    const kept = recovery.contents.records
      .filter((one) => one.kind === 'acceptance')
      .slice(BASE - SLOTS);
    disk.write({ kind: 'rewrite', records: [mark, promise(2), ...kept] });
    await close();
    counts.push(memory.names().filter((name) => name.startsWith('segment-')).length);
    const { contents, findings } = await reopened(memory);
    expect(findings).toEqual([]);
    expect(contents.records.filter((one) => 'slot' in one)).toEqual(written.slice(BASE));
  }
  // Three segments' worth, which may begin in the middle of one and leave no room for the identity.
  expect(Math.max(...counts), counts.join()).toBeLessThanOrEqual(5);
});

test('a log that was written anew after damage keeps its end when it is compacted', async () => {
  const memory = await formatted();
  await work(faulty(memory));
  await memory.remove('/disk/snapshot-00000002');
  const { disk, recovery, settled, close } = await openFiles(
    '/disk',
    () => undefined,
    optionsFor(memory),
  );
  expect(recovery.findings).toMatchObject([{ kind: 'snapshot-damaged' }]);
  const found = recovery.contents.records.filter((one) => one.kind === 'acceptance');
  const later = RECORDS.map((_, nth) => acceptance(RECORDS.length + nth, 'x'.repeat(900)));
  disk.write({ kind: 'persist', records: later, upTo: later.length });
  disk.write({ kind: 'save-snapshot', snapshot: snapshotOf(SLOTS, 1) });
  await settled();
  const kept = [...found.slice(-1), ...later];
  const mark = { ...IDENTITY, base: slotAt(SLOTS) };
  disk.write({ kind: 'rewrite', records: [mark, promise(2), ...kept] });
  await close();
  const { contents, findings } = await reopened(memory);
  expect(findings).toEqual([]);
  expect(contents.records.filter((one) => 'slot' in one)).toEqual(kept);
});
